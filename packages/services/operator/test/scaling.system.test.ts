import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KAFKA, POOL } from '../src/core/cluster/resources.ts';
import { POD, PVC, SECRET } from '../src/core/kinds.ts';
import { idOf } from './simulator/kubelets.ts';
import { World } from './simulator/world.ts';

const AUTOMATIC = { cruiseControl: { autoRebalance: [{ mode: 'add-brokers' }, { mode: 'remove-brokers' }] } };
const votersOf = ({ kafka }: World): number[] => kafka.voters.map(({ id }) => id).sort();
const holdersOf = ({ kafka }: World): number[] =>
  [...new Set(kafka.partitions.flatMap(({ replicas }) => replicas))].sort();
const jbod = (...ids: number[]) => ({
  storage: {
    type: 'jbod',
    volumes: ids.map((id) => ({ id, type: 'persistent-claim', size: '1Gi', deleteClaim: true })),
  },
});

test('new brokers get replicas, and leave empty and unregistered although topics are created meanwhile', async (t) => {
  const world = await World.withCluster(t, AUTOMATIC);
  world.applyPool('b', { replicas: 2, roles: ['broker'] }, { 'strimzi.io/next-node-ids': '[7-9]' });
  await world.until(() => holdersOf(world).length === 5);
  await world.untilReady();
  assert.deepEqual(holdersOf(world), [0, 1, 2, 7, 8]);

  world.onChange = () => world.kafka.createTopic(`topic-${world.kafka.partitions.length}`, 1, 3, 2);
  world.applyPool('b', { replicas: 1 }, { 'strimzi.io/remove-node-ids': '[7]' });
  await world.untilReady();
  assert.deepEqual(
    [holdersOf(world), [...world.kafka.brokers.keys()]],
    [
      [0, 1, 2, 8],
      [0, 1, 2, 8],
    ],
  );
  assert.deepEqual([world.find(SECRET, 'c-b-7'), world.find(PVC, 'data-c-b-7')?.kind], [undefined, PVC.kind]);

  world.api.remove(world.find(POOL, 'b')!);
  await world.untilReady();
  assert.deepEqual(
    [holdersOf(world), world.kubelets.rounds],
    [
      [0, 1, 2],
      [[7], [8]],
    ],
  );
});

test('a broker that still has replicas stays, and is uncordoned when its pool is restored', async (t) => {
  const world = await World.withCluster(t, {}, { replicas: 4 });
  world.applyPool('a', { replicas: 3 });
  await world.untilState(/BrokerNotEmpty: c-a-3 stays a broker, because it still has replicas/);
  assert.equal(world.kafka.brokers.get(3)!['cordoned.log.dirs'], '*');
  world.applyPool('a', { replicas: 4 });
  await world.untilReady();
  assert.deepEqual([world.kafka.brokers.get(3), votersOf(world), world.kubelets.rounds], [{}, [0, 1, 2, 3], []]);
});

test('a broker that gets a replica just before it stops is kept', async (t) => {
  const world = await World.withCluster(t);
  world.applyPool('b', { replicas: 1, roles: ['broker'] });
  await world.untilReady();
  world.onChange = () => {
    if (world.pods[3]?.metadata.deletionTimestamp !== undefined) world.kafka.createTopic('late', 1, 1, 1, [[3]]);
  };
  world.applyPool('b', { replicas: 0 });
  await world.untilState(/BrokerNotEmpty/);
  await world.until(() => world.kafka.isServing(3));
});

test('controllers go from three to five and back, and one that loses its volume votes again', async (t) => {
  const world = await World.withCluster(t);
  world.applyPool('b', { replicas: 2, roles: ['controller'] });
  await world.untilReady();
  assert.deepEqual(votersOf(world), [0, 1, 2, 3, 4]);

  world.kafka.leaderId = 3;
  world.applyPool('b', { replicas: 0 });
  await world.untilReady();
  assert.deepEqual(
    [votersOf(world), world.pods.map(idOf)],
    [
      [0, 1, 2],
      [0, 1, 2],
    ],
  );
  assert.deepEqual([...world.kafka.registeredControllers].sort(), [0, 1, 2]);

  const before = world.kafka.voters[1]!;
  world.annotate(POD, 'c-a-1', 'strimzi.io/delete-pod-and-pvc');
  await world.until(() => world.kafka.voters.length === 3 && !world.kafka.voters.includes(before));
  assert.deepEqual(world.kubelets.rounds.flat().sort(), [1, 3, 4]);
});

test('the controllers move to a pool of their own, and the old nodes remain brokers', async (t) => {
  const world = await World.withCluster(t);
  world.applyPool('b', { roles: ['controller'] });
  world.applyPool('a', { roles: ['broker'] });
  await world.untilReady();
  assert.deepEqual(votersOf(world), [3, 4, 5]);
  assert.deepEqual([...world.kafka.registeredControllers].sort(), [3, 4, 5]);
  assert.deepEqual(
    [0, 1, 2].map((id) => world.kafka.processes.get(id)!.config.get('process.roles')),
    ['broker', 'broker', 'broker'],
  );
});

test('a controller that left before metadata version 4.4 is unregistered after the upgrade', async (t) => {
  const world = await World.withCluster(t, { kafka: { metadataVersion: '4.3' } });
  world.kafka.metadataLevel = 30;
  world.kafka.registeredControllers.add(7);
  await world.untilReady();
  assert.ok(world.kafka.registeredControllers.has(7));
  world.applyKafka({ kafka: { metadataVersion: '4.4' } });
  await world.until(() => !world.kafka.registeredControllers.has(7));
});

test('ephemeral controllers survive a roll, and begin again when all pods are lost', async (t) => {
  const world = await World.withCluster(t, {}, { storage: { type: 'ephemeral' } });
  world.applyKafka({ kafka: { image: 'skarab:2' } });
  await world.untilReady();
  assert.deepEqual([world.kubelets.rounds.length, votersOf(world)], [3, [0, 1, 2]]);
  for (const pod of world.pods) world.kubelets.end(pod, true);
  await world.untilReady();
});

test('a volume of JBOD is added, grows, and is removed only when it is empty', async (t) => {
  const world = await World.withCluster(t, {}, jbod(0, 1));
  const directory = '/var/lib/kafka/data-1/kafka-log2';
  world.kafka.replicaCounts[directory] = 1;
  world.applyPool('a', jbod(0, 2));
  await world.untilState(/VolumeNotEmpty: c-a-2 keeps the volume data-1/);
  assert.equal(world.kafka.brokers.get(2)!['cordoned.log.dirs'], directory);

  world.kafka.replicaCounts[directory] = 0;
  await world.untilReady();
  assert.equal(
    world.kafka.processes.get(2)!.config.get('log.dirs'),
    '/var/lib/kafka/data-0/kafka-log2,/var/lib/kafka/data-2/kafka-log2',
  );
  assert.deepEqual([world.find(PVC, 'data-1-c-a-2'), world.kafka.brokers.get(2)], [undefined, {}]);

  const { uids } = world;
  world.applyPool('a', {
    storage: { volumes: jbod(0, 2).storage.volumes.map((volume) => ({ ...volume, size: '2Gi' })) },
  });
  await world.untilReady();
  assert.deepEqual(
    [world.find(PVC, 'data-2-c-a-0')!.spec?.resources, world.uids],
    [{ requests: { storage: '2Gi' } }, uids],
  );
});

test('a removed volume stays cordoned until its node has stopped, and no longer', async (t) => {
  const world = await World.withCluster(t, {}, jbod(0, 1));
  const { brokers, processes } = world.kafka;
  const cordoned = new Set<number>();
  world.onChange = () => {
    for (const [id, config] of brokers) {
      if ('cordoned.log.dirs' in config) cordoned.add(id);
      else if (cordoned.has(id)) assert.doesNotMatch(processes.get(id)!.config.get('log.dirs')!, /data-1/);
    }
  };
  world.applyPool('a', jbod(0));
  await world.untilReady();
  assert.deepEqual([cordoned.size, [...brokers.values()]], [3, [{}, {}, {}]]);
});

test('a dangerous change changes nothing, and says what to do', async (t) => {
  const world = await World.withCluster(t);
  const { spec } = world.find(POOL, 'a')!;
  const changes: readonly (readonly [object, RegExp])[] = [
    [{ roles: ['broker'] }, /needs a KafkaNodePool with the role controller/],
    [{ replicas: 0 }, /at least one replica/],
    [{ storage: { size: '500Mi' } }, /data-c-a-0 cannot shrink from 1Gi to 500Mi/],
    [{ storage: { type: 'ephemeral' } }, /cannot change its type/],
    [jbod(0), /metadata log of the pool a must stay on the volume data/],
  ];

  const count = world.api.writes.length;
  for (const [change, message] of changes) {
    world.applyPool('a', { ...spec, ...change });
    await world.untilState(message);
  }

  world.api.remove(world.find(POOL, 'a')!);
  await world.untilState(/needs a KafkaNodePool/);
  assert.deepEqual(
    world.api.writes.slice(count).filter((write) => !/Event|Kafka\/status/.test(write)),
    [],
  );
});

test('the identity survives the resources, and the volume of another cluster is refused', async (t) => {
  const world = await World.withCluster(t, {}, {}, { killsOperator: false });
  const { clusterId } = world.find(KAFKA, 'c')!.status!;
  await world.switchOperator(false);
  for (const resource of [world.find(KAFKA, 'c')!, world.find(POOL, 'a')!]) world.api.remove(resource);
  for (const pod of world.pods) world.kubelets.end(pod, true);
  world.killsOperator = true;
  await world.switchOperator(true);
  world.applyKafka();
  world.applyPool('a');
  await world.untilReady();
  assert.equal(world.find(KAFKA, 'c')!.status?.clusterId, clusterId);
  const { metadata } = world.find(PVC, 'data-c-a-0')!;
  const annotations = { ...metadata.annotations, 'skarab.io/cluster-state': JSON.stringify({ clusterId: 'other' }) };
  world.put(PVC, 'data-c-a-3', {}, { labels: metadata.labels, annotations });
  world.applyPool('a', { replicas: 4 });
  await world.untilState(/data-c-a-3 belongs to the cluster other/);
  assert.equal(world.pods.length, 3);
});
