/**
 * The metadata log as a partition log. It has the same files as any other partition, but its segments are deleted only
 * once a snapshot covers them.
 *
 * Source: org.apache.kafka.raft.internals.KafkaRaftLog.
 */
import { assert, METADATA_TOPIC_ID, type StorageError, toBytes } from '@skarab/base';
import { defaultLogConfig } from '@skarab/config';
import { closePartitionLog, type LogHost, openPartitionLog, type PartitionLog } from '@skarab/log';
import { ErrorCode } from '@skarab/protocol';
import { CLUSTER_METADATA_TOPIC } from '../core/describe-quorum.ts';
import type { OffsetAndEpoch } from '../core/offset-and-epoch.ts';
import { MAX_BATCH_SIZE_BYTES } from '../core/snapshot-batches.ts';
import type { RaftLog } from '../ports.ts';
import { replaceIfRequested } from './log-replacement.ts';

interface RaftLogOptions {
  /** `metadata.log.segment.bytes`; default 1 GiB. */
  readonly segmentBytes?: number;
  /** `metadata.log.segment.ms`; default 7 days. */
  readonly segmentMs?: number;
  /** `log.segment.delete.delay.ms`; default 1 minute. */
  readonly fileDeleteDelayMs?: number;
}

/** Returns the directory of the metadata log within a log directory. */
export function raftLogDirectory(logDir: string): string {
  return `${logDir}/${CLUSTER_METADATA_TOPIC}-0`;
}

/**
 * Opens or creates the metadata log in `logDir`, and validates all its batches.
 *
 * @throws StorageError if a disk operation fails.
 * @throws CorruptDataError if the log is damaged.
 */
export async function openRaftLog(host: LogHost, logDir: string, options: RaftLogOptions = {}): Promise<RaftLog> {
  await replaceIfRequested(host.storage, raftLogDirectory(logDir));
  const config = {
    ...defaultLogConfig,
    maxMessageBytes: MAX_BATCH_SIZE_BYTES,
    retentionMs: -1,
    retentionBytes: -1,
    ...options,
  };
  // The checkpoints of the log directory don't cover this log, so always recover all of it.
  const log = await openPartitionLog(host, raftLogDirectory(logDir), {
    config,
    isClean: false,
    topicId: METADATA_TOPIC_ID,
  });
  return new PartitionRaftLog(host, log);
}

class PartitionRaftLog implements RaftLog {
  readonly #host: LogHost;
  readonly #log: PartitionLog;
  #endOffset: number;

  constructor(host: LogHost, log: PartitionLog) {
    this.#host = host;
    this.#log = log;
    this.#endOffset = log.logEndOffset;
  }

  get startOffset(): number {
    return this.#log.logStartOffset;
  }

  get endOffset(): number {
    return this.#endOffset;
  }

  get lastEpoch(): number {
    return this.#log.latestEpoch ?? 0;
  }

  get sizeInBytes(): number {
    return this.#log.size;
  }

  append(batch: Uint8Array, epoch: number): void {
    const result = this.#log.appendAsLeader(batch, { leaderEpoch: epoch, origin: 'raftLeader' });
    assert(result.errorCode === ErrorCode.NONE, `the metadata log rejected a batch: ${result.errorMessage}`);
    assert(result.firstOffset === this.#endOffset, 'the batch must start at the log end offset');
    this.#endOffset = result.lastOffset + 1;
  }

  appendFetched(batches: Uint8Array, epoch: number): void {
    const result = this.#log.appendAsFollower(batches, { leaderEpoch: epoch });
    assert(result.errorCode === ErrorCode.NONE, `the metadata log rejected fetched batches: ${result.errorMessage}`);
    assert(result.firstOffset === this.#endOffset, 'fetched batches must start at the log end offset');
    this.#endOffset = result.lastOffset + 1;
    // Write synchronously, because votes depend on the log's epochs, which are updated only when batches are written.
    this.#host.writer.writeNow(this.#log);
  }

  flush(onFlushed: (error: StorageError | null, endOffset: number) => void): void {
    const { endOffset } = this;
    this.#host.writer.writeNow(this.#log);
    this.#log.flush((error) => onFlushed(error, endOffset));
  }

  read(offset: number, maxBytes: number): Uint8Array {
    if (offset >= this.#log.logEndOffset && offset < this.#endOffset) this.#host.writer.writeNow(this.#log);
    const result = this.#log.read({ startOffset: offset, maxBytes, minOneMessage: true, upperBound: 'logEnd' });
    assert(result.errorCode === ErrorCode.NONE, `offset ${offset} is not in the metadata log`);
    return toBytes(result.records);
  }

  updateHighWatermark(offset: number): void {
    this.#log.updateHighWatermark(offset);
  }

  beginEpoch(epoch: number, startOffset: number): void {
    this.#log.assignEpochStartOffset(epoch, startOffset);
  }

  endOffsetForEpoch(epoch: number): OffsetAndEpoch | null {
    if (epoch === this.#log.latestEpoch) return { offset: this.#endOffset, epoch };
    const end = this.#log.endOffsetForEpoch(epoch);
    return end === null ? null : { offset: end.endOffset, epoch: end.epoch };
  }

  truncateTo(offset: number): void {
    this.#log.truncateTo(offset);
    this.#endOffset = Math.min(this.#endOffset, offset);
  }

  deleteBefore(offset: number): void {
    this.#log.maybeIncrementLogStartOffset(offset);
    this.#log.deleteOldSegments();
  }

  truncateFullyAndStartAt(offset: number): void {
    this.#log.truncateFullyAndStartAt(offset);
    this.#endOffset = offset;
  }

  close(): Promise<void> {
    return closePartitionLog(this.#host, this.#log);
  }
}
