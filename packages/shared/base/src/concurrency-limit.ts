/**
 * Limits how many asynchronous operations run at a time. The others wait in order of arrival.
 */
import { getOrInsert } from './get-or-insert.ts';

export class ConcurrencyLimit {
  readonly #limit: number;
  #running = 0;
  readonly #waiting: (() => void)[] = [];

  constructor(limit: number) {
    this.#limit = limit;
  }

  /** The number of operations that have not finished. */
  get pendingCount(): number {
    return this.#running + this.#waiting.length;
  }

  get waitingCount(): number {
    return this.#waiting.length;
  }

  /** Runs `work` once a slot is free. */
  async run<Result>(work: () => Promise<Result>): Promise<Result> {
    if (this.#running < this.#limit) this.#running++;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      return await work();
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#running--;
      else next();
    }
  }
}

/** A separate limit for each of a few keys, such as the log directories of a node, so that the operations of one never wait for another. */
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
