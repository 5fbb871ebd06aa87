/**
 * Ranges of offsets acquired by a member, with their delivery counts.
 *
 * Source: ShareFetchUtils.accumulateAcquiredRecords, SharePartition.filterRecordBatchesFromAcquiredRecords.
 */

/** Both offsets are inclusive. */
export interface OffsetRange {
  readonly firstOffset: number;
  readonly lastOffset: number;
}

export interface AcquiredRecords extends OffsetRange {
  readonly deliveryCount: number;
}

/** Joins adjacent ranges with the same delivery count. */
export function mergeAdjacent(single: readonly AcquiredRecords[]): AcquiredRecords[] {
  const ranges: AcquiredRecords[] = [];
  for (const one of single) {
    const last = ranges.at(-1);
    const isAdjacent = last?.lastOffset === one.firstOffset - 1 && last.deliveryCount === one.deliveryCount;
    if (isAdjacent) ranges[ranges.length - 1] = { ...last, lastOffset: one.lastOffset };
    else ranges.push(one);
  }
  return ranges;
}

/** Returns the acquired ranges without the offsets in `removed`. Both lists must be sorted. */
export function without(acquired: readonly AcquiredRecords[], removed: readonly OffsetRange[]): AcquiredRecords[] {
  const left: AcquiredRecords[] = [];
  for (const range of acquired) {
    let rest: AcquiredRecords | null = range;
    for (const { firstOffset, lastOffset } of removed) {
      if (rest === null || firstOffset > rest.lastOffset) break;
      if (lastOffset < rest.firstOffset) continue;
      if (rest.firstOffset < firstOffset) left.push({ ...rest, lastOffset: firstOffset - 1 });
      rest = lastOffset < rest.lastOffset ? { ...rest, firstOffset: lastOffset + 1 } : null;
    }
    if (rest !== null) left.push(rest);
  }
  return left;
}

/** Returns the total number of offsets. */
export function offsetCount(ranges: readonly OffsetRange[]): number {
  return ranges.reduce((count, { firstOffset, lastOffset }) => count + lastOffset - firstOffset + 1, 0);
}
