/** Cruise Control's own command-line client, which is written in Python, uses the REST API. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Kafka } from '@skarab/client';
import { RebalancerServer } from '@skarab/rebalancer';
import { startCluster } from '@skarab/testing';
import { pollUntil } from '../cluster/harness.ts';
import { requireThirdParty, runProgram } from '../harness.ts';

test("Cruise Control's client reads the state, waits for proposals, and removes a broker", async (t) => {
  const software = await requireThirdParty(t, 'cccli');
  if (software === undefined) return;

  await using cluster = await startCluster({
    brokers: 3,
    topics: [{ topic: 'orders', partitions: 6, replicationFactor: 2 }],
    config: { 'broker.session.timeout.ms': 30_000 },
  });

  // Most requests take longer than this, so the client must repeat them.
  const settings = { firstSampleMs: 0, maxBlockMs: 2 };
  await using service = await RebalancerServer.start({ kafka: (await cluster.client()) as Kafka, port: 0, settings });

  const cccli = async (words: string): Promise<string> => {
    const { code, stdout, stderr } = await runProgram(
      software.cccli,
      ['-a', new URL(service.url).host, ...words.split(' ')],
      {},
    );
    assert.equal(code, 0, stderr);
    assert.doesNotMatch(stdout + stderr, /errorMessage|Warning/);
    return stdout;
  };

  assert.match(await cccli('state'), /NO_TASK_IN_PROGRESS/);
  assert.match(await cccli('load'), /Replicas/);
  assert.match(await cccli('partition_load'), /orders/);
  assert.match(await cccli('kafka_cluster_state'), /ReplicaCountByBrokerId/);

  for (const words of ['proposals', 'rebalance -n', 'add_broker 3 -n', 'demote_broker 1 -n', 'fix_offline_replicas -n'])
    assert.match(await cccli(words), /Met before and after: \d+ of \d+ goals/, words);
  assert.match(await cccli('remove_broker 3'), /EvacuationGoal/);

  const holders = async () =>
    [0, 1, 2, 3, 4, 5].flatMap((partition) => cluster.partitionState('orders', partition).replicas);
  await pollUntil(holders, (ids) => !ids.includes(3), 'broker 3 to be empty');
  assert.match(await cccli('user_tasks'), /remove_broker/);
  await cccli('stop');
});
