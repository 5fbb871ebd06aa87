import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom, ZERO_UUID } from '@skarab/base';
import type { ReadResult } from '@skarab/log';
import {
  ErrorCode,
  type FetchRequest,
  newFetchRequest,
  newFetchRequestFetchPartition,
  newFetchRequestFetchTopic,
  newFetchRequestForgottenTopic,
} from '@skarab/protocol';
import { failedRead, type PartitionReadResult } from '../replica/partition-read.ts';
import { resolveFetchContext } from './fetch-context.ts';
import { FetchSessionCache } from './fetch-session-cache.ts';

const VERSION = 12;

function request(
  sessionId: number,
  sessionEpoch: number,
  partitions: readonly number[],
  forgotten: readonly number[] = [],
): FetchRequest {
  return newFetchRequest({
    replicaId: -1,
    sessionId,
    sessionEpoch,
    topics: [
      newFetchRequestFetchTopic({
        topic: 'a',
        partitions: partitions.map((partition) => newFetchRequestFetchPartition({ partition, partitionMaxBytes: 100 })),
      }),
    ],
    forgottenTopicsData: [newFetchRequestForgottenTopic({ topic: 'a', partitions: [...forgotten] })],
  });
}

function cache(slots = 10): FetchSessionCache {
  return new FetchSessionCache(slots, seededRandom(1));
}

function resolve(sessions: FetchSessionCache, message: FetchRequest, nowMs = 0) {
  const resolved = resolveFetchContext(message, VERSION, sessions, () => null, nowMs);
  assert.ok('context' in resolved, `error ${JSON.stringify(resolved)}`);
  const partitions = resolved.context.partitionsToRead([]);
  const conclude = (results: readonly PartitionReadResult[]) => {
    const reads = results.map((result, index) => ({ requested: partitions[index]!, result }));
    const { sessionId, included } = resolved.context.conclude(reads);
    return { sessionId, included: reads.map((read) => included.includes(read)) };
  };
  return { order: partitions.map(({ partition }) => partition), conclude };
}

function outcome(highWatermark: number, recordsBytes = 0, errorCode: ErrorCode = ErrorCode.NONE): PartitionReadResult {
  const read = { records: new Uint8Array(recordsBytes) } as unknown as ReadResult;
  return { ...failedRead(errorCode), highWatermark, logStartOffset: 0, read };
}

test('returns only changed partitions in a session, and serves partitions that had data last', () => {
  const sessions = cache();
  const { sessionId, included } = resolve(sessions, request(0, 0, [0, 1, 2])).conclude([
    outcome(5),
    outcome(5, 50),
    outcome(5),
  ]);
  assert.notEqual(sessionId, 0);
  assert.deepEqual(included, [true, true, true]);

  const second = resolve(sessions, request(sessionId, 1, []));
  assert.deepEqual(second.order, [0, 2, 1]);
  assert.deepEqual(second.conclude([outcome(5), outcome(6), outcome(5, 10)]), {
    sessionId,
    included: [false, true, true],
  });

  const third = resolve(sessions, request(sessionId, 2, [3], [0]));
  assert.deepEqual(third.order, [2, 1, 3]);
  assert.deepEqual(third.conclude([outcome(6), outcome(5), outcome(-1, 0, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)]), {
    sessionId,
    included: [false, false, true],
  });
});

test('rejects unknown sessions, wrong epochs and a change to topic IDs', () => {
  const sessions = cache();
  assert.deepEqual(
    resolveFetchContext(request(7, 1, []), VERSION, sessions, () => null, 0),
    {
      errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
    },
  );

  const { sessionId } = resolve(sessions, request(0, 0, [0])).conclude([outcome(0)]);
  assert.deepEqual(
    resolveFetchContext(request(sessionId, 5, []), VERSION, sessions, () => null, 0),
    {
      errorCode: ErrorCode.INVALID_FETCH_SESSION_EPOCH,
    },
  );

  assert.deepEqual(
    resolveFetchContext(request(sessionId, 1, []), 13, sessions, () => ZERO_UUID, 0),
    {
      errorCode: ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR,
    },
  );
});

test('ends a session on the final epoch, or when it has no partitions left', () => {
  const sessions = cache();
  const { sessionId } = resolve(sessions, request(0, 0, [0])).conclude([outcome(0)]);
  assert.equal(resolve(sessions, request(sessionId, 1, [], [0])).conclude([]).sessionId, 0);
  assert.equal(sessions.size, 0);
  const other = resolve(sessions, request(0, 0, [0])).conclude([outcome(0)]);
  assert.deepEqual(resolve(sessions, request(other.sessionId, -1, [0])).conclude([outcome(0)]), {
    sessionId: 0,
    included: [true],
  });
  assert.equal(sessions.size, 0);
});

test('creates no session in a full cache until an old one can be evicted', () => {
  const sessions = cache(1);
  const first = resolve(sessions, request(0, 0, [0]), 0).conclude([outcome(0)]);
  assert.notEqual(first.sessionId, 0);
  assert.equal(resolve(sessions, request(0, 0, [0, 1]), 1000).conclude([outcome(0), outcome(0)]).sessionId, 0);
  const later = resolve(sessions, request(0, 0, [0, 1]), 130_000).conclude([outcome(0), outcome(0)]);
  assert.notEqual(later.sessionId, 0);
  assert.equal(sessions.evictions, 1);
  assert.equal(sessions.get(first.sessionId), undefined);
});

test('repeats the high watermark after a diverging epoch, since a truncating follower ignores it', () => {
  const sessions = cache();
  const { sessionId } = resolve(sessions, request(0, 0, [0])).conclude([
    { ...outcome(5), diverging: { epoch: 0, endOffset: 0 } },
  ]);
  assert.deepEqual(resolve(sessions, request(sessionId, 1, [])).conclude([outcome(5)]).included, [true]);
  assert.deepEqual(resolve(sessions, request(sessionId, 2, [])).conclude([outcome(5)]).included, [false]);
});
