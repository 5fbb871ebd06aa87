/**
 * Helps long loops yield to the event loop. Awaiting a resolved promise does not yield, because promise callbacks all
 * run in the same turn of the event loop.
 */
import type { Clock } from './clock.ts';
import { nextTurn } from './waiting.ts';

const DEFAULT_SLICE_MS = 4;

/**
 * The time for which a loop may run before it yields. The first slice begins with the construction.
 *
 * @example
 * const slice = new TimeSlice(clock);
 * for (const log of logs) {
 *   if (slice.isOver) await slice.renew();
 *   check(log);
 * }
 */
export class TimeSlice {
  readonly #clock: Pick<Clock, 'monotonicMs' | 'soon'>;
  readonly #sliceMs: number;
  #startMs: number;

  constructor(clock: Pick<Clock, 'monotonicMs' | 'soon'>, sliceMs = DEFAULT_SLICE_MS) {
    this.#clock = clock;
    this.#sliceMs = sliceMs;
    this.#startMs = clock.monotonicMs();
  }

  /** True if the loop should await `renew` before it goes on. */
  get isOver(): boolean {
    return this.#clock.monotonicMs() - this.#startMs >= this.#sliceMs;
  }

  /** Yields to the event loop once, and then starts a new time slice. */
  async renew(): Promise<void> {
    await nextTurn(this.#clock);
    this.#startMs = this.#clock.monotonicMs();
  }
}

/**
 * Maps the items in order, and yields to the event loop every few milliseconds. If `map` returns a promise, it must
 * attach a rejection handler at once, or the promise may reject unhandled while the loop yields.
 */
export async function mapSliced<Item, Result>(
  clock: Pick<Clock, 'monotonicMs' | 'soon'>,
  items: Iterable<Item>,
  map: (item: Item, index: number) => Result,
): Promise<Result[]> {
  const slice = new TimeSlice(clock);
  const results: Result[] = [];
  for (const item of items) {
    if (slice.isOver) await slice.renew();
    results.push(map(item, results.length));
  }
  return results;
}
