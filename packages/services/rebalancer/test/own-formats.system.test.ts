import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until } from '../../../../tests/harness/eventually.ts';
import { assertFrozen, newerVersionOf, sampleOf, shapeOf } from '../../../../tests/harness/formats.ts';
import { parsePlan, Rebalancer } from '../src/engine.ts';
import { STATE_TOPIC_CONFIGS } from '../src/host/state-store.ts';
import { dynamicConfigs, ORIGIN, QUICK, unevenCluster } from './test-cluster.ts';

type Records = (readonly [key: string, value: string])[];
type World = Awaited<ReturnType<typeof unevenCluster>>;

const TOPIC = '__skarab_rebalancer';
const REMOVE = { operation: { kind: 'remove-brokers', brokers: [2] } } as const;
const assignment = [
  [1, 2],
  [2, 1],
];

const recordsIn = async ({ cluster }: World): Promise<Records> =>
  (await cluster.messages(TOPIC)).map(({ key, value }) => [String(key), String(value)]);

async function append({ admin, cluster }: World, records: Records): Promise<void> {
  await admin.createTopics({ name: TOPIC, assignment: [[1]], configs: STATE_TOPIC_CONFIGS });
  for (const [key, value] of records) await cluster.produce(TOPIC, { key, value });
}

/** Keys that are IDs differ between runs, and so does whether there are notes. */
const shapeOfJson = (json: string) =>
  shapeOf(
    JSON.parse(json.replace(/"[\w-]{21}[AQgw]":\[/g, '"ID":['), (name, value) =>
      /^(notes|warnings)$/.test(name) ? [] : value,
    ),
  );

/** Returns the shape of the last record of each kind. */
function shapesOf(records: Records) {
  const shapes = records.map(([key, json]) => {
    const [kind] = key.split(/[/@]/);
    const texts: string[] = kind === 'proposal' ? JSON.parse(json).value.trim().split('\n') : [json];
    return [kind, texts.map(shapeOfJson)];
  });
  return Object.fromEntries(shapes);
}

test('the state and a plan have their frozen formats', async () => {
  await using world = await unevenCluster({ assignment, bytes: 100_000 });
  await using rebalancer = new Rebalancer({ kafka: world.kafka, settings: QUICK });
  const proposal = await rebalancer.propose(REMOVE);
  assertFrozen('rebalance-plan', JSON.stringify(proposal), shapeOfJson);

  const running = await rebalancer.execute(proposal, { origin: ORIGIN, settings: { maxThrottle: 2 } });
  running.ended.catch(() => {});
  await until(() => running.status().progress.inFlight === 2, 'both moves are in flight');
  await rebalancer.close();
  assertFrozen('rebalancer-state', await recordsIn(world), shapesOf);
});

test('the frozen plan is read, and a newer version is rejected', () => {
  const [frozen, { json, message }] = [sampleOf('rebalance-plan', 'v1'), newerVersionOf('rebalance-plan')];
  assert.deepEqual(parsePlan(frozen), JSON.parse(frozen));
  for (const newer of [json(frozen), json('{}')]) assert.throws(() => parsePlan(newer), message);
});

for (const [name, records] of Object.entries({
  v1: () => sampleOf<Records>('rebalancer-state', 'v1'),
  '4f2a0b45': () => sampleOf<Records>('rebalancer-state', '4f2a0b45'),
}))
  test(`finishes the open execution of the sample ${name}, and takes back its throttles`, async () => {
    await using world = await unevenCluster({ assignment });
    const { topicId } = await world.admin.describeTopics('orders');
    const [, oldId] = /"topicId":"([\w-]+)"/.exec(records().join())!;
    const adapt = (value: string) =>
      value.replaceAll(oldId!, topicId).replace('"maxThrottle":2,', '"maxThrottle":1e9,');
    await append(
      world,
      records().map(([key, value]) => [key, adapt(value)]),
    );
    await world.admin.alterConfigs({ type: 'BROKER', name: '', set: { 'leader.replication.throttled.rate': 2 } });
    const throttles = async () =>
      (await dynamicConfigs(world.admin, [1])).filter((line) => /DYNAMIC.*throttled/.test(line));
    await until(async () => (await throttles()).length > 0, 'the throttle is set');

    await using rebalancer = new Rebalancer({ kafka: world.kafka, settings: QUICK });
    assert.equal((await (await rebalancer.executions.resume())!.ended).state, 'succeeded');
    await until(async () => world.replicasOn(2) === 0 && (await throttles()).length === 0, 'nothing is left');
  });

test('no execution starts, and no record is deleted, if the state has a newer version', async () => {
  await using world = await unevenCluster({ assignment });
  const { json, message } = newerVersionOf('rebalancer-state');
  const records: Records = [['execution@newer', json('{}')]];
  await append(world, records);
  await using rebalancer = new Rebalancer({ kafka: world.kafka, settings: QUICK });
  await assert.rejects(async () => rebalancer.execute(await rebalancer.propose(REMOVE), { origin: ORIGIN }), message);
  assert.deepEqual([await recordsIn(world), world.replicasOn(2)], [records, 2]);
});
