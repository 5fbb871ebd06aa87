/** One implementation formats a directory, and the other one starts the cluster with its features and its user. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProcessCluster } from '../../harness/cluster/process-cluster.ts';
import { requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { describeUsers, mustRun, requireTools } from './harness.ts';

const CASES = [
  ['JVM Kafka', 'Skarab', 'static', '4.4-IV2'],
  ['JVM Kafka', 'Skarab', 'dynamic', '4.1-IV1'],
  ['the previous JVM Kafka', 'Skarab', 'static', '4.3-IV0'],
  ['Skarab', 'JVM Kafka', 'static', '4.4-IV2'],
  ['Skarab', 'the previous JVM Kafka', 'dynamic', '4.3-IV0'],
] as const;

test('a formatted directory keeps its bootstrap records in the other implementation', async (t) => {
  const tools = await requireTools(t);
  const previous = tools && (await requireKafkaJvm(t, 'previous'));
  if (tools === undefined || previous === undefined) return;
  const distributions = { Skarab: tools.ours, 'JVM Kafka': tools.jvm, 'the previous JVM Kafka': previous };

  for (const [formatter, starter, quorum, release] of CASES) {
    await t.test(`${formatter} formats a ${quorum} quorum at ${release}, and ${starter} starts`, async () => {
      await using cluster = await ProcessCluster.prepare({
        nodes: [{ id: 1, roles: 'broker,controller', distribution: distributions[formatter] }],
        quorum,
        formatOptions: ['--release-version', release, '--add-scram', 'SCRAM-SHA-256=[name=alice,password=s]'],
      });
      await cluster.node(1).replaceWith(distributions[starter]);

      const server = `--bootstrap-server ${cluster.bootstrapServers}`;
      const features = await mustRun(tools, 'features', `${server} describe`);
      assert.match(features, new RegExp(`FinalizedVersionLevel: ${release}`));
      assert.match(features, /transaction\.version.*FinalizedVersionLevel: 2/);
      assert.match(await describeUsers(tools, cluster.bootstrapServers), /alice.*SCRAM-SHA-256/);
    });
  }
});
