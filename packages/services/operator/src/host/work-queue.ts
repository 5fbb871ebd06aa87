/**
 * A work queue of keys. A key is never processed twice at the same time. If it is added while it is being processed, it
 * is processed once more afterwards.
 */
import type { Clock, Timer } from '@skarab/base';

export class WorkQueue {
  readonly #clock: Clock;
  readonly #concurrency: number;
  readonly #work: (key: string) => Promise<number | undefined>;
  readonly #pending = new Set<string>();
  readonly #running = new Map<string, Promise<void>>();
  readonly #timers = new Map<string, Timer>();
  #isOpen = false;

  /**
   * `work` must never reject. It resolves with the milliseconds after which to requeue the key, or with undefined to
   * drop it.
   */
  constructor(clock: Clock, concurrency: number, work: (key: string) => Promise<number | undefined>) {
    this.#clock = clock;
    this.#concurrency = concurrency;
    this.#work = work;
  }

  add(key: string): void {
    this.#pending.add(key);
    // Start the work in a microtask, because the caller may be in the middle of updating the cache.
    if (this.#isOpen) queueMicrotask(() => this.#startSome());
  }

  /** Starts processing. Until this call, added keys are only collected. */
  open(): void {
    this.#isOpen = true;
    this.#startSome();
  }

  async close(): Promise<void> {
    this.#isOpen = false;
    for (const timer of this.#timers.values()) timer.cancel();
    await Promise.all(this.#running.values());
  }

  #startSome(): void {
    for (const key of this.#pending) {
      if (!this.#isOpen || this.#running.size >= this.#concurrency) return;
      if (this.#running.has(key)) continue;
      this.#pending.delete(key);
      this.#timers.get(key)?.cancel();
      this.#timers.delete(key);
      this.#running.set(
        key,
        this.#work(key).then((requeueAfterMs) => this.#ended(key, requeueAfterMs)),
      );
    }
  }

  #ended(key: string, requeueAfterMs: number | undefined): void {
    this.#running.delete(key);
    if (!this.#isOpen) return;
    if (requeueAfterMs !== undefined)
      this.#timers.set(
        key,
        this.#clock.after(requeueAfterMs, () => this.add(key)),
      );
    this.#clock.soon(() => this.#startSome());
  }
}
