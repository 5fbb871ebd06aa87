import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isWarm } from './warm-up.ts';

const costs = (...values: number[]) => values.map((brokerUsPerRecord) => ({ brokerUsPerRecord }));

test('a server is warm after two runs in which its CPU time has not fallen', () => {
  assert.equal(isWarm(costs(9, 9)), false);
  assert.equal(isWarm(costs(120, 40, 9, 12)), false);
  assert.equal(isWarm(costs(120, 40, 9, 12, 8.8)), true);
});

test('a JVM is not warm while its compiler is busy', () => {
  const verdicts = [20, 2].map((jitPercent) => isWarm([...costs(9, 9), { brokerUsPerRecord: 9, jitPercent }]));
  assert.deepEqual(verdicts, [false, true]);
});
