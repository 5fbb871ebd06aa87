/** Failover and failback between two brokers. The simulator repeats them with faults. */
import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import type { Properties } from '@skarab/connector';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { failback, failover, Replicator, readStatus, recopy } from '../src/index.ts';
import { drillTwice, SAME_NAMES } from './drill.ts';
import {
  commit,
  EACH_SECOND,
  fileOf,
  lastCheckpointIn,
  nextOf,
  numbers,
  produce,
  startSide,
  valuesIn,
} from './two-clusters.ts';

async function setUp(t: TestContext, more: Properties = {}) {
  const [a, b] = await Promise.all([startSide(t, { topics: ['t'] }), startSide(t)]);
  return {
    a,
    b,
    properties: fileOf(a.broker.bootstrapServers, b.broker.bootstrapServers, { ...EACH_SECOND, ...more }),
  };
}

// These tests mostly wait for the quiet periods of the commands.
describe('switching', { concurrency: true }, () => {
  test('two drills leave each record once on both sides, and move the group exactly', async (t) => {
    const { a, b, properties } = await setUp(t);
    await drillTwice(a, b, properties);
  });

  test('with prefixes, consumer groups and share groups return to the original topic', async (t) => {
    const { a, b, properties } = await setUp(t);
    const shareOffsetOf = async ({ admin }: typeof a) =>
      (await admin.listShareGroupOffsets('queue')).offsets[0]?.startOffset;
    await produce(a, 't', numbers(0, 20));
    await a.admin.deleteRecords({ topic: 't', partition: 0, before: 3 });
    await commit(a, 'g', 't', 10);
    await a.admin.alterShareGroupOffsets('queue', { topic: 't', partition: 0, offset: 5 });
    await using _ = await Replicator.start({ properties });
    await failover({ properties });
    assert.deepEqual([await nextOf(b, 'g', 'A.t'), await shareOffsetOf(b)], ['10', 2]);

    await b.admin.createTopics({ name: 't' });
    await produce(b, 't', numbers(100, 105));
    await Promise.all([commit(b, 'g', 'A.t', 12), commit(b, 'g', 't', 2)]);
    await b.admin.alterShareGroupOffsets('queue', { topic: 'A.t', partition: 0, offset: 6 });
    await failback({ properties });
    assert.deepEqual(
      [await nextOf(a, 'g', 't'), await nextOf(a, 'g', 'B.t'), await shareOffsetOf(a)],
      ['15', '102', 9],
    );
  });

  test('a failover brings the latest configurations, and a failback changes none in the source', async (t) => {
    const { a, b, properties } = await setUp(t, {
      ...SAME_NAMES,
      'sync.topic.configs.enabled': 'true',
      'sync.topic.configs.interval.seconds': '600',
    });
    const retain = ({ admin }: typeof a, ms: string) =>
      admin.alterConfigs({ type: 'TOPIC', name: 't', set: { 'retention.ms': ms } });
    const retentionOf = async ({ admin }: typeof a) =>
      (await admin.describeConfigs({ type: 'TOPIC', name: 't', configs: ['retention.ms'] })).configs[0]!.value;
    await produce(a, 't', numbers(0, 3));
    await using _ = await Replicator.start({ properties });
    await eventually(async () => assert.equal((await valuesIn(b, 't')).length, 3));

    await retain(a, '-1');
    assert.match((await failover({ properties })).notes.join(), /retention.ms of t/);
    assert.equal(await retentionOf(b), '-1');

    await retain(b, '3600000');
    assert.match((await failback({ properties })).notes.join(), /differ: retention.ms of t/);
    assert.equal(await retentionOf(a), '-1');
  });

  test('a copy that was deleted during a failover needs attention until its recopy', async (t) => {
    const { a, b, properties } = await setUp(t, SAME_NAMES);
    const problems = async () => (await readStatus({ properties }))[0]!.problems.join();
    await produce(a, 't', numbers(0, 5));
    await using _ = await Replicator.start({ properties });
    await failover({ properties });
    await b.admin.deleteTopics('t');
    await eventually(async () => assert.deepEqual(await valuesIn(b, 't'), []));

    await failback({ properties, isForced: true });
    assert.match(await problems(), /recopy for: t/);
    await recopy({ properties }, ['t']);
    await eventually(async () => assert.deepEqual([await valuesIn(b, 't'), await problems()], [numbers(0, 5), '']));
  });

  test('a share group that has acknowledged everything gets nothing again', async (t) => {
    const { a, b, properties } = await setUp(t);
    await produce(a, 't', numbers(0, 20));
    await a.admin.alterShareGroupOffsets('queue', { topic: 't', partition: 0, offset: 0 });
    {
      await using consumer = a.kafka.shareConsumer({ groupId: 'queue', topics: 't' });
      void consumer.forEach(() => {});
      await eventually(async () => assert.equal((await a.admin.listShareGroupOffsets('queue')).offsets[0]!.lag, 0));
    }

    await using _ = await Replicator.start({ properties });
    await failover({ properties });
    assert.equal((await b.admin.listShareGroupOffsets('queue')).offsets[0]!.startOffset, 20);
  });

  test('a failover waits for members and producers, and changes nothing if it gives up', async (t) => {
    const { a, properties } = await setUp(t);
    await produce(a, 't', numbers(0, 5));
    await commit(a, 'g', 't', 1);
    await assert.rejects(
      failover({ properties, timeoutMs: 0 }),
      /No replicator runs this flow.*5 offsets are not replicated/,
    );

    await using _ = await Replicator.start({ properties });
    await using member = a.kafka.consumer({ groupId: 'g', topics: 't' });
    void member.forEach(() => {});
    await a.broker.untilGroupStable('g');
    await eventually(async () =>
      assert.deepEqual((await failover({ properties, isDryRun: true })).waits, [
        'These groups have members in A: g. Stop them.',
      ]),
    );
    await assert.rejects(failover({ properties, timeoutMs: 0 }), /keeps replicating.*members in A: g/);
    assert.deepEqual((await readStatus({ properties }))[0]!.problems, []);
  });

  test('after the source has failed, its last records stay there, and the group reads them after the failback', async (t) => {
    const { a, b, properties } = await setUp(t, { ...SAME_NAMES, 'admin.timeout.ms': '3000' });
    await produce(a, 't', numbers(0, 10));
    await commit(a, 'g', 't', 7);
    {
      await using _ = await Replicator.start({ properties });
      await eventually(async () => assert.deepEqual(await lastCheckpointIn(b), [7, 7]));
      await eventually(async () => assert.equal((await valuesIn(b, 't')).length, 10));
    }
    await produce(a, 't', ['late']);

    a.broker.pause();
    await assert.rejects(failover({ properties }), /A does not respond.*--force/);
    const { groups, topics } = await failover({ properties, isForced: true });
    assert.deepEqual([groups[0]!.state, topics[0]!.lag, await nextOf(b, 'g', 't')], ['checkpoint', null, '7']);

    a.broker.resume();
    await using _ = await Replicator.start({ properties });
    await produce(b, 't', numbers(10, 13));
    await commit(b, 'g', 't', 12);
    assert.match((await failback({ properties })).notes.join(), /exist only in A: t-0 from 10 to 10/);
    assert.equal(await nextOf(a, 'g', 't'), 'late');

    await produce(a, 't', ['13']);
    await eventually(async () => assert.deepEqual(await valuesIn(b, 't'), numbers(0, 14)));
  });

  test('a flow that was reversed by hand does not replicate the records that came from its target', async (t) => {
    const { a, b, properties } = await setUp(t, SAME_NAMES);
    await produce(a, 't', numbers(0, 5));
    {
      await using _ = await Replicator.start({ properties });
      await eventually(async () => assert.equal((await valuesIn(b, 't')).length, 5));
    }

    const back = { ...properties, 'A->B.enabled': 'false', 'B->A.enabled': 'true' };
    await using _ = await Replicator.start({ properties: back });
    await eventually(async () =>
      assert.match(
        (await readStatus({ properties: back }))[0]!.problems.join(),
        /t-0 is not replicated, because it has records from the target/,
      ),
    );
    assert.deepEqual(await valuesIn(a, 't'), numbers(0, 5));
  });
});
