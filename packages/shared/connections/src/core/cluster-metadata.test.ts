import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ErrorCode,
  type MetadataResponse,
  newMetadataResponse,
  newMetadataResponseBroker,
  newMetadataResponsePartition,
  newMetadataResponseTopic,
} from '@skarab/protocol';
import { ClusterMetadata } from './cluster-metadata.ts';

const brokers = [1, 2, 3].map((nodeId) => newMetadataResponseBroker({ nodeId, host: `node${nodeId}`, port: 9092 }));

/** A response for one topic of one partition. */
function responseOf(
  leaderId: number,
  leaderEpoch: number,
  { topicId = 'A', errorCode = ErrorCode.NONE as ErrorCode } = {},
): MetadataResponse {
  const partitions = errorCode === ErrorCode.NONE ? [newMetadataResponsePartition({ leaderId, leaderEpoch })] : [];
  const topic = newMetadataResponseTopic({ name: 'topic', topicId, errorCode, partitions });
  return newMetadataResponse({ brokers, topics: [topic] });
}

function after(...responses: readonly MetadataResponse[]): ClusterMetadata {
  const metadata = new ClusterMetadata();
  for (const response of responses) metadata.apply(response);
  return metadata;
}

const leaderIdIn = (metadata: ClusterMetadata): number | undefined => metadata.leaderOf('topic', 0)?.nodeId;

test('returns the leaders and addresses of the last response', () => {
  const metadata = after(responseOf(1, 5), responseOf(2, 6));
  assert.deepEqual(metadata.leaderOf('topic', 0), { nodeId: 2, leaderEpoch: 6, topicId: 'A' });
  assert.deepEqual(metadata.addressOf(2), { nodeId: 2, host: 'node2', port: 9092 });
  assert.deepEqual(metadata.brokerIds, [1, 2, 3]);
  assert.equal(metadata.leaderOf('topic', 1), undefined);
  assert.equal(metadata.leaderOf('other', 0), undefined);
});

test('ignores an older leader epoch unless the topic was created again', () => {
  assert.equal(leaderIdIn(after(responseOf(2, 6), responseOf(1, 5))), 2);
  assert.equal(leaderIdIn(after(responseOf(2, 6), responseOf(1, 0, { topicId: 'B' }))), 1);
});

test('has no leader while the partition has none or its broker is unknown', () => {
  assert.equal(leaderIdIn(after(responseOf(1, 5), responseOf(-1, 6))), undefined);
  assert.equal(leaderIdIn(after(responseOf(1, 5), responseOf(-1, 5))), undefined);
  assert.equal(leaderIdIn(after(responseOf(4, 5))), undefined);
});

test('returns no leader after it has refused a request, until a response with the same or a newer epoch', () => {
  const metadata = after(responseOf(2, 6));
  metadata.markStale(metadata.leaderOf('topic', 0)!);
  assert.equal(leaderIdIn(metadata), undefined);
  assert.equal(metadata.apply(responseOf(1, 5)), false);
  assert.equal(leaderIdIn(metadata), undefined);
  assert.equal(metadata.apply(responseOf(2, 6)), false);
  assert.equal(leaderIdIn(metadata), 2);
  metadata.markStale(metadata.leaderOf('topic', 0)!);
  assert.equal(metadata.apply(responseOf(3, 7)), true);
  assert.equal(leaderIdIn(metadata), 3);
});

test('returns no leader that has not responded, until the next metadata response', () => {
  const metadata = after(responseOf(2, 6));
  metadata.markUnavailable(2);
  assert.equal(leaderIdIn(metadata), undefined);
  metadata.apply(responseOf(2, 6));
  assert.equal(leaderIdIn(metadata), 2);
});

test('an error hides the leaders of its topic and keeps their epochs', () => {
  const metadata = after(responseOf(2, 6), responseOf(-1, -1, { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }));
  assert.equal(leaderIdIn(metadata), undefined);
  assert.equal(metadata.errorOf('topic'), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  metadata.apply(responseOf(1, 5));
  assert.equal(leaderIdIn(metadata), 2);
  assert.equal(metadata.errorOf('topic'), ErrorCode.NONE);
});

test('ignores a response without brokers', () => {
  const metadata = after(responseOf(2, 6));
  assert.equal(metadata.apply({ ...responseOf(1, 7), brokers: [] }), false);
  assert.equal(leaderIdIn(metadata), 2);
});

test('takes the leader that an error response names, unless it is older than the known one', () => {
  const metadata = after(responseOf(2, 6));
  const endpoint = { nodeId: 9, host: 'node9', port: 9092 };
  assert.equal(metadata.applyLeader('topic', 0, { leaderId: 9, leaderEpoch: 7 }, [endpoint]), true);
  assert.deepEqual([leaderIdIn(metadata), metadata.addressOf(9)], [9, endpoint]);
  assert.equal(metadata.applyLeader('topic', 0, { leaderId: 1, leaderEpoch: 6 }, []), false);
  assert.equal(metadata.applyLeader('topic', 0, { leaderId: -1, leaderEpoch: -1 }, []), false);
  assert.equal(leaderIdIn(metadata), 9);
});
