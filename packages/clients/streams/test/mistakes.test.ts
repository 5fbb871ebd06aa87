/** What a first user does wrong, and is told. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { text } from '@skarab/client';
import { type KeyValueWriter, long, startStreams, Topology, topic, windowed } from '@skarab/streams';
import { TestDriver, type TestDriverOptions } from '@skarab/streams/testing';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { lines, sceneOf, textTopic } from './running-scene.ts';

const [a, b, out] = [textTopic('a'), textTopic('b'), textTopic('out')];

async function sendOne(build: (app: Topology) => unknown, options?: TestDriverOptions): Promise<TestDriver> {
  const app = new Topology();
  build(app);
  const driver = new TestDriver(app, options);
  await driver.send(a, { key: 'k', value: 'tea' });
  return driver;
}

test('does not split a string into records, where a function should return a list', async () => {
  const builds: ((app: Topology) => unknown)[] = [
    // @ts-expect-error: a string is no list of results.
    (app) => app.stream(a).processValues({}, (value) => value),
    // @ts-expect-error: a string is no list of results.
    (app) => app.stream(a).flatMapValues((value) => value),
    // @ts-expect-error: a record is no list of results.
    (app) => app.stream(a).process({}, (value) => ({ key: value, value })),
  ];
  for (const build of builds) await assert.rejects(sendOne(build), /for one result, return \[result\]/);
});

test('rejects a table of another topology, a topic without a serde, and a function in place of the stores', () => {
  const stream = new Topology().stream(a);
  assert.throws(() => stream.join(new Topology().table(b), String), /connects two topologies/);
  assert.throws(
    () => stream.join(new Topology().globalTable(b), String, { foreignKey: String }),
    /connects two topologies/,
  );
  assert.throws(() => stream.to(topic('c', {} as never)), /the topic c has no serde for its values/);
  assert.throws(() => stream.process((() => []) as never, undefined as never), /pass \{\} if it needs none/);
});

test('rejects to write sessions with the serde of time windows, which has no end', () => {
  const sessions = new Topology().stream(a).groupByKey().windowedBy({ gap: 5 }).count({ name: 'n' });
  assert.throws(() => sessions.to(topic('c', { key: windowed(text, 5), value: long })), /with sessionWindowed/);
});

test('rejects a change of a store after its function has returned', async () => {
  let kept: KeyValueWriter<string, string> | undefined;
  await sendOne((app) =>
    app.stream(a).process({ store: app.store('store', { key: text, value: text }) }, (_value, { store }) => {
      kept = store;
    }),
  );
  assert.throws(() => kept!.set('k', 'late'), /only while its function runs/);
});

test('passes a record with an impossible topic or partition to the error handler', async () => {
  for (const options of [{ route: () => 'no name' }, { partition: () => 0.5 }]) {
    const driver = await sendOne((app) => app.stream(a).to(out, options), { deadLetters: 'errors' });
    assert.match(driver.events[0]!.message, /the option (route|partition) must return/);
  }
});

test('says that an error handler cannot be asynchronous, and handles its rejection', async () => {
  const onError = (() => Promise.reject(new Error('unheard'))) as never;
  const failing = sendOne((app) => app.stream(a).peek(() => assert.fail()), { onError });
  await assert.rejects(failing, /onError must return 'skip' or 'fail', and cannot be asynchronous/);
});

test('does not return an empty list for a topic that the topology lacks', async () => {
  const driver = await sendOne((app) =>
    app
      .stream(a)
      .filter(() => false)
      .to(out),
  );
  assert.deepEqual(driver.read(out), []);
  assert.throws(() => driver.read(textTopic('ouy')), /does not write the topic ouy/);
});

test('ends with a sentence for wrong arguments, a rejection of onEvent, and a store that outgrows its changelog', async (t) => {
  const { broker, kafka, start } = await sceneOf(t, { a: 1 });
  const app = new Topology();
  app
    .stream(a)
    .groupByKey()
    .reduce((all, one) => all + one, { name: 'all' });
  await assert.rejects(startStreams(app as never, kafka as never, { applicationId: 'app' }), /in this order/);
  await assert.rejects(start(app, { deadLetters: 'a' }), /is an input, so a bad record would go round for ever/);

  const onEvent = () => Promise.reject(new Error('the log is full'));
  const logging = startStreams(kafka, app, { applicationId: 'logging', engine: 'memory', onEvent });
  await assert.rejects(
    logging.then(({ closed }) => closed),
    /the log is full/,
  );

  for (const _ of [0, 1]) await broker.produce('a', lines('x'.repeat(3000)));
  const growing = start(app, { producer: { maxRequestSize: 5000, batchSize: 1000 } });
  await assert.rejects(
    growing.then(({ streams }) => streams.closed),
    /the record of a-0 at offset 1.* too large for app-all-changelog; raise producer.maxRequestSize/,
  );
});

test('ends if a record is for a partition that the topic lacks', async (t) => {
  const { broker, start } = await sceneOf(t, { a: 1, out: 1 });
  const app = new Topology();
  app.stream(a).to(out, { partition: () => 9 });
  await broker.produce('a', lines('x'));
  await assert.rejects(
    start(app).then(({ streams }) => streams.closed),
    /a-0 at offset 0: cannot write to out: it has no partition 9/,
  );
});

test('reports a commit that waits', async (t) => {
  const { broker, start } = await sceneOf(t, { a: 1, out: 1 });
  const app = new Topology();
  app.stream(a).to(out);
  await broker.produce('a', lines('x'));
  broker.faults.fail('Produce', 'NOT_ENOUGH_REPLICAS', { topic: 'out', times: 1_000_000 });
  const { events } = await start(app, { guarantee: 'at-least-once', transactionTimeoutMs: 100 });
  await eventually(async () => assert.match(events.map(({ message }) => message).join(), /have not acknowledged/));
  broker.faults.clear();
});
