/** Verifies the largest timestamp of a segment in time slices, before retention relies on it. */
import { StorageError } from '@skarab/base';
import { tryReading } from '@skarab/storage';
import type { LogSegment } from './log-segment.ts';
import type { LogState } from './log-state.ts';

/** The segments whose verification is scheduled to continue in the background. */
const scheduled = new WeakSet<LogSegment>();

/**
 * Returns true if the batches confirm the largest timestamp of a segment. If the check takes more than a few reads, or
 * would wait for the disk, returns false and continues the check in the background, so that a later call returns true.
 *
 * @throws StorageError
 */
export function hasVerifiedTimestamps(state: LogState, segment: LogSegment): boolean {
  if (scheduled.has(segment)) return false;
  const verified = tryReading(() => segment.timestamps.verify());
  if (verified === true) return true;

  scheduled.add(segment);
  const resume = (): void => {
    scheduled.delete(segment);
    if (state.isClosed || state.segments.get(segment.baseOffset) !== segment) return;
    try {
      state.onStorage(() => hasVerifiedTimestamps(state, segment));
    } catch (error) {
      // A storage error is ignored here, because it has already taken the log directory offline.
      if (!(error instanceof StorageError)) throw error;
    }
  };
  if (verified === false) state.environment.later(0, resume);
  else void verified.load().then(resume);
  return false;
}
