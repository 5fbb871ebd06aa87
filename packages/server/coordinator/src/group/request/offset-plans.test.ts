import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ZERO_UUID } from '@skarab/base';
import {
  ErrorCode,
  newOffsetCommitRequest,
  newOffsetCommitRequestPartition,
  newOffsetCommitRequestTopic,
  newOffsetCommitResponse,
  newOffsetCommitResponsePartition,
  newOffsetCommitResponseTopic,
  newOffsetDeleteRequest,
  newOffsetDeleteRequestPartition,
  newOffsetDeleteRequestTopic,
  newOffsetDeleteResponse,
  newOffsetDeleteResponsePartition,
  newOffsetDeleteResponseTopic,
  newOffsetFetchRequest,
  newOffsetFetchRequestGroup,
  newOffsetFetchRequestTopic,
  newOffsetFetchRequestTopics,
  newOffsetFetchResponse,
  newOffsetFetchResponseGroup,
  newOffsetFetchResponsePartition,
  newOffsetFetchResponsePartitions,
  newOffsetFetchResponseTopic,
  newOffsetFetchResponseTopics,
  newTxnOffsetCommitRequest,
  newTxnOffsetCommitRequestPartition,
  newTxnOffsetCommitRequestTopic,
  type OffsetCommitRequest,
  type OffsetCommitResponse,
  type OffsetFetchResponseGroup,
} from '@skarab/protocol';
import { planOffsetCommit } from './offset-commit-plan.ts';
import { planOffsetDelete } from './offset-delete-plan.ts';
import { offsetFetchGroups, offsetFetchResponse, planOffsetFetch } from './offset-fetch-plan.ts';
import type { TopicsView } from './topics-view.ts';
import { planTxnOffsetCommit } from './txn-offset-commit-plan.ts';

const ids = { open: 'AAAAAAAAAAAAAAAAAAAAAQ', secret: 'AAAAAAAAAAAAAAAAAAAAAg', gone: 'AAAAAAAAAAAAAAAAAAAAAw' };
const counts: Readonly<Record<string, number>> = { open: 2, secret: 2 };
const view: TopicsView = {
  topicId: (name) => (name in counts ? (ids[name as 'open'] ?? null) : null),
  topicName: (id) => Object.keys(counts).find((name) => ids[name as 'open'] === id) ?? null,
  partitionCount: (name) => counts[name] ?? null,
};
const allowed = (topic: string): boolean => topic !== 'secret';

function commitOf(...topics: [name: string, id: string, partitions: number[]][]): OffsetCommitRequest {
  return newOffsetCommitRequest({
    groupId: 'g',
    topics: topics.map(([name, topicId, partitions]) =>
      newOffsetCommitRequestTopic({
        name,
        topicId,
        partitions: partitions.map((partitionIndex) => newOffsetCommitRequestPartition({ partitionIndex })),
      }),
    ),
  });
}

function committed(...topics: [name: string, id: string, partitions: [number, ErrorCode][]][]): OffsetCommitResponse {
  return newOffsetCommitResponse({
    topics: topics.map(([name, topicId, partitions]) =>
      newOffsetCommitResponseTopic({
        name,
        topicId,
        partitions: partitions.map(([partitionIndex, errorCode]) =>
          newOffsetCommitResponsePartition({ partitionIndex, errorCode }),
        ),
      }),
    ),
  });
}

test('OffsetCommit by name gets topic IDs and loses unknown and unauthorized partitions', () => {
  const request = commitOf(
    ['open', ZERO_UUID, [0, 2, -1]],
    ['secret', ZERO_UUID, [0]],
    ['gone', ZERO_UUID, [0]],
    ['open', ZERO_UUID, [1]],
  );
  const plan = planOffsetCommit(request, 9, view, allowed);
  assert.deepEqual(plan.forward, commitOf(['open', ids.open, [0]], ['open', ids.open, [1]]));

  const response = committed(
    ['open', ids.open, [[0, ErrorCode.NONE]]],
    ['open', ids.open, [[1, ErrorCode.OFFSET_METADATA_TOO_LARGE]]],
  );

  assert.deepEqual(
    plan.finish(response),
    committed(
      [
        'open',
        ids.open,
        [
          [2, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
          [-1, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
          [0, ErrorCode.NONE],
          [1, ErrorCode.OFFSET_METADATA_TOO_LARGE],
        ],
      ],
      ['secret', ids.secret, [[0, ErrorCode.TOPIC_AUTHORIZATION_FAILED]]],
      ['gone', ZERO_UUID, [[0, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION]]],
    ),
  );
});

test('OffsetCommit by ID gets topic names', () => {
  const request = commitOf(['', ids.open, [0]], ['', ids.gone, [0, 1]], ['', ZERO_UUID, [3]]);
  const plan = planOffsetCommit(request, 10, view, allowed);
  assert.deepEqual(plan.forward, commitOf(['open', ids.open, [0]]));

  assert.deepEqual(
    plan.finish(committed(['open', ids.open, [[0, ErrorCode.NONE]]])),
    committed(
      [
        '',
        ids.gone,
        [
          [0, ErrorCode.UNKNOWN_TOPIC_ID],
          [1, ErrorCode.UNKNOWN_TOPIC_ID],
        ],
      ],
      ['', ZERO_UUID, [[3, ErrorCode.UNKNOWN_TOPIC_ID]]],
      ['open', ids.open, [[0, ErrorCode.NONE]]],
    ),
  );
});

test('OffsetCommit is not forwarded if no partition is left', () => {
  const plan = planOffsetCommit(commitOf(['secret', ZERO_UUID, [0]]), 8, view, allowed);
  assert.equal(plan.forward, null);
  assert.deepEqual(plan.finish(null), committed(['secret', ids.secret, [[0, ErrorCode.TOPIC_AUTHORIZATION_FAILED]]]));
});

test('OffsetDelete loses unknown and unauthorized partitions', () => {
  const topic = (name: string, ...partitions: number[]) =>
    newOffsetDeleteRequestTopic({
      name,
      partitions: partitions.map((partitionIndex) => newOffsetDeleteRequestPartition({ partitionIndex })),
    });

  const request = newOffsetDeleteRequest({
    groupId: 'g',
    topics: [topic('open', 0, 5), topic('secret', 0), topic('gone', 1)],
  });
  const plan = planOffsetDelete(request, view, allowed);
  assert.deepEqual(plan.forward, newOffsetDeleteRequest({ groupId: 'g', topics: [topic('open', 0)] }));

  const responseTopic = (name: string, ...partitions: [number, ErrorCode][]) =>
    newOffsetDeleteResponseTopic({
      name,
      partitions: partitions.map(([partitionIndex, errorCode]) =>
        newOffsetDeleteResponsePartition({ partitionIndex, errorCode }),
      ),
    });

  assert.deepEqual(
    plan.finish(newOffsetDeleteResponse({ topics: [responseTopic('open', [0, ErrorCode.NONE])] })),
    newOffsetDeleteResponse({
      topics: [
        responseTopic('open', [5, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION], [0, ErrorCode.NONE]),
        responseTopic('secret', [0, ErrorCode.TOPIC_AUTHORIZATION_FAILED]),
        responseTopic('gone', [1, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION]),
      ],
    }),
  );

  const failed = newOffsetDeleteResponse({ errorCode: ErrorCode.GROUP_ID_NOT_FOUND });
  assert.deepEqual(planOffsetDelete(request, view, allowed).finish(failed), failed);
});

test('OffsetFetch of every version is converted to groups, and their responses back to that version', () => {
  const topics = [newOffsetFetchRequestTopic({ name: 'open', partitionIndexes: [0] })];
  const asGroup = newOffsetFetchRequestGroup({
    groupId: 'g',
    topics: [newOffsetFetchRequestTopics({ name: 'open', partitionIndexes: [0] })],
  });
  assert.deepEqual(offsetFetchGroups(newOffsetFetchRequest({ groupId: 'g', topics }), 7), [asGroup]);
  const all = newOffsetFetchRequestGroup({ groupId: 'g', topics: null });
  assert.deepEqual(offsetFetchGroups(newOffsetFetchRequest({ groupId: 'g', topics: null }), 2), [all]);
  assert.deepEqual(offsetFetchGroups(newOffsetFetchRequest({ groups: [asGroup, all] }), 8), [asGroup, all]);

  const partition = {
    partitionIndex: 0,
    committedOffset: 7n,
    committedLeaderEpoch: 3,
    metadata: 'm',
    errorCode: ErrorCode.NONE,
  };

  const group = newOffsetFetchResponseGroup({
    groupId: 'g',
    topics: [newOffsetFetchResponseTopics({ name: 'open', partitions: [newOffsetFetchResponsePartitions(partition)] })],
  });
  assert.deepEqual(
    offsetFetchResponse([group], 7),
    newOffsetFetchResponse({
      topics: [newOffsetFetchResponseTopic({ name: 'open', partitions: [newOffsetFetchResponsePartition(partition)] })],
    }),
  );

  const failed = newOffsetFetchResponseGroup({ groupId: 'g', errorCode: ErrorCode.NOT_COORDINATOR });
  assert.deepEqual(offsetFetchResponse([failed], 7), newOffsetFetchResponse({ errorCode: ErrorCode.NOT_COORDINATOR }));
  assert.deepEqual(offsetFetchResponse([group, failed], 9), newOffsetFetchResponse({ groups: [group, failed] }));
});

function fetched(...topics: [name: string, id: string, error: ErrorCode][]): OffsetFetchResponseGroup {
  return newOffsetFetchResponseGroup({
    groupId: 'g',
    topics: topics.map(([name, topicId, errorCode]) =>
      newOffsetFetchResponseTopics({
        name,
        topicId,
        partitions: [
          newOffsetFetchResponsePartitions({
            partitionIndex: 0,
            committedOffset: errorCode === ErrorCode.NONE ? 5n : -1n,
            errorCode,
          }),
        ],
      }),
    ),
  });
}

test('OffsetFetch of some topics rejects unauthorized topics and unknown IDs', () => {
  const requested = (name: string, topicId: string) =>
    newOffsetFetchRequestTopics({ name, topicId, partitionIndexes: [0] });
  const byId = newOffsetFetchRequestGroup({
    groupId: 'g',
    memberId: 'm',
    memberEpoch: 3,
    topics: [requested('', ids.gone), requested('', ids.secret), requested('', ids.open)],
  });

  const plan = planOffsetFetch(byId, 10, view, allowed);
  assert.deepEqual(plan.forward, { ...byId, topics: [requested('open', ids.open)] });
  assert.deepEqual(
    plan.finish(fetched(['open', ids.open, ErrorCode.NONE])),
    fetched(
      ['open', ids.open, ErrorCode.NONE],
      ['', ids.gone, ErrorCode.UNKNOWN_TOPIC_ID],
      ['secret', ids.secret, ErrorCode.TOPIC_AUTHORIZATION_FAILED],
    ),
  );

  const byName = newOffsetFetchRequestGroup({ groupId: 'g', topics: [requested('gone', ZERO_UUID)] });
  assert.deepEqual(planOffsetFetch(byName, 9, view, allowed).forward, byName);
  const failed = newOffsetFetchResponseGroup({ groupId: 'g', errorCode: ErrorCode.NOT_COORDINATOR });
  assert.deepEqual(plan.finish(failed), failed);
});

test('OffsetFetch of all topics returns authorized topics only, and by ID existing topics only', () => {
  const group = newOffsetFetchRequestGroup({ groupId: 'g', topics: null });
  const all = fetched(['open', ZERO_UUID, 0], ['secret', ZERO_UUID, 0], ['gone', ZERO_UUID, 0]);
  const byName = planOffsetFetch(group, 8, view, allowed);
  assert.deepEqual(
    [byName.forward, byName.finish(all)],
    [group, fetched(['open', ZERO_UUID, 0], ['gone', ZERO_UUID, 0])],
  );
  assert.deepEqual(planOffsetFetch(group, 10, view, allowed).finish(all), fetched(['open', ids.open, 0]));
});

test('a topic that is listed 20,000 times takes linear time', () => {
  const times = 20_000;
  const many = <T>(topic: T): T[] => new Array<T>(times).fill(topic);
  const startedAt = process.cpuUsage();
  const commit = planOffsetCommit(
    commitOf(...many<['gone', string, number[]]>(['gone', ZERO_UUID, [0]])),
    9,
    view,
    allowed,
  );
  assert.equal(commit.finish(null).topics[0]?.partitions.length, times);

  const deleted = newOffsetDeleteRequestTopic({ name: 'gone', partitions: [newOffsetDeleteRequestPartition()] });
  const deletion = planOffsetDelete(newOffsetDeleteRequest({ groupId: 'g', topics: many(deleted) }), view, allowed);
  assert.equal(deletion.finish(newOffsetDeleteResponse()).topics[0]?.partitions.length, times);

  const inTransaction = newTxnOffsetCommitRequestTopic({
    name: 'gone',
    partitions: [newTxnOffsetCommitRequestPartition()],
  });
  const transactional = newTxnOffsetCommitRequest({ groupId: 'g', topics: many(inTransaction) });
  assert.equal(planTxnOffsetCommit(transactional, 5, view, allowed).finish(null).topics[0]?.partitions.length, times);

  const { user, system } = process.cpuUsage(startedAt);
  assert.ok(user + system < 2_000_000, `took ${(user + system) / 1000} ms`);
});
