/**
 * Opens one log from its partition directory, or creates it.
 */
import { CorruptDataError, UnknownFormatError, type Uuid } from '@skarab/base';
import { defaultLogConfig, type LogConfig } from '@skarab/config';
import { baseName } from '@skarab/storage';
import { decodeEpochs, decodePartitionMetadata } from '../core/checkpoint-text.ts';
import { LEADER_EPOCH_CHECKPOINT, PARTITION_METADATA, parseLogDirectoryName } from '../core/file-names.ts';
import { fileNamesIn } from '../core/found-files.ts';
import { type EpochEntry, LeaderEpochs } from '../core/leader-epochs.ts';
import { loadLog } from '../core/loading.ts';
import { LogState } from '../core/log-state.ts';
import type { LogSummary } from '../core/log-summary.ts';
import { PartitionLog } from '../core/partition-log.ts';
import { ProducerSnapshots } from '../core/producer-snapshots.ts';
import { ProducerState } from '../core/producer-state.ts';
import { SegmentOverflow } from '../core/segment-split.ts';
import { runStepsNow, type Steps } from '../core/steps.ts';
import type { LogHost } from './log-host.ts';
import { runSteps } from './run-steps.ts';
import { splitBeforeLoading } from './split-segment.ts';

export interface OpenLogOptions {
  readonly config?: LogConfig;
  /** True if the previous process shut down cleanly; default true, as for a new log. */
  readonly isClean?: boolean;
  /** From the checkpoints of the log directory; default 0. */
  readonly logStartOffset?: number;
  readonly recoveryPoint?: number;
  /** Without it, the log is not checked for lost records. */
  readonly highWatermark?: number;
  readonly summary?: LogSummary | undefined;
  /** True if the log has been compacted or may have been; default false. */
  readonly wasCompacted?: boolean;
  /** False if the machine has not been restarted since the previous process opened the log; default true. */
  readonly mayHaveLostPower?: boolean;
  /** The topic ID to assign to a new log. */
  readonly topicId?: Uuid | null;
  /**
   * True if large appends may be written in the background while the disk is slow: see `PartitionLog.isBeingWritten`.
   * Default false.
   */
  readonly allowsBackgroundWrites?: boolean;
  /** Called before each segment is recovered, with the number of remaining segments. */
  readonly onProgress?: (segmentsLeft: number) => void;
}

/**
 * Opens the log in a directory named `<topic>-<partition>`. Recovery does not block the event loop.
 *
 * @throws StorageError if a file operation fails.
 * @throws CorruptDataError if a file's content is invalid.
 */
export async function openPartitionLog(
  host: LogHost,
  directory: string,
  options: OpenLogOptions = {},
): Promise<PartitionLog> {
  for (;;) {
    const { log, steps } = prepare(host, directory, options);
    try {
      await runSteps(steps);
      return log;
    } catch (error) {
      await host.discard(log);
      if (!(error instanceof SegmentOverflow)) throw error;
      host.logger.info({ log: log.name, reason: error.message }, 'splitting segment');
      const { storage, clock } = host;
      await splitBeforeLoading(error.segment, { storage, directory, config: log.config, nowMs: clock.nowMs() });
    }
  }
}

/**
 * Like `openPartitionLog`, but synchronous. Use it for directories that are new or were closed cleanly.
 *
 * @throws StorageError if a file operation fails.
 * @throws CorruptDataError if a file's content is invalid.
 * @throws SegmentOverflow if a segment must be split, which takes too long for a synchronous call.
 */
export function openPartitionLogNow(host: LogHost, directory: string, options: OpenLogOptions = {}): PartitionLog {
  const { log, steps } = prepare(host, directory, options);
  runStepsNow(steps);
  return log;
}

/**
 * Writes the pending data of a log, makes it durable and closes it.
 *
 * @throws StorageError
 */
export async function closePartitionLog(host: LogHost, log: PartitionLog): Promise<void> {
  if (log.state.isClosed) return;
  log.complete();
  host.writer.publish(log);
  await host.flushed(log);
  log.abandon();
}

function prepare(host: LogHost, directory: string, options: OpenLogOptions): { log: PartitionLog; steps: Steps<void> } {
  const { storage, logger } = host;
  const topicPartition = parseLogDirectoryName(baseName(directory));
  if (topicPartition === null) {
    throw new CorruptDataError(`${directory} is not in the form of topic-partition`, { file: directory });
  }

  const isNew = storage.makeDirectory(directory);
  const fileNames = isNew ? [] : fileNamesIn(storage, directory);
  const { topic, partition } = topicPartition;
  const stored = isNew ? [] : readEpochs(host, directory);
  const epochs = new LeaderEpochs(() => host.onEpochsChanged(log), stored ?? []);

  const state = new LogState(
    {
      topicPartition: { topic, partition },
      directory,
      config: options.config ?? defaultLogConfig,
      topicId: isNew ? null : readTopicId(host, directory),
      epochs,
      producers: new ProducerState(`${topic}-${partition}`),
      snapshots: new ProducerSnapshots(storage, logger, directory, fileNames),
      onRolled: () => host.flush(log, () => {}),
      onTruncated: (oldRecoveryPoint) => host.onTruncated(log, oldRecoveryPoint),
      allowsBackgroundWrites: options.allowsBackgroundWrites ?? false,
    },
    host,
  );

  const log = new PartitionLog(state, host);
  const topicId = options.topicId ?? null;
  if (topicId !== null && !log.assignTopicId(topicId)) {
    throw new CorruptDataError(
      `Tried to assign topic ID ${topicId} to log for topic partition ${log.name}, ` +
        `but log already contained topic ID ${state.topicId}`,
      { file: `${directory}/${PARTITION_METADATA}` },
    );
  }

  const steps = loadLog(state, {
    fileNames,
    isClean: options.isClean ?? true,
    logStartOffset: options.logStartOffset ?? 0,
    recoveryPoint: options.recoveryPoint ?? 0,
    highWatermark: options.highWatermark,
    summary: options.summary,
    wasCompacted: options.wasCompacted ?? false,
    mayHaveLostPower: options.mayHaveLostPower ?? true,
    hasLostEpochs: stored === null,
    firstEpochOffset: epochs.earliest?.startOffset,
    ...(options.onProgress === undefined ? {} : { onProgress: options.onProgress }),
  });
  return { log, steps };
}

/** A damaged `partition.metadata`, which a power loss can leave, counts as missing. The broker then writes it again. */
function readTopicId({ storage, logger }: LogHost, directory: string): Uuid | null {
  const path = `${directory}/${PARTITION_METADATA}`;
  try {
    return decodePartitionMetadata(storage.readFile(path), path);
  } catch (error) {
    if (!(error instanceof CorruptDataError) || error instanceof UnknownFormatError) throw error;
    logger.warn({ file: path }, 'ignoring unreadable topic ID');
    return null;
  }
}

/** Returns the entries of `leader-epoch-checkpoint`, or null if it is unreadable. */
function readEpochs({ storage, logger }: LogHost, directory: string): EpochEntry[] | null {
  const path = `${directory}/${LEADER_EPOCH_CHECKPOINT}`;
  try {
    return decodeEpochs(storage.readFile(path), path);
  } catch (error) {
    if (!(error instanceof CorruptDataError)) throw error;
    logger.warn({ file: path, error: error.message }, 'ignoring unreadable checkpoint');
    return null;
  }
}
