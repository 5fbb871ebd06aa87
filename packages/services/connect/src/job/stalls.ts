/**
 * Collects the reasons why a job makes no progress, and passes them to the worker for its status and metrics. A stall
 * is either reported, or detected because an operation has been pending for too long.
 */
import type { Clock, Timer } from '@skarab/base';
import type { Stall } from './job-contract.ts';

/** An operation that is pending for this long counts as a stall. */
export const STALL_MS = 10_000;
const CHECK_INTERVAL_MS = 2000;
const MAX_REASON_LENGTH = 8000;

export class Stalls {
  readonly #clock: Clock;
  readonly #redact: (text: string) => string;
  readonly #onChanged: (stalls: readonly Stall[]) => void;
  readonly #current = new Map<string, Stall>();
  readonly #probes = new Map<string, () => string | undefined>();
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(clock: Clock, redact: (text: string) => string, onChanged: (stalls: readonly Stall[]) => void) {
    this.#clock = clock;
    this.#redact = redact;
    this.#onChanged = onChanged;
  }

  /** Starts, updates or ends the stall with this cause. */
  readonly report = (cause: string, given: string | undefined, state: Stall['state'] = 'RUNNING'): void => {
    const known = this.#current.get(cause);
    if (this.#isClosed || (given === undefined && known === undefined)) return;
    if (given === undefined) this.#current.delete(cause);
    else {
      const reason = this.#redact(given).slice(0, MAX_REASON_LENGTH);
      if (known?.state === state && gistOf(known.reason) === gistOf(reason)) return;
      this.#current.set(cause, { cause, reason, state });
    }
    this.#onChanged([...this.#current.values()]);
  };

  /** Calls `probe` every two seconds, and reports its result as the reason for `cause`. */
  poll(cause: string, probe: () => string | undefined): void {
    this.#probes.set(cause, probe);
    if (this.#timer === undefined) this.#schedule();
  }

  /**
   * Returns a function that runs an operation, and reports a stall while that takes too long. It sets no timer of its
   * own, so it is cheap enough for every batch. The operations must not overlap.
   */
  watch(cause: string, describe: () => string): <Result>(work: () => Result | Promise<Result>) => Promise<Result> {
    let sinceMs = Number.POSITIVE_INFINITY;
    this.poll(cause, () => (this.#clock.monotonicMs() - sinceMs >= STALL_MS ? describe() : undefined));
    return async (work) => {
      sinceMs = this.#clock.monotonicMs();
      try {
        return await work();
      } finally {
        sinceMs = Number.POSITIVE_INFINITY;
        this.report(cause, undefined);
      }
    };
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  #schedule(): void {
    if (this.#isClosed) return;
    this.#timer = this.#clock.after(CHECK_INTERVAL_MS, () => {
      for (const [cause, probe] of this.#probes) this.report(cause, probe());
      this.#schedule();
    });
  }
}

/** Leaves out stack frames and counts, so that retries with the same error do not flood the status topic. */
const gistOf = (reason: string): string => reason.replace(/^\s+at .*$|(?<= )\d+(?= )/gm, '');
