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
import { compareDelivery, compareStateBatches, type StateBatch, stateBatchOf } from './state-batch.ts';

/** Returns the merged batches in offset order. If `startOffset` is -1, no offsets are dropped. */
export function combineStateBatches(
  known: readonly StateBatch[],
  added: readonly StateBatch[],
  startOffset: bigint,
): StateBatch[] {
  const batches = [...known, ...added].map(stateBatchOf);
  const retained = startOffset === -1n ? batches : batches.flatMap((batch) => trimTo(batch, startOffset));
  if (retained.length < 2) return retained;
  return merge(sortUnique(retained));
}

function trimTo(batch: StateBatch, startOffset: bigint): StateBatch[] {
  if (batch.lastOffset < startOffset) return [];
  return [batch.firstOffset >= startOffset ? batch : { ...batch, firstOffset: startOffset }];
}

function sortUnique(batches: StateBatch[]): StateBatch[] {
  batches.sort(compareStateBatches);
  return batches.filter((batch, index) => index === 0 || compareStateBatches(batches[index - 1]!, batch) !== 0);
}

/** Repeatedly merges the first two batches that can be merged, until no such pair is left. */
function merge(pending: StateBatch[]): StateBatch[] {
  const merged: StateBatch[] = [];
  for (;;) {
    let at = 0;
    while (at + 1 < pending.length && !canMerge(pending[at]!, pending[at + 1]!)) at++;
    if (at + 1 >= pending.length) return [...merged, ...pending];
    merged.push(...pending.splice(0, at));
    const [earlier, later] = pending.splice(0, 2) as [StateBatch, StateBatch];
    for (const piece of combinePair(earlier, later)) insert(pending, piece);
  }
}

function canMerge(earlier: StateBatch, later: StateBatch): boolean {
  if (later.firstOffset <= earlier.lastOffset) return true;
  return earlier.lastOffset + 1n === later.firstOffset && compareDelivery(earlier, later) === 0;
}

function insert(pending: StateBatch[], batch: StateBatch): void {
  let at = 0;
  while (at < pending.length && compareStateBatches(pending[at]!, batch) < 0) at++;
  const present = pending[at];
  if (present === undefined || compareStateBatches(present, batch) !== 0) pending.splice(at, 0, batch);
}

/**
 * Combines two batches that overlap, or that are adjacent and have the same state. Returns one to three batches that
 * replace them. `earlier` must sort before `later`.
 */
function combinePair(earlier: StateBatch, later: StateBatch): StateBatch[] {
  const order = compareDelivery(later, earlier);
  const isCovered = later.lastOffset <= earlier.lastOffset;
  if (order === 0) return [isCovered ? earlier : { ...earlier, lastOffset: later.lastOffset }];
  if (order < 0) {
    if (isCovered) return [earlier];
    return [earlier, { ...later, firstOffset: earlier.lastOffset + 1n }];
  }
  const pieces: StateBatch[] = [];
  if (later.firstOffset > earlier.firstOffset) pieces.push({ ...earlier, lastOffset: later.firstOffset - 1n });
  pieces.push(later);
  if (later.lastOffset < earlier.lastOffset) pieces.push({ ...earlier, firstOffset: later.lastOffset + 1n });
  return pieces;
}
