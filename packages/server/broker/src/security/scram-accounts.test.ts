import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom, systemClock } from '@skarab/base';
import { EMPTY_IMAGE, type MetadataImage, scramKey, tokenHmac } from '@skarab/metadata';
import { SCRAM_SHA_256, type ScramAccount, saltPassword, scramServerKeys } from '@skarab/security';
import { ScramAccounts } from './scram-accounts.ts';

const NOW_MS = 1_700_000_000_000;
const credential = {
  user: 'alice',
  mechanism: 1,
  salt: Buffer.from('salt'),
  storedKey: Buffer.alloc(32),
  serverKey: Buffer.alloc(32),
  iterations: 4096,
};
const token = {
  tokenId: 'id',
  owner: 'User:bob',
  requester: 'User:carol',
  renewers: [],
  issueTimestampMs: 0n,
  maxTimestampMs: BigInt(NOW_MS + 9000),
  expirationTimestampMs: BigInt(NOW_MS + 5000),
};

let image: MetadataImage = EMPTY_IMAGE;
const accounts = new ScramAccounts({
  mechanism: SCRAM_SHA_256,
  image: () => image,
  tokenHmac: tokenHmac('key'),
  clock: { ...systemClock, nowMs: () => NOW_MS },
  random: seededRandom(1),
});
const find = (name: string, isToken: boolean): Promise<ScramAccount | undefined> =>
  new Promise((resolve) => accounts.find(name, isToken, resolve));

test('finds a user as soon as the metadata contains its credential', async () => {
  assert.equal(await find('alice', false), undefined);
  const credentials = EMPTY_IMAGE.scram.credentials.set(scramKey(1, 'alice'), credential);
  image = { ...EMPTY_IMAGE, scram: { credentials } };
  const { isRevoked, ...found } = (await find('alice', false))!;
  assert.deepEqual(found, { credential, principal: { type: 'User', name: 'alice' } });
  assert.equal(await find('alice', true), undefined);
  assert.equal(isRevoked?.(), false);
  image = EMPTY_IMAGE;
  assert.equal(isRevoked?.(), true);
});

test('a delegation token is a credential for its owner, with its HMAC as the password, until it expires', async () => {
  const tokens = EMPTY_IMAGE.delegationTokens.tokens;
  image = { ...EMPTY_IMAGE, delegationTokens: { tokens: tokens.set('id', token) } };
  const found = await find('id', true);
  assert.deepEqual(found?.principal, { type: 'User', name: 'bob', isTokenAuthenticated: true });
  assert.equal(found.lifetimeMs, 5000);
  const { salt, iterations, storedKey } = found.credential;
  const password = Buffer.from(tokenHmac('key')!('id')).toString('base64');
  const salted = await saltPassword(SCRAM_SHA_256, password, salt, iterations);
  assert.deepEqual(storedKey, scramServerKeys(SCRAM_SHA_256, salted).storedKey);
  assert.equal(found.isRevoked?.(), false);
  const expired = { ...token, expirationTimestampMs: BigInt(NOW_MS) };
  image = { ...EMPTY_IMAGE, delegationTokens: { tokens: tokens.set('id', expired) } };
  assert.equal(await find('id', true), undefined);
  assert.equal(found.isRevoked?.(), true);
});
