import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger, TransportError } from '@skarab/base';
import type { NodeChannels } from '@skarab/connections';
import type { TopicPartition, TransactionEnd } from '@skarab/coordinator';
import { ErrorCode, errorName, type WriteTxnMarkersRequest, type WriteTxnMarkersResponse } from '@skarab/protocol';
import type { Partition } from '../replica/partition.ts';
import { ReplicaSet } from '../replica/replica-set.ts';
import { MarkerSender } from './marker-sender.ts';
import { remoteMarkers } from './remote-markers.ts';

const END: TransactionEnd = {
  producerId: 1,
  producerEpoch: 3,
  coordinatorEpoch: 5,
  isCommit: true,
  transactionVersion: 2,
};
const at = (topic: string, partition: number): TopicPartition => ({ topic, partition });

/** Peers whose responses `respond` returns. */
function peersOf(respond: (brokerId: number, request: WriteTxnMarkersRequest) => WriteTxnMarkersResponse) {
  const send = async (brokerId: number, _api: unknown, request: unknown): Promise<unknown> =>
    respond(brokerId, request as WriteTxnMarkersRequest);
  return { send } as Pick<NodeChannels, 'send'>;
}

/** The response with the same error code for all partitions. */
function responseTo({ markers }: WriteTxnMarkersRequest, errorCode: ErrorCode): WriteTxnMarkersResponse {
  return {
    markers: markers.map(({ producerId, topics }) => ({
      producerId,
      topics: topics.map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, errorCode })),
      })),
    })),
  };
}

test('sends markers to partition leaders, retries without a leader and skips deleted partitions', async () => {
  const replicas = new ReplicaSet();
  const addReplica = (index: number, isLeader: boolean): void =>
    replicas.put({ topic: 't', index, isLeader } as Partition);
  addReplica(0, true);
  addReplica(1, false);
  addReplica(4, false);
  const written: string[] = [];

  const sender = new MarkerSender({
    nodeId: 1,
    replicas,
    local: {
      write: async (_end, partitions) => {
        written.push(...partitions.map(({ topic, partition }) => `1: ${topic}-${partition}`));
        return partitions.map((to) => ({ ...to, errorCode: ErrorCode.KAFKA_STORAGE_ERROR }));
      },
    },
    remote: async (brokerId, _end, partitions) => {
      written.push(...partitions.map(({ topic, partition }) => `${brokerId}: ${topic}-${partition}`));
      return partitions.map((to) => ({ ...to, errorCode: ErrorCode.NOT_ENOUGH_REPLICAS }));
    },
    // Partition 2 has no leader and partition 3 does not exist. Broker 1 was elected for partition 4, but its replica
    // has not applied that yet.
    leaderOf: ({ topic, partition }) => (topic === 't' ? [1, 2, -1, undefined, 1][partition] : undefined),
  });

  const results = await sender.write(END, [at('t', 0), at('t', 1), at('t', 2), at('t', 3), at('t', 4), at('gone', 0)]);
  assert.deepEqual(written, ['1: t-0', '2: t-1']);
  assert.deepEqual(
    results.map(({ topic, partition, errorCode }) => `${topic}-${partition} ${errorName(errorCode)}`).sort(),
    [
      'gone-0 NONE',
      't-0 KAFKA_STORAGE_ERROR',
      't-1 NOT_ENOUGH_REPLICAS',
      't-2 NOT_LEADER_OR_FOLLOWER',
      't-3 NONE',
      't-4 NOT_LEADER_OR_FOLLOWER',
    ],
  );
});

test('batches the markers of several transactions and returns the results of each', async () => {
  const requests: WriteTxnMarkersRequest[] = [];
  const write = remoteMarkers(
    peersOf((_brokerId, request) => {
      requests.push(request);
      const response = responseTo(request, ErrorCode.NONE);
      response.markers[0]!.topics[0]!.partitions[1]!.errorCode = ErrorCode.NOT_LEADER_OR_FOLLOWER;
      return response;
    }),
    silentLogger,
  );

  const [first, second] = await Promise.all([
    write(2, END, [at('a', 0), at('b', 0), at('a', 1)]),
    write(2, { ...END, producerId: 2, isCommit: false }, [at('a', 0)]),
  ]);
  assert.equal(requests.length, 1);

  assert.deepEqual(requests[0]!.markers[0], {
    producerId: 1n,
    producerEpoch: 3,
    coordinatorEpoch: 5,
    transactionResult: true,
    transactionVersion: 2,
    topics: [
      { name: 'a', partitionIndexes: [0, 1] },
      { name: 'b', partitionIndexes: [0] },
    ],
  });

  assert.deepEqual(
    first!.map(({ errorCode }) => errorCode),
    [ErrorCode.NONE, ErrorCode.NONE, ErrorCode.NOT_LEADER_OR_FOLLOWER],
  );
  assert.deepEqual(
    second!.map(({ errorCode }) => errorCode),
    [ErrorCode.NONE],
  );
});

test('returns NETWORK_EXCEPTION for a failed request and for partitions missing in the response', async () => {
  const failing = remoteMarkers(
    peersOf(() => {
      throw new TransportError('REFUSED', 'connection refused');
    }),
    silentLogger,
  );
  const incomplete = remoteMarkers(
    peersOf(() => ({ markers: [] })),
    silentLogger,
  );
  for (const write of [failing, incomplete])
    assert.deepEqual(await write(2, END, [at('a', 0)]), [{ ...at('a', 0), errorCode: ErrorCode.NETWORK_EXCEPTION }]);
});
