/**
 * A rolling restart that only follows the readiness of the nodes, while DNS returns their old addresses for 30 s.
 */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { text } from '@skarab/client';
import { SimClient } from '../src/clients/sim-client.ts';
import { Simulation } from '../src/cluster/simulation.ts';

const PARTITIONS = [0, 1, 2];
const MAX_PAUSE_MS = 4000;

/** Restarts nodes one after the other under writes with acks=all. Resolves with the longest time that a write took. */
async function longestWriteMs(
  t: TestContext,
  ids: number[],
  properties: Record<string, string>,
  { dnsCacheMs = 30_000, throttled = '' } = {},
): Promise<number> {
  const simulation = await Simulation.start({ seed: 1, nodes: 3, dnsCacheMs, properties });
  t.after(() => simulation.close());
  const { clock, nodes } = simulation;
  const client = new SimClient(simulation, 100);

  const probe = async (): Promise<void> => {
    while (nodes.some(({ kafka }) => kafka === undefined || kafka.reasonNotReady !== undefined))
      await client.pause(500);
  };

  await simulation.run('a new cluster is ready at once', probe(), 2000);
  const kafka = client.kafka();
  await simulation.run('the topic exists', kafka.admin().createTopics([{ name: 't', partitions: 3 }]), 10_000);
  if (throttled !== '') {
    // With this rate, the quota is always exceeded, as it is while a reassignment copies a large partition.
    const rate = { [`${throttled}.replication.throttled.rate`]: 1 };
    const changes = [
      { type: 'TOPIC' as const, name: 't', set: { [`${throttled}.replication.throttled.replicas`]: '*' } },
      ...nodes.map(({ id }) => ({ type: 'BROKER' as const, name: String(id), set: rate })),
    ];
    await simulation.run('the throttle is set', kafka.admin().alterConfigs(changes), 10_000);
  }
  const producer = kafka.producer({ value: text });
  let isRolling = true;
  let longestMs = 0;

  const writers = PARTITIONS.map(async (partition) => {
    while (isRolling) {
      await client.pause(1000);
      const startMs = clock.monotonicMs();
      await producer.send({ topic: 't', partition, value: 'v' });
      longestMs = Math.max(longestMs, clock.monotonicMs() - startMs);
    }
  });

  // With this delay, an election after 30 s comes while the first restarted node cannot be reached.
  await simulation.pass(10_000);
  for (const id of ids) {
    await simulation.run(`node ${id} stops`, simulation.node(id).stop(), 60_000);
    if (throttled !== '') await simulation.pass(5000);
    simulation.node(id).start();
    if (throttled === '') await simulation.run(`node ${id} is ready`, probe(), 90_000);
    else await simulation.pass(40_000);
  }

  isRolling = false;
  await simulation.run('the writes end', Promise.all(writers), 120_000);
  return longestMs;
}

test('writes continue while all nodes restart with new addresses', async (t) => {
  const longestMs = await longestWriteMs(t, [3, 2, 1], {});
  assert.ok(longestMs < MAX_PAUSE_MS, `a write took ${longestMs} ms`);
});

test('the periodic election of preferred leaders passes over a broker that has just restarted', async (t) => {
  const longestMs = await longestWriteMs(t, [3], { 'leader.imbalance.check.interval.seconds': '30' });
  assert.ok(longestMs < MAX_PAUSE_MS, `a write took ${longestMs} ms`);
});

for (const throttled of ['leader', 'follower']) {
  test(`writes continue while a node restarts and the ${throttled} replication throttle is exceeded`, async (t) => {
    const longestMs = await longestWriteMs(
      t,
      [3],
      { 'replica.lag.time.max.ms': '30000' },
      { dnsCacheMs: 0, throttled },
    );
    assert.ok(longestMs < MAX_PAUSE_MS, `a write took ${longestMs} ms`);
  });
}
