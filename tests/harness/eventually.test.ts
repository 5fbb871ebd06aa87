import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from './eventually.ts';

test('repeats a check that returns false or fails an assertion, and resolves with its result', async () => {
  let attempts = 0;
  const result = await eventually(async () => {
    assert.ok(++attempts > 2);
    return attempts > 4 && { attempts };
  });
  assert.deepEqual(result, { attempts: 5 });
});

test('rejects with any other error at once, unless errors are ignored', async () => {
  let attempts = 0;
  const check = (): void => {
    if (++attempts < 3) throw new Error('refused');
  };
  await assert.rejects(eventually(check), /^Error: refused$/);
  assert.equal(attempts, 1);
  await eventually(check, { ignoreErrors: true });
  assert.equal(attempts, 3);
});

test('names the check and its last failure after the timeout', async () => {
  await assert.rejects(
    eventually(() => Math.abs(1) === 2, { timeoutMs: 0 }),
    /waiting for: \(\) => Math.abs\(1\) === 2$/,
  );
  await assert.rejects(
    eventually((): void => assert.fail('no leader'), { what: () => 'an election', timeoutMs: 0 }),
    /waiting for: an election\n.*no leader/,
  );
});
