import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { ManualClock } from '@skarab/base/testing';
import { PasswordAuthenticator } from './password-authenticator.ts';

/**
 * Every user has the password `right`. Plain ones are known without a slow check. Returns the result of an attempt, or
 * its status.
 */
function newAttempter(form: 'plain' | 'salted') {
  const users = {
    knows: (_name: string, password: string) => form === 'plain' && password === 'right',
    matches: (_name: string, password: string) => setImmediate(password === 'right'),
  };
  const logins = new PasswordAuthenticator(users, new ManualClock(0));
  return (username: string, password: string, network = 'a') =>
    logins.check(network, { username, password }).catch(({ status }) => status);
}

const guesses = [...Array.from({ length: 50 }, (_, i) => `wrong-${i}`), 'right'];

for (const form of ['plain', 'salted'] as const) {
  for (const hasAuthenticated of [false, true])
    test(`only ten guesses of a ${form} password get a result${hasAuthenticated ? ', also after a successful attempt' : ''}`, async () => {
      const attempt = newAttempter(form);
      if (hasAuthenticated) assert.equal(await attempt('admin', 'right'), true);
      const results = await Promise.all(guesses.map((guess) => attempt('admin', guess)));
      assert.deepEqual(
        results,
        guesses.map((_, i) => (i < 10 ? false : 429)),
      );
      assert.equal(await attempt('admin', 'right'), 429);
      assert.equal(await attempt('admin', 'right', 'b'), true);
    });

  test(`users with ${form} passwords go on working beside a guesser at their address`, async () => {
    const attempt = newAttempter(form);
    await attempt('alice', 'right');
    for (const guess of guesses) await attempt('admin', guess);
    for (let i = 0; i < 20; i++) assert.equal(await attempt('alice', 'right'), true);
  });

  test(`hundreds of users with ${form} passwords can authenticate at once`, async () => {
    const attempt = newAttempter(form);
    const logins = Array.from({ length: 400 }, (_, i) => attempt(`user-${i}`, 'right', i < 200 ? 'proxy' : `${i}`));
    assert.deepEqual(new Set(await Promise.all(logins)), new Set([true]));
  });
}
