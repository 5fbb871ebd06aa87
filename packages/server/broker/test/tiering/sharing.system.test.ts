/** Share groups over records that are in remote storage only. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toBytes } from '@skarab/base';
import { ConfigResourceType } from '@skarab/config';
import {
  ErrorCode,
  findCoordinatorApi,
  initializeShareGroupStateApi,
  newFindCoordinatorRequest,
  newInitializeShareGroupStateRequest,
  newShareFetchRequest,
  newShareFetchRequestFetchPartition,
  shareFetchApi,
} from '@skarab/protocol';
import { iterateBatches } from '@skarab/records';
import { clientOf } from '../replication/cluster-client.ts';
import { TransactionClient } from '../replication/transaction-client.ts';
import { PER_SEGMENT, TieredCluster, TOPIC, valuesUpTo } from './tiered-cluster.ts';

const GROUP = 'readers';
const properties = {
  'share.coordinator.state.topic.num.partitions': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
};
const configs = { 'local.retention.bytes': '1' };

/**
 * Creates a group without a start offset. Returns a function that acquires values up to an offset, and the errors that
 * it has got.
 */
async function join(tiered: TieredCluster, settings: Readonly<Record<string, string>>) {
  const topicId = tiered.log().topicId!;
  await tiered.alter(settings, ConfigResourceType.GROUP, GROUP);
  const find = newFindCoordinatorRequest({ keyType: 2, coordinatorKeys: [`${GROUP}:${topicId}:0`] });
  const partitions = [{ partition: 0, stateEpoch: 1, startOffset: -1n }];
  const initialize = newInitializeShareGroupStateRequest({ groupId: GROUP, topics: [{ topicId, partitions }] });

  for (let left = 100; left > 0; left--) {
    await tiered.call(findCoordinatorApi, find);
    const { results } = await tiered.call(initializeShareGroupStateApi, initialize);
    if (results[0]!.partitions[0]!.errorCode === ErrorCode.NONE) break;
    await tiered.simulation.pass(20);
  }

  const errors = new Set<ErrorCode>();
  let epoch = 0;

  const acquire = async (endOffset: number, maxFetches = 30): Promise<string[]> => {
    const values: string[] = [];

    for (let offset = 0, left = maxFetches; offset < endOffset && left > 0; left--) {
      const topics = [{ topicId, partitions: [newShareFetchRequestFetchPartition({ partitionIndex: 0 })] }];
      const limits = { maxWaitMs: 400, minBytes: 1, maxBytes: 100_000, maxRecords: 100, batchSize: 100 };
      const member = { groupId: GROUP, memberId: 'anna', shareSessionEpoch: epoch++ };
      const response = await tiered.call(shareFetchApi, newShareFetchRequest({ ...member, ...limits, topics }));
      assert.equal(response.errorCode, ErrorCode.NONE);

      for (const { errorCode, records, acquiredRecords } of response.responses.flatMap((topic) => topic.partitions)) {
        errors.add(errorCode);
        for (const batch of iterateBatches(toBytes(records ?? new Uint8Array()))) {
          const at = batch.baseOffset;
          if (!acquiredRecords.some(({ firstOffset, lastOffset }) => firstOffset <= at && at <= lastOffset)) continue;
          offset = batch.nextOffset;
          if (!batch.isControlBatch)
            for (const { value } of batch.records()) values.push(Buffer.from(value!).toString());
        }
      }
    }

    return values;
  };

  return { acquire, errors };
}

test('delivers remote and local records once to a share group, through an outage, and none that was aborted', async (t) => {
  const tiered = await TieredCluster.start(t, { properties, configs });
  const client = new TransactionClient(clientOf(tiered.simulation), 'id', 'addedByBrokers');
  t.after(() => client.close());
  await tiered.run(client.producer.initialize());
  await tiered.run(client.producer.send(TOPIC, 0, ['aborted']));
  await tiered.produce(2 * PER_SEGMENT);
  await tiered.run(client.producer.end(false));
  await tiered.until(() => tiered.log().logEndOffset === 12);
  await tiered.produce(7);
  await tiered.untilRemote(12);
  const settings = { 'share.auto.offset.reset': 'earliest', 'share.isolation.level': 'read_committed' };
  const { acquire, errors } = await join(tiered, settings);
  tiered.store.script = () => 'error';
  assert.deepEqual(await acquire(19, 3), []);
  tiered.store.script = () => undefined;
  assert.deepEqual(await acquire(19), [...valuesUpTo(11, 1), ...valuesUpTo(19, 12)]);
  assert.deepEqual(errors.difference(new Set([ErrorCode.NONE])), new Set([ErrorCode.KAFKA_STORAGE_ERROR]));
});

test('starts a share group at a remote record with by_duration, also after the search has failed', async (t) => {
  const tiered = await TieredCluster.start(t, { properties, configs });
  const nowMs = tiered.simulation.clock.nowMs();
  await tiered.produce(17, { timestampOf: (offset) => nowMs - (offset < 7 ? 7_200_000 : 0) });
  await tiered.untilRemote(15);
  const { acquire } = await join(tiered, { 'share.auto.offset.reset': 'by_duration:PT1H' });
  tiered.store.script = () => 'error';
  assert.deepEqual(await acquire(17, 2), []);
  tiered.store.script = () => undefined;
  assert.deepEqual(await acquire(17), valuesUpTo(17, 7));
});
