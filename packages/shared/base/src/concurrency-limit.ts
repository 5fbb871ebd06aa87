/**
 * Limits how many asynchronous operations run at a time. The others wait in order of arrival.
 */
export class ConcurrencyLimit {
  #free: number;
  readonly #waiting: (() => void)[] = [];

  constructor(limit: number) {
    this.#free = limit;
  }

  get waitingCount(): number {
    return this.#waiting.length;
  }

  /** Runs `work` once a slot is free. */
  async run<Result>(work: () => Promise<Result>): Promise<Result> {
    if (this.#free > 0) this.#free--;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      return await work();
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#free++;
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
    const limit = this.#byKey.get(key) ?? new ConcurrencyLimit(this.#limit);
    this.#byKey.set(key, limit);
    return limit;
  }
}
