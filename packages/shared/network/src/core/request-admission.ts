/**
 * Limits the total bytes of requests that busy connections start in one turn of the event loop. However many clients
 * flood a listener, a request from a low-volume ("small") client is then read and answered soon.
 *
 * Connections that find the turn's budget used up continue in later turns, in order of arrival. The budget is low only
 * while there are low-volume clients, because a higher budget batches more appends into one write.
 */
import type { Clock } from '@skarab/base';

export const SHORT_TURN_BYTES = 64 * 1024;
export const LONG_TURN_BYTES = 1024 * 1024;
/** How long the low budget per turn stays in force after a request from a low-volume client. */
export const SHORT_TURNS_MS = 100;

export class RequestAdmission {
  readonly #clock: Clock;
  /** The byte budget of the current turn. The last request of a turn may exceed it. */
  #turnBytes = LONG_TURN_BYTES;
  #shortUntilMs = 0;
  /** The bytes started in the current turn. `#nextTurn` is scheduled while this is above 0. */
  #usedBytes = 0;
  /** The `onTurn` callbacks of connections that wait, in order. */
  readonly #waiting = new Set<() => void>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Called for each request from a low-volume client, which bypasses the budget. `nowMs` is the monotonic time of its
   * arrival.
   */
  onSmallClient(nowMs: number): void {
    this.#turnBytes = SHORT_TURN_BYTES;
    this.#shortUntilMs = nowMs + SHORT_TURNS_MS;
  }

  /** Counts a request that is about to start. If it returns false, the request must wait until `onTurn` is called. */
  take(bytes: number, onTurn: () => void): boolean {
    if (this.#usedBytes >= this.#turnBytes) {
      this.#waiting.add(onTurn);
      return false;
    }
    if (this.#usedBytes === 0) this.#clock.soon(() => this.#nextTurn());
    this.#usedBytes += Math.max(1, bytes);
    return true;
  }

  /** Cancels the call of `onTurn`. */
  stopWaiting(onTurn: () => void): void {
    this.#waiting.delete(onTurn);
  }

  #nextTurn(): void {
    this.#usedBytes = 0;
    if (this.#clock.monotonicMs() >= this.#shortUntilMs) this.#turnBytes = LONG_TURN_BYTES;
    for (const onTurn of this.#waiting) {
      if (this.#usedBytes >= this.#turnBytes) return;
      this.#waiting.delete(onTurn);
      onTurn();
    }
  }
}
