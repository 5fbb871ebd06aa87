import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { ErrorCode } from '@skarab/protocol';
import { SharePersister } from './share-persister.ts';

test('returns UNKNOWN_SERVER_ERROR when the coordinator throws, so that later writes can continue', async () => {
  const persister = new SharePersister({
    nodeId: 1,
    local: { partitionFor: () => 0, send: () => Promise.reject(new Error('a bug')) },
    remote: () => assert.fail('sent to another broker'),
    leaderOf: () => 1,
    ensureTopic: () => {},
    clock: new ManualClock(0),
    logger: silentLogger,
  });
  const key = { groupId: 'g', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };

  const write = {
    type: 'write',
    writeId: 1,
    stateEpoch: 0,
    startOffset: 0,
    deliveryCompleteCount: 0,
    stateBatches: [],
  };
  const problem = await persister.write(key, 0, write as Parameters<SharePersister['write']>[2]);
  assert.equal(problem?.error, ErrorCode.UNKNOWN_SERVER_ERROR);
});
