import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { StorageError, startThread } from '@skarab/base';
import { CallableThread, transferring } from '../src/calls/index.ts';
import type { methods } from './called-thread.ts';

function start(t: TestContext, entry = 'called-thread'): CallableThread<typeof methods> {
  const thread = new CallableThread<typeof methods>(startThread(entry, import.meta.url), {
    methods: { base: () => 10 },
    unrefsWhenIdle: true,
  });
  t.after(() => thread.terminate());
  return thread;
}

test('concurrent calls get their own results, and may call back', async (t) => {
  const thread = start(t);
  assert.deepEqual(await Promise.all([1, 2].map((value) => thread.call('addToBase', value))), [11, 12]);
});

test('marked buffers are moved instead of copied', async (t) => {
  const bytes = Uint8Array.of(1, 2);
  assert.deepEqual(await start(t).call('echo', transferring(bytes, [bytes.buffer])), Uint8Array.of(1, 2));
  assert.ok(bytes.buffer.detached);
});

test('an error keeps its class and details, and the thread goes on', async (t) => {
  const thread = start(t);
  await assert.rejects(thread.call('fail'), (error) => error instanceof StorageError && error.errno === 'EIO');
  assert.equal(await thread.call('addToBase', 0), 10);
});

test('pending and later calls are rejected when the thread exits, or cannot start', async (t) => {
  const thread = start(t);
  await Promise.all([thread.call('hang'), thread.call('exit')].map((call) => assert.rejects(call, /code 3/)));
  await assert.rejects(thread.call('addToBase', 0), /code 3/);
  await assert.rejects(start(t, 'missing-thread').call('hang'), /Cannot find module/);
});
