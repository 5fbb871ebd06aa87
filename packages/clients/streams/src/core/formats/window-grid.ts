/** Where tumbling and hopping windows start and end. All times are in milliseconds since the epoch. */
import { DAY_MS, zoneOffsets } from '@skarab/base/dates';

export interface WindowGrid {
  /** Returns the start of the earliest window that ends after this time. No window starts before the epoch. */
  firstStart(timeMs: number): number;
  nextStart(startMs: number): number;
  endOf(startMs: number): number;
}

/** Windows that start at multiples of `advanceMs` since the epoch, as in Java. */
export function epochGrid(sizeMs: number, advanceMs: number): WindowGrid {
  return {
    firstStart: (timeMs) => Math.floor(Math.max(0, timeMs - sizeMs + advanceMs) / advanceMs) * advanceMs,
    nextStart: (startMs) => startMs + advanceMs,
    endOf: (startMs) => startMs + sizeMs,
  };
}

/**
 * Windows whose bounds are readings of a local clock: window `n` starts when the clock first reaches
 * `n * advanceMs + offsetMs`. If the clock skips several starts, only the last of these windows exists.
 *
 * @throws StateError for an unknown time zone.
 */
export function localGrid(sizeMs: number, advanceMs: number, offsetMs: number, timeZone?: string): WindowGrid {
  const instantOf = timeZone === undefined ? (localMs: number) => localMs : instantsIn(timeZone);
  const startAt = (index: number): number => instantOf(index * advanceMs + offsetMs);
  const endAt = (index: number): number => instantOf(index * advanceMs + offsetMs + sizeMs);
  let shiftMs = -offsetMs;

  /** Returns the last window that has started by this time. The search begins with the zone's last known offset. */
  const indexAt = (timeMs: number): number => {
    let index = Math.floor((timeMs + shiftMs) / advanceMs);
    while (startAt(index) > timeMs) index--;
    while (startAt(index + 1) <= timeMs) index++;
    shiftMs = index * advanceMs - startAt(index);
    return index;
  };

  return {
    firstStart(timeMs) {
      let startMs = startAt(indexAt(timeMs));
      while (startMs > 0) {
        const earlier = indexAt(startMs - 1);
        if (endAt(earlier) <= timeMs) break;
        startMs = startAt(earlier);
      }
      return Math.max(startMs, 0);
    },
    nextStart: (startMs) => startAt(indexAt(startMs) + 1),
    endOf: (startMs) => endAt(indexAt(startMs)),
  };
}

const MAX_CACHED = 10_000;

/** Returns a function that finds the first instant at which the zone's clock shows a time, or a later one. */
function instantsIn(timeZone: string): (localMs: number) => number {
  const offsetAt = zoneOffsets(timeZone);
  const cached = new Map<number, number>();

  const find = (localMs: number): number => {
    const before = offsetAt(localMs - DAY_MS);
    const after = offsetAt(localMs + DAY_MS);
    for (const offset of [before, after]) if (offsetAt(localMs - offset) === offset) return localMs - offset;

    // The clock skips this time, so search for the instant of the jump.
    let low = localMs - after;
    let high = localMs - before;
    while (high - low > 1) {
      const middle = Math.floor((low + high) / 2);
      if (offsetAt(middle) === before) low = middle;
      else high = middle;
    }
    return high;
  };

  return (localMs) => {
    let instant = cached.get(localMs);
    if (instant === undefined) {
      if (cached.size >= MAX_CACHED) cached.clear();
      instant = find(localMs);
      cached.set(localMs, instant);
    }
    return instant;
  };
}
