/** The topics of a flow. `connect-mirror/test/own-formats.test.ts` has the samples of its other formats. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { FlowState } from '@skarab/connect-mirror/flow';
import { writeFlowState } from '@skarab/connect-mirror/flow';
import { eventually, until } from '../../../../tests/harness/eventually.ts';
import { assertFrozen, newerVersionOf, sampleOf, shapeOf } from '../../../../tests/harness/formats.ts';
import { openFlow } from '../src/flow-clients.ts';
import { failover, Replicator, readStatus } from '../src/index.ts';
import { batchesIn, commit, fileOf, numbers, produce, recordsIn, startSide, valuesIn } from './two-clusters.ts';

const [MAP, STATE, GAPS] = ['offset-map', 'state', 'gaps'].map((name) => `mm2-${name}.A.internal`) as string[];

async function setUp(t: TestContext) {
  const [a, b] = await Promise.all([startSide(t, { topics: ['t'] }), startSide(t)]);
  const properties = fileOf(a.broker.bootstrapServers, b.broker.bootstrapServers);
  const append = async (topic: string, key: string | Uint8Array, value: string | Uint8Array, headers = {}) => {
    await b.admin.ensureTopic({ name: topic, partitions: 1, configs: { 'cleanup.policy': 'compact' } });
    await b.broker.produce(topic, { key, value, headers });
  };
  const copy = async (count: number): Promise<void> => {
    await using _ = await Replicator.start({ properties });
    await eventually(async () => assert.equal((await valuesIn(b, 'A.t')).at(-1), String(count - 1)));
  };
  /** Resolves when a task of the connector reports this problem. */
  const untilReported = (connector: string, message: RegExp) =>
    eventually(async () => {
      const statuses = await recordsIn(b, 'mm2-status.A.internal');
      const own = statuses.filter(({ key }) => key!.startsWith(`status-task-${connector}`));
      assert.match(own.map(({ value }) => value).join('\n'), message);
    });
  await produce(a, 't', numbers(0, 3));
  return { a, b, properties, append, copy, untilReported };
}

test('the state of a flow has its frozen format', async (t) => {
  const { b, properties, append } = await setUp(t);
  const state: Required<FlowState> = {
    phase: 'failedOver',
    timestamp: 2000,
    reverses: 1000,
    stranded: { 't-0': [1, 2] },
    incomplete: ['id'],
    replaced: { 'A.t': null },
  };
  await using clients = openFlow({ properties });
  await writeFlowState(clients.context, clients.target, state);
  const [{ key, value } = assert.fail()] = await recordsIn(b, STATE!);
  assertFrozen('flow-state', [key, value]);

  await append(STATE!, 'state', '{"phase":"running","timestamp":0}');
  await append(STATE!, ...sampleOf<[string, string]>('flow-state', 'v1'));
  assert.equal((await readStatus({ properties }))[0]!.phase, 'failedOver');
});

test('a running task fails at a newer state, which may have stopped the flow', async (t) => {
  const { b, properties, append, untilReported } = await setUp(t);
  const { json, message } = newerVersionOf('flow-state');
  await using _ = await Replicator.start({ properties });
  await eventually(async () => assert.equal((await valuesIn(b, 'A.t')).length, 3));

  await append(STATE!, 'state', json('{"phase":"running"}'));
  await assert.rejects(failover({ properties }), message);
  await untilReported('MirrorSourceConnector', message);
  assert.equal((await recordsIn(b, STATE!)).length, 1);
});

test('a gap has its frozen format, and the status is not read without a newer one', async (t) => {
  const { a, b, properties, append, copy } = await setUp(t);
  await copy(3);
  await produce(a, 't', numbers(3, 9));
  await a.admin.deleteRecords({ topic: 't', partition: 0, before: 6 });
  await copy(9);
  const [{ key, value } = assert.fail()] = await recordsIn(b, GAPS!);
  assertFrozen('flow-gaps', [key!, value!], (record) => record.map((text) => shapeOf(JSON.parse(text))));

  const [frozenKey, frozen] = sampleOf<[string, string]>('flow-gaps', 'v1');
  await b.admin.deleteRecords({ topic: GAPS!, partition: 0, before: 1 });
  await append(GAPS!, frozenKey, JSON.stringify({ ...JSON.parse(frozen), timestamp: Date.now() }));
  assert.match((await readStatus({ properties }))[0]!.problems.join(), /3 to 5/);

  const { json, message } = newerVersionOf('flow-gaps');
  await append(GAPS!, frozenKey, json(frozen));
  await assert.rejects(readStatus({ properties }), message);
});

test('no offset is translated and no failover begins with a newer offset map', async (t) => {
  const { a, b, properties, append, copy, untilReported } = await setUp(t);
  const { json, message } = newerVersionOf('offset-map');
  await copy(3);
  await append(MAP!, json('{}'), 'a newer value');
  await commit(a, 'g', 't', 2);
  await assert.rejects(failover({ properties }), message);

  await using _ = await Replicator.start({ properties });
  await untilReported('MirrorCheckpointConnector', message);
  assert.deepEqual((await b.admin.listGroupOffsets('g')).offsets, []);
});

test('a newer checkpoint is not skipped', async (t) => {
  const { a, b, properties, append } = await setUp(t);
  const { json, message } = newerVersionOf('checkpoint-origin');
  const topic = 'A.checkpoints.internal';
  await commit(a, 'g', 't', 2);
  const replicator = await Replicator.start({ properties });
  const batch = await until(async () => (await batchesIn(b, topic).catch(() => []))[0]).finally(() =>
    replicator.close(),
  );
  const [{ key, value } = assert.fail()] = batch.records();
  await append(topic, key!, value!, { skarab: json('{}') });
  await assert.rejects(readStatus({ properties }), message);
});

for (const [name, more] of Object.entries({ position: {}, rejection: { rejected: true } }))
  test(`a task fails at a newer ${name}, and copies nothing`, async (t) => {
    const { b, properties, append, untilReported } = await setUp(t);
    const { json, message } = newerVersionOf('mirror-offset');
    const key = JSON.stringify(['MirrorSourceConnector', { cluster: 'A', partition: 0, topic: 't', ...more }]);
    await append('mm2-offsets.A.internal', key, json('{}'));
    await using _ = await Replicator.start({ properties });
    await untilReported('MirrorSourceConnector', message);
    assert.deepEqual(await valuesIn(b, 'A.t'), []);
  });
