/** Measures how long a group member had no assigned partitions. This file does no I/O. */
export class JoinTime {
  totalMs = 0;
  #partitions = 0;
  #sinceMs: number;

  constructor(nowMs: number) {
    this.#sinceMs = nowMs;
  }

  onAssigned(count: number, nowMs: number): void {
    if (this.#partitions === 0) {
      this.totalMs += nowMs - this.#sinceMs;
      this.#sinceMs = nowMs;
    }
    this.#partitions += count;
  }

  onRemoved(count: number, nowMs: number): void {
    this.#partitions -= count;
    if (this.#partitions === 0) this.#sinceMs = nowMs;
  }
}
