import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FaultScript } from './fault-script.ts';
import type { ApiName, ErrorName } from './faults.ts';

const faults = new FaultScript(() => undefined);

test('suggests a name for an unknown API or error', () => {
  assert.throws(() => faults.fail('produse' as ApiName, 'NOT_COORDINATOR'), {
    message: "unknown API 'produse'; did you mean 'Produce'?",
  });
  assert.throws(() => faults.fail('Produce', 'NOT_LEADER' as ErrorName), {
    message: "unknown error 'NOT_LEADER'; did you mean 'NOT_LEADER_OR_FOLLOWER'?",
  });
  assert.deepEqual(faults.pending, []);
});

test('rejects a number of requests that is not positive', () => {
  assert.throws(() => faults.delay('Fetch', 100, 0), {
    message: 'times must be a positive integer or Infinity, not 0',
  });
});
