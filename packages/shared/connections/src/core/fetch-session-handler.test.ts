import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode } from '@skarab/protocol';
import { type FetchPosition, FetchSessionHandler, type SessionRequest } from './fetch-session-handler.ts';

/** The offsets by partition. Undefined removes a partition. */
function changes(...offsets: (number | undefined)[]): Map<string, FetchPosition | undefined> {
  const positions = new Map<string, FetchPosition | undefined>();
  for (const [partition, fetchOffset] of offsets.entries()) {
    if (fetchOffset === undefined) {
      positions.set(String(partition), undefined);
      continue;
    }
    const where = { topicId: 'A', partition, fetchOffset };
    positions.set(String(partition), {
      ...where,
      logStartOffset: 0,
      maxBytes: 100,
      currentLeaderEpoch: 1,
      lastFetchedEpoch: 1,
    });
  }
  return positions;
}

function summaryOf(request: SessionRequest | undefined) {
  if (request === undefined) return undefined;
  return {
    session: [request.sessionId, request.sessionEpoch],
    fetched: request.topics.flatMap(({ partitions }) => partitions.map((p) => [p.partition, Number(p.fetchOffset)])),
    forgotten: request.forgottenTopicsData.flatMap(({ partitions }) => partitions),
  };
}

test('the first request is full, later ones hold only changed partitions', () => {
  const handler = new FetchSessionHandler();
  assert.deepEqual(summaryOf(handler.next(changes(5, 7))), {
    session: [0, 0],
    fetched: [
      [0, 5],
      [1, 7],
    ],
    forgotten: [],
  });
  assert.equal(handler.onResponse(ErrorCode.NONE, 99), true);
  assert.deepEqual(summaryOf(handler.next(changes(5, 8))), { session: [99, 1], fetched: [[1, 8]], forgotten: [] });

  handler.onResponse(ErrorCode.NONE, 99);
  assert.deepEqual(summaryOf(handler.next(changes(5, undefined, 3))), {
    session: [99, 2],
    fetched: [[2, 3]],
    forgotten: [1],
  });

  handler.onResponse(ErrorCode.NONE, 99);
  assert.deepEqual(summaryOf(handler.next(changes())), { session: [99, 3], fetched: [], forgotten: [] });
});

test('returns no request when there is nothing to fetch and nothing to forget', () => {
  const handler = new FetchSessionHandler();
  assert.equal(handler.next(changes()), undefined);
  handler.next(changes(1));
  handler.onResponse(ErrorCode.NONE, 9);
  assert.deepEqual(summaryOf(handler.next(changes(undefined))), { session: [9, 1], fetched: [], forgotten: [0] });
  handler.onResponse(ErrorCode.NONE, 9);
  assert.equal(handler.next(changes()), undefined);
});

test('sends a full request after a failure or a session error', () => {
  const handler = new FetchSessionHandler();
  handler.next(changes(1));
  handler.onResponse(ErrorCode.NONE, 9);
  handler.next(changes(1));
  handler.onFailure();
  assert.deepEqual(summaryOf(handler.next(changes(1)))?.session, [9, 0]);
  handler.onResponse(ErrorCode.NONE, 10);
  handler.next(changes(1));
  assert.equal(handler.onResponse(ErrorCode.FETCH_SESSION_ID_NOT_FOUND, 0), false);
  assert.deepEqual(summaryOf(handler.next(changes())), { session: [0, 0], fetched: [[0, 1]], forgotten: [] });
  handler.onResponse(ErrorCode.NONE, 0);
  assert.deepEqual(
    summaryOf(handler.next(changes(1)))?.session,
    [0, 0],
    'requests stay full when the broker has no free session slot',
  );
});
