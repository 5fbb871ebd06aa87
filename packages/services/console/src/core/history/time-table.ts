/**
 * A bounded table of numbers over time, with one row for each name. All rows share their times, so a value takes eight
 * bytes. When the table is full, it drops the sample that is closest to its neighbours. It therefore covers its whole
 * period evenly, however often it is sampled.
 */
import type { Series } from '../../api/common.ts';

export const MAX_SAMPLES = 40;
export const PERIOD_MS = 900_000;
/** The current rate is the average over about this time. */
const RATE_MS = 60_000;
/** The rates in a chart are averages over at least this time, because consumers commit only every few seconds. */
const SMOOTHING_MS = 10_000;
const MIN_SPAN_MS = 1000;
/** Without a sample for this long, the current rate is unknown. */
const FRESH_MS = 120_000;

export class TimeTable {
  #times: number[] = [];
  /** Each row ends at the latest time, and is shorter than `#times` if it began later. NaN stands for unknown. */
  #rows = new Map<string, number[]>();

  /** The number of values in the table. */
  get size(): number {
    return this.#rows.values().reduce((sum, { length }) => sum + length, 0);
  }

  /** Adds a sample, in which undefined stands for unknown. Rows that the sample does not name are deleted. */
  add(timeMs: number, values: Iterable<readonly [string, number | undefined]>): void {
    const kept = this.#survivors(timeMs);
    const rows = new Map<string, number[]>();
    const dropsNone = kept.length === this.#times.length;
    for (const [name, value = Number.NaN] of values) {
      const row = this.#rows.get(name) ?? [];
      const first = this.#times.length - row.length;
      if (!dropsNone) {
        let length = 0;
        for (const index of kept) if (index >= first) row[length++] = row[index - first]!;
        row.length = length;
      }
      row.push(value);
      rows.set(name, row);
    }
    this.#times = [...kept.map((index) => this.#times[index]!), timeMs];
    this.#rows = rows;
  }

  values(name: string): Series {
    const row = this.#rows.get(name) ?? [];
    const first = this.#times.length - row.length;
    return row.map((value, index) => [this.#times[first + index]!, Number.isNaN(value) ? null : value]);
  }

  /** Returns the latest value, or undefined if it is unknown. */
  latest(name: string): number | undefined {
    const value = this.#rows.get(name)?.at(-1);
    return Number.isNaN(value) ? undefined : value;
  }

  /** Returns the growth per second of a counter, at each time after the first. */
  rates(name: string): Series {
    const row = this.#rows.get(name) ?? [];
    return this.values(name)
      .map(([timeMs], index) => {
        const rate = this.#slopeAt(row, index, SMOOTHING_MS);
        return [timeMs, rate === undefined ? null : Math.round(100 * Math.max(0, rate)) / 100] as const;
      })
      .slice(1);
  }

  /** Returns the current change per second. */
  slope(name: string, nowMs: number): number | undefined {
    const row = this.#rows.get(name);
    if (row === undefined || nowMs - this.#times.at(-1)! > FRESH_MS) return undefined;
    return this.#slopeAt(row, row.length - 1, RATE_MS);
  }

  #slopeAt(row: readonly number[], end: number, wantedMs: number): number | undefined {
    const first = this.#times.length - row.length;
    const spanFrom = (index: number): number => this.#times[first + end]! - this.#times[first + index]!;
    let start = end;
    for (let index = end - 1; index >= 0 && spanFrom(start) < wantedMs; index--) {
      // After a pause in the sampling, a short recent span is better than one that reaches across the pause.
      if (spanFrom(index) > FRESH_MS && start < end) break;
      if (!Number.isNaN(row[index])) start = index;
    }
    const slope = (1000 * (row[end]! - row[start]!)) / spanFrom(start);
    return spanFrom(start) < MIN_SPAN_MS || Number.isNaN(slope) ? undefined : slope;
  }

  /** Returns the indexes of the samples that stay when one is added at `timeMs`, even if the clock was set back. */
  #survivors(timeMs: number): number[] {
    const times = this.#times;
    const kept = [...times.keys()].filter((index) => times[index]! < timeMs && times[index]! >= timeMs - PERIOD_MS);
    if (kept.length < MAX_SAMPLES) return kept;
    const gaps = kept.slice(1).map((index) => (times[index + 1] ?? timeMs) - times[index - 1]!);
    return kept.toSpliced(1 + gaps.indexOf(Math.min(...gaps)), 1);
  }
}
