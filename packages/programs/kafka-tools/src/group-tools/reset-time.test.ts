import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseDateTime, parseDuration } from './reset-time.ts';

test('reads a time as UTC unless it has an offset', () => {
  assert.equal(parseDateTime('2024-02-29T10:20:30.040'), Date.UTC(2024, 1, 29, 10, 20, 30, 40));
  assert.equal(parseDateTime('2024-02-29T10:20:30.040+01:30'), Date.UTC(2024, 1, 29, 8, 50, 30, 40));
  assert.equal(parseDateTime('2024-02-29T10:20:30.040-01'), Date.UTC(2024, 1, 29, 11, 20, 30, 40));
});

test('rejects times that do not exist', () => {
  for (const text of ['2023-02-29T10:20:30.040', '2024-01-01T24:00:00.000', '2024-01-01T10:20:30', '2024-01-01'])
    assert.throws(() => parseDateTime(text), { name: 'StateError' });
});

test('reads durations', () => {
  assert.equal(parseDuration('P1DT2H3M4.5S'), 93_784_500);
  assert.equal(parseDuration('-PT1H'), -3_600_000);
  for (const text of ['1h', 'P', 'PT', 'P1M']) assert.throws(() => parseDuration(text), { name: 'StateError' });
});
