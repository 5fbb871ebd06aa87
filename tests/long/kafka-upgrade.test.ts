/**
 * Follows docs/upgrades.md from Kafka 4.3 to 4.4 while a client writes: a rolling upgrade, a rollback of one node, the
 * new feature levels, and then a node that changes its implementation. No record may be lost, duplicated or reordered.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Distribution, requireKafkaJvm } from '../harness/kafka-jvm/jvm.ts';
import {
  describeUsers,
  leaderOf,
  mustRun,
  pollUntil,
  requireTools,
  startCluster,
  tryRun,
} from '../interop/cluster/harness.ts';
import { NumberWriter } from '../interop/cluster/number-writer.ts';
import { previousSkarab } from '../interop/cluster/previous-skarab.ts';
import { requireThirdParty } from '../interop/harness.ts';

type Implementation = 'skarab' | 'jvm';

/** The implementations of the nodes 1, 2 and 3 before and after the upgrade. */
const CLUSTERS: Readonly<Record<string, readonly [readonly Implementation[], readonly Implementation[]]>> = {
  Skarab: [
    ['skarab', 'skarab', 'skarab'],
    ['skarab', 'skarab', 'skarab'],
  ],
  'JVM Kafka': [
    ['jvm', 'jvm', 'jvm'],
    ['skarab', 'skarab', 'skarab'],
  ],
  'both implementations': [
    ['skarab', 'jvm', 'skarab'],
    ['jvm', 'skarab', 'skarab'],
  ],
};

/** Records that are acknowledged after each step. */
const SETTLED = 200;
const RANGE_ACL = '--add --deny-principal User:* --deny-host 127.0.0.0/8 --operation Write --topic closed';

for (const [name, [before, after]] of Object.entries(CLUSTERS)) {
  test(`a 4.3 cluster of ${name} is upgraded to 4.4 while a client writes`, { timeout: 1_800_000 }, async (t) => {
    const tools = await requireTools(t);
    const previousJvm = tools && (await requireKafkaJvm(t, 'previous'));
    const software = previousJvm && (await requireThirdParty(t, 'go'));
    if (tools === undefined || previousJvm === undefined || software === undefined) return;
    const previous = { skarab: await previousSkarab(t), jvm: previousJvm };
    const current = { skarab: tools.ours, jvm: tools.jvm };

    const cluster = await startCluster(t, {
      nodes: before.map((kind, index) => ({ id: index + 1, roles: 'broker,controller', distribution: previous[kind] })),
      formatOptions: ['--add-scram', 'SCRAM-SHA-256=[name=alice,password=s]'],
      properties: {
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:ANONYMOUS',
      },
    });
    const server = `--bootstrap-server ${cluster.bootstrapServers}`;
    const run = (tool: string, command: string) => mustRun(tools, tool, `${server} ${command}`);

    await run(
      'topics',
      '--create --topic numbers --partitions 6 --replication-factor 3 --config min.insync.replicas=2',
    );
    const writer = new NumberWriter(t, software.go('survive'), ['franz-go', cluster.bootstrapServers, 'numbers']);
    await writer.more(SETTLED);
    await run(
      'console-consumer',
      '--topic numbers --group readers --from-beginning --max-messages 100 --timeout-ms 150000',
    );

    const state = async (): Promise<unknown> => {
      const groups = await run('consumer-groups', '--describe --group readers --offsets');
      const offsets = [...groups.matchAll(/numbers +(\d) +(\d+)/g)].map(([, partition, offset]) => [partition, offset]);
      assert.notDeepEqual(offsets, []);
      return [offsets.sort(), await describeUsers(tools, cluster.bootstrapServers)];
    };
    const stateBefore = await state();

    const replace = async (id: number, distribution: Distribution): Promise<void> => {
      await cluster.node(id).replaceWith(distribution);
      const lagging = () => run('topics', '--describe --under-replicated-partitions');
      await pollUntil(lagging, (text) => !text.includes('Topic:'), `the replicas of node ${id} to be in sync`);
      await writer.more(SETTLED);
    };

    assert.match(await run('features', 'describe'), /SupportedMaxVersion: 4\.3-IV0\s+FinalizedVersionLevel: 4\.3-IV0/);
    const active = await leaderOf(tools, server);
    for (const id of [...[1, 2, 3].filter((other) => other !== active), active]) {
      if (id === active) {
        const { stdout, stderr } = await tryRun(tools, 'features', `${server} upgrade --release-version 4.4`);
        assert.match(stdout + stderr, /only supports versions/, 'a node of 4.3 must prevent the new feature levels');
      }
      await replace(id, current[after[id - 1]!]);
    }

    // Until the features are raised, Kafka 4.3 can take a directory back, and must not get a rule that it ignores.
    const early = await tryRun(tools, 'acls', `${server} ${RANGE_ACL}`);
    assert.match(early.stdout + early.stderr, /require metadata version 4\.4-IV1/);
    await replace(3, previous[before[2]!]);
    await replace(3, tools.ours);

    const upgrade = async () =>
      (await tryRun(tools, 'features', `${server} upgrade --release-version 4.4 --dry-run`)).stdout;
    await pollUntil(upgrade, (text) => text.includes('metadata.version can be upgraded'), 'all nodes to register');
    await run('features', 'upgrade --release-version 4.4');
    await run('acls', RANGE_ACL);
    await writer.more(SETTLED);

    await replace(3, tools.jvm);
    await replace(3, tools.ours);
    const levels = await mustRun(tools, 'features', `${server} describe --node-id 3`);
    assert.match(levels, /FinalizedVersionLevel: 4\.4-IV2/);
    assert.match(levels, /share\.version.*FinalizedVersionLevel: 2/);
    assert.deepEqual(await state(), stateBefore);
    assert.match(await run('acls', '--list'), /host=127\.0\.0\.0\/8/);

    const found = await writer.end();
    t.diagnostic(JSON.stringify(found));
    assert.deepEqual(found, { Acked: found.Acked, Lost: 0, Twice: 0, OutOfOrder: 0 });
  });
}
