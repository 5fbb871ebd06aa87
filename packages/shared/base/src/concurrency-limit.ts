/**
 * Limits how many asynchronous operations run at a time. The others wait in order of arrival.
 */
import { getOrInsert } from './get-or-insert.ts';

export class ConcurrencyLimit {
  #limit: number;
  #running = 0;
  readonly #waiting = new Set<() => void>();
  /** Yields the oldest waiter in constant time. A new iterator, like `shift`, takes linear time on a long queue. */
  #oldest = this.#waiting.values();

  constructor(limit: number) {
    this.#limit = limit;
  }

  /** Changes the limit. Operations that are already running are not interrupted. */
  resize(limit: number): void {
    this.#limit = limit;
    this.#admit();
  }

  /** The share of the slots that are free, from 0 to 1. */
  get idleRatio(): number {
    return Math.max(0, 1 - this.#running / this.#limit);
  }

  /** The number of operations that have not finished. */
  get pendingCount(): number {
    return this.#running + this.#waiting.size;
  }

  get waitingCount(): number {
    return this.#waiting.size;
  }

  /**
   * Runs `work` once a slot is free. If `signal` aborts while the call waits for a slot, the call rejects with the
   * signal's reason. Running work is not aborted.
   */
  async run<Result>(work: () => Promise<Result>, signal?: AbortSignal): Promise<Result> {
    signal?.throwIfAborted();
    if (this.#running < this.#limit) this.#running++;
    else await this.#slot(signal);
    try {
      return await work();
    } finally {
      this.#running--;
      this.#admit();
    }
  }

  #slot(signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      const admit = (): void => {
        signal?.removeEventListener('abort', leave);
        resolve();
      };
      const leave = (): void => {
        this.#waiting.delete(admit);
        // An iterator that does not advance would keep the outgrown tables of the set alive.
        this.#oldest = this.#waiting.values();
        reject(signal!.reason);
      };
      signal?.addEventListener('abort', leave, { once: true });
      this.#waiting.add(admit);
    });
  }

  #admit(): void {
    while (this.#running < this.#limit && this.#waiting.size > 0) {
      this.#running++;
      const admit = this.#oldest.next().value!;
      this.#waiting.delete(admit);
      admit();
    }
  }
}

/**
 * A separate concurrency limit for each of a few keys, such as the log directories of a node. The operations for one
 * key never wait for those of another key.
 */
export class ConcurrencyLimits {
  readonly #limit: number;
  readonly #byKey = new Map<string, ConcurrencyLimit>();

  constructor(limit: number) {
    this.#limit = limit;
  }

  of(key: string): ConcurrencyLimit {
    return getOrInsert(this.#byKey, key, () => new ConcurrencyLimit(this.#limit));
  }
}
