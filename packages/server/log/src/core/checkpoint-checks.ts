/**
 * Compares the checkpoints of a log with its segments while the log is loaded.
 *
 * The checkpoints are text files without a checksum, and they can be restored or copied separately from the segments.
 * Yet a wrong checkpoint can destroy data: a log start offset deletes the records before it, and leader epochs decide
 * what followers truncate.
 */
import { BatchScan } from './batch-scan.ts';
import { LEADER_EPOCH_CHECKPOINT } from './file-names.ts';
import type { LogState } from './log-state.ts';
import { isIntact, unlessCorrupt } from './unless-corrupt.ts';

interface FoundOffsets {
  /** The log start offset from `log-start-offset-checkpoint`. */
  readonly checkpointed: number;
  /**
   * The start offset of the first entry in `leader-epoch-checkpoint`, before recovery has added entries; undefined if
   * the file has no entries.
   */
  readonly firstEpochOffset: number | undefined;
  /** True if `leader-epoch-checkpoint` is unreadable. */
  readonly hasLostEpochs: boolean;
  readonly endOffset: number;
}

/**
 * Returns the log start offset. The offset in `log-start-offset-checkpoint` is used only if the leader epoch checkpoint
 * confirms it.
 *
 * A DeleteRecords request is acknowledged only once both checkpoint files reflect it. So a checkpointed offset that is
 * ignored here was never acknowledged to a client.
 */
export function confirmedStartOffset(state: LogState, found: FoundOffsets): number {
  const { segments, environment, name, config } = state;
  const { checkpointed, firstEpochOffset, endOffset } = found;
  const deletesLocal = segments.sizeInBytes > 0 && checkpointed > segments.first!.baseOffset;
  const deletesRemote = config.isTiered && firstEpochOffset !== undefined;
  if (!deletesLocal && !deletesRemote) return checkpointed;

  const confirmed =
    firstEpochOffset ?? (checkpointed <= endOffset && wereEpochsEmptied(state, found) ? checkpointed : 0);
  if (confirmed >= checkpointed) return checkpointed;
  environment.logger.warn(
    { log: name, checkpointed, confirmed, endOffset },
    'ignoring a checkpointed log start offset that the other files of the log do not confirm',
  );
  return confirmed;
}

/**
 * Warns if the log start offset is lower than the offset at which the first checkpointed leader epoch begins. That can
 * happen after a partition was moved to another log directory by hand.
 */
export function warnOfLostStartOffset(state: LogState, firstEpochOffset: number | undefined): void {
  const { epochs, environment, name, logStartOffset } = state;
  if ((epochs.earliest?.startOffset ?? Number.POSITIVE_INFINITY) >= (firstEpochOffset ?? 0)) return;
  environment.logger.warn(
    { log: name, logStartOffset, firstEpochOffset },
    'serving records from before the first checkpointed leader epoch; if they had been deleted, delete them again',
  );
}

/**
 * True if the leader epoch checkpoint file exists but has no entries. That happens when all records of the log have
 * been deleted.
 */
function wereEpochsEmptied({ environment, directory }: LogState, { hasLostEpochs }: FoundOffsets): boolean {
  return !hasLostEpochs && (environment.storage.status(`${directory}/${LEADER_EPOCH_CHECKPOINT}`)?.size ?? 0) > 0;
}

/**
 * True if the checkpointed leader epochs agree with the first and the last batch of the log. False if the checkpoint is
 * missing or outdated.
 */
export function areEpochsConfirmed({ segments, epochs }: LogState, logStartOffset: number): boolean {
  const last = segments.all().findLast(({ size }) => size > 0);
  if (last === undefined) return true;

  return unlessCorrupt(() => {
    const { nextOffset, epoch } = last.readTail();
    if (epoch < 0 || nextOffset <= logStartOffset) return true;
    if (epochs.epochAt(nextOffset - 1) !== epoch) return false;

    // The first segment's base offset may have no leader epoch, for two reasons: compaction may have removed the
    // segment's first batches, and batches of the oldest formats have no epoch. So also check the first batch that the
    // segment actually contains.
    const first = segments.first!;
    if (epochs.epochAt(Math.max(logStartOffset, first.baseOffset)) !== null) return true;
    const scan = new BatchScan(first.log, 0, first.size);
    return (
      !scan.next() ||
      (scan.header?.partitionLeaderEpoch ?? -1) < 0 ||
      epochs.epochAt(Math.max(logStartOffset, scan.baseOffset)) !== null
    );
  }, true);
}

/**
 * True if the leader epochs contradict the last batch that recovery would skip. The epochs are written before the
 * recovery point passes them, so both checkpoints must then be from before a truncation.
 */
export function isRecoveryPointStale({ segments, epochs }: LogState, recoveryPoint: number): boolean {
  const [first] = segments.range(recoveryPoint, Number.POSITIVE_INFINITY);
  const skipped = first && segments.all().findLast(({ baseOffset, size }) => baseOffset < first.baseOffset && size > 0);
  if (skipped === undefined) return false;

  return unlessCorrupt(() => {
    const { nextOffset, epoch } = skipped.readTail();
    return epoch >= 0 && (epochs.epochAt(nextOffset - 1) ?? epoch) !== epoch;
  }, false);
}

/** Rebuilds the leader epochs from the batches. After a damaged batch, the rest of its segment is skipped. */
export function readEpochsFromBatches({ segments, epochs }: LogState): void {
  epochs.clear();
  for (const segment of segments.all()) {
    const scan = new BatchScan(segment.log, 0, segment.size);
    isIntact(() => {
      while (scan.next()) {
        const epoch = scan.header?.partitionLeaderEpoch ?? -1;
        if (epoch > (epochs.latestEpoch ?? -1)) epochs.assign(epoch, scan.baseOffset);
      }
    });
  }
}
