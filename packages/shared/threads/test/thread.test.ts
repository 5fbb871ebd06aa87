import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { type TestContext, test } from 'node:test';
import { Thread } from '@skarab/threads';
import { until } from '../../../../tests/harness/eventually.ts';

process.env['SKARAB_OVERWRITE_RELEASED'] = '1';

function startEcho(t: TestContext) {
  const received: { message: string; view: Buffer; copy: Buffer }[] = [];
  const failure = Promise.withResolvers<Error>();
  const thread = new Thread<string, string>('echo-thread', import.meta.url, {
    name: 'echo',
    onMessage: (message, view) => {
      if (message === 'unwelcome') throw new Error('a fault in the receiver');
      received.push({ message, view, copy: Buffer.from(view) });
    },
    onEnded: () => {},
    onFailed: failure.resolve,
  });
  t.after(() => thread.stop());
  const untilReceived = async (count: number): Promise<typeof received> => {
    await until(() => received.length >= count);
    return received;
  };
  return { mailbox: thread.mailbox, untilReceived, failure: failure.promise };
}

test('passes messages and their bytes in order, also if these exceed the shared memory', async (t) => {
  const { mailbox, untilReceived } = startEcho(t);
  const sizes = [0, 1, 3 << 20, 100, 3 << 20, 9 << 20, 0, 70_000, 5];
  const sent = sizes.map((size) => randomBytes(size));
  for (const [index, bytes] of sent.entries()) mailbox.post(`${index}`, [bytes.subarray(0, 7), bytes.subarray(7)]);
  for (const [index, { message, copy }] of (await untilReceived(sent.length)).entries())
    assert.ok(message === `${index}` && copy.equals(sent[index]!), `message ${index}`);
});

test('joins the bytes of a repeated message, and overwrites them after the call', async (t) => {
  const { mailbox, untilReceived } = startEcho(t);
  for (const text of ['a', 'b', 'c']) mailbox.post('same', [Buffer.from(text)]);
  const [{ copy, view }] = (await untilReceived(1)) as [{ message: string; view: Buffer; copy: Buffer }];
  assert.deepEqual([String(copy), view.toString('hex')], ['abc', 'dddddd']);
});

test('sends a message that is not urgent even if no other follows', async (t) => {
  const { mailbox, untilReceived } = startEcho(t);
  mailbox.post('later');
  assert.equal((await untilReceived(1))[0]!.message, 'later');
});

test('reports a thread that has ended, with its name and the cause', async (t) => {
  const { mailbox, failure } = startEcho(t);
  mailbox.post('throw');
  assert.match((await failure).message, /^The thread echo has ended.*SKARAB_CORES=1.*a fault in the thread/s);
});

for (const [message, fault] of [
  ['unwelcome', 'a fault in the receiver'],
  ['stray', 'a stray fault'],
] as const)
  test(`after ${fault}, the main thread has an uncaught error, and no other message is lost`, async (t) => {
    const uncaught = Promise.withResolvers<Error>();
    process.setUncaughtExceptionCaptureCallback((error) => uncaught.resolve(error as Error));
    t.after(() => process.setUncaughtExceptionCaptureCallback(null));
    const { mailbox, untilReceived, failure } = startEcho(t);
    mailbox.post(message);
    mailbox.post('with it');
    assert.equal((await Promise.race([uncaught.promise, failure])).message, fault);
    mailbox.post('after it');
    let messages: string[] = [];
    while (messages.at(-1) !== 'after it')
      messages = (await untilReceived(messages.length + 1)).map((each) => each.message);
    assert.deepEqual(messages.slice(-2), ['with it', 'after it']);
  });

test('does not fail if the thread has ended only for a lack of descriptors', async () => {
  for (const reason of ['EMFILE: open', 'Cannot read package config /package.json: too many open files.']) {
    const [ended, failures] = [Promise.withResolvers<void>(), [] as Error[]];
    const thread = new Thread<string, string>('echo-thread', import.meta.url, {
      name: 'echo',
      onMessage: () => {},
      onEnded: ended.resolve,
      onFailed: (error) => failures.push(error),
    });
    thread.mailbox.post(`throw ${reason}`);
    await ended.promise;
    assert.deepEqual(failures, []);
  }
});
