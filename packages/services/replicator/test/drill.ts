/** Two drills of failover and failback between any two clusters. */
import assert from 'node:assert/strict';
import type { Properties } from '@skarab/connector';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { failback, failover, Replicator, readStatus, verify } from '../src/index.ts';
import { commit, EXACTLY_ONCE, nextOf, numbers, produce, recordsIn, type Side, valuesIn } from './two-clusters.ts';

type Cluster = Omit<Side, 'broker'>;

export const SAME_NAMES = { 'replication.policy.class': 'org.apache.kafka.connect.mirror.IdentityReplicationPolicy' };

/** `a` must have the empty topic `t`. */
export async function drillTwice(a: Cluster, b: Cluster, file: Properties): Promise<void> {
  // With heartbeats, the replicator also has a worker for the way back.
  const properties = {
    ...file,
    ...SAME_NAMES,
    ...EXACTLY_ONCE,
    'emit.heartbeats.enabled': 'true',
    'sync.group.offsets.enabled': 'true',
  };
  const readUpTo = async (cluster: Cluster, value: number): Promise<void> => {
    await commit(
      cluster,
      'g',
      't',
      (await recordsIn(cluster, 't')).find((record) => record.value === `${value}`)!.offset,
    );
  };
  await using _ = await Replicator.start({ properties });

  // In the first drill, the group reads into the new records. In the second, it stays within the replicated ones.
  for (const [first, readInB] of [
    [0, 25],
    [30, 45],
  ] as const) {
    await produce(a, 't', numbers(first, first + 20));
    await readUpTo(a, first + 10);
    await assert.rejects(failback({ properties }), /has not failed over/);
    await failover({ properties });
    assert.equal(await nextOf(b, 'g', 't'), `${first + 10}`);
    assert.equal((await readStatus({ properties }))[0]!.phase, 'failedOver');

    await produce(b, 't', numbers(first + 20, first + 30));
    await readUpTo(b, readInB);
    assert.equal((await failback({ properties, isDryRun: true })).isDone, false);
    assert.deepEqual((await failback({ properties })).notes, []);
    assert.equal(await nextOf(a, 'g', 't'), `${readInB}`);
  }

  await produce(a, 't', ['60']);
  await eventually(async () => assert.deepEqual(await valuesIn(b, 't'), numbers(0, 61)));
  assert.deepEqual(await valuesIn(a, 't'), numbers(0, 61));
  await eventually(async () => assert.ok((await verify({ properties })).every(({ isRight }) => isRight)));
}
