/**
 * A short run of `npm run chaos` with three nodes. The environment variable SEED is optional.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { skarab } from '../../harness/raw-client/brokers.ts';
import { SEED } from '../../harness/seeds.ts';
import { runChaos } from '../../system/durability/chaos/chaos.ts';
import { findClients } from '../../system/durability/chaos/clients.ts';
import { CLIENT_NAMES } from '../../system/durability/chaos/options.ts';

test('no acknowledged record is lost when nodes are killed, paused and restarted', async (t) => {
  t.diagnostic(`SEED=${SEED}`);
  const say = (line: string): void => t.diagnostic(line);
  const clients = await findClients(CLIENT_NAMES, say);

  const { violations, faults, loads } = await runChaos({
    distribution: skarab,
    nodes: 3,
    clients,
    partitions: 2,
    durationMs: 10_000,
    seed: SEED,
    maxPauseMs: 2000,
    rolling: true,
    say,
  });
  assert.deepEqual(violations, []);
  assert.ok(faults.length >= 4, 'too few faults');

  for (const { client, acknowledgedRecords, firstGivenUp } of loads) {
    assert.deepEqual(firstGivenUp, [], `${client} gave up records`);
    assert.ok(acknowledgedRecords > 1000, `${client} wrote only ${acknowledgedRecords} records`);
  }
});
