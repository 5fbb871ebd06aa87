import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { test } from 'node:test';
import { type RecordFailure, Topology } from '@skarab/streams';
import { lines, sceneOf, textTopic } from './running-scene.ts';

/** Writes as many letters as the input says. */
function enlarging(suffix = () => ''): Topology {
  const app = new Topology();
  app
    .stream(textTopic('in'))
    .mapValues((size) => 'x'.repeat(Number(size)) + suffix())
    .to(textTopic('out'));
  return app;
}

for (const guarantee of ['exactly-once', 'at-least-once'] as const)
  test(`sends the inputs of records that the producer or the broker rejects to the DLQ, with ${guarantee}`, async (t) => {
    const { broker, start, untilLatest } = await sceneOf(t, { in: 1, errors: 1 });
    await broker.createTopic({ topic: 'out', configs: { 'max.message.bytes': '1000' } });
    await broker.produce('in', lines('1', '2000000', '2', '5000', '3'));
    await broker.produce('in', { key: '5', value: '4', timestamp: Date.now() });
    const failures = new Map<number, string>();

    const onError = ({ stage, offset, error }: RecordFailure): 'skip' => {
      failures.set(offset, `${stage} ${(error as { code: string }).code}`);
      return 'skip';
    };

    await start(enlarging(), { guarantee, deadLetters: 'errors', onError });
    await untilLatest('out', { 0: 'x', 2: 'xx', 4: 'xxx', 5: 'xxxx' });
    await untilLatest('errors', { 1: '2000000', 3: '5000' });
    assert.deepEqual(
      [...failures],
      [
        [1, 'produce MESSAGE_TOO_LARGE'],
        [3, 'produce MESSAGE_TOO_LARGE'],
      ],
    );

    if (guarantee === 'exactly-once') assert.equal((await broker.messages('out')).length, 4);
  });

test('skips only the records that the broker names as invalid', async (t) => {
  const { broker, start, untilLatest } = await sceneOf(t, { in: 1, errors: 1 });
  await broker.createTopic({ topic: 'out', configs: { 'message.timestamp.before.max.ms': '86400000' } });
  await broker.produce(
    'in',
    lines('1', '2', '3', '4').map((line, index) => ({ ...line, timestamp: index % 2 === 0 ? Date.now() : 1 })),
  );
  await start(enlarging(), { deadLetters: 'errors' });
  await untilLatest('out', { 0: 'x', 2: 'xxx' });
  await untilLatest('errors', { 1: '2', 3: '4' });
});

test('fails with the offset of the input by default, and with the error of the broker if the record is never the same', async (t) => {
  const { broker, start } = await sceneOf(t, { in: 1, errors: 1 });
  await broker.createTopic({ topic: 'out', configs: { 'max.message.bytes': '1000' } });
  await broker.produce('in', lines('1', '5000'));
  const failing = start(enlarging()).then(({ streams }) => streams.closed);
  await assert.rejects(failing, {
    code: 'PRODUCTION',
    message: /the record of in-0 at offset 1: cannot write to out-0/,
  });
  const changing = start(enlarging(randomUUID), { deadLetters: 'errors' }).then(({ streams }) => streams.closed);
  await assert.rejects(changing, { code: 'MESSAGE_TOO_LARGE' });
});
