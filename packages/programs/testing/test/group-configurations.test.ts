/** The effects of broker configurations on groups, as clients see them. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import {
  ApiKey,
  ErrorCode,
  errorName,
  newConsumerGroupHeartbeatRequest,
  newFindCoordinatorRequest,
  newJoinGroupRequest,
  newJoinGroupRequestProtocol,
  newShareGroupDescribeRequest,
  newShareGroupHeartbeatRequest,
  newStreamsGroupDescribeRequest,
  newStreamsGroupHeartbeatRequest,
  newStreamsGroupHeartbeatRequestSubtopology,
  newStreamsGroupHeartbeatRequestTopology,
} from '@skarab/protocol';
import { startBroker, type TestBroker } from '@skarab/testing';
import { until } from '../../../../tests/harness/eventually.ts';
import { RawClient } from '../../../../tests/harness/raw-client/raw-client.ts';

interface Response {
  readonly errorCode: number;
  readonly heartbeatIntervalMs?: number;
}

const TRANSIENT: ReadonlySet<number> = new Set([
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
]);
const ANNA = 'anna-anna-anna-anna-an';
const BERT = 'bert-bert-bert-bert-be';

async function connect(t: TestContext, { port }: TestBroker) {
  const client = await RawClient.connect(port);
  t.after(() => client.close());
  await client.call(ApiKey.FIND_COORDINATOR, 6, newFindCoordinatorRequest({ coordinatorKeys: ['shared'] }));
  /** Repeats a request until the coordinator has started. */
  const call = <R extends Response>(apiKey: number, version: number, request: object): Promise<R> =>
    until(async () => {
      const response = await client.call<R>(apiKey, version, request);
      return !TRANSIENT.has(response.errorCode) && response;
    });
  return { client, call };
}

const shareHeartbeat = (memberId: string) =>
  newShareGroupHeartbeatRequest({ groupId: 'shared', memberId, subscribedTopicNames: ['orders'] });

const streamsHeartbeat = newStreamsGroupHeartbeatRequest({
  groupId: 'streams',
  memberId: ANNA,
  rebalanceTimeoutMs: 60_000,
  processId: 'process',
  topology: newStreamsGroupHeartbeatRequestTopology({
    subtopologies: [newStreamsGroupHeartbeatRequestSubtopology({ subtopologyId: '0', sourceTopics: ['orders'] })],
  }),
  activeTasks: [],
  standbyTasks: [],
  warmupTasks: [],
});

test('members get the configured heartbeat intervals, and limits apply', async (t) => {
  await using broker = await startBroker({
    topics: ['orders'],
    config: {
      'group.share.heartbeat.interval.ms': 6000,
      'group.share.max.size': 1,
      'group.streams.heartbeat.interval.ms': 7000,
      'group.min.session.timeout.ms': 7000,
      'group.max.session.timeout.ms': 8000,
      'group.coordinator.rebalance.protocols': 'classic,streams',
    },
  });

  const { call } = await connect(t, broker);
  const anna = await call(ApiKey.SHARE_GROUP_HEARTBEAT, 1, shareHeartbeat(ANNA));
  assert.deepEqual([anna.errorCode, anna.heartbeatIntervalMs], [0, 6000]);

  const bert = await call(ApiKey.SHARE_GROUP_HEARTBEAT, 1, shareHeartbeat(BERT));
  assert.equal(errorName(bert.errorCode), 'GROUP_MAX_SIZE_REACHED');

  const streams = await call(ApiKey.STREAMS_GROUP_HEARTBEAT, 0, streamsHeartbeat);
  assert.deepEqual([streams.errorCode, streams.heartbeatIntervalMs], [0, 7000]);
  for (const sessionTimeoutMs of [6900, 8100]) {
    const protocols = [newJoinGroupRequestProtocol({ name: 'range' })];
    const join = newJoinGroupRequest({ groupId: 'classic', sessionTimeoutMs, protocolType: 'consumer', protocols });
    assert.equal(errorName((await call(ApiKey.JOIN_GROUP, 9, join)).errorCode), 'INVALID_SESSION_TIMEOUT');
  }

  const heartbeat = newConsumerGroupHeartbeatRequest({ groupId: 'consumers', memberId: ANNA });
  const consumer = await call(ApiKey.CONSUMER_GROUP_HEARTBEAT, 1, heartbeat);
  assert.equal(errorName(consumer.errorCode), 'UNSUPPORTED_VERSION');
});

test('members are removed after the configured session timeouts', async (t) => {
  await using broker = await startBroker({
    topics: ['orders'],
    config: { 'group.share.session.timeout.ms': 50_000, 'group.streams.session.timeout.ms': 55_000 },
  });
  const lost = await connect(t, broker);
  await lost.call(ApiKey.SHARE_GROUP_HEARTBEAT, 1, shareHeartbeat(ANNA));
  await lost.call(ApiKey.STREAMS_GROUP_HEARTBEAT, 0, streamsHeartbeat);
  lost.client.close();
  const { client } = await connect(t, broker);

  const members = async (): Promise<number[]> => {
    const requests = [
      [ApiKey.SHARE_GROUP_DESCRIBE, 1, newShareGroupDescribeRequest({ groupIds: ['shared'] })],
      [ApiKey.STREAMS_GROUP_DESCRIBE, 0, newStreamsGroupDescribeRequest({ groupIds: ['streams'] })],
    ] as const;
    return Promise.all(
      requests.map(async ([apiKey, version, request]) => {
        const { groups } = await client.call<{ groups: { members: unknown[] }[] }>(apiKey, version, request);
        return groups[0]!.members.length;
      }),
    );
  };

  const counts: number[][] = [];
  for (const duration of ['48s', '4s', '5s'] as const) {
    await broker.clock.advance(duration);
    counts.push(await members());
  }

  assert.deepEqual(counts, [
    [1, 1],
    [0, 1],
    [0, 0],
  ]);
});
