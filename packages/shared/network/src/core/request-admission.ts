/**
 * Limits the total size of the requests that busy connections may start in one turn of the event loop. This keeps the
 * latency low for a low-volume ("small") client, however many other clients flood a listener.
 *
 * Once a turn's budget is used up, connections wait for later turns, in order of arrival. The budget is low only while
 * there are low-volume clients, because a higher budget batches more appends into one write.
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
  /**
   * The total size of the requests that have started in this event loop turn. While it is above 0, a call of
   * `#nextTurn` is scheduled.
   */
  #usedBytes = 0;
  /** The `onTurn` callbacks of the waiting connections, in order of arrival. */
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

  /**
   * Charges a request that is about to start to this turn's budget. Returns false if the budget is used up. The request
   * must then wait until `onTurn` is called.
   */
  take(bytes: number, onTurn: () => void): boolean {
    if (this.#usedBytes >= this.#turnBytes) {
      this.#waiting.add(onTurn);
      return false;
    }
    if (this.#usedBytes === 0) this.#clock.soon(() => this.#nextTurn());
    this.#usedBytes += Math.max(1, bytes);
    return true;
  }

  /** Removes a waiting connection, so that its `onTurn` callback is not called. */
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
