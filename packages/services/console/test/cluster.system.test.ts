import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { SchemaRegistry } from '@skarab/serde';
import { startBroker, startCluster } from '@skarab/testing';
import { eventually } from '../../../../tests/harness/eventually.ts';
import type { Brokers, QuotaRow, UserRow } from '../src/api/cluster.ts';
import type { Page, Session } from '../src/api/common.ts';
import type { GroupDetails, GroupRow, ResetRow } from '../src/api/groups.ts';
import type { Activity, CheckResult } from '../src/api/health.ts';
import type { SchemaVersion, SubjectDetails, SubjectRow } from '../src/api/services.ts';
import type { TopicDetails, TopicRow } from '../src/api/topics.ts';
import { startConsole, Visitor } from './visitor.ts';

const WRITABLE = { 'read.only': 'false' };
const textsOf = ({ problems }: CheckResult): string =>
  problems.map(({ text, nextStep }) => `${text} ${nextStep}`).join('\n');

test('the lists show a broker that is down, and offline and under-replicated partitions', async () => {
  await using cluster = await startCluster({ brokers: 3 });
  await using admin = (await cluster.client()).admin();
  const lost = 3;
  await admin.createTopics([
    { name: 'single', assignment: [[lost]] },
    { name: 'triple', assignment: [[1, 2, 3]] },
  ]);

  await using server = await startConsole(cluster.bootstrapServers);
  const visitor = new Visitor(server);
  await cluster.stop(lost);
  await visitor.until<Page<TopicRow>>('topics', ({ rows }) =>
    assert.deepEqual(
      rows.map((row) => [row.name, row.offlineCount, row.underReplicatedCount, row.estimatedRecords]),
      [
        ['single', 1, 0, undefined],
        ['triple', 0, 1, 0],
      ],
    ),
  );
  assert.match(await visitor.outcome('GET', 'topics/single/records'), /^503/);
  assert.match(await visitor.outcome('GET', `brokers/${lost}/configs`), /^503.*is down/);

  await visitor.until<Brokers>('brokers', ({ brokers }) =>
    assert.deepEqual(
      brokers.filter(({ disks }) => disks === undefined).map(({ id }) => id),
      [lost],
    ),
  );
});

test('a group is behind in records and in time, a marker is no lag, and a reset does what its preview shows', async () => {
  await using broker = await startBroker({ topics: [{ topic: 'orders', partitions: 2 }, 'payments'] });
  const kafka = await broker.client();
  await using admin = kafka.admin();
  await using producer = kafka.producer({ transactionalId: 'shop' });
  const hourAgoMs = Date.now() - 3_600_000;
  await producer.transaction(async (transaction) => {
    for (let n = 0; n < 10; n++)
      await transaction.send({ topic: 'orders', partition: 0, value: 'x', timestamp: hourAgoMs + n });
    await transaction.send({ topic: 'payments', value: 'x' });
  });

  await admin.alterGroupOffsets('slow', { topic: 'orders', partition: 0, offset: 4 });
  await admin.alterGroupOffsets('finished', { topic: 'payments', partition: 0, offset: 1 });
  await using server = await startConsole(broker.bootstrapServers, WRITABLE);
  const visitor = new Visitor(server);
  await visitor.until<Page<GroupRow>>('groups', ({ rows: [finished, slow] }) => {
    assert.deepEqual([finished!.lag, finished!.lagMs, slow!.lag, slow!.topics], [0, 0, 7, ['orders']]);
    assert.ok(slow!.lagMs! >= 3_599_000);
  });

  await visitor.until<GroupDetails>('groups/finished', ({ offsets: [one] }) =>
    assert.deepEqual([one!.offset, one!.endOffset, one!.lag], [1, 2, 0]),
  );
  await visitor.until<CheckResult>('health/groups', (result) =>
    assert.match(textsOf(result), /^The group slow has no members, and is 6\d minutes behind[^\n]*$/),
  );

  await visitor.until<Activity>('activity', ({ topics, groups, lag, slowestGroups }) =>
    assert.deepEqual([topics, groups, lag.history.at(-1)![1], slowestGroups[0]!.groupId], [2, 2, 7, 'slow']),
  );
  assert.deepEqual(
    (await visitor.get<Page<GroupRow>>('groups?topic=payments')).rows.map(({ groupId }) => groupId),
    ['finished'],
  );

  const preview = async (query: string) =>
    (await visitor.get<{ rows: ResetRow[] }>(`groups/slow/reset-preview?${query}`)).rows;
  const targets = async (query: string) => (await preview(query)).map(({ to }) => to);
  assert.deepEqual(await targets('to=earliest'), [0, 0]);
  assert.deepEqual(await targets('to=offset&at=99&partition=0'), [11]);
  assert.deepEqual(await targets('to=shift&at=-3'), [1]);
  const rows = await preview(`to=time&at=${hourAgoMs + 8}`);
  const { topicId } = await admin.describeTopics('orders');
  assert.deepEqual(rows, [
    { topic: 'orders', topicId, partition: 0, from: 4, to: 8 },
    { topic: 'orders', topicId, partition: 1, to: 0 },
  ]);
  await visitor.call('PUT', 'groups/slow/offsets', { rows });
  assert.deepEqual((await admin.listGroupOffsets('slow')).offsets.map(({ offset }) => offset).sort(), [0, 8]);
  await visitor.call('DELETE', 'groups/slow');
  assert.match(await visitor.outcome('GET', 'groups/slow'), /^404/);
});

test('groups of each protocol show their members, and one with members refuses a reset', async () => {
  await using broker = await startBroker({
    topics: ['orders'],
    config: { 'group.share.heartbeat.interval.ms': 500, 'group.share.min.heartbeat.interval.ms': 500 },
  });
  const kafka = await broker.client();
  await using classic = kafka.consumer({ groupId: 'a/classic', topics: 'orders', groupProtocol: 'classic' });
  await using consumer = kafka.consumer({ groupId: 'consumer', topics: 'orders', groupProtocol: 'consumer' });
  await using share = kafka.shareConsumer({ groupId: 'share', topics: 'orders' });
  for (const one of [classic, consumer, share]) void one.forEach(() => {}).catch(() => {});

  await using server = await startConsole(broker.bootstrapServers, WRITABLE);
  const visitor = new Visitor(server);
  for (const [groupId, kind] of [
    ['a%2Fclassic', 'classic'],
    ['consumer', 'consumer'],
    ['share', 'share'],
  ])
    await visitor.until<GroupDetails>(`groups/${groupId}`, (group) =>
      assert.deepEqual([group.kind, group.members.map(({ assignment }) => assignment)], [kind, [['orders 0']]]),
    );

  for (const groupId of ['consumer', 'share'])
    assert.match(
      await visitor.outcome('PUT', `groups/${groupId}/offsets`, { rows: [{ topic: 'orders', partition: 0, to: 0 }] }),
      /^409.*Stop the members/,
    );
});

test('a share group is behind in records and in time, and can be reset', async () => {
  await using broker = await startBroker({ topics: ['jobs'] });
  const kafka = await broker.client();
  await using admin = kafka.admin();
  await using producer = kafka.producer();
  for (const value of 'abc') await producer.send({ topic: 'jobs', value, timestamp: Date.now() - 3_600_000 });
  await admin.alterShareGroupOffsets('workers', { topic: 'jobs', partition: 0, offset: 1 });
  await using server = await startConsole(broker.bootstrapServers, WRITABLE);
  const visitor = new Visitor(server);
  await visitor.until<GroupDetails>('groups/workers', ({ kind, lag, lagMs }) =>
    assert.deepEqual([kind, lag, lagMs! >= 3_599_000], ['share', 2, true]),
  );
  const { rows } = await visitor.get<{ rows: ResetRow[] }>('groups/workers/reset-preview?to=latest');
  await visitor.call('PUT', 'groups/workers/offsets', { rows });
  await visitor.until<GroupDetails>('groups/workers', ({ lag }) => assert.equal(lag, 0));
});

test('topics, users and quotas are created, changed and deleted, subjects are shown, and a second cluster is its own', async () => {
  await using broker = await startBroker({ schemaRegistry: true });
  await using other = await startBroker({ topics: ['elsewhere'] });
  await using server = await startConsole(broker.bootstrapServers, {
    ...WRITABLE,
    'schema.registry.url': broker.schemaRegistryUrl,
    'clusters.other.bootstrap.servers': other.bootstrapServers,
  });
  const visitor = new Visitor(server);
  await visitor.call('POST', 'topics', { name: 'orders', partitions: 2, configs: { 'retention.ms': '1000' } });
  assert.match(await visitor.outcome('POST', 'topics', { name: 'orders' }), /^409/);

  await visitor.call('PATCH', 'topics/orders', {
    partitions: 3,
    configs: { 'retention.ms': null, 'cleanup.policy': 'compact' },
  });

  await visitor.until<TopicDetails>('topics/orders', ({ partitions, configs }) => {
    const own = configs!.filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG').map(({ name }) => name);
    assert.deepEqual([partitions.length, own], [3, ['cleanup.policy']]);
  });
  await visitor.call('DELETE', 'topics/orders');
  await visitor.until<Page<TopicRow>>('topics?search=ORD', ({ total }) => assert.equal(total, 0));
  assert.equal((await visitor.get<Page<unknown>>('tiered-storage')).total, 0);

  for (const mechanism of ['SCRAM-SHA-256', 'SCRAM-SHA-512'])
    await visitor.call('PUT', 'users/ada', { mechanism, password: 'x' });
  await visitor.until<Page<UserRow>>('users', ({ rows }) => assert.equal(rows[0]!.mechanisms.length, 2));
  await visitor.call('DELETE', 'users/ada');
  await visitor.until<Page<UserRow>>('users', ({ total }) => assert.equal(total, 0));
  const quota = { entity: { user: null }, quotas: { producer_byte_rate: 1024 } };
  await visitor.call('PUT', 'quotas', quota);
  await visitor.until<Page<QuotaRow>>('quotas', ({ rows }) => assert.deepEqual(rows, [quota]));
  assert.match(await visitor.outcome('GET', 'acls'), /^409.*checks no ACLs/);

  const registry = new SchemaRegistry({ url: broker.schemaRegistryUrl });
  for (const schema of ['"int"', '"long"'])
    await registry.call('POST', '/subjects/a%2Fb/versions', { body: { schema } });
  assert.deepEqual((await visitor.get<Page<SubjectRow>>('subjects')).rows, [
    { subject: 'a/b', schemaType: 'AVRO', latestVersion: 2 },
  ]);
  assert.deepEqual(await visitor.get<SubjectDetails>('subjects/a%2Fb'), {
    subject: 'a/b',
    compatibility: 'BACKWARD',
    versions: [1, 2],
  });
  assert.equal((await visitor.get<SchemaVersion>('subjects/a%2Fb/versions/1')).schema, '"int"');
  const { lag, topics } = await visitor.get<GroupDetails>('groups/schema-registry');
  assert.deepEqual([lag, topics], [undefined, []], 'the offset by which the registry elects its leader is no lag');

  assert.deepEqual(
    (await visitor.get<Session>('/api/session')).clusters.map(({ name, hasRegistry }) => [name, hasRegistry]),
    [
      ['kafka', true],
      ['other', false],
    ],
  );
  assert.deepEqual(
    (await visitor.get<Page<TopicRow>>('/api/clusters/other/topics')).rows.map(({ name }) => name),
    ['elsewhere'],
  );
});

test('a page sends few requests to Kafka, however many topics and groups there are, and a list asks only about its rows', async () => {
  await using broker = await startBroker();
  await using admin = (await broker.client()).admin();
  const names = Array.from({ length: 200 }, (_, index) => `n${index}`);
  await admin.createTopics(names.map((name) => ({ name, partitions: 1 })));
  await Promise.all(names.map((topic) => admin.alterGroupOffsets(topic, { topic, partition: 0, offset: 0 })));
  const requests: string[] = [];

  const apis = [
    'Metadata',
    'DescribeTopicPartitions',
    'DescribeConfigs',
    'ListOffsets',
    'FindCoordinator',
    'OffsetFetch',
    'DescribeGroups',
    'ConsumerGroupDescribe',
    'Fetch',
  ] as const;

  for (const api of apis)
    broker.faults.delay(api, 1, {
      clientId: 'console',
      when: (request) => requests.push(inspect(request, { depth: 9, maxArrayLength: null })) < 0,
    });

  await using server = await startConsole(broker.bootstrapServers, { 'offsets.sample.interval.ms': '36000000' });

  for (const path of [
    'topics?limit=5',
    'topics/n1',
    'groups?limit=5',
    'groups/n1',
    'activity',
    'health/partitions',
    'health/groups',
    'health/transactions',
  ]) {
    await new Visitor(server).get(path);
    const sent = requests.splice(0);
    assert.ok(sent.length < 20, `${path} has sent ${sent.length} requests`);
    if (/^(topics|groups)/.test(path))
      assert.deepEqual([/'n1'/.test(sent.join()), /'n99'/.test(sent.join())], [true, false], path);
  }
});

test('every topic gets a rate without a visit to the overview, and the list leaves out the topics of the platform', async () => {
  await using broker = await startBroker({ topics: ['orders', '_schemas', 'connect-offsets', 'app-sums-changelog'] });
  await using producer = (await broker.client()).producer();
  await using server = await startConsole(broker.bootstrapServers, { 'offsets.sample.interval.ms': '1000' });
  const visitor = new Visitor(server);
  await eventually(async () => {
    await producer.send({ topic: 'orders', value: 'x' });
    const { rows } = await visitor.get<Page<TopicRow>>('topics');
    assert.deepEqual(
      rows.map(({ name, recordsPerSecond, rateHistory }) => [name, recordsPerSecond! > 0, rateHistory.length > 0]),
      [['orders', true, true]],
    );
  });

  const ownersIn = async (query: string) =>
    (await visitor.get<Page<TopicRow>>(`topics?${query}`)).rows.map(({ owner }) => owner);
  assert.deepEqual(await ownersIn('internal=true'), ['Schema Registry', 'Streams', 'Connect', undefined]);
  assert.deepEqual(await ownersIn('search=sums'), ['Streams']);
});
