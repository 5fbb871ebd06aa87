/** The replicator, which copies exactly once to a second cluster, and translates the offsets of groups. */
import assert from 'node:assert/strict';
import { Kafka, text } from '@skarab/client';
import type { ProcessCluster } from '../../harness/cluster/process-cluster.ts';
import { committedOutput } from '../../harness/streams/committed-output.ts';
import { PAYMENTS } from './brokers.ts';
import { credentials, type Part, type Platform, patiently, sumOfEnds, writeOne } from './platform.ts';

/** The markers and the aborted records of the source make the offsets of the copy differ. */
const COPY = `A.${PAYMENTS}`;

export async function startReplicator(platform: Platform, standby: ProcessCluster): Promise<Part> {
  const { kafka, admin } = platform;
  const target = new Kafka({ bootstrapServers: standby.bootstrapServers });
  const targetAdmin = target.admin();
  platform.defer(() => targetAdmin.close());

  const moveTo = async (groupId: string, payment: number): Promise<void> => {
    const { offset } = await findRecord(kafka, PAYMENTS, 0, (value) => value === payment);
    await admin.alterGroupOffsets(groupId, [{ topic: PAYMENTS, partition: 0, offset }]);
  };
  /** Returns the payment that a group would read next after a failover. */
  const nextOf = async (groupId: string): Promise<number> => {
    const { offsets } = await targetAdmin.listGroupOffsets(groupId);
    return (await findRecord(target, COPY, offsets[0]!.offset, () => true)).value;
  };

  for (const groupId of ['moved-idle', 'moved-slow', 'moved-fast']) await moveTo(groupId, 2);
  await platform.startServices('replicate', 1, {
    clusters: 'A, B',
    'A.bootstrap.servers': platform.cluster.bootstrapServers,
    'B.bootstrap.servers': standby.bootstrapServers,
    ...credentials('A.'),
    'A->B.enabled': 'true',
    'A->B.topics': PAYMENTS,
    'A->B.groups': 'moved-.*',
    'A.consumer.isolation.level': 'read_committed',
    'B.exactly.once.source.support': 'enabled',
    'B.offset.storage.partitions': '1',
    'B.status.storage.partitions': '1',
    'B.scheduled.rebalance.max.delay.ms': '0',
    'emit.heartbeats.enabled': 'false',
    'sync.topic.acls.enabled': 'false',
    'sync.topic.configs.enabled': 'false',
    'sync.group.offsets.enabled': 'true',
    'sync.group.offsets.interval.seconds': '2',
    'emit.checkpoints.interval.seconds': '2',
  });
  await patiently(async () => assert.equal(await nextOf('moved-idle'), 2));
  const copiedByBaseline = (await committedOutput(target, COPY, text)).length - 1;
  let last = 0;

  return {
    progress: () => sumOfEnds(targetAdmin, COPY),

    async finish() {
      last = (await committedOutput(kafka, PAYMENTS, text)).length - 1;
      await moveTo('moved-slow', copiedByBaseline);
      await moveTo('moved-fast', last);
    },

    async check() {
      assert.deepEqual(await committedOutput(target, COPY, text), await committedOutput(kafka, PAYMENTS, text));
      assert.deepEqual([await nextOf('moved-idle'), await nextOf('moved-fast')], [2, last]);
      // Records that the baseline has copied are translated by the offset syncs, which are sparse.
      const slow = await nextOf('moved-slow');
      assert.ok(slow >= 2 && slow <= copiedByBaseline, `the group at ${copiedByBaseline} would continue at ${slow}`);
    },

    damage: () => writeOne(target, COPY, '', '0'),
  };
}

/** Returns the first committed record from `offset` on that is wanted. */
async function findRecord(kafka: Kafka, topic: string, offset: number, isWanted: (value: number) => boolean) {
  const signal = AbortSignal.timeout(60_000);
  await using consumer = kafka.consumer({ value: text, isolationLevel: 'read_committed', signal });
  consumer.assign([{ topic, partition: 0, offset }]);
  for await (const record of consumer)
    if (isWanted(Number(record.value))) return { offset: record.offset, value: Number(record.value) };
  return assert.fail(`${topic} lacks the record after offset ${offset}`);
}
