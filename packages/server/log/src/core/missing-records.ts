/**
 * Recognizes a log that has lost records while it was closed, and marks it until the broker has repaired it.
 *
 * Suppose that someone removes the first segment of a replica to free space. JVM Kafka starts that log at the next
 * segment. Once the replica becomes the leader, its followers adopt the new log start offset, and delete the only
 * copies that were left:
 *
 * ```
 *  leader                            10.log ══════   20.log ═══
 *  follower        0.log ══════      10.log ══════   20.log ═══       deletes 0.log
 * ```
 * The evidence of a loss is gone after one start. So the file `missing-records` in the partition directory keeps the
 * offsets that the log should have. Each start compares the log with them, and removes the file if nothing is missing.
 */
import { Buffer } from 'node:buffer';
import { FORMATS, parseVersioned } from '@skarab/base';
import {
  DELETED_SUFFIX,
  isIndexFileName,
  LOG_SUFFIX,
  MISSING_RECORDS_MARKER,
  offsetOfFileName,
  SWAP_SUFFIX,
} from './file-names.ts';
import type { FoundFiles } from './found-files.ts';
import type { LogDamage, LogState } from './log-state.ts';
import { unlessCorrupt } from './unless-corrupt.ts';

/** The content of the marker. */
interface ExpectedOffsets {
  /** The log should have no gap from here on. Null if only its end is in doubt. */
  readonly startOffset: number | null;
  /** The log has reached at least this offset. */
  readonly endOffset: number;
  /** See `LogDamage`. */
  readonly durableOffset: number;
}

const NOTHING: ExpectedOffsets = { startOffset: null, endOffset: 0, durableOffset: 0 };

/**
 * Looks for lost segments before loading removes their traces. Returns the input for `assessLog`.
 *
 * @throws StorageError
 */
export function inspectFiles(state: LogState, found: FoundFiles): ExpectedOffsets {
  const { fileNames, logStartOffset, firstEpochOffset = Number.POSITIVE_INFINITY } = found;
  const known = fileNames.includes(MISSING_RECORDS_MARKER)
    ? decodeExpected(state.environment.storage.readFile(markerOf(state))!, markerOf(state))
    : NOTHING;
  if (found.highWatermark === undefined || fileNames.some((name) => name.endsWith(SWAP_SUFFIX))) return known;

  const offsetsOf = (matches: (name: string) => boolean): number[] =>
    fileNames
      .filter(matches)
      .flatMap((name) => offsetOfFileName(name) ?? [])
      .sort((a, b) => a - b);
  const segments = offsetsOf((name) => name.endsWith(LOG_SUFFIX));
  const deleted = offsetsOf((name) => name.endsWith(LOG_SUFFIX + DELETED_SUFFIX));
  const explained = new Set([...segments, ...deleted]);
  const orphans = offsetsOf(isIndexFileName).filter((offset) => !explained.has(offset));
  const [firstOffset = 0] = segments;
  const lastOffset = segments.at(-1) ?? -1;

  // A crash can interrupt retention before the leader epochs are written, but the `.deleted` files are then still
  // there.
  const hasLostStart =
    !state.config.isTiered &&
    !state.config.deletesRemote &&
    Math.max(logStartOffset, firstEpochOffset) < firstOffset &&
    !deleted.some((offset) => offset < firstOffset);
  if (!hasLostStart && orphans.length === 0) return known;

  const hasGap = hasLostStart || orphans.some((offset) => offset < lastOffset);
  const expected = {
    ...known,
    startOffset: known.startOffset ?? (hasGap ? expectedStart(found) : null),
    endOffset: Math.max(known.endOffset, (orphans.at(-1) ?? -1) + 1),
  };
  mark(state, expected);
  return expected;
}

/**
 * Compares a loaded log with its checkpoints, and sets `state.damage`. `hasLostBatches` is true if recovery has removed
 * more than the incomplete batch that a crash can leave.
 *
 * @throws StorageError
 */
export function assessLog(state: LogState, found: FoundFiles, known: ExpectedOffsets, hasLostBatches: boolean): void {
  const { highWatermark, recoveryPoint, summary } = found;
  if (highWatermark === undefined) return;

  const hasShrunk = state.segments.sizeInBytes < (summary?.logBytes ?? 0);
  expectOffsets(state, {
    startOffset: known.startOffset ?? (hasShrunk ? expectedStart(found) : null),
    endOffset: Math.max(known.endOffset, highWatermark, hasLostBatches ? state.writtenEndOffset + 1 : 0),
    durableOffset: Math.max(known.durableOffset, Math.min(recoveryPoint, highWatermark)),
  });
  if (state.damage === null && known !== NOTHING) clearDamage(state);
}

/**
 * Marks the log as damaged if it lacks any of these offsets.
 *
 * @throws StorageError
 */
export function expectOffsets(state: LogState, expected: ExpectedOffsets): void {
  const { startOffset, endOffset, durableOffset } = expected;
  const gaps = startOffset === null ? [] : findGaps(state, startOffset);
  const hasLostEnd = state.writtenEndOffset < endOffset;
  if (gaps.length === 0 && !hasLostEnd) return;

  mark(state, expected);
  state.damage = { gaps, hasLostEnd, durableOffset };
}

/** @throws StorageError */
export function clearDamage(state: LogState): void {
  state.environment.storage.delete(markerOf(state));
  state.isDirectoryDirty = true;
  state.damage = null;
}

export function encodeExpected(expected: ExpectedOffsets): Uint8Array {
  return Buffer.from(JSON.stringify({ version: FORMATS['missing-records'].version, ...expected }));
}

/**
 * If the marker is unreadable, the whole log is checked for gaps.
 *
 * @throws NewerFormatError
 */
export function decodeExpected(bytes: Uint8Array, path: string): ExpectedOffsets {
  try {
    const { startOffset, endOffset, durableOffset } = {
      ...NOTHING,
      ...parseVersioned<object>('missing-records', Buffer.from(bytes).toString(), path),
    };
    return { startOffset, endOffset, durableOffset };
  } catch (error) {
    if (error instanceof SyntaxError) return { ...NOTHING, startOffset: 0 };
    throw error;
  }
}

/** Reads the end of each segment. */
function findGaps({ segments }: LogState, startOffset: number): LogDamage['gaps'] {
  const gaps: [number, number][] = [];
  let nextOffset = startOffset;
  for (const segment of segments.all()) {
    if (nextOffset < segment.baseOffset) gaps.push([nextOffset, segment.baseOffset]);
    nextOffset = Math.max(
      nextOffset,
      unlessCorrupt(() => segment.readNextOffset(), segment.baseOffset),
    );
  }
  return gaps;
}

function expectedStart({ logStartOffset, firstEpochOffset = 0 }: FoundFiles): number {
  return Math.max(logStartOffset, firstEpochOffset);
}

function mark(state: LogState, expected: ExpectedOffsets): void {
  state.environment.storage.replaceFile(markerOf(state), encodeExpected(expected));
}

function markerOf({ directory }: LogState): string {
  return `${directory}/${MISSING_RECORDS_MARKER}`;
}
