import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Code } from '@connectrpc/connect';
import { silentLogger } from '@skarab/base';
import { HttpError } from '@skarab/http';
import { failureIn, toRpcError } from './rpc-error.ts';

function outcomeOf(status: number): unknown {
  const error = toRpcError(new HttpError(status, 'why'), silentLogger);
  return [error.code, failureIn(error)];
}

test('a request that is too large gets RESOURCE_EXHAUSTED, and must not be retried', () => {
  const failure = { code: 'RESOURCE_EXHAUSTED', retriable: false, message: 'why' };
  assert.deepEqual(outcomeOf(413), [Code.ResourceExhausted, failure]);
});

test('a request to which another node does not respond gets UNAVAILABLE, and may be retried', () => {
  assert.deepEqual(outcomeOf(504), [Code.Unavailable, { code: 'UNAVAILABLE', retriable: true, message: 'why' }]);
});
