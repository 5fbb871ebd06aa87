/**
 * Reports what a starting node waits for. A wait of an ordinary start is too short to be logged.
 *
 * A wait is either blocked by an obstacle, such as an unreachable controller, or it progresses, as while the node
 * fetches a large metadata log. Only an obstacle causes a warning, and only the time with one counts as timed out.
 */
import { type Clock, type Logger, StateError } from '@skarab/base';

export interface StartupWait {
  /** Completes "waiting for". */
  readonly what: string;
  /** Says what blocks the wait now, and at which address. Returns undefined if nothing is known to block it. */
  readonly obstacle: () => string | undefined;
  readonly timeout?: { readonly ms: number; readonly setting: string } | undefined;
}

interface WaitEnvironment {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Ends the reports. */
  readonly signal: AbortSignal;
}

const CHECK_INTERVAL_MS = 500;
/** Longer than an election. The interval between reports then doubles. */
const FIRST_REPORT_MS = 5000;
const MAX_REPORT_INTERVAL_MS = 60_000;

export function describeWait({ what, obstacle }: StartupWait): string {
  const reason = obstacle();
  return `waiting for ${what}${reason === undefined ? '' : `: ${reason}`}`;
}

/**
 * Returns the result of `work`, and logs the wait for it.
 *
 * @throws StateError if the wait times out. The caller must then end the work.
 */
export async function reportWait<Result>(
  wait: StartupWait,
  work: Promise<Result>,
  { clock, logger, signal }: WaitEnvironment,
): Promise<Result> {
  const { what, obstacle, timeout } = wait;
  const timedOut = Promise.withResolvers<never>();
  let waitedMs = 0;
  let blockedMs = 0;
  let nextReportMs = FIRST_REPORT_MS;

  const check = (): void => {
    if (signal.aborted) return;
    const isBlocked = obstacle() !== undefined;
    waitedMs += CHECK_INTERVAL_MS;
    if (isBlocked) blockedMs += CHECK_INTERVAL_MS;

    if (timeout !== undefined && isBlocked && blockedMs >= timeout.ms) {
      timedOut.reject(new StateError(`timed out after ${timeout.ms} ms (${timeout.setting}) ${describeWait(wait)}`));
      return;
    }
    if (waitedMs >= nextReportMs) {
      logger[isBlocked ? 'warn' : 'info']({ waitedMs }, describeWait(wait));
      nextReportMs += Math.min(nextReportMs, MAX_REPORT_INTERVAL_MS);
    }
    timer = clock.after(CHECK_INTERVAL_MS, check);
  };
  let timer = clock.after(CHECK_INTERVAL_MS, check);

  try {
    const result = await Promise.race([work, timedOut.promise]);
    if (waitedMs >= FIRST_REPORT_MS && !signal.aborted) logger.info({ waitedMs }, `finished waiting for ${what}`);
    return result;
  } finally {
    timer.cancel();
  }
}
