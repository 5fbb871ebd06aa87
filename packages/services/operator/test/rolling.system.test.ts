import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KAFKA, POOL } from '../src/core/cluster/resources.ts';
import { DISRUPTION_BUDGET, EVENT, POD } from '../src/core/kinds.ts';
import { BROKEN_IMAGE, specOf } from './simulator/kubelets.ts';
import { World } from './simulator/world.ts';

const NEW_IMAGE = { kafka: { image: 'skarab:2' } };
const imagesOf = (world: World): string[] => world.pods.map((pod) => specOf(pod).containers[0]!.image);
const minAvailable = (world: World): number =>
  (world.find(DISRUPTION_BUDGET, 'c-kafka')!['spec'] as { minAvailable: number }).minAvailable;

test('a cluster is created although the operator is killed after every write', async (t) => {
  const world = new World(t);
  world.applyKafka({ kafka: { config: { 'min.insync.replicas': 2 } } });
  world.applyPool('a');
  await world.untilReady();
  assert.ok(world.kills > 30);
  assert.deepEqual([world.kafka.voters.length, world.kafka.config['min.insync.replicas']], [3, '2']);
  assert.deepEqual(world.find(POOL, 'a')!.status?.nodeIds, [0, 1, 2]);
  assert.equal(world.find(KAFKA, 'c')!.status?.listeners?.[0]?.bootstrapServers, 'c-kafka-bootstrap.ns.svc:9092');
});

test('a roll waits for slow replicas and voters, ends with the active controller, and returns the leaders', async (t) => {
  const world = await World.withCluster(t);
  world.kafka.catchUpMs.set(1, 15_000);
  world.kafka.quorumLagMs.set(2, 10_000);
  await world.run(15);
  world.kafka.leaderId = 0;
  world.kafka.lagging.add(0);
  await world.run(1);

  const { elections } = world.kafka;
  // Several changes at once cost one roll.
  world.applyKafka({ kafka: { image: 'skarab:2', config: { 'auto.create.topics.enable': false } } });
  world.applyPool('a', { resources: { limits: { memory: '1Gi' } } });
  await world.untilState(
    /Availability: c-a-. needs a restart, but the partition orders-\d has only 2 replicas in sync/,
  );

  world.kafka.lagging.clear();
  await world.untilState(/Leaders: Waiting for c-a-1 to catch up/);
  await world.untilState(/only 1 of the other controllers have caught up/);
  await world.untilReady();
  assert.deepEqual(world.kubelets.rounds, [[1], [2], [0]]);
  assert.equal(world.kafka.elections, elections + 1);
  assert.ok(world.kafka.partitions.every(({ leader, replicas }) => leader === replicas[0]));
});

test('a partition with no more replicas than its minimum does not block a roll, but causes a warning', async (t) => {
  const world = await World.withCluster(t, {}, {}, { killsOperator: false });
  world.kafka.createTopic('lonely', 1, 1, 2);
  world.annotate(POOL, 'a', 'strimzi.io/manual-rolling-update');
  await world.untilReady();
  assert.equal(world.kubelets.rounds.length, 3);
  const warnings = world.api.all(EVENT).filter((event) => event['type'] === 'Warning');
  assert.match(warnings.map((event) => event['message']).join(), /such as lonely-0, have no replica to spare/);
});

test('a node that recovers its logs is not restarted, however long that takes', async (t) => {
  const world = await World.withCluster(t);
  world.kafka.recoveryMs.set(1, 3_600_000);
  world.kubelets.end(world.pods[1]!, true);
  await world.untilState(/c-a-1 is in log recovery/);
  const { uids } = world;
  world.applyKafka(NEW_IMAGE);
  await world.run(3);
  await world.skip(0.04);
  await world.run(3);
  assert.deepEqual(world.uids, uids);
  world.kafka.recoveryMs.clear();
  await world.untilReady();
  assert.deepEqual(imagesOf(world), ['skarab:2', 'skarab:2', 'skarab:2']);
});

test('a wrong image breaks one pod, and the fix reaches it while no healthy pod is touched', async (t) => {
  const world = await World.withCluster(t);
  world.applyKafka({ kafka: { image: BROKEN_IMAGE } });
  await world.untilState(/c-a-1 cannot start: Back-off/);
  await world.run(5);
  world.applyKafka({ kafka: { image: null } });
  await world.untilReady();
  assert.deepEqual(world.kubelets.rounds, [[1], [1]]);
});

test('nodes that share no partition restart together, whatever their racks are', async (t) => {
  const world = new World(t, { killsOperator: false });
  world.applyKafka({ kafka: { rack: { topologyKey: 'zone' } } });
  world.applyPool('a', { replicas: 9, roles: ['broker'] });
  world.applyPool('b', { roles: ['controller'] });
  await world.untilReady();
  const acrossRacks = Array.from({ length: 27 }, (_, i) => [
    (i % 3) * 3,
    (Math.floor(i / 3) % 3) * 3 + 1,
    Math.floor(i / 9) * 3 + 2,
  ]);
  world.kafka.createTopic('new', 27, 3, 2, acrossRacks);
  world.kafka.createTopic('older-than-the-racks', 1, 3, 2, [[0, 3, 1]]);
  world.applyKafka(NEW_IMAGE);
  await world.untilReady();
  assert.equal(world.kubelets.rounds.flat().length, 12);
  assert.ok(world.kubelets.rounds.length <= 5, JSON.stringify(world.kubelets.rounds));
});

test('after an eviction, the budget stays closed until the replicas are in sync, although the pod is ready', async (t) => {
  const world = await World.withCluster(t);
  for (const id of [0, 1]) {
    assert.equal(minAvailable(world), 2);
    world.kafka.catchUpMs.set(id, 12_000);
    world.api.remove(world.find(POD, `c-a-${id}`)!);
    await world.run(2);
    await world.until(() => world.kafka.isServing(id));
    assert.equal(minAvailable(world), 3);
    await world.until(() => minAvailable(world) === 2);
  }
});

test('the budget closes while a follower lags, although all pods are ready', async (t) => {
  const world = await World.withCluster(t);
  world.kafka.lagging.add(1);
  await world.until(() => minAvailable(world) === 3);
  assert.equal(world.state, 'Ready');
});

test('without a change, nothing is written, although an admission policy alters the pods', async (t) => {
  const world = new World(t, { killsOperator: false });
  world.api.admit = (object) => ({
    ...object,
    metadata: { ...object.metadata, labels: { ...object.metadata.labels, mesh: 'on' } },
    ...(object.kind === 'Pod' && { spec: { ...(object['spec'] as object), priority: 7 } }),
  });
  world.applyKafka({ kafka: { jvmOptions: {} } });
  world.applyPool('a');
  await world.untilReady();
  const { conditions, api } = world;
  const count = api.writes.length;
  await world.run(50);
  await world.skip(1);
  await world.run(1);
  assert.deepEqual([api.writes.slice(count), world.conditions], [[], conditions]);
});

test('while a cluster is paused or refused, a lost pod returns as it was, and nothing else changes', async (t) => {
  const world = await World.withCluster(t);
  world.applyKafka(NEW_IMAGE, { annotations: { 'strimzi.io/pause-reconciliation': 'true' } });
  for (const state of [/^ReconciliationPaused/, /^NotReady InvalidConfigurationException/]) {
    await world.untilState(state);
    world.kubelets.end(world.pods[0]!, true);
    await world.until(() => world.kafka.isServing(0));
    assert.deepEqual(imagesOf(world), ['skarab:1', 'skarab:1', 'skarab:1']);
    world.applyKafka({ kafka: { config: { 'num.partitions': 'many' } } }, { annotations: null });
  }
});

test('the metadata version is raised only after all nodes have the new image, and never lowered', async (t) => {
  const world = await World.withCluster(t, { kafka: { metadataVersion: '4.2' } });
  world.kafka.metadataLevel = 29;
  world.applyKafka({ kafka: { image: 'skarab:2', metadataVersion: '4.3-IV0' } });
  await world.until(() => world.kafka.metadataLevel === 30);
  assert.deepEqual(imagesOf(world), ['skarab:2', 'skarab:2', 'skarab:2']);
  world.applyKafka({ kafka: { metadataVersion: '4.1' } });
  await world.untilReady();
  assert.match(world.conditions[1]!.message!, /stays 4\.3-IV0/);
  assert.equal(world.find(KAFKA, 'c')!.status?.kafkaMetadataVersion, '4.3-IV0');
});

test('dynamic configurations and quotas are set, changed and removed without a restart, and those of others stay', async (t) => {
  const world = await World.withCluster(t);
  const { kafka } = world;
  kafka.config['leader.replication.throttled.rate'] = '5';
  kafka.brokers.get(1)!['log.retention.ms'] = '7';

  for (const value of [2, 3, null]) {
    world.applyKafka({
      kafka: {
        config: { 'min.insync.replicas': value, 'log.retention.ms': value },
        quotas: value && { type: 'kafka', producerByteRate: value },
      },
    });
    await world.untilReady();

    const wanted =
      value === null
        ? { 'min.insync.replicas': '1' }
        : { 'min.insync.replicas': `${value}`, 'log.retention.ms': `${value}` };
    assert.deepEqual(kafka.config, { ...wanted, 'leader.replication.throttled.rate': '5' });
    assert.deepEqual([kafka.brokers.get(1), kafka.quotas], [{}, value === null ? {} : { producer_byte_rate: value }]);
  }

  assert.deepEqual(world.kubelets.rounds, []);
});

test('a configuration that Kafka refuses is reported, and restarts nothing', async (t) => {
  const world = await World.withCluster(t);
  world.applyKafka({ kafka: { config: { 'max.connections': 0 } } });
  await world.untilState(/StepFailed: .*Change max\.connections.*Invalid max\.connections 0/);
  await world.run(20);
  world.applyKafka({ kafka: { config: null } });
  await world.untilReady();
  assert.deepEqual(world.kubelets.rounds, []);
});
