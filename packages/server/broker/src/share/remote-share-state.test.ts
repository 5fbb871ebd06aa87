import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger, TransportError } from '@skarab/base';
import type { NodeChannels } from '@skarab/connections';
import {
  ErrorCode,
  newWriteShareGroupStateResponse,
  newWriteShareGroupStateResponsePartitionResult,
  type WriteShareGroupStateRequest,
  type WriteShareGroupStateResponse,
} from '@skarab/protocol';
import { remoteShareState } from './remote-share-state.ts';

/** `respond` returns the responses of broker 2. */
function fixture(respond: (request: WriteShareGroupStateRequest) => WriteShareGroupStateResponse) {
  const requests: WriteShareGroupStateRequest[] = [];
  const send = async (_brokerId: number, _api: unknown, request: unknown): Promise<unknown> => {
    requests.push(request as WriteShareGroupStateRequest);
    return respond(request as WriteShareGroupStateRequest);
  };
  const request = remoteShareState({ send } as Pick<NodeChannels, 'send'>, silentLogger);
  const write = (groupId: string, topicId: string, partition: number): Promise<ErrorCode> =>
    request(2, 'write', { groupId, topicId }, stateOf(partition)).then(({ errorCode }) => errorCode);
  return { requests, write };
}

const stateOf = (partition: number) => ({
  partition,
  stateEpoch: 1,
  leaderEpoch: 3,
  startOffset: BigInt(partition),
  deliveryCompleteCount: 0,
  stateBatches: [],
});

/** Responds with the partition index as the error code of each partition. */
const indexAsError = ({ topics }: WriteShareGroupStateRequest): WriteShareGroupStateResponse =>
  newWriteShareGroupStateResponse({
    results: topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partition }) =>
        newWriteShareGroupStateResponsePartitionResult({ partition, errorCode: partition as ErrorCode }),
      ),
    })),
  });

test('batches concurrent writes into one request per group and returns the result of each', async () => {
  const { requests, write } = fixture(indexAsError);
  const errorCodes = await Promise.all([
    write('g', 'a', 1),
    write('h', 'a', 2),
    write('g', 'b', 3),
    write('g', 'a', 4),
    write('g', 'a', 4),
  ]);
  assert.deepEqual(errorCodes, [1, 2, 3, 4, 4]);

  const written = requests.map(({ groupId, topics }) => [
    groupId,
    ...topics.map(({ topicId, partitions }) => [topicId, ...partitions.map(({ partition }) => partition)]),
  ]);
  // The second write to a partition waits for the first.
  assert.deepEqual(written, [
    ['g', ['a', 1, 4], ['b', 3]],
    ['h', ['a', 2]],
    ['g', ['a', 4]],
  ]);
});

test('returns NETWORK_EXCEPTION for a failed request and for a partition missing in the response', async () => {
  const failing = fixture(() => {
    throw new TransportError('TIMEOUT', 'it failed');
  });
  assert.equal(await failing.write('g', 'a', 1), ErrorCode.NETWORK_EXCEPTION);
  const incomplete = fixture(() => newWriteShareGroupStateResponse());
  assert.equal(await incomplete.write('g', 'a', 1), ErrorCode.NETWORK_EXCEPTION);
});
