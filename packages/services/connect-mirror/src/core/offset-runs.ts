/**
 * Translates the offsets of a source partition (upstream) into those of its remote partition (downstream).
 *
 * A replicated record rarely keeps its offset. Retention, compaction and transaction markers leave holes upstream, and
 * duplicates and markers take up offsets downstream. A consumer group that fails over needs the downstream offset that
 * corresponds to its committed upstream offset. If the translation is too low, the group reads records again. If it is
 * too high, the group skips records, and that must never happen.
 *
 * MirrorMaker 2 samples single pairs of offsets (offset syncs), so its translations are approximate. We also record
 * runs: ranges of records whose offsets are consecutive on both sides. For example:
 *
 * ```text
 * upstream     10 11 12 13 14   (15 to 29 were compacted)   30 31
 * downstream    0  1  2  3  4                                5  6
 *
 * runs         { upstreamOffset: 10, downstreamOffset: 0, length: 5 }
 *              { upstreamOffset: 30, downstreamOffset: 5, length: 2 }
 *
 * translate(12) = 2           inside a run
 * translate(20) = 5           in a hole: the end of the previous run
 * translate(99) = 7           not replicated yet: the end of the last run
 * translate(9)  = undefined   before the first run
 * ```
 *
 * The invariant: every record at or after an upstream offset has a copy at or after the translation of that offset.
 * Inside a run, and between adjacent runs, the translation is also exact, except for records that were replicated
 * twice. If the second run above is lost, `translate(31)` returns 5 instead of 6, which only repeats a record. Because
 * any run may be lost, each must uphold the invariant on its own; `WithheldRuns` ensures that.
 */

/**
 * Says that `length` records from `upstreamOffset` on were written to consecutive offsets from `downstreamOffset` on.
 *
 * An empty run only says that later records will be at or after `downstreamOffset`. If its `upstreamOffset` is
 * `FROM_START`, the partition is being replicated from its start, and all earlier runs are superseded.
 */
export interface Run {
  readonly upstreamOffset: number;
  readonly downstreamOffset: number;
  readonly length: number;
}

export const FROM_START = -1;

export function createRun(upstreamOffset: number, downstreamOffset: number, length: number): Run {
  return { upstreamOffset, downstreamOffset, length };
}

export const upstreamEnd = (run: Run): number => run.upstreamOffset + run.length;
export const downstreamEnd = (run: Run): number => run.downstreamOffset + run.length;

const FIELDS_PER_RUN = 3;
const UPSTREAM = 0;
const DOWNSTREAM = 1;
const KEPT_SHARE = 0.75;

/** The runs of one partition, in ascending order of both upstream and downstream offsets. */
export class OffsetRuns {
  readonly #limit: number;
  /** The three numbers of each run, in one flat array, because objects would take three times the memory. */
  #fields: number[] = [];

  /** When there are more than `limit` runs, some are dropped, so that the error stays in proportion to the lag. */
  constructor(limit: number) {
    this.#limit = limit;
  }

  get length(): number {
    return this.#fields.length / FIELDS_PER_RUN;
  }

  get last(): Run | undefined {
    return this.#at(this.length - 1);
  }

  toArray(): Run[] {
    return Array.from({ length: this.length }, (_, index) => this.#at(index)!);
  }

  /**
   * Adds a run. If records were replicated twice, their first copy is kept, so the overlap with known runs is skipped.
   */
  add(run: Run): void {
    const { upstreamOffset, downstreamOffset, length } = run;
    const isEarlierCopy = length > 0 && downstreamOffset < (this.translate(upstreamOffset) ?? -1);
    const overlap = upstreamOffset === FROM_START || isEarlierCopy ? 0 : Math.max(0, this.#end - upstreamOffset);
    if (overlap > 0 && overlap >= length) return;

    if (upstreamOffset === FROM_START) this.#fields = [];
    this.#append(createRun(upstreamOffset + overlap, downstreamOffset + overlap, length - overlap));
  }

  /** Forgets the records from an upstream offset on, because the source has lost them, and reuses their offsets. */
  truncate(offset: number): void {
    while (this.length > 0 && this.last!.upstreamOffset > offset) this.#removeLast();
    const { last } = this;
    if (last !== undefined && upstreamEnd(last) > offset)
      this.#fields[this.#fields.length - 1] = offset - last.upstreamOffset;
  }

  /**
   * Adds an offset sync as a run of one record. As on the JVM, it replaces syncs with the same or a later upstream
   * offset.
   */
  addSync(upstreamOffset: number, downstreamOffset: number): void {
    while (this.length > 0 && this.last!.upstreamOffset >= upstreamOffset) this.#removeLast();
    this.#append(createRun(upstreamOffset, downstreamOffset, 1));
  }

  /** Returns the downstream offset for an upstream offset, or undefined if that is before the first run. */
  translate(offset: number): number | undefined {
    const run = this.#runAtOrBefore(offset);
    if (run === undefined) return undefined;
    return run.downstreamOffset + Math.min(offset - run.upstreamOffset, run.length);
  }

  /**
   * The inverse of `translate`: returns an upstream offset below which a consumer at this downstream offset has read
   * every record, or undefined if that is before the first run.
   */
  translateBack(offset: number): number | undefined {
    const run = this.#at(this.#countUpTo(offset, DOWNSTREAM) - 1);
    if (run === undefined) return undefined;
    return Math.max(0, run.upstreamOffset + Math.min(offset - run.downstreamOffset, run.length));
  }

  /** Returns the lowest downstream offset, from this one on, that a run has written; or undefined if there is none. */
  nextCopiedFrom(offset: number): number | undefined {
    const count = this.#countUpTo(offset, DOWNSTREAM);
    const run = this.#at(count - 1);
    return run !== undefined && offset < downstreamEnd(run) ? offset : this.#at(count)?.downstreamOffset;
  }

  /** Whether an upstream offset is inside a run or exactly at its end. */
  covers(offset: number): boolean {
    const run = this.#runAtOrBefore(offset);
    return run !== undefined && offset <= upstreamEnd(run);
  }

  /** Returns the downstream offset of the first run that starts after an upstream offset, or Infinity. */
  nextAfter(offset: number): number {
    return this.#at(this.#countUpTo(offset))?.downstreamOffset ?? Number.POSITIVE_INFINITY;
  }

  /** Returns the upstream end of the run that `translate` uses for this offset, or -1 if there is none. */
  endOfRunAt(offset: number): number {
    const run = this.#runAtOrBefore(offset);
    return run === undefined ? -1 : upstreamEnd(run);
  }

  /** The upstream offset after the last run. */
  get #end(): number {
    return this.endOfRunAt(Number.POSITIVE_INFINITY);
  }

  #append(run: Run): void {
    // Remove the runs that end after the new run's downstream offset. Their records are gone, because the remote
    // partition was recreated or truncated.
    while (this.length > 0 && downstreamEnd(this.last!) > run.downstreamOffset) this.#removeLast();

    const { last } = this;
    if (last !== undefined && upstreamEnd(last) === run.upstreamOffset && downstreamEnd(last) === run.downstreamOffset)
      this.#fields[this.#fields.length - 1] = last.length + run.length;
    else this.#fields.push(run.upstreamOffset, run.downstreamOffset, run.length);

    if (this.length > this.#limit) this.#thinOut();
  }

  #removeLast(): void {
    this.#fields.length -= FIELDS_PER_RUN;
  }

  /**
   * Drops a quarter of the runs or more. A group that is inside a dropped run restarts at the end of the previous one.
   * So a run may go if that distance is a small share of the group's lag. The lag only grows, so the share only
   * shrinks.
   */
  #thinOut(): void {
    const runs = this.toArray();
    const end = downstreamEnd(runs.at(-1)!);
    let kept = runs;
    for (let share = 1 / this.#limit; kept.length > this.#limit * KEPT_SHARE; share *= 1.5) {
      kept = [runs[0]!];
      for (const [index, run] of runs.entries()) {
        const next = runs[index + 1]?.downstreamOffset;
        const mayGo = next !== undefined && next - downstreamEnd(kept.at(-1)!) <= share * (end - next + 1);
        if (index > 0 && !mayGo) kept.push(run);
      }
    }
    this.#fields = kept.flatMap((run) => [run.upstreamOffset, run.downstreamOffset, run.length]);
  }

  #at(index: number): Run | undefined {
    if (index < 0 || index >= this.length) return undefined;
    const start = index * FIELDS_PER_RUN;
    return createRun(this.#fields[start]!, this.#fields[start + 1]!, this.#fields[start + 2]!);
  }

  #runAtOrBefore(offset: number): Run | undefined {
    return this.#at(this.#countUpTo(offset) - 1);
  }

  /** Returns the number of runs that start at or before an offset of one side. */
  #countUpTo(offset: number, side = UPSTREAM): number {
    let low = 0;
    let high = this.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#fields[middle * FIELDS_PER_RUN + side]! <= offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
