import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Duration, durationMs } from './duration.ts';

test('reads durations with a unit and numbers of milliseconds', () => {
  const durations: Duration[] = [250, '250ms', '30s', '1.5m', '2h', '7d'];
  assert.deepEqual(durations.map(durationMs), [250, 250, 30_000, 90_000, 7_200_000, 604_800_000]);
});

test('rejects other strings and negative numbers', () => {
  for (const duration of ['7', 'week', '7w', -1, Number.NaN]) {
    assert.throws(() => durationMs(duration as Duration), {
      message: `invalid duration '${duration}'; expected milliseconds, or a string such as '30s', '5m', '2h' or '7d'`,
    });
  }
});
