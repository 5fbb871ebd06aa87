const MIN_PURGE_SIZE = 64;

/**
 * A map from keys to measured rates. Idle rates are removed whenever the map has doubled in size since the last
 * cleanup.
 */
export class RateTable<Rate extends { isIdle(nowMs: number): boolean }> {
  readonly #create: (key: string) => Rate;
  readonly #rates = new Map<string, Rate>();
  #purgeSize = MIN_PURGE_SIZE;

  constructor(create: (key: string) => Rate) {
    this.#create = create;
  }

  get(key: string): Rate | undefined {
    return this.#rates.get(key);
  }

  entries(): Iterable<[key: string, rate: Rate]> {
    return this.#rates;
  }

  getOrCreate(key: string, nowMs: number): Rate {
    let rate = this.#rates.get(key);
    if (rate === undefined) {
      this.#purge(nowMs);
      rate = this.#create(key);
      this.#rates.set(key, rate);
    }
    return rate;
  }

  #purge(nowMs: number): void {
    if (this.#rates.size < this.#purgeSize) return;
    for (const [key, rate] of this.#rates) if (rate.isIdle(nowMs)) this.#rates.delete(key);
    this.#purgeSize = Math.max(MIN_PURGE_SIZE, 2 * this.#rates.size);
  }
}
