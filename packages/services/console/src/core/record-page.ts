/**
 * Pagination of record searches: merges the matches of several partitions into one page, and tracks where the next page
 * starts.
 */
import type { Uuid } from '@skarab/base';
import type { ShownRecord } from '../api/records.ts';

type Placed = Pick<ShownRecord, 'partition' | 'offset' | 'timestamp'>;

/**
 * Merges two lists by timestamp, and returns the first `limit` records. Each list keeps its own order, even if its
 * timestamps are out of order. Otherwise, a page could skip a record of a partition.
 */
export function mergeByTimestamp<Item extends Placed>(
  a: readonly Item[],
  b: readonly Item[],
  isBackwards: boolean,
  limit: number,
): Item[] {
  const result: Item[] = [];
  for (let [i, j] = [0, 0]; result.length < limit && i + j < a.length + b.length; ) {
    const left = a[i];
    const right = b[j];
    const order = left && right ? left.timestamp - right.timestamp || left.partition - right.partition : 0;
    const takesLeft = right === undefined || (left !== undefined && (isBackwards ? order >= 0 : order <= 0));
    result.push(takesLeft ? a[i++]! : b[j++]!);
  }
  return result;
}

/** For each partition, the offset of the last record that has been shown so far. */
export type Cursor = ReadonlyMap<number, number>;

export const CURSOR = /^\d{1,9}:\d{1,16}(,\d{1,9}:\d{1,16})*$/;

export const parseCursor = (text: string | undefined): Cursor =>
  new Map(text?.split(',').map((pair) => pair.split(':').map(Number) as [number, number]));

export function nextCursor(previous: Cursor, page: readonly Placed[]): string {
  const next = new Map([...previous, ...page.map(({ partition, offset }) => [partition, offset] as const)]);
  return [...next].map((pair) => pair.join(':')).join();
}

/** A range of offsets in one partition. `from` is inclusive, and `to` is exclusive. */
export interface Range {
  /** The read fails if the topic has another ID. */
  readonly topicId?: Uuid | undefined;
  readonly partition: number;
  readonly from: number;
  readonly to: number;
}

/** Returns the part of a range that earlier pages have not covered. */
export function remainderOf(range: Range, cursor: Cursor, isBackwards: boolean): Range {
  const shown = cursor.get(range.partition);
  if (shown === undefined) return range;
  return isBackwards
    ? { ...range, to: Math.min(range.to, shown) }
    : { ...range, from: Math.max(range.from, shown + 1) };
}

const MAX_WINDOW = 65_536;

/**
 * Splits a range into windows, newest first, because a log can only be read forwards. The windows grow, so that a
 * search with rare matches needs few fetches.
 */
export function* windowsBackwards(range: Range, firstLength: number): Generator<Range> {
  const { from, to } = range;
  for (let [end, length] = [to, firstLength]; end > from; end -= length, length = Math.min(4 * length, MAX_WINDOW))
    yield { ...range, from: Math.max(from, end - length), to: end };
}
