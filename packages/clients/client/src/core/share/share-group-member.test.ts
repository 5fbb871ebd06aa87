import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ExponentialBackoff, seededRandom } from '@skarab/base';
import { ErrorCode, newShareGroupHeartbeatResponse, type ShareGroupHeartbeatRequest } from '@skarab/protocol';
import { ShareGroupMember } from './share-group-member.ts';

test('joins again if its group is gone, and gives up only if the join is rejected too', () => {
  const random = seededRandom(1);
  const ports = { random, backoff: new ExponentialBackoff({ initialMs: 1, maxMs: 1 }, random), forgetCoordinator() {} };
  const member = new ShareGroupMember({ groupId: 'workers', clientRack: '' }, ['jobs'], ports);
  let nowMs = 0;
  const heartbeat = (errorCode: ErrorCode) => {
    nowMs += 1000;
    const call = member.step(nowMs).calls[0]!;
    call.onResponse(newShareGroupHeartbeatResponse({ errorCode, memberEpoch: 3, heartbeatIntervalMs: 1000 }), nowMs);
    const { memberEpoch, subscribedTopicNames } = call.request as ShareGroupHeartbeatRequest;
    return [memberEpoch, subscribedTopicNames, member.error?.code];
  };

  heartbeat(ErrorCode.NONE);
  assert.deepEqual(heartbeat(ErrorCode.GROUP_ID_NOT_FOUND), [3, null, undefined]);
  assert.deepEqual(heartbeat(ErrorCode.GROUP_ID_NOT_FOUND), [0, ['jobs'], 'GROUP_ID_NOT_FOUND']);
});
