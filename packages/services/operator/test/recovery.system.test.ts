/** A cluster returns from its retained volumes after its namespace was lost. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { KAFKA, POOL } from '../src/core/cluster/resources.ts';
import { PVC, SECRET } from '../src/core/kinds.ts';
import { secretText } from '../src/core/secrets.ts';
import { World } from './simulator/world.ts';

const SPEC = { kafka: { config: { 'log.retention.ms': -1 } } };
const IDS = [4, 5, 6];

const recreatePvc = (world: World, id: number, volumeName: string): void =>
  world.put(PVC, `data-c-a-${id}`, { spec: { volumeName, resources: { requests: { storage: '1Gi' } } } });

/** Runs a cluster with the nodes 4 to 6, and deletes everything but its volumes. */
async function loseNamespace(t: TestContext) {
  const world = new World(t, { killsOperator: false });
  world.applyKafka(SPEC);
  world.applyPool('a', {}, { 'strimzi.io/next-node-ids': '[4-6]' });
  await world.untilReady();
  world.kafka.createTopic('orders', 3, 3, 2);
  const { clusterId } = world.find(KAFKA, 'c')!.status!;
  const volumes = IDS.map((id) => world.find(PVC, `data-c-a-${id}`)!.metadata.uid!);
  const secrets = world.api.all(SECRET);

  await world.switchOperator(false);
  for (const resource of [world.find(KAFKA, 'c')!, world.find(POOL, 'a')!]) world.api.remove(resource);
  for (const pod of world.pods) world.kubelets.end(pod, true);
  for (const pvc of world.api.all(PVC)) world.api.remove(pvc, true);
  world.killsOperator = true;
  await world.switchOperator(true);
  return { world, clusterId, volumes, secrets };
}

test('the cluster ID and the nodes come from the volumes, and Secrets with only their labels are adopted', async (t) => {
  const { world, clusterId, volumes, secrets } = await loseNamespace(t);
  for (const [index, id] of IDS.entries()) recreatePvc(world, id, volumes[index]!);
  const cas = secrets.filter(({ metadata }) => /-ca(-cert)?$/.test(metadata.name));
  for (const { metadata, data } of cas) world.put(SECRET, metadata.name, { data }, { labels: metadata.labels });
  world.applyKafka(SPEC);
  world.applyPool('a');
  await world.untilReady();

  assert.deepEqual(
    [world.find(KAFKA, 'c')!.status?.clusterId, world.find(POOL, 'a')!.status?.nodeIds, world.pods.length],
    [clusterId, IDS, 3],
  );
  for (const secret of cas)
    for (const key of ['ca.crt', 'ca.key'])
      assert.equal(secretText(world.find(SECRET, secret.metadata.name), key), secretText(secret, key));
});

test("Strimzi's volumes keep their static quorum, and no node starts without the retention that was in its file", async (t) => {
  const { world, clusterId, volumes } = await loseNamespace(t);
  const { config, processes } = world.kafka;
  delete config['log.retention.ms'];
  for (const [index, id] of IDS.entries()) {
    world.kubelets.files.set(volumes[index]!, `cluster.id=${clusterId}\nnode.id=${id}\n"data_version":0`);
    recreatePvc(world, id, volumes[index]!);
  }
  world.onChange = () =>
    assert.ok(processes.values().every((one) => config['log.retention.ms'] ?? one.config.get('log.retention.ms')));
  world.applyKafka(SPEC);
  world.applyPool('a');
  await world.untilReady();
  assert.match(processes.get(4)!.config.get('controller.quorum.voters')!, /^4@.*,5@.*,6@/);
});

test('a PVC that is bound to the volume of another node starts nothing, until it is corrected', async (t) => {
  const { world, volumes } = await loseNamespace(t);
  for (const [index, id] of IDS.entries()) recreatePvc(world, id, volumes[2 - index]!);
  world.applyKafka(SPEC);
  world.applyPool('a');
  await world.untilState(/^NotReady WrongVolume: A volume of data-c-a-4 is from the node 6/);
  assert.equal(world.kafka.processes.size, 0);

  world.annotate(KAFKA, 'c', 'strimzi.io/pause-reconciliation');
  await world.run(1);
  for (const object of [...world.pods, ...world.api.all(PVC)]) world.api.remove(object, true);
  for (const [index, id] of IDS.entries()) recreatePvc(world, id, volumes[index]!);
  world.annotate(KAFKA, 'c', 'strimzi.io/pause-reconciliation', 'false');
  await world.untilReady();
});

test('empty PVCs that were created by hand begin a new cluster, with the ID that its status has', async (t) => {
  const world = new World(t, { killsOperator: false });
  for (const id of [0, 1, 2]) recreatePvc(world, id, `empty-${id}`);
  world.applyKafka();
  world.put(KAFKA, 'c', { status: { clusterId: 'MkU3OEVBNTcwNTJENDM2Qg' } });
  world.applyPool('a');
  await world.untilReady();
  assert.deepEqual(
    [world.find(KAFKA, 'c')!.status?.clusterId, world.kafka.voters.length],
    ['MkU3OEVBNTcwNTJENDM2Qg', 3],
  );
});
