/** Turns the options of tumbling and hopping windows into their bounds, for aggregations and for the serde of keys. */
import type { Duration } from '@skarab/base';
import type { Serde } from '@skarab/client';
import { timeWindowed, type Windowed } from '../core/formats/serdes.ts';
import { epochGrid, localGrid, type WindowGrid } from '../core/formats/window-grid.ts';
import { throwTopologyError } from '../core/streams-error.ts';
import { parseDurationMs } from './flow.ts';
import type { TimeWindows } from './options.ts';

export function parseTimeWindows(windows: Partial<TimeWindows>): { sizeMs: number; grid: WindowGrid } {
  const { timeZone } = windows;
  const leastMs = timeZone === undefined ? 1 : 60_000;
  const sizeMs =
    parseDurationMs(windows.size, 'size', leastMs) ??
    throwTopologyError('windows need one of the options size, sliding and gap');
  const advanceMs = parseDurationMs(windows.advance, 'advance', leastMs) ?? sizeMs;
  const offsetMs = parseDurationMs(windows.offset, 'offset') ?? 0;
  if (advanceMs > sizeMs)
    throwTopologyError('advance must not exceed size, or records between two windows would be in none');
  if (timeZone === undefined && offsetMs === 0) return { sizeMs, grid: epochGrid(sizeMs, advanceMs) };

  try {
    return { sizeMs, grid: localGrid(sizeMs, advanceMs, offsetMs, timeZone) };
  } catch {
    return throwTopologyError(`timeZone must be a name such as 'Europe/Berlin', but is ${timeZone}`);
  }
}

/**
 * A serde for the keys of tumbling, hopping or sliding windows, compatible with Java's `TimeWindowedSerde`. Only the
 * window start is serialized, so the serde needs the size to compute the end. For windows with a `timeZone` or an
 * `offset`, pass the options of `windowedBy` instead.
 */
export function windowed<Key>(key: Serde<Key>, windows: Duration | TimeWindows): Serde<Windowed<Key>> {
  if (typeof windows === 'object') return timeWindowed(key, parseTimeWindows(windows).grid.endOf);
  const sizeMs = parseDurationMs(windows, 'size');
  return timeWindowed(key, (startMs) => startMs + sizeMs);
}
