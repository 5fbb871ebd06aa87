/** Remote reads with many partitions and many segments. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newFetchRequestFetchPartition } from '@skarab/protocol';
import { iterateBatches } from '@skarab/records';
import { MAX_TIMESTAMP, TieredCluster, TOPIC, valueAt } from './tiered-cluster.ts';

const times = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

test('advances 200 remote partitions and a busy local one in responses within fetch.max.bytes', async (t) => {
  const count = 201;
  const configs = { 'internal.segment.bytes': '600' };
  const tiered = await TieredCluster.start(t, { replicas: times(count).map(() => [1]), configs });
  const sent = times(count).flatMap((partition) => times(3).map((at) => tiered.send([valueAt(at)], { partition })));
  await tiered.run(Promise.all(sent));
  await tiered.until(() => times(count).every((partition) => tiered.log(1, partition).localStartOffset === 3));
  await tiered.alter({ 'local.retention.bytes': '-2' });
  tiered.store.delayMs = 20;

  const offsets: number[] = times(count).map((partition) => (partition === 0 ? 3 : 0));
  // Like a fetch session, the client moves the partitions that had records to the end.
  let order = times(count);

  while (offsets.slice(1).some((offset) => offset < 3)) {
    await tiered.produce(1);
    const partitions = order.map((partition) =>
      newFetchRequestFetchPartition({ partition, fetchOffset: BigInt(offsets[partition]!), partitionMaxBytes: 600 }),
    );
    const topics = [{ topic: TOPIC, topicId: tiered.log().topicId!, partitions }];
    const results = await tiered.run(tiered.startFetch({}, { topics, maxBytes: 5000 }));
    assert.ok(results.reduce((sum, { records }) => sum + records.length, 0) <= 5000);

    const served = results.filter(({ records }) => [...iterateBatches(records)].length > 0);
    for (const { partitionIndex, records } of served)
      offsets[partitionIndex] = [...iterateBatches(records)].at(-1)!.nextOffset;
    const last = served.map(({ partitionIndex }) => partitionIndex);
    order = [...order.filter((partition) => !last.includes(partition)), ...last];
  }

  assert.ok(offsets[0]! > tiered.log().logEndOffset - 5);
});

test('finds a time among 1,000 remote segments with three requests, and the largest timestamp', async (t) => {
  const tiered = await TieredCluster.start(t, { configs: { 'internal.segment.bytes': '400' } });
  const startMs = tiered.simulation.clock.nowMs() - 100_000;
  await tiered.produce(2000, { timestampOf: (offset) => startMs + (offset === 1777 ? 50_000 : offset * 10) });
  await tiered.until(() => tiered.log().localStartOffset === 2000, 100_000);
  await tiered.alter({ 'local.retention.bytes': '-2' });
  const { read } = { ...tiered.store.counts };
  assert.deepEqual(await tiered.listOffset(startMs + 15_005), { errorCode: 0, offset: 1501, leaderEpoch: 0 });
  assert.equal(tiered.store.counts.read - read, 3);
  assert.deepEqual(await tiered.offsets(0, MAX_TIMESTAMP, startMs + 60_000), [0, 1777, -1]);
  await tiered.produce(1);
  assert.deepEqual(await tiered.offsets(MAX_TIMESTAMP, startMs + 60_000), [2000, 2000]);
});
