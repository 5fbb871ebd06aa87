/** Topics that are recreated, truncated, offline or too strict, and what the flow and its status then say. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { Properties } from '@skarab/connector';
import { startCluster } from '@skarab/testing';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { failover, Replicator, readStatus, recopy, verify } from '../src/index.ts';
import {
  commit,
  EACH_SECOND,
  EXACTLY_ONCE,
  fileOf,
  nextOf,
  numbers,
  produce,
  recordsIn,
  startSide,
  valuesIn,
} from './two-clusters.ts';

async function setUp(t: TestContext, more: Properties = {}) {
  const [a, b] = await Promise.all([
    startSide(t, { topics: ['t'], config: { 'message.max.bytes': 5e6 } }),
    startSide(t),
  ]);
  const properties = fileOf(a.broker.bootstrapServers, b.broker.bootstrapServers, {
    'sync.group.offsets.enabled': 'true',
    ...more,
  });
  const copied = (values: readonly string[], topic = 'A.t') =>
    eventually(async () => assert.deepEqual(await valuesIn(b, topic), values));
  const continuesAt = (value: string) => eventually(async () => assert.equal(await nextOf(b, 'g', 'A.t'), value));
  const problems = async () => (await readStatus({ properties }))[0]!.problems.join('\n');
  return { a, b, properties, copied, continuesAt, problems, start: () => Replicator.start({ properties }) };
}

test('a copy that is deleted while the flow is stopped is replicated again, and its groups skip nothing', async (t) => {
  const { a, b, copied, continuesAt, start } = await setUp(t);
  await produce(a, 't', numbers(0, 200));
  await commit(a, 'g', 't', 80);
  {
    await using _ = await start();
    await continuesAt('80');
  }

  await a.admin.deleteRecords({ topic: 't', partition: 0, before: 50 });
  await b.admin.deleteTopics('A.t');
  await using _ = await start();
  await copied(numbers(50, 200));
  await continuesAt('80');

  await commit(a, 'g', 't', 60);
  await continuesAt('60');
});

test('a checkpoint of a deleted topic is not committed for its successor', async (t) => {
  const { a, b, copied, continuesAt, start } = await setUp(t);
  await a.admin.createTopics({ name: 'other' });
  await Promise.all([produce(a, 't', numbers(0, 20)), produce(a, 'other', numbers(0, 2))]);
  await Promise.all([commit(a, 'g', 't', 10), commit(a, 'g', 'other', 0)]);
  {
    await using _ = await start();
    await continuesAt('10');
  }

  await Promise.all([a.admin.deleteTopics('t'), b.admin.deleteTopics('A.t')]);
  await a.admin.createTopics({ name: 't' });
  await produce(a, 't', numbers(100, 130));
  await using _ = await start();
  await copied(numbers(100, 130));
  // This commit shows that a round has run since the new copy was complete.
  await commit(a, 'g', 'other', 1);
  await eventually(async () => assert.equal(await nextOf(b, 'g', 'A.other'), '1'));
  assert.equal(await nextOf(b, 'g', 'A.t'), undefined);
});

test('recopy replaces a copy while the flow runs, but not one that has more than its source unless it is forced', async (t) => {
  const { a, b, properties, copied, continuesAt, start } = await setUp(t, EXACTLY_ONCE);
  await produce(a, 't', numbers(0, 20));
  await commit(a, 'g', 't', 15);
  await using _ = await start();
  await continuesAt('15');

  await a.admin.deleteRecords({ topic: 't', partition: 0, before: 10 });
  await assert.rejects(recopy({ properties }, ['t']), /records that the source no longer has.*--force/);
  await assert.rejects(recopy({ properties }, ['A.t']), /does not replicate A\.t/);
  assert.equal((await recopy({ properties, isDryRun: true, isForced: true }, ['t'])).topics[0]!.copied, 10);
  assert.equal((await valuesIn(b, 'A.t')).length, 20);

  await recopy({ properties, isForced: true }, ['t']);
  await copied(numbers(10, 20));
  await continuesAt('15');
  assert.ok((await verify({ properties }))[0]!.isRight);
});

test('a truncation while the flow is stopped is found, and a partition without a leader stops no other', async (t) => {
  const config = { 'unclean.leader.election.enable': true, 'min.insync.replicas': 1 };
  await using a = await startCluster({ brokers: 2, topics: ['t'], config });
  const [kafka, b] = await Promise.all([a.client(), startSide(t)]);
  const [first, second] = a.partitionState('t', 0).replicas as [number, number];
  await using admin = kafka.admin();
  await admin.createTopics({ name: 'scratch', assignment: [[first]] });
  const more = { 'emit.checkpoints.enabled': 'false', 'offset-syncs.topic.location': 'target' };
  const properties = fileOf(a.bootstrapServers, b.broker.bootstrapServers, more);

  await produce({ kafka }, 't', numbers(0, 3));
  await a.stop(second);
  await produce({ kafka }, 't', numbers(3, 6));
  {
    await using _ = await Replicator.start({ properties });
    await eventually(async () => assert.equal((await valuesIn(b, 'A.t')).length, 6));
  }

  await a.kill(first);
  await a.start(second);
  await produce({ kafka }, 't', numbers(10, 15));
  await using replicator = await Replicator.start({ properties });
  await eventually(async () => assert.deepEqual(await valuesIn(b, 'A.t'), [...numbers(0, 6), ...numbers(10, 15)]));
  assert.match((await valuesIn(b, 'mm2-gaps.A.internal')).join(), /"truncated","firstOffset":3,"lastOffset":5/);
  const herder = replicator.herderOf({ source: 'A', target: 'B' })!;
  await eventually(() =>
    assert.match(herder.status('MirrorSourceConnector').tasks[0]!.trace!, /scratch-0 .* has no leader/),
  );
});

for (const [name, more] of Object.entries({ 'at least once': {}, 'exactly once': EXACTLY_ONCE }))
  test(`a rejected record stops only its partition, until the copy accepts it, ${name}`, async (t) => {
    const { a, b, copied, problems, start } = await setUp(t, { 'sync.topic.configs.enabled': 'false', ...more });
    await a.admin.createTopics({ name: 'other' });
    await b.admin.createTopics({ name: 'A.t', configs: { 'max.message.bytes': 1000 } });
    const values = [...numbers(0, 5), 'x'.repeat(2000), ...numbers(6, 10)];
    for (const value of values) await produce(a, 't', [value]);

    await using replicator = await start();
    await eventually(async () => assert.match(await problems(), /rejects the batch at offset 5 of t-0/));
    assert.match((await replicator.reasonNotReady())!, /offset 5 of t-0/);
    await produce(a, 'other', ['1']);
    await copied(['1'], 'A.other');
    await copied(numbers(0, 5));

    await b.admin.alterConfigs({ type: 'TOPIC', name: 'A.t', set: { 'max.message.bytes': 10_000 } });
    await copied(values);
    await eventually(async () => assert.equal(await problems(), ''));
  });

test('neither status nor verify calls a copy complete behind an open transaction', async (t) => {
  const { a, properties, copied, start } = await setUp(t, EXACTLY_ONCE);
  await produce(a, 't', numbers(0, 3));
  await using producer = a.kafka.producer({ transactionalId: 'job' });
  const transaction = await producer.beginTransaction();
  await transaction.send({ topic: 't', value: 'never' });
  await produce(a, 't', numbers(3, 8));
  await using _ = await start();
  await copied(numbers(0, 3));

  const lagOf = async () => (await readStatus({ properties }))[0]!.topics[0]!.lag;
  assert.equal(await lagOf(), 6);
  assert.match((await verify({ properties }))[0]!.reason!, /open transaction at offset 3/);
  await transaction.abort();
  await eventually(async () =>
    assert.deepEqual([await lagOf(), (await verify({ properties }))[0]!.verdict], [0, 'equal']),
  );
});

test('verify finds a deleted key, a foreign record, and a group that would skip', async (t) => {
  const { a, b, properties } = await setUp(t);
  await a.admin.createPartitions({ topic: 't', total: 2 });
  await a.admin.createTopics({ name: 'table', partitions: 2, configs: { 'cleanup.policy': 'compact' } });
  await b.admin.createTopics([
    { name: 'A.t', partitions: 2 },
    { name: 'A.table', partitions: 2, configs: { 'cleanup.policy': 'compact' } },
  ]);
  // Retention would delete records with an old timestamp.
  const timestamp = Date.now();
  const of = (partition: number, ...entries: string[]) =>
    entries.map((entry) => ({ partition, key: entry[0]!, value: entry.slice(1) || null, timestamp }));

  await a.broker.produce('t', [...of(0, 'a1', 'b1', 'c1'), ...of(1, 'a1')]);
  await b.broker.produce('A.t', [...of(0, 'a1', 'b1', 'c1'), ...of(1, 'a1', 'z9')]);
  // In the second partition, compaction has already removed both the value and its tombstone from the source.
  await a.broker.produce('table', [...of(0, 'a1', 'b1', 'b'), ...of(1, 'a1')]);
  await b.broker.produce('A.table', [...of(0, 'a1', 'b1'), ...of(1, 'b1', 'a1')]);
  await Promise.all([commit(a, 'g', 't', 1), commit(b, 'g', 'A.t', 2)]);

  assert.deepEqual(
    (await verify({ properties })).map(({ verdict, groups, isRight }) => [verdict, groups[0]?.problem, isRight]),
    [
      ['equal', 'skips', false],
      ['different', undefined, false],
      ['behind', undefined, false],
      ['different', undefined, false],
    ],
  );
});

test("headers keep their bytes although the worker's header converter is the default one", async (t) => {
  const { a, b, start } = await setUp(t, {
    'B.header.converter': 'org.apache.kafka.connect.storage.SimpleHeaderConverter',
  });
  await a.broker.produce('t', [{ value: '1', headers: { text: 'plain' } }]);
  await using _ = await start();
  await eventually(async () => assert.deepEqual((await recordsIn(b, 'A.t'))[0]!.headers, [['text', 'plain']]));
});

test('a partition whose copy has no leader stops no other, even if it has filled the buffer of the producer', async (t) => {
  const a = await startSide(t, { topics: ['t', 'u'] });
  const config = { 'auto.create.topics.enable': false, 'min.insync.replicas': 1 };
  await using cluster = await startCluster({ brokers: 3, config });
  const kafka = await cluster.client();
  await using admin = kafka.admin();
  const [second, third] = [2, 3];
  await admin.createTopics([
    { name: 'A.t', assignment: [[third]] },
    { name: 'A.u', assignment: [[second]] },
  ]);
  const properties = fileOf(a.broker.bootstrapServers, cluster.bootstrapServers, {
    ...EACH_SECOND,
    'emit.checkpoints.enabled': 'false',
    'tasks.max': '1',
    'B.producer.buffer.memory': '200000',
  });
  const copied = (topic: string, values: readonly string[]) =>
    eventually(async () => assert.deepEqual(await valuesIn({ kafka, admin }, topic), values));
  await using _ = await Replicator.start({ properties });
  await produce(a, 't', ['first']);
  await copied('A.t', ['first']);

  const large = numbers(0, 50).map((number) => number.padEnd(20_000));
  await cluster.stop(third);
  await produce(a, 't', large);
  await produce(a, 'u', ['other']);
  await copied('A.u', ['other']);
  await cluster.start(third);
  await copied('A.t', ['first', ...large]);
});

test('a recopy keeps records that only the copy has, and a failover skips none that only the source has', async (t) => {
  const { a, b, properties, copied, continuesAt, problems, start } = await setUp(t);
  await produce(a, 't', numbers(0, 5));
  await commit(a, 'g', 't', 2);
  await using _ = await start();
  await continuesAt('2');
  await produce(b, 'A.t', ['early']);
  await produce(a, 't', numbers(5, 8));
  await copied([...numbers(0, 5), 'early', ...numbers(5, 8)]);
  await eventually(async () =>
    assert.match((await recopy({ properties, isDryRun: true }, ['t'])).notes.join(), /may not have written/),
  );

  await b.admin.deleteRecords({ topic: 'A.t', partition: 0, before: 2 });
  assert.equal(await problems(), '');
  await b.admin.deleteRecords({ topic: 'A.t', partition: 0, before: 3 });
  assert.match(await problems(), /would skip records that their copies lack: g\./);
  await assert.rejects(failover({ properties }), /would skip records.*--force/);
});

test('the status names a topic that ACLs now hide, and a copy with too many partitions until its recopy', async (t) => {
  const config = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': true,
  };
  const [a, b] = await Promise.all([startSide(t, { topics: ['t', 'hidden'], config }), startSide(t)]);
  const properties = fileOf(a.broker.bootstrapServers, b.broker.bootstrapServers, {
    ...EACH_SECOND,
    'B.offset.flush.interval.ms': '100',
  });
  const shows = (pattern: RegExp) =>
    eventually(async () => assert.match((await readStatus({ properties }))[0]!.problems.join(), pattern));
  await b.admin.createTopics({ name: 'A.t', partitions: 3 });
  await produce(a, 'hidden', ['0']);
  await using _ = await Replicator.start({ properties });
  await shows(/^These copies have more partitions.*: A\.t\.$/);
  await recopy({ properties }, ['t']);
  await shows(/^$/);

  const denial = { principal: 'User:ANONYMOUS', host: '*', operation: 'ALL', permissionType: 'DENY' } as const;
  await a.admin.createAcls({ resourceType: 'TOPIC', resourceName: 'hidden', patternType: 'LITERAL', ...denial });
  await shows(/hide the topics hidden/);
});

test('a source that is restored from a backup while the flow is stopped is a gap, and no record is skipped', async (t) => {
  const { a, b, properties, copied } = await setUp(t);
  await produce(a, 't', numbers(0, 3));
  const from = await a.broker.snapshot();
  // Both histories have one start after the backup, and so the same leader epoch.
  const continueWith = async (values: string[]) => {
    const source = await startSide(t, { from });
    await produce(source, 't', values);
    return Replicator.start({ properties: { ...properties, 'A.bootstrap.servers': source.broker.bootstrapServers } });
  };
  {
    await using _ = await continueWith(numbers(3, 6));
    await copied(numbers(0, 6));
  }

  await using _ = await continueWith(numbers(10, 15));
  await copied([...numbers(0, 6), ...numbers(0, 3), ...numbers(10, 15)]);
  assert.equal(JSON.parse((await valuesIn(b, 'mm2-gaps.A.internal'))[0]!).reason, 'truncated');
});

test('with a flow in each direction, the first failover translates the offsets in the remote topic too', async (t) => {
  const { a, b, properties, start } = await setUp(t, { 'B->A.enabled': 'true' });
  await b.admin.createTopics({ name: 'u' });
  await produce(b, 'u', numbers(0, 10));
  await using _ = await start();
  await eventually(async () => assert.equal((await valuesIn(a, 'B.u')).length, 10));
  await commit(a, 'g', 'B.u', 7);
  await eventually(async () => {
    const { groups } = await failover({ properties, flow: 'A->B', isDryRun: true });
    assert.partialDeepStrictEqual(groups, [{ offsets: [{ topic: 'u', offset: 7 }] }]);
  });
});

test('a failover is refused if a transform routes the records to another topic', async (t) => {
  const router = { type: 'org.apache.kafka.connect.transforms.RegexRouter', regex: 'A.t', replacement: 'other' };
  const settings = Object.entries(router).map(([name, value]) => [`A->B.transforms.r.${name}`, value]);
  const more = { 'A->B.transforms': 'r', 'B.offset.flush.interval.ms': '100', ...Object.fromEntries(settings) };
  const { a, b, properties, problems, start } = await setUp(t, more);
  await b.admin.createTopics({ name: 'other' });
  await produce(a, 't', numbers(0, 3));
  await using _ = await start();
  await eventually(async () => assert.match(await problems(), /route or drop all records of t-0/));
  await assert.rejects(failover({ properties }), /cannot be translated.*--force/);
});
