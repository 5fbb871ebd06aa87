/** Counts wrong passwords, so that guessing can be throttled and slow password hashing does not monopolize the CPU. */

const MAX_ATTEMPTS = 10;
const WINDOW_MS = 60_000;
/** Beyond this many sources, the oldest source is forgotten. */
const MAX_SOURCES = 10_000;

interface Attempts {
  count: number;
  readonly sinceMs: number;
}

export class FailedAttempts {
  /** Maps each source to its failed attempts. The source whose counting window began first comes first. */
  readonly #attempts = new Map<string, Attempts>();

  /** Returns how many seconds the source must wait before its next attempt, or 0 if it may try now. */
  waitSeconds(source: string, nowMs: number): number {
    const known = this.#attempts.get(source);
    if (known === undefined || known.count < MAX_ATTEMPTS) return 0;
    return Math.max(0, Math.ceil((known.sinceMs + WINDOW_MS - nowMs) / 1000));
  }

  /** Counts a failure. Returns a function that undoes the count. */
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
