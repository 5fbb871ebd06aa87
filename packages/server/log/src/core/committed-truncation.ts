/**
 * Prepares a truncation below the high watermark.
 *
 * The records above the high watermark were never committed, so a follower may remove them whenever its leader lacks
 * them. The records below the high watermark were committed. A leader that lacks such records has lost data or was
 * elected uncleanly, and this replica may have the last copy.
 */
import { StorageError } from '@skarab/base';
import type { LogSegment } from './log-segment.ts';
import type { LogState, PreparedTruncation } from './log-state.ts';
import { Quarantine } from './quarantine.ts';
import type { Steps } from './steps.ts';

const REASON = 'they were committed, but the leader does not have them';

/**
 * Returns true if the log can be truncated without losing committed records. Otherwise starts to quarantine those
 * records, and returns false.
 */
export function prepareTruncation(state: LogState, offset: number): boolean {
  if (Math.max(offset, state.localStartOffset) >= state.highWatermark) return true;
  const known = preparedFor(state, offset);
  if (known !== undefined) return known.isCopied;

  const { stagedEndOffset: endOffset, truncationCount } = state;
  const quarantine = new Quarantine(state, REASON);
  const prepared = { offset, endOffset, truncationCount, quarantine, isCopied: false };
  state.preparedTruncation = prepared;

  const segment = state.segments.floor(offset);
  state.environment.run(copyFrom(quarantine, segment, offset), (error) => {
    if (error === null) prepared.isCopied = true;
    else if (state.preparedTruncation === prepared) state.preparedTruncation = undefined;
    // Errors of a closed log are ignored, because the log may have been deleted together with its files.
    if (error instanceof StorageError && !state.isClosed) state.environment.onStorageError(state.logDir, error);
  });
  return false;
}

/**
 * Returns the truncation that was prepared for `offset`. Returns undefined if there is none, or if the log has changed
 * since it was prepared.
 */
export function preparedFor(state: LogState, offset: number): PreparedTruncation | undefined {
  const prepared = state.preparedTruncation;
  const isCurrent = prepared?.endOffset === state.stagedEndOffset && prepared.truncationCount === state.truncationCount;
  return isCurrent && prepared.offset === offset ? prepared : undefined;
}

function* copyFrom(quarantine: Quarantine, segment: LogSegment | undefined, offset: number): Steps<void> {
  const position = segment?.findBatch(offset)?.position;
  if (segment === undefined || position === undefined) return;

  segment.log.retain();
  try {
    yield* quarantine.copyTail(segment, position);
  } finally {
    segment.log.release();
  }
}
