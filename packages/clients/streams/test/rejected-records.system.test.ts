import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { test } from 'node:test';
import { json, text } from '@skarab/client';
import { type RecordFailure, Topology, topic } from '@skarab/streams';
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

test('fails with the offset of the input by default, and skips a record that is never the same', async (t) => {
  const { broker, start, untilLatest } = await sceneOf(t, { in: 1, errors: 1 });
  await broker.createTopic({ topic: 'out', configs: { 'max.message.bytes': '1000' } });
  await broker.produce('in', lines('1', '5000'));
  const failing = start(enlarging()).then(({ streams }) => streams.closed);
  await assert.rejects(failing, {
    code: 'PRODUCTION',
    message: /the record of in-0 at offset 1: cannot write to out-0/,
  });
  await start(enlarging(randomUUID), { deadLetters: 'errors' });
  await untilLatest('errors', { 1: '5000' });
});

test('sends a record from a wrong clock to the DLQ, with or without a store, and closes no window for it', async (t) => {
  for (const hasStore of [false, true]) {
    const { broker, start, untilLatest } = await sceneOf(t, { in: 1, out: 1, errors: 1 });
    const times = [0, 7_200_000, 1].map((ms) => String(Date.now() + ms));
    await broker.produce('in', lines(...times));
    const app = new Topology();
    const readings = app.stream(textTopic('in'), { timestamp: Number });
    const windowed = () =>
      readings
        .groupByKey()
        .windowedBy({ size: '1m' })
        .reduce((_, last) => last, { name: 'last' });
    (hasStore
      ? windowed()
          .toStream()
          .selectKey((_, { key }) => key)
      : readings
    ).to(textTopic('out'));

    await start(app, { deadLetters: 'errors' });
    await untilLatest('out', { 0: times[0]!, 2: times[2]! });
    await untilLatest('errors', { 1: times[1]! });
  }
});

test('skips the record that makes an aggregate too large for its changelog, and keeps the aggregate', async (t) => {
  const { broker, start, untilLatest } = await sceneOf(t, { in: 1, out: 1, errors: 1 });
  await broker.produce(
    'in',
    ['1', '2000000', '20', '5000', '300'].map((value) => ({ key: 'k', value })),
  );
  const app = new Topology();
  app
    .stream(textTopic('in'))
    .mapValues((size) => 'x'.repeat(Number(size)))
    .groupByKey({ value: text })
    .reduce((all, more) => all + more, { name: 'all', changelog: { 'max.message.bytes': '1000' } })
    .mapValues((all) => String(all.length))
    .to(textTopic('out'));

  await start(app, { deadLetters: 'errors' });
  await untilLatest('out', { k: '321' });
  assert.deepEqual(
    (await broker.messages('errors')).map(({ value }) => value),
    ['2000000', '5000'],
  );
});

test('shortens a dead letter that the producer or the broker finds too large', async (t) => {
  const { broker, start, untilLatest } = await sceneOf(t, { in: 1, out: 1 });
  await broker.createTopic({ topic: 'errors', configs: { 'max.message.bytes': '3000' } });
  const values = ['x'.repeat(2800), 'x'.repeat(1_048_300), '1'];
  await broker.produce('in', lines(...values));
  const app = new Topology();
  app
    .stream(topic('in', { key: text, value: json<number>() }))
    .mapValues(String)
    .to(textTopic('out'));

  await start(app, { deadLetters: 'errors' });
  await untilLatest('out', { 2: '1' });
  await untilLatest('errors', { 0: values[0]!, 1: null });
  const { headers } = (await broker.messages('errors'))[1]!;
  assert.deepEqual([headers['__streams.errors.omitted'], headers['__streams.errors.offset']], ['value', '1']);
});

test('sends a record whose route or partition does not exist to the DLQ', async (t) => {
  const { broker, start, untilLatest } = await sceneOf(
    t,
    { in: 1, out: 1, errors: 1 },
    { 'auto.create.topics.enable': 'false' },
  );
  await broker.produce('in', lines('out 0', 'nowhere 0', 'out 7', 'out 0'));
  const app = new Topology();
  const options = { route: (to: string) => to.split(' ')[0]!, partition: (to: string) => Number(to.at(-1)) };
  app.stream(textTopic('in')).to(textTopic('out'), options);

  await start(app, { deadLetters: 'errors' });
  await untilLatest('out', { 0: 'out 0', 3: 'out 0' });
  await untilLatest('errors', { 1: 'nowhere 0', 2: 'out 7' });
});
