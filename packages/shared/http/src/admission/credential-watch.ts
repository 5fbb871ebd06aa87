/** Closes the streams and WebSockets of callers whose credentials have expired or were revoked. */
import type { Clock, Timer } from '@skarab/base';
import type { Caller } from '../caller.ts';

/**
 * The interval between credential checks. A stream is closed only after two failed checks, so that its handler has time
 * to end the stream with its own error.
 */
const CHECK_INTERVAL_MS = 2500;

interface Watched {
  readonly caller: Caller;
  readonly close: () => void;
  hasEnded: boolean;
}

export class CredentialWatch {
  readonly #clock: Clock;
  readonly #watched = new Set<Watched>();
  #timer: Timer | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Watches a caller's credentials, and calls `close` once they are no longer valid. Returns a function that stops
   * watching, or undefined if the credentials can neither expire nor be revoked.
   */
  add(caller: Caller, close: () => void): (() => void) | undefined {
    if (caller.expiresAtMs === undefined && caller.isRevoked === undefined) return undefined;
    const watched = { caller, close, hasEnded: false };
    this.#watched.add(watched);
    this.#timer ??= this.#clock.after(CHECK_INTERVAL_MS, () => this.#check());
    return () => this.#watched.delete(watched);
  }

  #check(): void {
    for (const watched of this.#watched) {
      const { expiresAtMs = Number.POSITIVE_INFINITY, isRevoked } = watched.caller;
      if (watched.hasEnded) watched.close();
      watched.hasEnded ||= this.#clock.nowMs() >= expiresAtMs || isRevoked?.() === true;
    }
    this.#timer = this.#watched.size === 0 ? undefined : this.#clock.after(CHECK_INTERVAL_MS, () => this.#check());
  }
}
