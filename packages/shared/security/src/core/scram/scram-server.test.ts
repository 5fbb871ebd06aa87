import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { test } from 'node:test';
import { crypto, seededRandom } from '@skarab/base';
import { saltPassword } from '../../host/salt-password.ts';
import { scramClient } from '../../host/scram-client.ts';
import type { SaslExchange, SaslResult } from '../../sasl-mechanism.ts';
import { SCRAM_SHA_256, SCRAM_SHA_512, type ScramMechanism, scramServerKeys } from './scram-mechanism.ts';
import { type ScramAccount, scramExchange } from './scram-server.ts';

/** The example of RFC 7677, section 3. */
const RFC = {
  clientFirst: 'n,,n=user,r=rOprNGfwEbeRWgbNEkqO',
  nonce: '%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0',
  salt: 'W22ZaJ0SNY7soEsUEjb6gQ==',
  serverFirst: 'r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096',
  clientFinal:
    'c=biws,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=',
  serverFinal: 'v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=',
};

async function account(mechanism: ScramMechanism, password: string, iterations = 4096): Promise<ScramAccount> {
  const salt = Buffer.from(RFC.salt, 'base64');
  const keys = scramServerKeys(mechanism, await saltPassword(mechanism, password, salt, iterations));
  return { credential: { salt, iterations, ...keys }, principal: { type: 'User', name: 'user' } };
}

function exchange(mechanism: ScramMechanism, user: ScramAccount): SaslExchange {
  const find = (name: string, isToken: boolean, onFound: (found: ScramAccount | undefined) => void): void =>
    onFound(name === 'user' && !isToken ? user : undefined);
  return scramExchange({ mechanism, find, newNonce: () => RFC.nonce });
}

function evaluate(server: SaslExchange, token: Uint8Array | string): SaslResult {
  let result: SaslResult | undefined;
  server.evaluate(Buffer.from(token), (given) => {
    result = given;
  });
  return result!;
}

const textOf = (result: SaslResult): string => ('token' in result ? String(result.token) : result.state);

test('responds as in the example of RFC 7677', async () => {
  const server = exchange(SCRAM_SHA_256, await account(SCRAM_SHA_256, 'pencil'));
  assert.equal(textOf(evaluate(server, RFC.clientFirst)), RFC.serverFirst);
  const result = evaluate(server, RFC.clientFinal);
  assert.equal(textOf(result), RFC.serverFinal);
  assert.deepEqual(result.state === 'complete' && result.principal, { type: 'User', name: 'user' });
});

for (const mechanism of [SCRAM_SHA_256, SCRAM_SHA_512]) {
  const clientOf = (password: string) =>
    scramClient({ mechanism, user: 'user', password, isToken: false, random: seededRandom(1) }).begin('localhost');

  test(`${mechanism.name}: client and server authenticate each other`, async () => {
    const server = exchange(mechanism, await account(mechanism, 'pencil', 8192));
    const client = clientOf('pencil');
    let token = await client.respond(Buffer.alloc(0));
    for (let state = 'challenge'; state === 'challenge'; ) {
      const result = evaluate(server, token!);
      assert.notEqual(result.state, 'failed');
      token = await client.respond(Buffer.from(textOf(result)));
      state = result.state;
    }
    assert.equal(token, undefined);
  });

  test(`${mechanism.name}: the client rejects a server that does not know the credential`, async () => {
    const client = clientOf('pencil');
    const nonce = /r=(.+)$/.exec(String(await client.respond(Buffer.alloc(0))))?.[1];
    await client.respond(Buffer.from(`r=${nonce}x,s=${RFC.salt},i=4096`));
    const forged = `v=${Buffer.alloc(mechanism.keyBytes).toString('base64')}`;
    await assert.rejects(client.respond(Buffer.from(forged)), /invalid server signature/);
  });
}

test('fails with the default message for a wrong password, an unknown user and malformed messages', async () => {
  const user = await account(SCRAM_SHA_256, 'pen');
  const wrongPassword = exchange(SCRAM_SHA_256, user);
  evaluate(wrongPassword, RFC.clientFirst);
  assert.deepEqual(evaluate(wrongPassword, RFC.clientFinal), { state: 'failed' });
  for (const first of [
    'n,,n=nobody,r=1',
    'y,,n=user,r=1',
    'p=tls-unique,,n=user,r=1',
    'n,,n=us=er,r=1',
    'n,,n=user',
    '',
  ])
    assert.deepEqual(evaluate(exchange(SCRAM_SHA_256, user), first), { state: 'failed' }, first);
});

test('rejects a valid proof with a nonce that the server has not sent (CVE-2024-56128)', async () => {
  const user = await account(SCRAM_SHA_256, 'pencil');
  const salted = await saltPassword(SCRAM_SHA_256, 'pencil', user.credential.salt, 4096);
  const hmac = (key: Uint8Array, text: string) => createHmac('sha256', key).update(text).digest();
  const finishWith = (nonce: string): string => {
    const server = exchange(SCRAM_SHA_256, user);
    evaluate(server, RFC.clientFirst);
    const final = `c=biws,r=${nonce}`;
    const signature = hmac(user.credential.storedKey, `${RFC.clientFirst.slice(3)},${RFC.serverFirst},${final}`);
    const proof = Buffer.from(hmac(salted, 'Client Key').map((byte, at) => byte ^ signature[at]!));
    return evaluate(server, `${final},p=${proof.toString('base64')}`).state;
  };
  const sent = `rOprNGfwEbeRWgbNEkqO${RFC.nonce}`;
  assert.deepEqual([sent, `${sent}x`, 'other'].map(finishWith), ['complete', 'failed', 'failed']);
});

test('compares the proof in constant time (CVE-2021-38153)', async (t) => {
  const server = exchange(SCRAM_SHA_256, await account(SCRAM_SHA_256, 'pencil'));
  evaluate(server, RFC.clientFirst);
  t.mock.method(crypto(), 'timingSafeEqual', () => false);
  assert.equal(evaluate(server, RFC.clientFinal).state, 'failed');
});

test('rejects the authorization ID of another user', async () => {
  const result = evaluate(exchange(SCRAM_SHA_256, await account(SCRAM_SHA_256, 'pencil')), 'n,a=root,n=user,r=1');
  assert.match((result.state === 'failed' && result.message) || '', /authorization id that is different from username/);
});

test('rejects a credential with fewer iterations than the minimum', async () => {
  const server = exchange(SCRAM_SHA_256, await account(SCRAM_SHA_256, 'pencil', 4095));
  assert.deepEqual(evaluate(server, RFC.clientFirst), { state: 'failed' });
});

test('rejects huge tokens without parsing them', async () => {
  const server = exchange(SCRAM_SHA_256, await account(SCRAM_SHA_256, 'pencil'));
  assert.equal(evaluate(server, RFC.clientFirst + ',a=b'.repeat(10_000)).state, 'failed');
});

test('the account at the time of the last message decides the authentication', async () => {
  const first = { ...(await account(SCRAM_SHA_256, 'pencil')), lifetimeMs: 9000 };
  const finishWith = (last: ScramAccount | undefined): SaslResult => {
    const found = [first, last];
    const server = scramExchange({
      mechanism: SCRAM_SHA_256,
      find: (_name, _isToken, onFound) => onFound(found.shift()),
      newNonce: () => RFC.nonce,
    });
    evaluate(server, RFC.clientFirst);
    return evaluate(server, RFC.clientFinal);
  };
  assert.equal(finishWith(undefined).state, 'failed');
  assert.equal(finishWith(await account(SCRAM_SHA_256, 'changed')).state, 'failed');
  assert.partialDeepStrictEqual(finishWith({ ...first, lifetimeMs: 5 }), { state: 'complete', lifetimeMs: 5 });
});
