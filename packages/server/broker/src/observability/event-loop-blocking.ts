/**
 * Measures how long the event loop was blocked by its own work.
 *
 * The measurement starts from the delay of a timer tick. But a busy machine also delays ticks, by not scheduling the
 * thread. To exclude such delays, the result is capped at the CPU time that the thread has used since the previous
 * tick.
 */
export class EventLoopBlocking {
  readonly #tickMs: number;
  #lastMs: number;
  #lastCpuMs: number;
  #longestMs = 0;

  /** `tickMs`: the expected time between two ticks. */
  constructor(tickMs: number, nowMs: number, cpuMs: number) {
    this.#tickMs = tickMs;
    this.#lastMs = nowMs;
    this.#lastCpuMs = cpuMs;
  }

  /** Call this on every timer tick, with the current time and the thread's total CPU time so far. */
  tick(nowMs: number, cpuMs: number): void {
    const blockedMs = Math.min(nowMs - this.#lastMs - this.#tickMs, cpuMs - this.#lastCpuMs);
    this.#longestMs = Math.max(this.#longestMs, blockedMs);
    this.#lastMs = nowMs;
    this.#lastCpuMs = cpuMs;
  }

  /** Returns the longest time for which the event loop was blocked since the last call, in milliseconds. */
  takeLongest(): number {
    const longest = this.#longestMs;
    this.#longestMs = 0;
    return longest;
  }
}
