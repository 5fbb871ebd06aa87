/** A source that loses records which were copied already. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startCluster } from '@skarab/testing';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { Replicator } from '../src/index.ts';
import { fileOf, numbers, produce, startSide, valuesIn } from './two-clusters.ts';

test('reports the offsets that an unclean election has lost, and copies the records that replace them', async (t) => {
  const config = { 'unclean.leader.election.enable': true, 'min.insync.replicas': 1 };
  await using a = await startCluster({ brokers: 2, topics: ['t'], config });
  const [kafka, b] = await Promise.all([a.client(), startSide(t)]);
  const [first, second] = a.partitionState('t', 0).replicas as [number, number];
  const properties = fileOf(a.bootstrapServers, b.broker.bootstrapServers, {
    'emit.checkpoints.enabled': 'false',
    'offset-syncs.topic.location': 'target',
  });

  const copied = (values: string[]) => eventually(async () => assert.deepEqual(await valuesIn(b, 'A.t'), values));
  await produce({ kafka }, 't', numbers(0, 3));
  await a.stop(second);
  await produce({ kafka }, 't', numbers(3, 6));
  await using _ = await Replicator.start({ properties });
  await copied(numbers(0, 6));

  // The log is longer than before when the replicator sees it again, so that only its epochs show the loss.
  const unavailable = a.network.silence({ clientId: 'A->B|MirrorSourceConnector|replication-consumer' });
  await a.kill(first);
  await a.start(second);
  await produce({ kafka }, 't', numbers(10, 15));
  unavailable.heal();
  await copied([...numbers(0, 6), ...numbers(10, 15)]);
  const { reason, firstOffset, lastOffset } = JSON.parse((await valuesIn(b, 'mm2-gaps.A.internal'))[0]!);
  assert.deepEqual([reason, firstOffset, lastOffset], ['truncated', 3, 5]);
});
