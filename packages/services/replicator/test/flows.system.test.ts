/**
 * What a flow does besides copying records: topics, configurations, ACLs, group offsets, cycles, regions and secrets.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger, systemClock } from '@skarab/base';
import { kafkaProviders } from '@skarab/config';
import { type Dialer, tcpDialer } from '@skarab/connections';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { Replicator, startReplication, verify } from '../src/index.ts';
import {
  commit,
  fileOf,
  numbers,
  produce,
  recordingLogger,
  recordsIn,
  type Side,
  startSide,
  valuesIn,
} from './two-clusters.ts';

const topicsIn = async ({ admin }: Side): Promise<string[]> =>
  (await admin.listTopics())
    .map(({ name }) => name)
    .filter((name) => !name.endsWith('.internal'))
    .sort();

const fetchGroupOffsets = async ({ admin }: Side, group: string) =>
  Object.fromEntries(
    (await admin.listGroupOffsets(group)).offsets.map((one) => [`${one.topic}-${one.partition}`, one.offset]),
  );

test('follows partitions, configurations and ACLs, and then requests no further change', async (t) => {
  const config = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  };
  const [a, b] = await Promise.all([startSide(t, { config }), startSide(t, { config })]);
  await a.admin.createTopics({
    name: 't',
    partitions: 2,
    configs: { 'retention.ms': 5_000_000, 'segment.ms': 7_000_000 },
  });

  const acl = { resourceType: 'TOPIC', resourceName: 't' } as const;
  await a.admin.createAcls([
    { ...acl, principal: 'User:owner', operation: 'ALL' },
    { ...acl, principal: 'User:writer', operation: 'WRITE' },
    { ...acl, principal: 'User:banned', operation: 'ALL', permissionType: 'DENY' },
  ]);

  const lines: string[] = [];
  const properties = fileOf(a.broker.bootstrapServers, b.broker.bootstrapServers);
  await using _ = await Replicator.start({ properties, logger: recordingLogger(lines) });

  const stateOfCopy = async () => ({
    partitions: (await b.admin.describeTopics('A.t')).partitions.length,
    configs: (await b.admin.describeConfigs({ type: 'TOPIC', name: 'A.t' })).configs
      .filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG')
      .map(({ name, value }) => `${name}=${value}`)
      .filter((text) => /^(retention|segment)\.ms|unclean/.test(text))
      .sort(),
    acls: (await b.admin.describeAcls())
      .map((one) => `${one.resourceName} ${one.principal} ${one.permissionType} ${one.operation}`)
      .sort(),
  });

  const acls = ['A.t User:banned DENY ALL', 'A.t User:owner ALLOW READ'];
  const configs = ['retention.ms=5000000', 'segment.ms=7000000'];
  await eventually(async () => assert.deepEqual(await stateOfCopy(), { partitions: 2, configs, acls }));
  await b.admin.alterConfigs({ type: 'TOPIC', name: 'A.t', set: { 'unclean.leader.election.enable': true } });
  await a.admin.alterConfigs({ type: 'TOPIC', name: 't', set: { 'retention.ms': 6_000_000 }, delete: ['segment.ms'] });
  await a.admin.createPartitions({ topic: 't', total: 3 });

  const changed = ['retention.ms=6000000', 'unclean.leader.election.enable=true'];
  await eventually(async () => assert.deepEqual(await stateOfCopy(), { partitions: 3, configs: changed, acls }));
  await produce(a, 't', ['new'], 2);
  await eventually(async () => assert.deepEqual(await valuesIn(b, 'A.t', 2), ['new']));
  const count = (pattern: RegExp): number => lines.filter((line) => pattern.test(line)).length;
  assert.deepEqual([count(/^changed the configurations/), count(/^synced ACLs/)], [1, 1]);
});

test('translates offsets exactly across markers, in an empty partition and after a restart, and leaves a group with members alone', async (t) => {
  const [a, b] = await Promise.all([
    startSide(t, { topics: [{ topic: 't', partitions: 2 }] }),
    startSide(t, { topics: ['other'] }),
  ]);
  await using producer = a.kafka.producer({ transactionalId: 'p' });

  for (let round = 0; round < 30; round++) {
    const transaction = await producer.beginTransaction();
    await Promise.all(
      numbers(round * 100, round * 100 + 100).map((value) => transaction.send({ topic: 't', partition: 0, value })),
    );
    await (round % 4 === 1 ? transaction.abort() : transaction.commit());
  }

  await eventually(async () => assert.equal((await recordsIn(a, 't')).length, 2200));
  await using member = b.kafka.consumer({ groupId: 'busy', topics: 'other' });
  void member.forEach(() => {});
  await b.broker.untilGroupStable('busy');

  const commit = (group: string, offset: number) =>
    a.admin.alterGroupOffsets(group, [
      { topic: 't', partition: 0, offset },
      { topic: 't', partition: 1, offset: 0 },
    ]);

  const more = { 'sync.group.offsets.enabled': 'true', 'A.consumer.isolation.level': 'read_committed' };
  const properties = fileOf(a.broker.bootstrapServers, b.broker.bootstrapServers, more);
  const expectTranslation = async (offset: number): Promise<void> => {
    await commit('g', offset);
    const expected = (await recordsIn(a, 't')).filter((record) => record.offset < offset).length;
    await eventually(async () => assert.deepEqual(await fetchGroupOffsets(b, 'g'), { 'A.t-0': expected, 'A.t-1': 0 }));
  };

  await commit('busy', 50);
  {
    await using _ = await Replicator.start({ properties });
    // Within a run, within an aborted transaction, and at a marker.
    for (const offset of [37, 150, 302]) await expectTranslation(offset);
  }

  await using _ = await Replicator.start({ properties });
  for (const offset of [777, 3030]) await expectTranslation(offset);
  assert.ok(!('A.t-0' in (await fetchGroupOffsets(b, 'busy'))));
  await member.close();
  await eventually(async () => assert.equal((await fetchGroupOffsets(b, 'busy'))['A.t-0'], 50));
});

test('copies in both directions without a cycle, keeps topics in their region, and stores no password', async (t) => {
  const [a, b] = await Promise.all([
    startSide(t, { topics: ['t', 'customers', 'C.customers'] }),
    startSide(t, { topics: ['t'] }),
  ]);
  await Promise.all([produce(a, 't', ['a']), produce(b, 't', ['b'])]);

  const lines: string[] = [];
  const properties = fileOf(a.broker.bootstrapServers, b.broker.bootstrapServers, {
    'B->A.enabled': 'true',
    'emit.heartbeats.enabled': 'true',
    'A.region': 'eu',
    'B.region': 'us',
    'topics.confined': 'eu:customers',
    'A.ssl.key.password': 'top-secret',
  });

  await using _ = await Replicator.start({ properties, logger: recordingLogger(lines) });
  await eventually(async () => {
    assert.deepEqual([await valuesIn(a, 'B.t'), await valuesIn(b, 'A.t')], [['b'], ['a']]);
    assert.ok([await valuesIn(a, 'B.heartbeats'), await valuesIn(b, 'A.heartbeats')].every(({ length }) => length > 1));
  });
  assert.deepEqual(await topicsIn(a), ['B.heartbeats', 'B.t', 'C.customers', 'customers', 'heartbeats', 't']);
  assert.deepEqual(await topicsIn(b), ['A.heartbeats', 'A.t', 'heartbeats', 't']);

  const stored = [
    ...(await valuesIn(b, 'mm2-configs.A.internal')),
    ...(await valuesIn(a, 'mm2-configs.B.internal')),
  ].join();
  assert.match(stored, /\{mm2:A\.ssl\.key\.password}/);
  assert.doesNotMatch(stored + lines.join(), /top-secret/);
  assert.deepEqual(
    (await verify({ properties })).map(({ flow, topic, verdict }) => `${flow} ${topic} ${verdict}`),
    ['A->B t equal', 'B->A t equal'],
  );
});

test('with the same names on both sides, excludes a topic that both flows select, and connects only through the given dialer', async (t) => {
  const [a, b] = await Promise.all([startSide(t, { topics: ['both', 'mine'] }), startSide(t)]);
  await produce(a, 'mine', ['1']);
  const lines: string[] = [];
  const properties = fileOf(`a.invalid:${a.broker.port}`, `b.invalid:${b.broker.port}`, {
    'replication.policy.class': 'org.apache.kafka.connect.mirror.IdentityReplicationPolicy',
    'B->A.enabled': 'true',
    'B->A.topics': 'both',
  });
  const dialer: Dialer = { dial: ({ port }, events) => tcpDialer.dial({ host: '127.0.0.1', port }, events) };
  await using _ = await Replicator.start({ properties, clients: { dialer }, logger: recordingLogger(lines) });
  await eventually(async () => assert.deepEqual(await valuesIn(b, 'mine'), ['1']));
  assert.deepEqual(await topicsIn(b), ['mine']);
  assert.match(lines.join('\n'), /would replicate it back in a cycle.*"topic":"both"/);
});

test('several processes share the tasks, and reach their leader by HTTP', async (t) => {
  const [a, b] = await Promise.all([startSide(t, { topics: [{ topic: 't', partitions: 4 }] }), startSide(t)]);
  const properties = fileOf(a.broker.bootstrapServers, b.broker.bootstrapServers, {
    'dedicated.mode.enable.internal.rest': 'true',
    listeners: 'http://127.0.0.1:0',
    'tasks.max': '4',
    'B.exactly.once.source.support': 'enabled',
    'B.heartbeat.interval.ms': '100',
  });
  const start = () => startReplication({ properties, env: {}, clock: systemClock, logger: silentLogger });
  await using first = await start();
  await using second = await start();

  // New tasks must have the leader fence their predecessors.
  await a.admin.createPartitions({ topic: 't', total: 5 });
  for (const partition of [0, 1, 2, 3, 4]) await produce(a, 't', numbers(0, 10), partition);

  await eventually(async () => {
    for (const partition of [0, 1, 2, 3, 4]) assert.deepEqual(await valuesIn(b, 'A.t', partition), numbers(0, 10));
    let count = 0;
    for (const server of [first, second]) {
      const metrics = await (await fetch(`${'url' in server && server.url}/metrics`)).text();
      const lags = metrics.match(/^kafka_connect_mirror_source_connector_lag\{.*source="A".*} 0$/gm) ?? [];
      assert.ok(lags.length > 0);
      count += lags.length;
    }
    assert.equal(count, 5);
  });
});

test('on the way back, copies only new records, and translates no offset from before its start', async (t) => {
  const [a, b] = await Promise.all([startSide(t, { topics: ['t'] }), startSide(t, { topics: ['t'] })]);
  await Promise.all([produce(a, 't', numbers(3, 10)), produce(b, 't', numbers(0, 10))]);
  const commit = (group: string, offset: number) =>
    a.admin.alterGroupOffsets(group, { topic: 't', partition: 0, offset });
  await Promise.all([commit('slow', 2), commit('fast', 7)]);

  const properties = fileOf(a.broker.bootstrapServers, b.broker.bootstrapServers, {
    'replication.policy.class': 'org.apache.kafka.connect.mirror.IdentityReplicationPolicy',
    'A.consumer.auto.offset.reset': 'latest',
    'sync.group.offsets.enabled': 'true',
  });
  {
    await using _ = await Replicator.start({ properties });
    await eventually(async () => assert.deepEqual(await fetchGroupOffsets(b, 'fast'), { 't-0': 10 }));
  }

  await produce(a, 't', numbers(10, 15));
  await commit('fast', 9);
  await using _ = await Replicator.start({ properties });
  await eventually(async () => assert.deepEqual(await fetchGroupOffsets(b, 'fast'), { 't-0': 12 }));
  assert.deepEqual([await valuesIn(b, 't'), await fetchGroupOffsets(b, 'slow')], [numbers(0, 15), {}]);
});

test('a task obeys the regions of its file, even if its stored configuration has none', async (t) => {
  const [a, b] = await Promise.all([startSide(t, { topics: ['open', 'people'] }), startSide(t)]);
  await Promise.all([produce(a, 'open', ['1']), produce(a, 'people', ['1'])]);
  const properties = fileOf(a.broker.bootstrapServers, b.broker.bootstrapServers, { 'topics.confined': 'eu:people' });
  const lines: string[] = [];
  await using replicator = await Replicator.start({ properties, logger: recordingLogger(lines) });
  await replicator.herderOf({ source: 'A', target: 'B' })!.patch('MirrorSourceConnector', { 'topics.confined': null });
  await eventually(async () => {
    assert.match(lines.join('\n'), /leaves out a partition.*"topic":"people"/);
    assert.deepEqual([await valuesIn(b, 'A.open'), await valuesIn(b, 'A.people')], [['1'], []]);
  });
});

test('starts the other flows while one cluster is unavailable, says so, and starts its flow when it returns', async (t) => {
  const [a, b, c] = await Promise.all([startSide(t, { topics: ['t'] }), startSide(t), startSide(t)]);
  await produce(a, 't', ['1']);
  c.broker.pause();
  const lines: string[] = [];

  const properties = fileOf(a.broker.bootstrapServers, b.broker.bootstrapServers, {
    clusters: 'A, B, C',
    'C.bootstrap.servers': c.broker.bootstrapServers,
    'A->C.enabled': 'true',
    'C->B.enabled': 'true',
    'C->B.topics': 'none',
    'emit.checkpoints.enabled': 'false',
    'refresh.topics.enabled': 'false',
    'sync.topic.configs.enabled': 'false',
    'sync.topic.acls.enabled': 'false',
  });

  const address = { host: '127.0.0.1', port: 0 };
  const options = { properties, address, env: {}, clock: systemClock, logger: recordingLogger(lines) };
  await using server = await startReplication(options);
  const readiness = async () => (await fetch(`${'url' in server && server.url}/readyz`)).status;
  assert.match(lines.join('\n'), /waits for its target.*"flow":"A->C"/);
  assert.equal(await readiness(), 503);

  await eventually(async () => assert.deepEqual(await valuesIn(b, 'A.t'), ['1']));
  await eventually(() => assert.match(lines.join('\n'), /waits for its source.*"flow":"C->B"/));
  c.broker.resume();
  await eventually(async () => assert.deepEqual(await valuesIn(c, 'A.t'), ['1']));
  await eventually(async () => assert.equal(await readiness(), 200));
  a.broker.network.cut({ clientId: 'A->B|start' });
  await eventually(async () => assert.equal(await readiness(), 503));
});

test('resolves placeholders with the providers of the target and of the flow', async (t) => {
  const [a, b] = await Promise.all([startSide(t, { topics: ['t'] }), startSide(t)]);
  await produce(a, 't', ['1']);
  const className = 'org.apache.kafka.common.config.provider.EnvVarConfigProvider';
  const properties = fileOf(`$\{own:A}`, `$\{env:B}`, {
    'B.config.providers': 'unused, env',
    'B.config.providers.env.class': className,
    'A->B.config.providers': 'own',
    'A->B.config.providers.own.class': className,
    'emit.checkpoints.enabled': 'false',
  });
  const providers = kafkaProviders({ A: a.broker.bootstrapServers, B: b.broker.bootstrapServers });
  await using _ = await Replicator.start({ properties, providers });
  await eventually(async () => assert.equal((await verify({ properties, providers }))[0]!.verdict, 'equal'));
});

test('copies no topic into itself, and warns if the worker does not belong to the target', async (t) => {
  const [a, b] = await Promise.all([startSide(t, { topics: ['t'] }), startSide(t)]);
  await produce(a, 't', ['1']);
  const lines: string[] = [];
  const properties = fileOf(a.broker.bootstrapServers, b.broker.bootstrapServers, {
    'replication.policy.class': 'org.apache.kafka.connect.mirror.IdentityReplicationPolicy',
    'emit.checkpoints.enabled': 'false',
    'A->B.target.admin.bootstrap.servers': a.broker.bootstrapServers,
  });
  await using replicator = await Replicator.start({ properties, logger: recordingLogger(lines) });
  await eventually(() => assert.match(lines.join('\n'), /t would be replicated into itself/));
  await eventually(() => assert.match(lines.join('\n'), /its own cluster, which is not the target/));
  const herder = replicator.herderOf({ source: 'A', target: 'B' })!;
  assert.deepEqual(herder.status('MirrorSourceConnector').tasks, []);
});

test("without the address of a target, heartbeats go to the worker's cluster", async (t) => {
  const b = await startSide(t);
  const properties = fileOf('a.invalid:1', b.broker.bootstrapServers, {
    'A->B.enabled': 'false',
    'A->B.emit.heartbeats.enabled': 'true',
    'A->B.emit.heartbeats.interval.seconds': '-1',
  });
  await using replicator = await Replicator.start({ properties });
  const config = { name: 'beats', 'connector.class': 'MirrorHeartbeatConnector', 'source.cluster.alias': 'source' };
  await replicator.herderOf({ source: 'A', target: 'B' })!.put('beats', config);
  await eventually(async () => assert.notDeepEqual(await valuesIn(b, 'heartbeats'), []));
});

test('a group that is rewound to before the offset map continues at the start of the copy', async (t) => {
  const [a, b] = await Promise.all([startSide(t, { topics: ['t'] }), startSide(t)]);
  const properties = fileOf(a.broker.bootstrapServers, b.broker.bootstrapServers, {
    'sync.group.offsets.enabled': 'true',
  });
  const replicate = async (from: number, to: number): Promise<Replicator> => {
    await produce(a, 't', numbers(from, to));
    const replicator = await Replicator.start({ properties });
    await eventually(async () => assert.equal((await valuesIn(b, 'A.t')).at(-1), `${to - 1}`));
    return replicator;
  };
  const expectAfterCommit = async (offset: number, expected: number): Promise<void> => {
    await commit(a, 'g', 't', offset);
    await eventually(async () => assert.deepEqual(await fetchGroupOffsets(b, 'g'), { 'A.t-0': expected }));
  };

  // As after a migration from MirrorMaker, nothing describes the first records.
  await (await replicate(0, 100)).close();
  for (const { admin } of [a, b])
    for (const { name } of await admin.listTopics())
      if (/^mm2-offset-(map|syncs)/.test(name)) await admin.deleteTopics(name);
  await b.admin.deleteRecords({ topic: 'A.t', partition: 0, before: 5 });

  await using _ = await replicate(100, 200);
  await expectAfterCommit(150, 150);
  await expectAfterCommit(10, 5);
});
