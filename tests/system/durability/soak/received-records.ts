/**
 * Checks the records that the members of one group process: each partition contains the numbers 0, 1, 2 …, which may
 * repeat but not be skipped.
 */
export class ReceivedRecords {
  readonly gaps: string[] = [];
  repeated = 0;
  readonly #next = new Map<number, number>();

  take(partition: number, number: number): void {
    const next = this.#next.get(partition) ?? 0;
    if (number < next) this.repeated++;
    else {
      if (number > next) this.gaps.push(`partition ${partition} continues with ${number} instead of ${next}`);
      this.#next.set(partition, number + 1);
    }
  }

  /** Returns whether all records before `ends` have been processed. */
  isComplete(ends: readonly number[]): boolean {
    return ends.every((end, partition) => (this.#next.get(partition) ?? 0) >= end);
  }
}
