import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ZERO_UUID } from '@skarab/base';
import { ErrorCode } from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import type { Purgatory } from '../replica/purgatory.ts';
import { ShareFetch } from './share-fetch.ts';
import type { SharePartitionManager } from './share-partition-manager.ts';

/** Returns how often a fetch that does not wait wakes the others, if its read has this result. */
async function wakesAfter(errorCode: ErrorCode, records: Uint8Array = new Uint8Array(0)): Promise<number> {
  let count = 0;
  const host = {
    problem: null,
    canAcquire: true,
    settings: {},
    replica: { read: () => ({ errorCode, read: { records } }), watchers: { remove() {} } },
    initialize() {},
    unwatch() {},
    nextFetchOffset: () => 0,
    apply: () => ({ records: [], count: 0 }),
    wake: () => count++,
  };
  const manager = { getOrCreate: () => host } as unknown as SharePartitionManager;
  const partitions = [{ topicId: ZERO_UUID, topic: 'jobs', partition: 0 }];
  const limits = { maxWaitMs: 0, minBytes: 1, maxBytes: 1000, maxRecords: 1, batchSize: 1, isRecordLimit: false };
  await new ShareFetch({ groupId: 'workers', memberId: 'anna', partitions, ...limits }, manager, {} as Purgatory).run();
  return count;
}

test('wakes the other waiting fetches only if its read may have moved the next offset', async () => {
  assert.equal(await wakesAfter(ErrorCode.NONE), 0);
  assert.equal(
    await wakesAfter(ErrorCode.NONE, buildBatch({ records: [{ key: null, value: null, timestamp: 0 }] })),
    1,
  );
  assert.equal(await wakesAfter(ErrorCode.OFFSET_OUT_OF_RANGE), 1);
});
