/** The status of an execution. It is plain data, and is stored in the state topic. */
import { formatBytes, formatCount, formatDuration } from '../format.ts';
import type { Progress } from './execution.ts';

export interface ExecutionStatus {
  readonly id: string;
  readonly operation: string;
  /** Who started the execution, and why. */
  readonly origin: Origin;
  /**
   * The state of the execution. It is `succeeded` only if every move was completed, what the request has asked for is
   * true, and all throttles have been taken back. Moves of deleted topics do not count.
   */
  readonly state: 'running' | 'stopping' | 'succeeded' | 'stopped' | 'failed';
  /** The start time, in milliseconds since the epoch. */
  readonly startedMs: number;
  readonly progress: Progress;
  /**
   * The current throttle, in bytes per second. `leftMs` is the estimated remaining time. Both are 0 once the execution
   * has ended.
   */
  readonly throttle: number;
  readonly leftMs: number;
  /** Sentences that describe failed and skipped moves, and other problems. */
  readonly notes: readonly string[];
}

export interface Origin {
  readonly client: string;
  readonly reason: string;
  /** The method and URL of the REST request, if one started the execution. */
  readonly url?: string | undefined;
}

export const hasEnded = ({ state }: ExecutionStatus): boolean => state !== 'running' && state !== 'stopping';

/**
 * Estimates the remaining time from the progress since `start`.
 *
 * The assumed speed is never higher than the speed in the proposal's estimate. The measured speed can be too high,
 * because brokers copy their first bytes faster than the throttle allows.
 */
export function timeLeftMs(now: Progress, start: Progress, elapsedMs: number, estimatedMs: number): number {
  const share = ({ moves, done, obsolete, failed, cancelled, bytes, copiedBytes }: Progress): number => {
    const ofMoves = (done + obsolete + failed + cancelled) / Math.max(1, moves);
    return bytes === 0 ? ofMoves : 0.9 * (copiedBytes / bytes) + 0.1 * ofMoves;
  };
  const gained = share(now) - share(start);
  return Math.ceil((1 - share(now)) * Math.max(gained > 0 ? elapsedMs / gained : 0, estimatedMs));
}

/** Formats a one-line summary of the execution, without its notes. */
export function formatStatus(status: ExecutionStatus): string {
  const { state, progress, throttle, leftMs } = status;
  const { moves, done, failed, bytes, copiedBytes } = progress;
  const counts = `${done} of ${formatCount(moves, 'move')}${failed === 0 ? '' : `, ${failed} failed`}`;
  if (hasEnded(status)) return `The execution has ${state}: ${counts}, ${formatBytes(copiedBytes)} copied.`;
  const copied = `${formatBytes(copiedBytes)} of ${formatBytes(bytes)}, throttle ${formatBytes(throttle)}/s`;
  return `${state === 'running' ? 'Running' : 'Stopping'}: ${counts}, about ${formatDuration(leftMs)} left, ${copied}`;
}

/** Formats the progress in at most 56 characters, which fit beside a progress bar in 80 columns. */
export function formatProgress({ state, progress, throttle, leftMs }: ExecutionStatus): string {
  const moves = `${progress.done}/${progress.moves}`;
  if (state !== 'running') return `Stopping: ${moves} done, ${progress.inFlight} in flight`;
  return `Running: ${moves}, ${formatDuration(leftMs)} left, max ${formatBytes(throttle)}/s`;
}
