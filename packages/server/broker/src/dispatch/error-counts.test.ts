import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type AnyApi, ErrorCode, fetchApi, newFetchResponse, newFetchResponsePartitionData } from '@skarab/protocol';
import { Counter } from '@skarab/telemetry';
import { ErrorCounts } from './error-counts.ts';

test('counts the error codes of a response and of its partitions', () => {
  const counters = new Map<number, Counter>();
  const counts = new ErrorCounts((errorCode) => {
    const counter = new Counter();
    counters.set(errorCode, counter);
    return counter;
  });
  const partitions = [ErrorCode.NONE, ErrorCode.OFFSET_OUT_OF_RANGE, ErrorCode.OFFSET_OUT_OF_RANGE].map((errorCode) =>
    newFetchResponsePartitionData({ errorCode }),
  );

  const response = newFetchResponse({ responses: [{ topic: 'a', topicId: '', partitions }] });
  counts.add(fetchApi as unknown as AnyApi, response);
  assert.deepEqual(
    [...counters].map(([errorCode, { value }]) => [errorCode, value]),
    [
      [ErrorCode.NONE, 2],
      [ErrorCode.OFFSET_OUT_OF_RANGE, 2],
    ],
  );
});
