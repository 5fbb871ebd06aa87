/**
 * A short chaos run with threads: TLS to clients and between brokers, and batches of all codecs. The environment
 * variable SEED is optional.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { kindsOfThreads } from '../../../harness/cluster/threads.ts';
import { skarab } from '../../../harness/raw-client/brokers.ts';
import { SEED } from '../../../harness/seeds.ts';
import { runChaos } from './chaos.ts';
import { compressingClient } from './raw-client.ts';

test('no acknowledged record is lost when nodes with threads are killed and restarted', async (t) => {
  t.diagnostic(`SEED=${SEED}`);
  const { violations, loads } = await runChaos({
    distribution: skarab,
    nodes: 3,
    hasThreads: true,
    clients: [compressingClient],
    partitions: 4,
    firstFaults: ['kill leader', 'kill all', 'restart'],
    durationMs: 0,
    seed: SEED,
    maxPauseMs: 2000,
    rolling: false,
    properties: { 'broker.session.timeout.ms': '3000', 'broker.heartbeat.interval.ms': '500' },
    aroundAudit: async (cluster, audit) => {
      await audit();
      assert.deepEqual(kindsOfThreads(cluster.nodes), ['inspector', 'network']);
    },
    say: (line) => t.diagnostic(line),
  });
  assert.deepEqual(violations, []);
  t.diagnostic(`${loads[0]!.acknowledgedRecords} records`);
});
