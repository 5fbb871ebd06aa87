/**
 * Quantiles of recently observed values, like those of JVM Kafka's histograms.
 *
 * Values are counted in buckets whose bounds grow by a quarter of a power of two, so a quantile is at most 12 % off.
 * Observing a value takes two additions. The time window moves only when the quantiles are read, at most once a minute.
 * The window therefore contains at least the last minute, and everything since the last read.
 */
const BUCKETS_PER_OCTAVE = 4;
/** The buckets count values in thousandths of the unit, up to 2³². For milliseconds, that covers more than an hour. */
const BUCKETS = 32 * BUCKETS_PER_OCTAVE;
const RESOLUTION = 1000;
const WINDOW_MS = 60_000;

/** The observations in one time window. `sumBefore` and `countBefore` are the totals at the window's start. */
class Window {
  readonly counts = new Uint32Array(BUCKETS);
  readonly sumBefore: number;
  readonly countBefore: number;
  max = Number.NaN;

  constructor(sumBefore: number, countBefore: number) {
    this.sumBefore = sumBefore;
    this.countBefore = countBefore;
  }
}

export class Summary {
  #recent = new Window(0, 0);
  #previous = this.#recent;
  #movedMs = Number.NEGATIVE_INFINITY;
  sum = 0;
  count = 0;

  /** `value` must not be negative. */
  observe(value: number): void {
    const recent = this.#recent;
    recent.counts[bucketOf(value * RESOLUTION)]!++;
    if (!(value <= recent.max)) recent.max = value;
    this.sum += value;
    this.count++;
  }

  /** Returns mean and maximum of the recent values, NaN if there are none. */
  recent(nowMs: number): { readonly mean: number; readonly max: number } {
    const [recent, previous] = this.#read(nowMs);
    const mean = (this.sum - previous.sumBefore) / (this.count - previous.countBefore);
    return { mean, max: previous.max > recent.max || Number.isNaN(recent.max) ? previous.max : recent.max };
  }

  /**
   * Returns the given quantiles of the recent values, or 0 for each if there are no recent values. `quantiles` must be
   * in ascending order.
   */
  quantiles(quantiles: readonly number[], nowMs: number): number[] {
    const [recent, previous] = this.#read(nowMs);
    const counts = recent === previous ? recent.counts : recent.counts.map((count, i) => count + previous.counts[i]!);
    const total = this.count - previous.countBefore;
    let bucket = 0;
    let below = 0;
    return quantiles.map((quantile) => {
      if (total === 0) return 0;
      const rank = quantile * total;
      while (bucket < BUCKETS - 1 && below + counts[bucket]! < rank) below += counts[bucket++]!;
      const share = (rank - below) / Math.max(1, counts[bucket]!);
      return Math.round(lowerBound(bucket) + share * (lowerBound(bucket + 1) - lowerBound(bucket))) / RESOLUTION;
    });
  }

  /** Returns the current and the previous time window. It also starts a new window if the current one is old enough. */
  #read(nowMs: number): [recent: Window, previous: Window] {
    const windows: [Window, Window] = [this.#recent, this.#previous];
    if (nowMs - this.#movedMs >= WINDOW_MS) {
      this.#previous = this.#recent;
      this.#recent = new Window(this.sum, this.count);
      this.#movedMs = nowMs;
    }
    return windows;
  }
}

/**
 * Returns the bucket index for a value given in thousandths. The index is computed from the position of the value's
 * highest set bit, and from the next two bits.
 */
function bucketOf(thousandths: number): number {
  const value = thousandths >= 2 ** 32 ? 0xffffffff : thousandths >>> 0;
  if (value < BUCKETS_PER_OCTAVE) return value;
  const octave = 31 - Math.clz32(value);
  return octave * BUCKETS_PER_OCTAVE + ((value >>> (octave - 2)) & (BUCKETS_PER_OCTAVE - 1));
}

function lowerBound(bucket: number): number {
  if (bucket <= BUCKETS_PER_OCTAVE) return bucket;
  const octave = Math.max(2, Math.floor(bucket / BUCKETS_PER_OCTAVE));
  return 2 ** octave * (1 + (bucket % BUCKETS_PER_OCTAVE) / BUCKETS_PER_OCTAVE);
}
