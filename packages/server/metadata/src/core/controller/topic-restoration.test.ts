import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ZERO_UUID } from '@skarab/base';
import { RESTORE_LEADER_EPOCH, RESTORE_TOPIC_ID } from '@skarab/config';
import { ErrorCode, newCreatableTopic } from '@skarab/protocol';
import type { TopicsImage } from '../image/topics-image.ts';
import { planRestoration } from './topic-restoration.ts';

const [FREE, USED] = ['lZ6vvmajTWKDBUTV6SQAtQ', 'mZ6vvmajTWKDBUTV6SQAtQ'];
const other = { name: 'retention.ms', value: '-1' };

function plan(topicId: string, epoch: string, mayRestore = true) {
  const configs = [{ name: RESTORE_TOPIC_ID, value: topicId }, { name: RESTORE_LEADER_EPOCH, value: epoch }, other];
  const access = { mayCreate: () => true, mayDescribeConfigs: () => true, mayRestore };
  const topics = { byId: new Set([USED]) } as unknown as TopicsImage;
  const result = planRestoration(newCreatableTopic({ name: 't', configs }), access, topics);
  return 'error' in result
    ? result.error.code
    : [result.plan.topicId, result.plan.leaderEpoch, result.plan.topic.configs];
}

test('takes the ID and the leader epoch out of the configurations, only for a client with CREATE on the cluster', () => {
  assert.deepEqual(
    [plan(FREE, '7'), plan(FREE, '7', false)],
    [[FREE, 7, [other]], ErrorCode.CLUSTER_AUTHORIZATION_FAILED],
  );
});

test('rejects an ID that is used, reserved or malformed, and a malformed epoch', () => {
  assert.equal(plan(USED, '1'), ErrorCode.TOPIC_ALREADY_EXISTS);
  const invalid = [
    plan(ZERO_UUID, '1'),
    plan('a', '1'),
    plan(FREE.replace(/Q$/, 'R'), '1'),
    plan(FREE, '-1'),
    plan(FREE, ''),
  ];
  assert.deepEqual(invalid, Array(5).fill(ErrorCode.INVALID_CONFIG));
});
