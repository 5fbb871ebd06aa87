import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '@skarab/base/testing';
import { ErrorCode, newSaslAuthenticateResponse, newSaslHandshakeResponse, saslHandshakeApi } from '@skarab/protocol';
import type { SaslClientExchange } from '@skarab/security';
import { SaslSession } from './sasl-session.ts';

const TIMEOUT_MS = 1000;

/** A session with a server that responds to each token with this error. */
function sessionOf(exchange: SaslClientExchange, errorCode: ErrorCode = ErrorCode.NONE) {
  const clock = new ManualClock(0);
  const send = async (api: object): Promise<never> =>
    (api === saslHandshakeApi
      ? newSaslHandshakeResponse()
      : newSaslAuthenticateResponse({ errorCode, errorMessage: 'wrong password' })) as never;
  const session = new SaslSession(
    { mechanism: 'X', begin: () => exchange },
    { host: 'host', port: 9092 },
    send,
    clock,
    TIMEOUT_MS,
  );
  return { clock, session };
}

test('fails after the timeout if the mechanism never responds', async () => {
  const { clock, session } = sessionOf({ respond: () => new Promise(() => {}) });
  const failed = assert.rejects(session.authenticate(), { code: 'TIMEOUT', retriable: true });
  clock.advance(TIMEOUT_MS);
  await failed;
  assert.equal(session.pending(), undefined);
});

test('notifies the mechanism when the server rejects its token', async () => {
  const errors: string[] = [];
  const exchange: SaslClientExchange = {
    respond: async () => Buffer.from('secret'),
    onFailed: ({ message }) => void errors.push(message),
  };
  const { session } = sessionOf(exchange, ErrorCode.SASL_AUTHENTICATION_FAILED);
  await assert.rejects(session.authenticate(), { code: 'AUTHENTICATION', message: 'wrong password' });
  assert.deepEqual(errors, ['wrong password']);
});
