/**
 * Controllers that join the quorum automatically (KIP-853, KIP-1186): one of Skarab's and one of JVM Kafka's, with
 * either as the first leader.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { leaderOf, pollUntil, requireTools, startCluster, votersOf } from './harness.ts';

for (const first of ['ours', 'jvm'] as const) {
  test(`controllers join a quorum that ${first === 'ours' ? 'Skarab' : 'JVM Kafka'} has started`, async (t) => {
    const tools = await requireTools(t);
    if (tools === undefined) return;

    const distributions = [tools[first], tools.ours, tools.jvm];
    const cluster = await startCluster(t, {
      quorum: 'dynamic',
      nodes: distributions.map((distribution, i) => ({ id: i + 1, roles: 'broker,controller' as const, distribution })),
      properties: { 'controller.quorum.auto.join.enable': 'true' },
    });
    const server = `--bootstrap-server ${cluster.bootstrapServers}`;
    await pollUntil(
      () => votersOf(tools, server),
      (voters) => voters.length === distributions.length,
      'all controllers to be voters',
    );

    // The joined voters form a majority without the first one.
    assert.equal(await leaderOf(tools, server), 1);
    await cluster.node(1).kill();

    const others = `--bootstrap-server 127.0.0.1:${cluster.node(2).port},127.0.0.1:${cluster.node(3).port}`;
    await pollUntil(
      () => leaderOf(tools, others),
      (id) => id === 2 || id === 3,
      'a joined voter to lead',
    );
    assert.deepEqual(await votersOf(tools, others), [1, 2, 3]);
  });
}
