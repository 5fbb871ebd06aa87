/**
 * Merges old and new state batches into one list without overlaps. Offsets below the start offset are dropped, and
 * adjacent batches with the same state are joined.
 *
 * Where two batches overlap, the one with the later state wins:
 * ```
 *   ------- count 1      --- count 1, ---- count 2, -- count 1
 *      ----- count 2  =>
 * ```
 * Source: org.apache.kafka.coordinator.share.PersisterStateBatchCombiner.
 */
import { PriorityQueue } from '@skarab/base';
import { compareDelivery, type StateBatch, stateBatchOf } from './state-batch.ts';

/** Returns the merged batches in offset order. If `startOffset` is -1, no offsets are dropped. */
export function combineStateBatches(
  known: readonly StateBatch[],
  added: readonly StateBatch[],
  startOffset: bigint,
): StateBatch[] {
  const batches = [...known, ...added].map(stateBatchOf);
  const retained = startOffset === -1n ? batches : batches.flatMap((batch) => trimTo(batch, startOffset));
  if (retained.length < 2) return retained;
  return sweep(retained);
}

function trimTo(batch: StateBatch, startOffset: bigint): StateBatch[] {
  if (batch.lastOffset < startOffset) return [];
  return [batch.firstOffset >= startOffset ? batch : { ...batch, firstOffset: startOffset }];
}

/** Walks through the offsets at which batches begin or end, and keeps the later state between each two of them. */
function sweep(batches: readonly StateBatch[]): StateBatch[] {
  const byOffset = (a: bigint, b: bigint): number => Number(a - b);
  const edges = [...new Set(batches.flatMap((batch) => [batch.firstOffset, batch.lastOffset + 1n]))].sort(byOffset);
  const waiting = batches.toSorted((a, b) => byOffset(b.firstOffset, a.firstOffset));
  const begun = new PriorityQueue<StateBatch>(
    (batch) => -batch.deliveryCount,
    (batch) => -batch.deliveryState,
  );
  const merged: StateBatch[] = [];

  for (const [index, firstOffset] of edges.slice(0, -1).entries()) {
    while (waiting.at(-1)?.firstOffset === firstOffset) begun.add(waiting.pop()!);
    while ((begun.peek()?.lastOffset ?? firstOffset) < firstOffset) begun.poll();
    const latest = begun.peek();
    if (latest === undefined) continue;

    const before = merged.at(-1);
    const isJoined = before?.lastOffset === firstOffset - 1n && compareDelivery(before, latest) === 0;
    const first = isJoined ? merged.pop()!.firstOffset : firstOffset;
    merged.push({ ...latest, firstOffset: first, lastOffset: edges[index + 1]! - 1n });
  }

  return merged;
}
