/**
 * Runs nodes of Skarab and JVM Kafka in one cluster. They must replicate each other's records, with identical log
 * files.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { differingReplicas, replicaDigest } from '../../harness/cluster/replicas.ts';
import { mustRun, pollUntil, requireTools, startCluster } from './harness.ts';
import { compareThrottles } from './replication-throttles.ts';

for (const whose of ['ours', 'theirs'] as const) {
  test(`Skarab and JVM Kafka replicate each other’s records; controller: ${whose}`, async (t) => {
    const tools = await requireTools(t);
    if (tools === undefined) return;

    const { ours, jvm: theirs } = tools;
    const cluster = await startCluster(t, {
      nodes: [
        { id: 100, roles: 'controller', distribution: whose === 'ours' ? ours : theirs },
        { id: 1, roles: 'broker', distribution: ours },
        { id: 2, roles: 'broker', distribution: theirs },
      ],
      properties: { 'broker.session.timeout.ms': '3000', 'replication.quota.window.num': '2' },
    });
    const both = `--bootstrap-server ${cluster.bootstrapServers}`;
    // Skarab leads partition 0, JVM Kafka partition 1.
    await mustRun(tools, 'topics', `${both} --create --topic t --replica-assignment 1:2,2:1`);

    const produce = (count: number, compression: string) =>
      mustRun(
        tools,
        'console-producer',
        `${both} --topic t --command-property acks=all --command-property compression.type=${compression} --command-property partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner`,
        Array.from({ length: count }, (_, i) => `${compression}-${i}\n`).join(''),
      );

    const inSync = (server: string) =>
      pollUntil(
        () => mustRun(tools, 'topics', `${server} --describe --topic t --under-replicated-partitions`),
        (text) => !text.includes('Topic: t'),
        'all replicas to be in sync',
        60_000,
      );
    await produce(500, 'none');
    await produce(500, 'lz4');

    for (const victim of [1, 2]) {
      await t.test(`both replicate again after node ${victim} was killed and restarted`, async () => {
        await cluster.node(victim).kill();
        const rest = `--bootstrap-server 127.0.0.1:${cluster.node(3 - victim).port}`;
        await pollUntil(
          () => mustRun(tools, 'topics', `${rest} --describe --topic t --under-replicated-partitions`),
          (text) => text.match(new RegExp(`Leader: ${3 - victim}\\b`, 'g'))?.length === 2,
          'the other node to be the only leader and replica in sync',
        );
        await produce(300, 'zstd');
        await cluster.node(victim).start();
        await inSync(rest);
        await mustRun(tools, 'leader-election', `${rest} --election-type preferred --all-topic-partitions`);
        await produce(200, 'gzip');
      });
    }

    if (whose === 'ours')
      await t.test('both throttle replication', (subtest) => compareThrottles(subtest, tools, cluster));

    await t.test('both nodes have every record, in identical files', async () => {
      const consume = `${both} --topic t --from-beginning --timeout-ms 120000 --max-messages 2000`;
      const consumed = await mustRun(tools, 'console-consumer', consume);
      assert.equal(
        new Set(consumed.trim().split('\n')).size,
        1500,
        'every distinct record; the later ones exist twice',
      );
      await inSync(both);
      await Promise.all(cluster.brokers.map((node) => node.stop()));
      const dataDirs = cluster.brokers.map(({ dataDir }) => dataDir);
      assert.deepEqual(differingReplicas(dataDirs, 't', 2), []);
      for (const dataDir of dataDirs) assert.notEqual(replicaDigest(dataDir, 't', 1), undefined);
    });
  });
}
