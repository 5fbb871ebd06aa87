import assert from 'node:assert/strict';
import { test } from 'node:test';
import { validateClientMetricsConfigs } from './client-metrics-config.ts';

const problemWith = (record: Record<string, string>) =>
  validateClientMetricsConfigs('s', new Map(Object.entries(record)));

test('accepts a valid subscription', () => {
  assert.equal(
    problemWith({ metrics: 'a.,b.', 'interval.ms': '500', match: 'client_id=a.*, client_source_port=1|2' }),
    undefined,
  );
});

test('rejects an interval out of bounds', () => {
  assert.deepEqual(problemWith({ 'interval.ms': '99' }), {
    errorCode: 42,
    message: 'Invalid value 99 for interval.ms, interval must be between 100 and 3600000 (1 hour)',
  });
});

test('rejects unknown client attributes and invalid patterns', () => {
  for (const match of ['client=a', 'client_id=', 'client_id=('])
    assert.deepEqual(problemWith({ match }), { errorCode: 40, message: `Illegal client matching pattern: ${match}` });
});
