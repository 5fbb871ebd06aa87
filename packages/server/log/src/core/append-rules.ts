/**
 * The validation rules that a log applies to producer batches.
 */
import type { AppendOrigin, AppendOptions as RecordAppendOptions } from '@skarab/records';
import type { LogState } from './log-state.ts';

/** Returns the validation rules for the next batch. They depend on the log's configuration and its end offset. */
export function appendRules(state: LogState, leaderEpoch: number, origin: AppendOrigin): RecordAppendOptions {
  const { config } = state;
  return {
    offsetStart: state.stagedEndOffset,
    leaderEpoch,
    origin,
    targetCompression: config.compressionType,
    compressionLevel: config.compressionLevel,
    maxMessageBytes: config.maxMessageBytes,
    maxRecordBytes: config.maxRecordBytes,
    nowMs: state.environment.clock.nowMs(),
    timestampType: config.messageTimestampType,
    timestampBeforeMaxMs: config.messageTimestampBeforeMaxMs,
    timestampAfterMaxMs: config.messageTimestampAfterMaxMs,
    compactedTopic: config.compact,
    topicPartition: state.name,
  };
}
