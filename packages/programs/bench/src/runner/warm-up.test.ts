import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isImproving } from './warm-up.ts';

const latencies = (...values: number[]) => values.map((p99Ms) => ({ p99Ms }));

test('a server is warm after four runs without an improvement', () => {
  assert.equal(isImproving(latencies(9, 9, 9, 9), 'p99Ms'), true);
  assert.equal(isImproving(latencies(120, 40, 9, 12, 9, 10), 'p99Ms'), true);
  assert.equal(isImproving(latencies(120, 40, 9, 12, 9, 10, 8.8), 'p99Ms'), false);
});

test('rising throughput and falling CPU time are improvements', () => {
  const runs = (recordsPerSecond: number, brokerUsPerRecord: number) => [
    ...Array.from({ length: 4 }, () => ({ recordsPerSecond: 100, brokerUsPerRecord: 10 })),
    { recordsPerSecond, brokerUsPerRecord },
  ];
  const verdicts = [runs(110, 10), runs(100, 9), runs(90, 11)].map((each) => isImproving(each, 'recordsPerSecond'));
  assert.deepEqual(verdicts, [true, true, false]);
});
