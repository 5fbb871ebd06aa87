import { systemClock } from '@skarab/base';

/** How long the loop runs before it yields to the event loop. */
const TURN_MS = 5;
const CHECKED_EVERY = 16;

/** Maps the items in order, and yields to the event loop every few milliseconds. A promise that `map` returns needs a rejection handler at once. */
export async function mapInTurns<Item, Result>(
  items: readonly Item[],
  map: (item: Item, index: number) => Result,
): Promise<Result[]> {
  const results: Result[] = [];
  let endMs = items.length < CHECKED_EVERY ? Number.POSITIVE_INFINITY : systemClock.monotonicMs() + TURN_MS;
  for (const [i, item] of items.entries()) {
    results.push(map(item, i));
    if (i % CHECKED_EVERY > 0 || systemClock.monotonicMs() < endMs) continue;
    await new Promise<void>((resolve) => systemClock.soon(resolve));
    endMs = systemClock.monotonicMs() + TURN_MS;
  }
  return results;
}
