/**
 * A timestamp that is more than this far beyond the partition time must be confirmed by the next one. It is also the
 * difference between two clocks that counts as normal.
 */
export const MAX_STEP_MS = 60_000;
/** This many records in a row must be ahead of the clock before the partition time follows them. */
export const RECORDS_TO_PASS_CLOCK = 100;

/**
 * The event time of one input partition: its highest timestamp, without outliers. A watermark never goes back, so one
 * device with a wrong clock would otherwise make the partition's next records late.
 */
export class PartitionTime {
  confirmedMs = -1;
  /** The last timestamp, if it has jumped ahead. Otherwise -1. */
  jumpMs = -1;
  /** The last timestamp, if it is ahead of the clock and too few records agree with it. Otherwise -1. */
  futureMs = -1;
  #futureCount = 0;

  /** Returns true if the partition time begins to follow records that are ahead of the clock. */
  observe(timestamp: number, nowMs: number): boolean {
    const { jumpMs } = this;
    if (jumpMs >= 0) {
      this.jumpMs = -1;
      this.confirmedMs = Math.max(this.confirmedMs, jumpMs <= timestamp + MAX_STEP_MS ? jumpMs : -1);
    }

    const count = timestamp > nowMs + MAX_STEP_MS ? this.#futureCount + 1 : 0;
    this.#futureCount = count;
    this.futureMs = -1;
    if (count > 0 && count < RECORDS_TO_PASS_CLOCK) this.futureMs = timestamp;
    else if (timestamp > this.confirmedMs + MAX_STEP_MS) this.jumpMs = timestamp;
    else if (timestamp > this.confirmedMs) this.confirmedMs = timestamp;
    return count === RECORDS_TO_PASS_CLOCK;
  }

  /** The time if no record follows. A last record from the future then counts up to `limitMs`. */
  atEnd(limitMs: number): number {
    return Math.max(this.confirmedMs, this.jumpMs, Math.min(this.futureMs, limitMs));
  }
}
