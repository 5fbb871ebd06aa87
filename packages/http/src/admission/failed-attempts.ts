/**
 * Counts wrong passwords, so that they cannot be guessed and their checks don't occupy the processor.
 */

const MAX_ATTEMPTS = 10;
const WINDOW_MS = 60_000;
/** The oldest are forgotten first. */
const MAX_SOURCES = 10_000;

interface Attempts {
  count: number;
  readonly sinceMs: number;
}

export class FailedAttempts {
  /** By source, in the order of their first attempts. */
  readonly #attempts = new Map<string, Attempts>();

  /** Returns 0, or the seconds after which the source may try again. */
  waitSeconds(source: string, nowMs: number): number {
    const known = this.#attempts.get(source);
    if (known === undefined || known.count < MAX_ATTEMPTS) return 0;
    return Math.max(0, Math.ceil((known.sinceMs + WINDOW_MS - nowMs) / 1000));
  }

  /** Counts a failure. Returns a function that takes it back. */
  add(source: string, nowMs: number): () => void {
    const known = this.#attempts.get(source);
    const attempts = known !== undefined && nowMs - known.sinceMs < WINDOW_MS ? known : this.#begin(source, nowMs);
    attempts.count++;
    return () => attempts.count--;
  }

  #begin(source: string, nowMs: number): Attempts {
    this.#attempts.delete(source);
    const [oldest] = this.#attempts.keys();
    if (this.#attempts.size >= MAX_SOURCES && oldest !== undefined) this.#attempts.delete(oldest);
    const attempts = { count: 0, sinceMs: nowMs };
    this.#attempts.set(source, attempts);
    return attempts;
  }
}
