import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TransportError } from '@skarab/base';
import type { NodeChannels } from '@skarab/connections';
import { ErrorCode, type ListOffsetsRequest, newListOffsetsPartitionResponse } from '@skarab/protocol';
import { ReplicaSet } from '../replica/replica-set.ts';
import { EndOffsets } from './end-offsets.ts';

/**
 * Broker 1 is the leader of partition 1, broker 2 of partitions 2 and 3. `resultFor` returns the result of broker 2;
 * undefined omits it.
 */
function fixture(resultFor: (partitionIndex: number) => { errorCode?: ErrorCode; offset?: bigint } | undefined) {
  const requests: ListOffsetsRequest[] = [];

  const send = async (_brokerId: number, _api: unknown, request: unknown): Promise<unknown> => {
    const { topics } = request as ListOffsetsRequest;
    requests.push(request as ListOffsetsRequest);
    return {
      topics: topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.flatMap(({ partitionIndex }) => {
          const fields = resultFor(partitionIndex);
          return fields === undefined ? [] : [newListOffsetsPartitionResponse({ partitionIndex, ...fields })];
        }),
      })),
    };
  };

  const leaders = [-1, 1, 2, 2];
  const endOffsets = new EndOffsets({
    nodeId: 1,
    replicas: new ReplicaSet(),
    peers: { send } as Pick<NodeChannels, 'send'>,
    leaderOf: ({ partition }) => leaders[partition],
  });
  return { requests, of: (partition: number) => endOffsets.of({ topic: 't', partition }) };
}

test('sends one request for all partitions with the same leader', async () => {
  const { requests, of } = fixture((index) =>
    index === 2 ? { offset: 7n } : { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER },
  );
  assert.deepEqual(await Promise.all([of(2), of(3)]), [{ offset: 7 }, { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }]);
  assert.equal(requests.length, 1);
});

test('returns an error code when an end offset is unavailable', async () => {
  const { of } = fixture(() => undefined);
  assert.deepEqual(await of(0), { errorCode: ErrorCode.LEADER_NOT_AVAILABLE });
  assert.deepEqual(await of(1), { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER });
  assert.deepEqual(await of(2), { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION });
  assert.deepEqual(await of(9), { errorCode: ErrorCode.LEADER_NOT_AVAILABLE });
  const failing = fixture(() => {
    throw new TransportError('TIMEOUT', 'it failed');
  });
  assert.deepEqual(await failing.of(2), { errorCode: ErrorCode.NETWORK_EXCEPTION });
});
