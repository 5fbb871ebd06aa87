/** A timestamp that is more than this far beyond the partition time must be confirmed by the next one. */
const MAX_STEP_MS = 60_000;

/**
 * The event time of one input partition: its highest timestamp, without single outliers. A watermark never goes back,
 * so one device with a wrong clock would otherwise make the partition's next records late.
 */
export class PartitionTime {
  confirmedMs = -1;
  /** The last timestamp, if it has jumped ahead. Otherwise -1. */
  jumpMs = -1;

  observe(timestamp: number): void {
    const { jumpMs } = this;
    if (jumpMs >= 0) {
      this.jumpMs = -1;
      this.confirmedMs = Math.max(this.confirmedMs, jumpMs <= timestamp + MAX_STEP_MS ? jumpMs : -1);
    }
    if (timestamp > this.confirmedMs + MAX_STEP_MS) this.jumpMs = timestamp;
    else if (timestamp > this.confirmedMs) this.confirmedMs = timestamp;
  }
}
