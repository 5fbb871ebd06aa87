import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually, until } from '../../../../tests/harness/eventually.ts';
import { assertFrozen, newerVersionOf, sampleOf } from '../../../../tests/harness/formats.ts';
import type { GroupDetails } from '../src/api/groups.ts';
import type { ShownRecord } from '../src/api/records.ts';
import type { RedriveProgress, RedriveRequest } from '../src/api/redrive.ts';
import { shareFailureOf } from '../src/core/dead-letter.ts';
import { ledgerNameOf } from '../src/redrive/ledger.ts';
import { startFixture } from './fixture.ts';
import { startConsole, Visitor } from './visitor.ts';

const PROPERTIES = { 'read.only': 'false', 'mask.fields': 'masked*:email' };
const { broker, kafka, admin, producer, visitor } = await startFixture(PROPERTIES, {
  'group.share.heartbeat.interval.ms': 100,
  'group.share.min.heartbeat.interval.ms': 100,
  'errors.deadletterqueue.topic.name.prefix': '',
});

type Outcome = RedriveProgress & { readonly failure: string | undefined };

/** Resolves with the last progress event, and the message of a failure after it. */
async function call(method: string, path: string, body?: RedriveRequest, user = visitor): Promise<Outcome> {
  const events = await Array.fromAsync(user.events<RedriveProgress & { message?: string }>(method, path, body));
  return { ...events.findLast(({ message }) => message === undefined)!, failure: events.at(-1)!.message };
}

const preview = (name: string, query = '') => call('GET', `topics/${name}-dlq/redrive${query}`);
const run = (name: string, request: RedriveRequest = { to: name }, user = visitor) =>
  call('POST', `topics/${name}-dlq/redrive`, request, user);

/** Creates the topic NAME and its DLQ, with a dead letter of Connect for each value. */
async function stage(name: string, values: readonly string[], configs = {}, partitions = 1): Promise<void> {
  await admin.createTopics([
    { name, partitions, configs },
    { name: `${name}-dlq`, partitions: 1 },
  ]);
  await Promise.all(values.map((value) => fail(name, value)));
}

const fail = (
  name: string,
  value: string,
  headers: Record<string, string | Buffer> = { '__connect.errors.topic': name },
  key?: string,
) => producer.send({ topic: `${name}-dlq`, key, value, headers });

/** Reads a whole topic, once its transactions have ended. */
async function recordsOf(topic: string, uncommitted: boolean): Promise<ShownRecord[]> {
  const records: ShownRecord[] = [];
  await eventually(async () => assert.equal((await visitor.search(topic, { limit: 1 })).withheld, 0));
  for (let cursor: string | undefined; ; ) {
    const page = await visitor.search(topic, { from: 'oldest', limit: 200, uncommitted, cursor });
    records.push(...page.records);
    cursor = page.cursor;
    if (cursor === undefined) return records;
  }
}

/** By default, this is what a consumer with Kafka's default isolation level gets, which includes aborted records. */
const valuesOf = async (topic: string, uncommitted = true): Promise<string[]> =>
  (await recordsOf(topic, uncommitted)).map(({ value }) => value.text);

const numbers = (length: number): string[] => Array.from({ length }, (_, n) => String(n).padStart(4, '0'));

test('letters of Connect, Streams and Spring return to their partitions, with only their own headers', async () => {
  await stage('home', [], {}, 6);
  const int32 = (n: number) => Buffer.from([0, 0, 0, n]);
  const conventions = [
    {
      '__connect.errors.topic': 'home',
      '__connect.errors.partition': '1',
      '__connect.errors.exception.message': 'order 17 is odd',
    },
    {
      '__connect.errors.topic': 'home',
      '__connect.errors.partition': '2',
      '__connect.errors.exception.message': 'order 4 is odd',
    },
    {
      '__streams.errors.topic': 'home',
      '__streams.errors.partition': '3',
      '__streams.errors.exception': 'java.io.IOException',
    },
    {
      'kafka_dlt-original-topic': 'home',
      'kafka_dlt-original-partition': int32(4),
      'kafka_dlt-exception-message': 'late',
    },
    // The last failure counts, together with its own partition.
    {
      '__connect.errors.topic': 'other',
      '__connect.errors.partition': '0',
      'kafka_original-topic': 'home',
      'kafka_original-partition': int32(5),
      'retry_topic-attempts': int32(3),
    },
  ];
  for (const [index, headers] of conventions.entries())
    await fail('home', `${index + 1}`, { own: 'x', ...headers }, 'key');

  const { targets, groups, withoutPartition } = await preview('home');
  assert.deepEqual(
    [targets, groups.map(({ count, reason }) => `${count} ${reason}`), withoutPartition],
    [[{ topic: 'home', count: 5 }], ['2 order # is odd', '1 IOException', '1 late', '1 '], 0],
  );
  assert.ok(!(await admin.listTopics()).some(({ name }) => name === ledgerNameOf('home-dlq')));

  assert.equal((await run('home', { targets })).sent, 5);
  assert.deepEqual(
    (await recordsOf('home', true))
      .map(({ partition, value, headers }) => `${partition} ${value.text} ${headers.map(({ name }) => name)}`)
      .sort(),
    ['1 1 own', '2 2 own', '3 3 own', '4 4 own', '5 5 own'],
  );
});

test('a rejected letter is named and passed, its neighbours arrive once, and it is sent when its topic allows', async () => {
  const large = 'x'.repeat(60_000);
  await stage('large', ['1', '2', large, '4'], { 'max.message.bytes': 50_000 });
  const outcomes = [await run('large'), await run('large'), await run('large')];
  assert.deepEqual(
    outcomes.map(({ sent, rejected, failure }) => [sent, rejected.map(({ offset }) => offset), failure]),
    [3, 0, 0].map((sent) => [sent, [2], undefined]),
  );
  assert.deepEqual(await valuesOf('large'), ['1', '2', '4']);

  await admin.alterConfigs({ type: 'TOPIC', name: 'large', set: { 'max.message.bytes': '100000' } });
  await until(async () => (await run('large')).sent === 1);
  assert.equal((await valuesOf('large')).length, 4);
});

test('a letter without a key for a compacted topic takes no other with it', async () => {
  await stage('keyed', [], { 'cleanup.policy': 'compact' });
  for (const key of ['a', undefined, 'b']) await fail('keyed', key ?? '-', undefined, key);
  const { sent, rejected } = await run('keyed');
  assert.deepEqual([sent, rejected[0]!.offset, await valuesOf('keyed')], [2, 1, ['a', 'b']]);
});

test('letters without a usable target, or without their value, are listed and hold up no other', async () => {
  await stage('odd', []);
  await fail('odd', 'none', {});
  for (const topic of ['missing', 'odd-dlq', 'no name', ledgerNameOf('odd-dlq')])
    await fail('odd', topic, { '__connect.errors.topic': topic });
  await fail('odd', '', { '__streams.errors.topic': 'odd', '__streams.errors.omitted': 'value' });
  await fail('odd', 'sound');
  const { targets, rejectedCount } = await preview('odd');
  const { sent, rejected } = await run('odd', { targets });
  assert.deepEqual([rejectedCount, rejected.length, sent, await valuesOf('odd')], [6, 6, 1, ['sound']]);
  assert.ok(!(await admin.listTopics()).some(({ name }) => name === 'missing'));
});

test('a share group links to its DLQ, whose letters are sent back only if they have a copy', async () => {
  await admin.createTopics([
    { name: 'jobs', partitions: 1 },
    { name: 'jobs-dlq', partitions: 1, configs: { 'errors.deadletterqueue.group.enable': true } },
  ]);
  const set = { 'share.auto.offset.reset': 'earliest', 'errors.deadletterqueue.topic.name': 'jobs-dlq' };
  await admin.alterConfigs({ type: 'GROUP', name: 'workers', set });
  await using consumer = kafka.shareConsumer({ groupId: 'workers', topics: 'jobs' });
  for (const [index, value] of ['bare', 'copied'].entries()) {
    const copy = { 'errors.deadletterqueue.copy.record.enable': value === 'copied' };
    await admin.alterConfigs({ type: 'GROUP', name: 'workers', set: copy });
    await producer.send({ topic: 'jobs', value });
    await consumer.settle((await consumer.acquire())[0]!, 'reject');
    await until(async () => (await recordsOf('jobs-dlq', true)).length > index);
  }
  await visitor.until<GroupDetails>('groups/workers', ({ deadLetterTopic, deadLetterWarning }) =>
    assert.deepEqual([deadLetterTopic, deadLetterWarning], ['jobs-dlq', undefined]),
  );
  for (const [topic, warning] of [
    ['jobs', /dropped.*group.enable=true/],
    ['nowhere', /dropped.*does not exist/],
  ] as const) {
    await admin.alterConfigs({ type: 'GROUP', name: 'workers', set: { 'errors.deadletterqueue.topic.name': topic } });
    await visitor.until<GroupDetails>('groups/workers', ({ deadLetterWarning = '' }) =>
      assert.match(deadLetterWarning, warning),
    );
  }

  const { headers } = (await recordsOf('jobs-dlq', true))[1]!;
  const message = 'Offset rejected by client.';
  assert.deepEqual(
    shareFailureOf((wanted) => headers.find(({ name }) => name === wanted)?.value.text),
    { group: 'workers', topic: 'jobs', partition: '0', offset: '1', deliveryCount: '1', message },
  );

  const { targets, groups } = await preview('jobs');
  assert.deepEqual(groups, [{ topic: 'jobs', reason: message, count: 1 }]);
  const { sent, rejected } = await run('jobs', { targets });
  assert.deepEqual([sent, rejected.map(({ offset }) => offset)], [1, [0]]);
  assert.deepEqual(
    (await recordsOf('jobs', true)).map((record) => `${record.value.text} ${record.headers.length}`),
    ['bare 0', 'copied 0', 'copied 0'],
  );
  await consumer.close();
  await admin.deleteGroups('workers');
});

test('a selection by record or by reason sends only that, and a later run only the rest', async () => {
  await stage('some', []);
  for (const [value, reason] of Object.entries({ a: 'down', b: 'bad', c: 'down', d: 'bad', e: 'down' }))
    await fail('some', value, { '__streams.errors.topic': 'some', '__streams.errors.message': reason });

  const { targets } = await preview('some', '?records=0-1,0-4');
  assert.equal((await run('some', { targets, records: ['0-1', '0-4'] })).sent, 2);
  const { groups, until, sentBefore } = await preview('some');
  await fail('some', 'late', { '__streams.errors.topic': 'some', '__streams.errors.message': 'down' });
  const chosen = groups.map(({ topic, reason }) => ({ topic, reason, isSelected: reason === 'down' }));
  const { sent, failure } = await run('some', { targets, groups: chosen, until });
  assert.deepEqual([sentBefore, sent, failure, await valuesOf('some')], [2, 2, undefined, ['b', 'e', 'a', 'c']]);

  await run('some');
  assert.deepEqual((await valuesOf('some')).slice(4), ['d', 'late']);
});

test('no more is sent than was confirmed, and the next run continues there', async () => {
  await stage('late', ['seen', 'unseen']);
  for (const unconfirmed of [{}, { targets: [{ topic: 'other', count: 9 }] }])
    assert.match((await run('late', unconfirmed)).failure!, /offset 0 of late-dlq-0.*not confirmed/);
  const targets = [{ topic: 'late', count: 1 }];
  const { sent, failure } = await run('late', { targets });
  assert.match(`${sent} ${failure}`, /^1 .*offset 1 of late-dlq-0.*not confirmed/);
  await run('late', { targets });
  assert.deepEqual(await valuesOf('late'), ['seen', 'unseen']);
});

test('the memory needs no group and survives the console, but not the DLQ itself', async () => {
  await stage('kept', ['1', '2', '3']);
  await run('kept');
  assert.deepEqual(
    (await admin.listGroups()).map(({ groupId }) => groupId),
    ['schema-registry'],
  );
  await fail('kept', '4');
  await using other = await startConsole(broker.bootstrapServers, PROPERTIES);
  assert.equal((await run('kept', undefined, new Visitor(other))).sent, 1);

  await admin.deleteTopics('kept-dlq');
  await admin.createTopics({ name: 'kept-dlq', partitions: 1 });
  await using fresh = kafka.producer();
  await fresh.send({ topic: 'kept-dlq', value: 'new' });
  await run('kept');
  assert.deepEqual(await valuesOf('kept'), ['1', '2', '3', '4', 'new']);
});

test('a ledger that would expire is not trusted', async () => {
  await stage('expiring', ['1']);
  await admin.createTopics({ name: ledgerNameOf('expiring-dlq'), partitions: 1 });
  assert.match((await run('expiring')).failure!, /would forget/);
  assert.equal(ledgerNameOf('x'.repeat(249)).length, 233);
});

test('a ledger that cannot be written lets no copy out, and a letter that a policy rejects is found', async () => {
  await stage('strict', ['1', '2', '3']);
  broker.faults.fail('Produce', 'TOPIC_AUTHORIZATION_FAILED', { topic: ledgerNameOf('strict-dlq'), times: 1 });
  assert.match((await run('strict')).failure!, /AUTHORIZATION/);
  assert.deepEqual(await valuesOf('strict'), []);

  // The second request has the letters 2 and 3. The fourth is the retry of letter 2 alone.
  let requests = 0;
  broker.faults.fail('Produce', 'POLICY_VIOLATION', {
    topic: 'strict',
    times: 2,
    when: () => [2, 4].includes(++requests),
  });
  const { sent, rejected } = await run('strict');
  assert.deepEqual([sent, rejected.map(({ offset }) => offset), await valuesOf('strict', false)], [2, [1], ['1', '3']]);
});

test('runs at once, on one console and on two, commit each letter once', async () => {
  await stage('race', numbers(600));
  await using other = await startConsole(broker.bootstrapServers, PROPERTIES);
  await Promise.all([visitor, visitor, new Visitor(other)].map((user) => run('race', undefined, user)));
  await run('race');
  assert.deepEqual(await valuesOf('race', false), numbers(600));
});

test('after a console has died in a transaction, the next run sends exactly what was not committed', async () => {
  await stage('killed', numbers(500));
  await using doomed = await startConsole(broker.bootstrapServers, { ...PROPERTIES, 'client.client.id': 'doomed' });
  // From its second commit on, nothing of that console reaches the broker.
  let commits = 0;
  broker.faults.dropConnection('EndTxn', { clientId: 'doomed', when: () => ++commits > 1, times: 1_000_000 });
  const first = run('killed', undefined, new Visitor(doomed));
  await until(() => commits > 1);

  assert.equal((await preview('killed')).targets[0]!.count, 300);
  assert.equal((await run('killed')).sent, 300);
  broker.faults.clear();
  const { sent, failure } = await first;
  assert.match(`${sent} ${failure}`, /^200 It is unknown whether 200 more/);
  assert.deepEqual(await valuesOf('killed', false), numbers(500));
});

test('a reason shows no masked field', async () => {
  await stage('masked', []);
  await fail('masked', '{}', {
    '__streams.errors.topic': 'masked',
    '__streams.errors.message': 'bad {"email":"ada@x"}',
  });
  assert.deepEqual((await preview('masked')).groups, [{ topic: 'masked', reason: '***', count: 1 }]);
});

test('headers cannot send a letter to a topic in which the platform keeps its state', async () => {
  const owned = ['__skarab_rebalancer', 'connect-configs', 'shop-totals-changelog'];
  await stage('forged', []);
  await admin.createTopics([...owned, 'shop-totals-repartition'].map((name) => ({ name, partitions: 1 })));
  for (const topic of ['_schemas', ...owned, 'shop-totals-repartition'])
    await fail('forged', topic, { '__connect.errors.topic': topic });
  const { targets, rejectedCount } = await preview('forged');
  assert.deepEqual([targets, rejectedCount], [[{ topic: 'shop-totals-repartition', count: 1 }], 4]);
  assert.equal((await run('forged', { targets: [...targets, { topic: '_schemas', count: 1 }] })).sent, 1);
});

test('a dead letter keeps the masks of its origin, wherever it is read or sent', async () => {
  await stage('common', []);
  await admin.createTopics({ name: 'masked-in', partitions: 1 });
  const headers = { '__connect.errors.topic': 'masked-in', '__connect.errors.exception.message': 'email=SECRET' };
  for (const value of ['{"email":"SECRET"}', '{"email":"SECRET", broken']) await fail('common', value, headers);
  await fail('common', '{"email":"public"}');

  assert.deepEqual(await valuesOf('common-dlq'), ['{"email":"***"}', '***', '{"email":"public"}']);
  for (const path of ['records?valueFormat=text', 'export?format=csv', 'records/0/1', 'records/0/1/value', 'redrive'])
    assert.doesNotMatch(await visitor.outcome('GET', `topics/common-dlq/${path}`), /SECRET|base64/, path);
  for (const query of [{ text: 'SECRET' }, { cel: 'value.email == "SECRET"' }])
    assert.equal((await visitor.search('common-dlq', query)).matched, 0);
  const { sent, rejectedCount } = await run('common');
  assert.deepEqual([sent, rejectedCount], [1, 2]);
});

test('the ledger has its frozen format, and a newer version stops the redrive', async () => {
  const stageLedger = async (name: string, prefix: string): Promise<void> => {
    await stage(name, numbers(3));
    const [{ topicId }, topic] = [await admin.describeTopics(`${name}-dlq`), ledgerNameOf(`${name}-dlq`)];
    const { key, value } = sampleOf<{ key: string; value: string }>('redrive-ledger', 'v1');
    await admin.createTopics({ name: topic, partitions: 1, configs: { 'cleanup.policy': 'compact' } });
    await producer.send({ topic, key: prefix + key.replace('TOPIC_ID', topicId), value: Buffer.from(value, 'base64') });
  };

  await stage('frozen', numbers(2));
  await run('frozen');
  const { topicId } = await admin.describeTopics('frozen-dlq');
  const [entry] = await broker.messages('__skarab-redrive-frozen-dlq');
  const value = Buffer.from(entry!.valueBytes!).toString('base64');
  assertFrozen('redrive-ledger', { key: String(entry!.key).replace(topicId, 'TOPIC_ID'), value });

  await stageLedger('thawed', '');
  await run('thawed');
  assert.deepEqual(await valuesOf('thawed'), ['0002']);

  const newer = newerVersionOf('redrive-ledger');
  await stageLedger('newer', newer.prefix);
  assert.match(await run('newer').then(({ failure }) => String(failure), String), newer.message);
  assert.deepEqual(await valuesOf('newer'), []);
});
