/** Which failures of the leader a worker retries. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConnectError } from '../src/core/connect-error.ts';
import { LeaderRequests } from '../src/herder/leader-requests.ts';

function sendFailingWith(error: Error): Promise<void> {
  const membership = { isLeader: false, isSessioned: false, leaderUrl: 'http://leader/', heartbeatNow() {} };
  const dependencies = { membership, stores: { config: {} }, settings: {} };
  return new LeaderRequests(dependencies as never, {} as never, () => Promise.reject(error)).send('tasks', 'orders');
}

test('a request that the leader rejects as invalid or too large is not retried', async () => {
  for (const status of [400, 413])
    await assert.rejects(sendFailingWith(new ConnectError(status, 'invalid')), { status, retriable: false });
});

test('every other failure of the leader is retried, and keeps its message', async () => {
  for (const error of [new Error('closed'), ...[403, 409, 500].map((status) => new ConnectError(status, 'closed'))])
    await assert.rejects(sendFailingWith(error), { message: 'closed', retriable: true });
});
