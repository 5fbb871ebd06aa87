import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually, until } from './eventually.ts';

test('eventually repeats a check that throws or returns false, and resolves with its result', async () => {
  let attempts = 0;
  const result = await eventually(async () => {
    if (++attempts < 3) throw new Error('refused');
    return attempts > 4 && { attempts };
  });
  assert.deepEqual(result, { attempts: 5 });
});

test('until repeats a condition whose result is falsy, and rejects with its first error', async () => {
  const results = [false, undefined, 0, 'found'];
  assert.equal(await until(() => results.shift()), 'found');
  await assert.rejects(
    until(() => assert.fail('broken')),
    { message: 'broken' },
  );
});

test('the error after the timeout names the check and its last failure', async () => {
  await assert.rejects(
    until(() => Math.abs(1) === 2, { timeoutMs: 0 }),
    /waiting for: \(\) => Math.abs\(1\) === 2$/,
  );
  await assert.rejects(
    eventually(() => assert.fail('no leader'), { what: () => 'an election', timeoutMs: 0 }),
    /waiting for: an election\n.*no leader/,
  );
});
