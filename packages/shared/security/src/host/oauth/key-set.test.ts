import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { silentLogger, systemClock } from '@skarab/base';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import type { BearerRejection, BearerToken } from '../../core/oauth/bearer-exchange.ts';
import { KeySet } from './key-set.ts';
import { type SignedTokenOptions, signedTokenCheck } from './signed-token-check.ts';

/** A provider that writes its keys to a file. */
class Provider {
  readonly file: string;
  #sign: (claims: object) => Promise<string> = () => Promise.reject(new Error('no key'));

  constructor(t: TestContext) {
    const directory = mkdtempSync(join(tmpdir(), 'jwks-'));
    t.after(() => rmSync(directory, { recursive: true }));
    this.file = join(directory, 'jwks.json');
  }

  async rotate(kid: string): Promise<void> {
    const { privateKey, publicKey } = await generateKeyPair('ES256');
    writeFileSync(this.file, JSON.stringify({ keys: [{ ...(await exportJWK(publicKey)), kid, alg: 'ES256' }] }));
    this.#sign = (claims) =>
      new SignJWT({ ...claims }).setProtectedHeader({ alg: 'ES256', kid }).setIssuedAt().sign(privateKey);
  }

  token(claims: object): Promise<string> {
    return this.#sign({ sub: 'alice', exp: Math.floor(Date.now() / 1000) + 60, ...claims });
  }
}

function checkOf(provider: Provider, refreshMs: number, options: Partial<SignedTokenOptions> = {}) {
  const url = pathToFileURL(provider.file);
  const retry = { initialMs: 0, maxMs: 0 };
  const keys = new KeySet({ url, fetch, refreshMs, retry, clock: systemClock, logger: silentLogger });
  const check = signedTokenCheck({
    findKey: keys.find,
    isPublished: (key) => keys.isPublished(key),
    audiences: [],
    issuer: null,
    clockSkewSeconds: 30,
    scopeClaim: 'scope',
    userClaim: 'sub',
    nowMs: systemClock.nowMs,
    logger: silentLogger,
    ...options,
  });
  return (token: string): Promise<BearerToken | BearerRejection> => new Promise((resolve) => check(token, resolve));
}

test('finds a new key as soon as a token names it, and keeps its keys while none can be loaded', async (t) => {
  const provider = new Provider(t);
  await provider.rotate('first');
  const check = checkOf(provider, 0);
  const token = await provider.token({});
  assert.equal('user' in (await check(token)), true);
  await provider.rotate('second');
  assert.equal('user' in (await check(await provider.token({}))), true);
  const valid = await provider.token({});
  rmSync(provider.file);
  for (let i = 0; i < 3; i++) assert.equal('user' in (await check(valid)), true);
});

test('checks the audience, the issuer and the claims of a signed token', async (t) => {
  const provider = new Provider(t);
  await provider.rotate('key');
  const strict = checkOf(provider, 60_000, { audiences: ['a', 'b'], issuer: 'i', userClaim: 'name' });
  const claims = { aud: ['b', 'c'], iss: 'i', name: 'bob' };
  assert.equal(((await strict(await provider.token(claims))) as BearerToken).user, 'bob');

  for (const change of [
    { aud: 'c' },
    { iss: 'j' },
    { name: ' ' },
    { name: undefined },
    { exp: 1 },
    { scope: ['x', 'x'] },
  ])
    assert.deepEqual(await strict(await provider.token({ ...claims, ...change })), { status: 'invalid_token' });

  // The operator has waived both checks, which in Kafka 4.4 allows any value.
  const lenient = checkOf(provider, 60_000);
  assert.equal('user' in (await lenient(await provider.token({ iss: 'any' }))), true);
  assert.equal('user' in (await lenient(await provider.token({ aud: 'any' }))), true);

  const byEmail = checkOf(provider, 60_000, { userClaim: 'email' });
  for (const email_verified of [true, false])
    assert.equal('user' in (await byEmail(await provider.token({ email: 'a@b', email_verified }))), email_verified);
});

test('rejects a token without a signature, or with that of another key (CVE-2026-33557)', async (t) => {
  const [provider, forger] = [new Provider(t), new Provider(t)];
  await Promise.all([provider.rotate('key'), forger.rotate('key')]);
  const check = checkOf(provider, 60_000);
  const valid = await provider.token({});
  assert.equal('user' in (await check(valid)), true);
  const unsigned = `${Buffer.from('{"alg":"none","kid":"key"}').toString('base64url')}.${valid.split('.')[1]}.`;
  for (const token of [unsigned, await forger.token({})])
    assert.deepEqual(await check(token), { status: 'invalid_token' });
});

test('logs rejected tokens at most every ten seconds, and little of what they contain', async (t) => {
  const lines: object[] = [];
  const logger = { ...silentLogger, warn: (fields: object) => void lines.push(fields) };
  let nowMs = 0;
  const check = checkOf(new Provider(t), 60_000, { logger, nowMs: () => nowMs });
  const header = { alg: 'ES256', crit: [`\nforged line${'x'.repeat(100_000)}`] };
  const token = `${Buffer.from(JSON.stringify(header)).toString('base64url')}.e30.c2ln`;
  for (nowMs of [0, 1, 9_999, 10_000]) assert.deepEqual(await check(token), { status: 'invalid_token' });
  assert.deepEqual(
    lines.map((fields) => ({ ...fields, reason: undefined })),
    [1, 3].map((tokens) => ({ tokens, reason: undefined })),
  );
  assert.ok(JSON.stringify(lines).length < 1000);
});

test('a withdrawn key is rejected by the first authentication after the refresh interval, and revokes its tokens', async (t) => {
  const provider = new Provider(t);
  await provider.rotate('key');
  const check = checkOf(provider, 0);
  const token = await provider.token({});
  const { isRevoked } = (await check(token)) as BearerToken;
  assert.equal(isRevoked?.(), false);
  await check(token);
  // The new key has the same ID.
  await provider.rotate('key');
  assert.deepEqual(await check(token), { status: 'invalid_token' });
  assert.equal(isRevoked?.(), true);
});
