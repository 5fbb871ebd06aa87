/**
 * Measures the longest time without an acknowledgement in any partition since a fault.
 */

export interface Gap {
  readonly ms: number;
  readonly partition: number;
  /** Time of the last acknowledgement before the wait. */
  readonly sinceMs: number;
}

export class GapMeter {
  readonly #last = new Map<number, number>();
  readonly #longest = new Map<number, Gap>();

  /** Called when a record of the partition is acknowledged. */
  onAcknowledged(partition: number, nowMs: number): void {
    const sinceMs = this.#last.get(partition) ?? nowMs;
    const ms = nowMs - sinceMs;
    if (ms > (this.#longest.get(partition)?.ms ?? 0)) this.#longest.set(partition, { ms, partition, sinceMs });
    this.#last.set(partition, nowMs);
  }

  /** Starts a new measurement at the time of a fault. */
  mark(nowMs: number): void {
    this.#longest.clear();
    for (const partition of this.#last.keys()) this.#last.set(partition, nowMs);
  }

  /** Returns the longest wait of any partition since the last `mark`, including current waits. */
  longest(nowMs: number): Gap {
    const open = [...this.#last].map(([partition, sinceMs]): Gap => ({ ms: nowMs - sinceMs, partition, sinceMs }));
    const none: Gap = { ms: 0, partition: -1, sinceMs: nowMs };
    return [...this.#longest.values(), ...open].reduce((longest, gap) => (gap.ms > longest.ms ? gap : longest), none);
  }
}
