import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { newWritableTxnMarker, newWriteTxnMarkersRequest, type WriteTxnMarkersResponse } from '@skarab/protocol';
import type { RequestContext } from '../dispatch/request-context.ts';
import { writeTxnMarkersHandler } from './27-write-txn-markers.ts';

test('writes one marker to a partition that the request names several times', async () => {
  const written: string[] = [];
  const handler = writeTxnMarkersHandler({
    write: async (_end, partitions) =>
      partitions.map(({ topic, partition }) => {
        written.push(`${topic}-${partition}`);
        return { topic, partition, errorCode: 0 };
      }),
  });

  const topics = [
    { name: 'a', partitionIndexes: [1, 0, 1] },
    { name: 'b', partitionIndexes: [0] },
    { name: 'a', partitionIndexes: [1] },
  ];
  const request = newWriteTxnMarkersRequest({ markers: [newWritableTxnMarker({ producerId: 5n, topics })] });
  const context = { clock: new ManualClock(0), logger: silentLogger, isAuthorizedForCluster: () => true };

  const response = (await handler.handle(context as unknown as RequestContext, request)) as WriteTxnMarkersResponse;
  assert.deepEqual(written, ['a-1', 'a-0', 'b-0']);
  assert.deepEqual(
    response.markers[0]?.topics.map(({ name, partitions }) => [name, partitions.map((one) => one.partitionIndex)]),
    [
      ['a', [1, 0]],
      ['b', [0]],
    ],
  );
});
