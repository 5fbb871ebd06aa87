import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Admin } from '../src/clients/admin.ts';
import { Producer } from '../src/clients/producer.ts';
import type { SimNode } from '../src/cluster/sim-node.ts';
import { Simulation } from '../src/cluster/simulation.ts';
import { FIRST_CLIENT, RECOVERY_MS } from '../src/workloads/workload.ts';

const replicaOn = ({ kafka }: SimNode) => kafka!.broker!.replicas.get('orders', 0)!;

test('a full follower leaves the ISR at once, learns the log start offset, and returns by itself', async (t) => {
  const properties = { 'replica.lag.time.max.ms': '3600000' };
  const simulation = await Simulation.start({ seed: 1, nodes: 3, voters: 3, properties });
  t.after(() => simulation.close());
  const until = (what: string, condition: () => boolean) => simulation.until(what, condition, RECOVERY_MS);
  const admin = new Admin(simulation, FIRST_CLIENT);
  await simulation.run(
    'a topic',
    admin.createTopic('orders', { partitions: 1, replicationFactor: 3 }, {}),
    RECOVERY_MS,
  );
  const producer = new Producer(simulation, FIRST_CLIENT + 1, 'orders', 0, { maxPauseMs: 200 });
  producer.start();
  await simulation.pass(2000);

  const leader = simulation.nodes.map(replicaOn).find(({ isLeader }) => isLeader)!;
  const node = simulation.nodes.find((each) => !replicaOn(each).isLeader)!;
  const { log } = replicaOn(node);
  node.storage.fill(0);
  await until('writes go on without the follower', () => producer.acknowledged.length > log.logEndOffset + 50);
  assert.deepEqual([leader.registration.isr.length, node.isServing], [2, true]);

  for (const offset of [5, log.logEndOffset + 20]) {
    leader.log.maybeIncrementLogStartOffset(offset);
    await until('the follower has the log start offset', () => log.logStartOffset === offset);
  }

  node.storage.heal();
  await until('the follower is in sync', () => leader.registration.isr.length === 3);
  await simulation.run('the producer stops', producer.stop(), RECOVERY_MS);
});
