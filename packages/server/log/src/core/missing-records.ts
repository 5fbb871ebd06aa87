/**
 * Recognizes a log that has lost records before its end, and marks it until an operator has decided what to do.
 *
 * Suppose that a file system check removes the first segment of a replica. JVM Kafka starts that log at the next
 * segment. Once the replica becomes the leader, its followers adopt the new log start offset, and delete the only
 * copies that were left:
 *
 * ```
 *  leader                            10.log ══════   20.log ═══
 *  follower        0.log ══════      10.log ══════   20.log ═══       deletes 0.log
 * ```
 * Records that are lost at the end of a log are different, because the replica fetches them again. So only a gap before
 * the end is marked, with the file `missing-records` in the partition directory. The evidence of the loss is gone after
 * one start, but the marker stays.
 */
import { Buffer } from 'node:buffer';
import {
  DELETED_SUFFIX,
  isIndexFileName,
  LOG_SUFFIX,
  MISSING_RECORDS_MARKER,
  offsetOfFileName,
  SWAP_SUFFIX,
  segmentFileName,
} from './file-names.ts';
import type { FoundFiles } from './found-files.ts';
import type { LogState } from './log-state.ts';
import { unlessCorrupt } from './unless-corrupt.ts';

/**
 * Marks the log as missing records if an index file has no segment. Call this function before such index files are
 * removed.
 *
 * @throws StorageError
 */
export function checkIndexesHaveSegments(state: LogState, found: FoundFiles): void {
  const names = new Set(found.fileNames);
  state.hasMissingRecords = names.has(MISSING_RECORDS_MARKER);

  // Also look for the segment under its `.deleted` and `.swap` names, because a crash may have interrupted a deletion
  // or a swap.
  const hasSegment = (offset: number): boolean =>
    ['', DELETED_SUFFIX, SWAP_SUFFIX].some((suffix) => names.has(segmentFileName(offset, LOG_SUFFIX, suffix)));
  const offsetsOf = (matches: (name: string) => boolean): number[] =>
    found.fileNames.filter(matches).flatMap((name) => offsetOfFileName(name) ?? []);
  const orphans = offsetsOf(isIndexFileName).filter((offset) => !hasSegment(offset));
  if (orphans.length === 0 || found.fileNames.some((name) => name.endsWith(SWAP_SUFFIX))) return;

  // Ignore missing segments beyond the recovery point. A power loss can cause them, and recovery truncates the log
  // there.
  const segments = offsetsOf((name) => name.endsWith(LOG_SUFFIX)).sort((a, b) => a - b);
  const lost = orphans.find((offset) => {
    const next = segments.find((other) => other > offset);
    return next !== undefined && next > found.logStartOffset && (found.isClean || offset < found.recoveryPoint);
  });
  if (lost !== undefined) mark(state, `${segmentFileName(lost, LOG_SUFFIX)} is gone, but its index is there`);
}

/**
 * Marks a loaded log as missing records if it has lost bytes since its clean shutdown. Bytes that were lost only at the
 * end of the log do not count.
 *
 * @throws StorageError
 */
export function checkSize(state: LogState, found: FoundFiles): void {
  const { segments, config, writtenEndOffset } = state;
  const lostBytes = (found.summary?.logBytes ?? 0) - segments.sizeInBytes;
  if (lostBytes <= 0) return;

  const hasItsEnd = writtenEndOffset >= found.recoveryPoint;
  const hasItsStart =
    config.isTiered || (found.firstEpochOffset ?? Number.POSITIVE_INFINITY) >= segments.first!.baseOffset;
  if (hasItsEnd || !hasItsStart) mark(state, `its segments have lost ${lostBytes} bytes since the last shutdown`);
}

/**
 * True if offsets are missing between two segments. It reads the end of each segment.
 *
 * @throws StorageError
 */
export function hasGapBetweenSegments({ segments }: LogState): boolean {
  const all = segments.all();
  return all
    .slice(1)
    .some(({ baseOffset }, index) => unlessCorrupt(() => all[index]!.readNextOffset() < baseOffset, true));
}

/**
 * Accepts the loss of records: clears the marker, so that the log is served as it is.
 *
 * @throws StorageError
 */
export function acceptMissingRecords(state: LogState): void {
  state.lostEndOffset = 0;
  if (!state.hasMissingRecords) return;
  state.environment.storage.delete(`${state.directory}/${MISSING_RECORDS_MARKER}`);
  state.hasMissingRecords = false;
}

function mark(state: LogState, reason: string): void {
  const { storage, logger } = state.environment;
  logger.error({ log: state.name, reason }, 'a log has lost records before its end');
  storage.replaceFile(`${state.directory}/${MISSING_RECORDS_MARKER}`, Buffer.from(`${reason}\n`));
  state.hasMissingRecords = true;
}
