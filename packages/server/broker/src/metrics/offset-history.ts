/**
 * Records the end offset of a partition over time, to estimate the age of a consumer's next record.
 *
 * Keeps at most ten samples, because there may be thousands of partitions. At that limit, every second sample is
 * dropped, so the oldest samples are the farthest apart.
 *
 * The time of an offset between two samples is interpolated. The time of an offset before the first sample is
 * extrapolated at the average rate. This class does no I/O, and gets the time as an argument.
 */
const MAX_SAMPLES = 10;

/** The partition's end offset was `offset` from `firstMs` until at least `lastMs`. */
interface Sample {
  readonly offset: number;
  readonly firstMs: number;
  lastMs: number;
}

export class OffsetHistory {
  #samples: Sample[] = [];

  /** Records the end offset of the partition. */
  record(offset: number, ms: number): void {
    const last = this.#samples.at(-1);
    if (last?.offset === offset) {
      last.lastMs = ms;
      return;
    }
    // A lower offset means that the log was truncated, so the old samples no longer apply.
    if (last !== undefined && offset < last.offset) this.#samples = [];
    if (this.#samples.length === MAX_SAMPLES) this.#samples = this.#samples.filter((_, i) => i % 2 === 1);
    this.#samples.push({ offset, firstMs: ms, lastMs: ms });
  }

  /**
   * Returns how long the record at `offset` has been in the log, in milliseconds; 0 if no record has that offset yet.
   */
  ageOf(offset: number, nowMs: number): number {
    const samples = this.#samples;
    const index = samples.findIndex((sample) => sample.offset > offset);
    if (index === -1) return 0;
    const after = samples[index]!;
    const [from, fromMs, to] =
      index === 0 ? [after, after.firstMs, samples.at(-1)!] : [samples[index - 1]!, samples[index - 1]!.lastMs, after];
    if (from === to) return nowMs - after.firstMs;
    const ms = fromMs + ((offset - from.offset) * (to.firstMs - fromMs)) / (to.offset - from.offset);
    return Math.max(0, nowMs - ms);
  }
}
