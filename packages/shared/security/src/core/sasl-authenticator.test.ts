import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type Api,
  ApiKey,
  apiVersionsApi,
  decodeResponseFrame,
  ErrorCode,
  encodeRequestFrame,
  metadataApi,
  newApiVersionsRequest,
  newMetadataRequest,
  newSaslAuthenticateRequest,
  newSaslHandshakeRequest,
  type SaslAuthenticateResponse,
  type SaslHandshakeResponse,
  saslAuthenticateApi,
  saslHandshakeApi,
} from '@skarab/protocol';
import type { SaslMechanism, SaslResult } from '../sasl-mechanism.ts';
import { plainExchange } from './plain.ts';
import { type AuthenticationResult, SaslAuthenticator } from './sasl-authenticator.ts';

const plain = (maxReauthMs = 0): SaslMechanism => ({
  maxReauthMs,
  begin: () => plainExchange((user, password) => password === `${user}-secret`),
});

/** A mechanism with a single token, whose evaluation has this result. */
const scripted = (result: SaslResult): SaslMechanism => ({
  maxReauthMs: 0,
  begin: () => ({ evaluate: (_token, onEvaluated) => onEvaluated(result) }),
});

function authenticatorOf(mechanisms: Readonly<Record<string, SaslMechanism>>): SaslAuthenticator {
  return new SaslAuthenticator({
    mechanisms: new Map(Object.entries(mechanisms)),
    maxReceiveBytes: 1000,
    failureDelayMs: 100,
  });
}

/** Returns a request without its length. */
function frameOf<Request>(api: Api<Request, unknown>, requestApiVersion: number, request: NoInfer<Request>): Buffer {
  const header = { requestApiKey: api.key, requestApiVersion, correlationId: 7, clientId: 'test' };
  return Buffer.concat(encodeRequestFrame(header, api.encodeRequest, request) as Uint8Array[]).subarray(4);
}

const handshake = (mechanism: string, version = 1): Buffer =>
  frameOf(saslHandshakeApi, version, newSaslHandshakeRequest({ mechanism }));
const credentials = (user: string, password = `${user}-secret`): Buffer => Buffer.from(`\0${user}\0${password}`);
const token = (authBytes: Uint8Array): Buffer =>
  frameOf(saslAuthenticateApi, 2, newSaslAuthenticateRequest({ authBytes }));
const metadata = frameOf(metadataApi, 12, newMetadataRequest());
const apiVersions = frameOf(apiVersionsApi, 4, newApiVersionsRequest());

function authenticate(authenticator: SaslAuthenticator, frame: Buffer, nowMs = 0): AuthenticationResult {
  assert.equal(authenticator.admit(frame, nowMs), 'authenticate');
  let result: AuthenticationResult | undefined;
  authenticator.authenticate(frame, nowMs, (given) => {
    result = given;
  });
  assert.ok(result !== undefined);
  return result;
}

function decode<Response>({ response }: AuthenticationResult, api: Api<unknown, Response>, version: number): Response {
  const frame = Buffer.concat(response ?? []);
  assert.equal(frame.readInt32BE(), frame.length - 4);
  const { header, body } = decodeResponseFrame(frame.subarray(4), api.key, version);
  assert.equal(header.correlationId, 7);
  return api.decodeResponse(body, version);
}

const handshakeResponse = (result: AuthenticationResult): SaslHandshakeResponse => decode(result, saslHandshakeApi, 1);
const tokenResponse = (result: AuthenticationResult): SaslAuthenticateResponse =>
  decode(result, saslAuthenticateApi, 2);

function logIn(authenticator: SaslAuthenticator, user: string, nowMs = 0): SaslAuthenticateResponse {
  assert.equal(handshakeResponse(authenticate(authenticator, handshake('PLAIN'), nowMs)).errorCode, ErrorCode.NONE);
  return tokenResponse(authenticate(authenticator, token(credentials(user)), nowMs));
}

test('serves only ApiVersions until the client has authenticated', () => {
  const authenticator = authenticatorOf({ PLAIN: plain() });
  assert.equal(authenticator.admit(metadata, 0), 'unauthenticated');
  assert.equal(authenticator.admit(Buffer.of(0), 0), 'unauthenticated');
  // The response to version 99 lists the supported versions, after which the client repeats the request.
  assert.equal(authenticator.admit(Buffer.of(0, ApiKey.API_VERSIONS, 0, 99), 0), 'serve');
  assert.equal(authenticator.admit(apiVersions, 0), 'serve');
  assert.equal(authenticator.admit(apiVersions, 0), 'unauthenticated');
  assert.equal(authenticator.principal.name, 'ANONYMOUS');
  assert.equal(authenticator.maxFrameBytes, 1000);

  const response = logIn(authenticator, 'alice');
  assert.deepEqual([response.errorCode, response.sessionLifetimeMs], [ErrorCode.NONE, 0n]);
  assert.deepEqual(authenticator.principal, { type: 'User', name: 'alice' });
  assert.equal(authenticator.maxFrameBytes, Number.POSITIVE_INFINITY);
  for (const frame of [metadata, apiVersions, handshake('PLAIN')])
    assert.equal(authenticator.admit(frame, 1e9), 'serve');
});

test('accepts tokens without a request header after version 0 of SaslHandshake', () => {
  const authenticator = authenticatorOf({ PLAIN: plain() });
  authenticate(authenticator, handshake('PLAIN', 0));
  const { response, failure } = authenticate(authenticator, credentials('alice'));
  assert.deepEqual([Buffer.concat(response!).toString('hex'), failure], ['00000000', undefined]);
  assert.equal(authenticator.principal.name, 'alice');

  const other = authenticatorOf({ PLAIN: plain() });
  authenticate(other, handshake('PLAIN', 0));
  const rejected = authenticate(other, credentials('alice', 'wrong'));
  assert.deepEqual(rejected, { response: null, failure: 'Authentication failed: Invalid username or password' });
});

test('reports wrong credentials and closes the connection', () => {
  const authenticator = authenticatorOf({ PLAIN: plain(), OTHER: scripted({ state: 'failed' }) });
  authenticate(authenticator, handshake('PLAIN'));
  const result = authenticate(authenticator, token(credentials('alice', 'wrong')));
  const { errorCode, errorMessage } = tokenResponse(result);
  assert.equal(errorCode, ErrorCode.SASL_AUTHENTICATION_FAILED);
  assert.equal(errorMessage, 'Authentication failed: Invalid username or password');
  assert.equal(result.failure, errorMessage);
  assert.equal(authenticator.admit(token(credentials('alice')), 0), 'unauthenticated');

  const other = authenticatorOf({ OTHER: scripted({ state: 'failed' }) });
  authenticate(other, handshake('OTHER'));
  assert.equal(
    tokenResponse(authenticate(other, token(Buffer.of(1)))).errorMessage,
    'Authentication failed during authentication due to invalid credentials with SASL mechanism OTHER',
  );
});

test('lists the enabled mechanisms if the client requests another one', () => {
  const result = authenticate(authenticatorOf({ A: plain(), B: plain() }), handshake('PLAIN'));
  assert.deepEqual(handshakeResponse(result), {
    errorCode: ErrorCode.UNSUPPORTED_SASL_MECHANISM,
    mechanisms: ['A', 'B'],
  });
  assert.equal(result.failure, 'Unsupported SASL mechanism PLAIN');
});

test('closes the connection if the client sends another request instead of a token', () => {
  for (const frame of [metadata, apiVersions, handshake('PLAIN')]) {
    const authenticator = authenticatorOf({ PLAIN: plain() });
    authenticate(authenticator, handshake('PLAIN'));
    const { response, failure } = authenticate(authenticator, frame);
    assert.equal(response, null);
    assert.ok(failure !== undefined);
  }
});

test('serves a client after its session would have expired only if it has authenticated again before', () => {
  const authenticator = authenticatorOf({ PLAIN: plain(10_000) });
  assert.equal(logIn(authenticator, 'alice').sessionLifetimeMs, 10_000n);
  assert.equal(authenticator.admit(metadata, 10_000), 'serve');
  assert.equal(authenticator.admit(metadata, 10_001), 'expired');
  assert.equal(logIn(authenticator, 'alice', 9000).sessionLifetimeMs, 10_000n);
  assert.equal(authenticator.admit(metadata, 19_000), 'serve');
  // At most one handshake per second starts an authentication. Others are served like ordinary requests.
  assert.equal(authenticator.admit(handshake('PLAIN'), 9999), 'serve');
  assert.equal(authenticator.admit(handshake('PLAIN'), 10_000), 'authenticate');
  assert.equal(authenticator.admit(metadata, 19_001), 'expired');
});

test('credentials that expire limit the session', () => {
  const principal = { type: 'User', name: 'alice' };
  const result = { state: 'complete', token: Buffer.of(1, 2), principal, lifetimeMs: 499.7 } as const;
  const authenticator = authenticatorOf({ TOKEN: { ...scripted(result), maxReauthMs: 900 } });
  authenticate(authenticator, handshake('TOKEN'));
  const { authBytes, sessionLifetimeMs } = tokenResponse(authenticate(authenticator, token(Buffer.of(1))));
  assert.deepEqual([Buffer.from(authBytes), sessionLifetimeMs], [Buffer.of(1, 2), 500n]);
  assert.equal(authenticator.admit(metadata, 501), 'expired');
});

test('a client cannot change its principal or mechanism when it authenticates again', () => {
  const other = { state: 'complete', token: Buffer.of(), principal: { type: 'User', name: 'alice' } } as const;
  for (const [mechanism, user, message] of [
    ['PLAIN', 'bob', 'Cannot change principals during re-authentication from User.alice: User.bob'],
    [
      'OTHER',
      'alice',
      "SASL mechanism 'OTHER' requested by client is not supported for re-authentication of mechanism 'PLAIN'",
    ],
  ] as const) {
    const authenticator = authenticatorOf({ PLAIN: plain(10_000), OTHER: scripted(other) });
    logIn(authenticator, 'alice');
    authenticate(authenticator, handshake(mechanism), 5000);
    const { errorCode, errorMessage } = tokenResponse(authenticate(authenticator, token(credentials(user)), 5000));
    assert.deepEqual([errorCode, errorMessage], [ErrorCode.SASL_AUTHENTICATION_FAILED, message]);
    assert.equal(authenticator.principal.name, 'alice');
  }
});

test('supports mechanisms that need several tokens and evaluate them asynchronously', () => {
  const evaluations: ((result: SaslResult) => void)[] = [];
  const slow: SaslMechanism = {
    maxReauthMs: 0,
    begin: () => ({ evaluate: (_token, onEvaluated) => evaluations.push(onEvaluated) }),
  };
  const authenticator = authenticatorOf({ SLOW: slow });
  authenticate(authenticator, handshake('SLOW'));

  const results: AuthenticationResult[] = [];
  for (const result of [
    { state: 'challenge', token: Buffer.from('who?') },
    { state: 'complete', token: Buffer.of(), principal: { type: 'User', name: 'carol' } },
  ] as const) {
    assert.equal(authenticator.admit(token(Buffer.of(1)), 0), 'authenticate');
    authenticator.authenticate(token(Buffer.of(1)), 0, (given) => results.push(given));
    assert.equal(authenticator.principal.name, 'ANONYMOUS');
    evaluations.shift()!(result);
  }
  assert.equal(Buffer.from(tokenResponse(results[0]!).authBytes).toString(), 'who?');
  assert.equal(authenticator.principal.name, 'carol');
});

test('a session ends when its credentials are revoked', () => {
  let isRevoked = false;
  const principal = { type: 'User', name: 'alice' };
  const result = { state: 'complete', token: Buffer.of(), principal, isRevoked: () => isRevoked } as const;
  const authenticator = authenticatorOf({ PLAIN: scripted(result) });
  logIn(authenticator, 'alice');
  assert.equal(authenticator.admit(metadata, 1), 'serve');
  isRevoked = true;
  assert.equal(authenticator.admit(metadata, 1), 'revoked');
});

test('knows since when a re-authentication is unfinished', () => {
  const authenticator = authenticatorOf({ PLAIN: plain(10_000) });
  logIn(authenticator, 'alice');
  assert.equal(authenticator.isReauthenticatingSince(9000), false);
  authenticate(authenticator, handshake('PLAIN'), 5000);
  assert.deepEqual(
    [4000, 6000].map((ms) => authenticator.isReauthenticatingSince(ms)),
    [false, true],
  );
});
