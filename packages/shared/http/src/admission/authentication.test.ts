import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '@skarab/base';
import type { BearerCheck } from '@skarab/security';
import type { Incoming } from '../http-port.ts';
import { Authentication } from './authentication.ts';
import type { UserFile } from './user-file.ts';

let nowMs = 0;
const clock = { ...systemClock, monotonicMs: () => nowMs };

function requestFrom(remoteAddress: string, token: string): Incoming {
  return requestWith(`Bearer ${token}`, remoteAddress);
}

function requestWith(authorization: string, remoteAddress: string): Incoming {
  return { headers: { authorization }, socket: { remoteAddress } } as Incoming;
}

function authentication(tokens: BearerCheck, users?: UserFile): Authentication {
  return new Authentication({ tokens, users, allowsAnonymous: false, realm: 'r', clock });
}

test('after ten wrong passwords, a network must wait for a minute, but not with a token', async () => {
  const users = {
    knows: () => false,
    revocationOf: () => () => false,
    matches: async (_: string, password: string) => password === 'right',
  };
  const subject = authentication(
    (token, onChecked) =>
      onChecked(token === 'valid' ? { user: 'alice', expiresAtMs: 1 } : { status: 'invalid_token' }),
    users as unknown as UserFile,
  );

  const attempt = (address: string, authorization: string) =>
    subject.callerOf(requestWith(authorization, address)).then(
      ({ principal }) => principal.name,
      ({ status, headers }) => headers['retry-after'] ?? status,
    );

  const [right, wrong] = ['bob:right', 'bob:wrong'].map((login) => `Basic ${Buffer.from(login).toString('base64')}`);
  for (let i = 0; i < 10; i++) assert.equal(await attempt(`2001:db8::${i}`, 'Bearer expired'), 401);
  for (let i = 0; i < 10; i++) assert.equal(await attempt(`2001:db8::${i}`, wrong!), 401);
  nowMs = 20_000;
  assert.equal(await attempt('2001:db8::a:0:0:1', right!), '40');
  assert.equal(await attempt('2001:db8::1', 'Bearer valid'), 'alice');
  assert.equal(await attempt('2001:db9::1', right!), 'bob');
  nowMs = 60_000;
  assert.equal(await attempt('2001:db8::1', right!), 'bob');
});

test('requests with the same token share a check, and many different tokens are all served', async () => {
  const finish: (() => void)[] = [];
  const subject = authentication((user, onChecked) => {
    finish.push(() => onChecked({ user, expiresAtMs: 1 }));
  });
  const same = Array.from({ length: 100 }, () => subject.callerOf(requestFrom('a', 'same')));
  const others = Array.from({ length: 9999 }, (_, i) => subject.callerOf(requestFrom('a', String(i))));
  await assert.rejects(subject.callerOf(requestFrom('a', 'one-too-many')), { status: 503 });
  for (const one of finish) one();
  assert.equal(finish.length, 10_000);
  await Promise.all([...same, ...others]);
});

test('a certificate is refused once it has expired, even on a connection that was opened before', async () => {
  const expiresAtMs = 1_000_000;
  let wallMs = expiresAtMs;
  const principal = { type: 'User', name: 'CN=alice' };
  const subject = new Authentication({
    certificates: () => principal,
    // An expired certificate must not turn its client into an anonymous one.
    allowsAnonymous: true,
    realm: 'r',
    clock: { ...systemClock, nowMs: () => wallMs },
  });
  const socket = { authorized: true, getPeerX509Certificate: () => ({ validToDate: new Date(expiresAtMs) }) };
  const request = { headers: {}, socket } as unknown as Incoming;
  assert.deepEqual(await subject.callerOf(request), { principal, expiresAtMs });
  wallMs++;
  await assert.rejects(subject.callerOf(request), { status: 401 });
});
