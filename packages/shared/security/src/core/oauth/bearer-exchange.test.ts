import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bearerClient } from '../../host/oauth/bearer-client.ts';
import type { SaslExchange, SaslResult } from '../../sasl-mechanism.ts';
import { bearerExchange } from './bearer-exchange.ts';
import { checkUnsecuredToken, newUnsecuredToken } from './unsecured-token.ts';

const NOW_MS = 1_700_000_000_000;
const login = new Map([
  ['unsecuredLoginStringClaim_sub', 'alice'],
  ['unsecuredLoginListClaim_scope', ',a,b'],
]);

function server(options: ReadonlyMap<string, string> = new Map()): SaslExchange {
  return bearerExchange(
    (token, onChecked) => onChecked(checkUnsecuredToken(token, options, NOW_MS)),
    () => NOW_MS,
  );
}

function evaluate(exchange: SaslExchange, token: Uint8Array): SaslResult {
  let result: SaslResult | undefined;
  exchange.evaluate(token, (given) => {
    result = given;
  });
  return result!;
}

test('a client authenticates as the principal of its token until that expires', async () => {
  const client = bearerClient(async () => newUnsecuredToken(login, NOW_MS)!, new Map([['traceId', '1']])).begin(
    'localhost',
  );
  const first = await client.respond(Buffer.alloc(0));
  const result = evaluate(server(), first!);
  assert.deepEqual(result, {
    state: 'complete',
    token: Buffer.alloc(0),
    principal: { type: 'User', name: 'alice' },
    lifetimeMs: 3_600_000,
  });
  assert.equal(await client.respond(Buffer.alloc(0)), undefined);
});

test('a rejected client confirms the reason, and then gets it as the error', async () => {
  const exchange = server(new Map([['unsecuredValidatorRequiredScope', 'a c']]));
  const client = bearerClient(async () => newUnsecuredToken(login, NOW_MS)!).begin('localhost');
  const reason = '{"status":"insufficient_scope", "scope":"[a, c]"}';
  const challenge = evaluate(exchange, (await client.respond(Buffer.alloc(0)))!);
  assert.equal(challenge.state === 'challenge' && String(challenge.token), reason);
  const confirmation = await client.respond(Buffer.from(reason));
  assert.deepEqual(evaluate(exchange, confirmation!), { state: 'failed', message: reason });
});

const token = newUnsecuredToken(login, NOW_MS)!;

test('a rejected client cannot try another token in the same exchange', () => {
  const exchange = server();
  const attempt = (given: string) => evaluate(exchange, Buffer.from(`n,,\x01auth=Bearer ${given}\x01\x01`));
  assert.equal(attempt('guess').state, 'challenge');
  assert.deepEqual(attempt(token), { state: 'failed', message: '{"status":"invalid_token"}' });
});

for (const message of ['', `n,,auth=Bearer ${token}`, 'n,,\x01host=x\x01\x01', `n,,\x01auth=Basic ${token}\x01\x01`]) {
  test(`rejects the message ${JSON.stringify(message.slice(0, 20))}`, () =>
    assert.deepEqual(evaluate(server(), Buffer.from(message)), { state: 'failed' }));
}

test('rejects the authorization ID of another user', () => {
  const result = evaluate(server(), Buffer.from(`n,a=bob,\x01auth=Bearer ${token}\x01\x01`));
  assert.match((result.state === 'failed' && result.message) || '', /authorization id \(bob\) that is different/);
});

test('rejects unsecured tokens that are expired, not issued yet, signed or without a principal', () => {
  const encode = (part: object): string => Buffer.from(JSON.stringify(part)).toString('base64url');
  const exp = NOW_MS / 1000 + 10;
  const isValid = (claims: object, end = '', alg = 'none') =>
    'user' in checkUnsecuredToken(`${encode({ alg })}.${encode(claims)}.${end}`, new Map(), NOW_MS);
  assert.equal(isValid({ sub: 'a', exp }), true);
  for (const claims of [
    { sub: 'a' },
    { exp },
    { sub: '', exp },
    { sub: 'a', exp: exp - 10 },
    { sub: 'a', exp, iat: exp - 1 },
  ])
    assert.equal(isValid(claims), false, JSON.stringify(claims));
  assert.equal(isValid({ sub: 'a', exp }, 'c2ln'), false);
  assert.equal(isValid({ sub: 'a', exp }, '', 'HS256'), false);
});
