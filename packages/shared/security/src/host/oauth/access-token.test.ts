import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom, silentLogger, systemClock } from '@skarab/base';
import { AccessToken } from './access-token.ts';

const SECOND_MS = 1000;

test('replaces the token after a part of its lifetime, and uses it up to its end if that fails', async () => {
  let nowMs = 0;
  let count = 0;
  let isDown = false;

  const token = new AccessToken({
    retrieve: () => {
      const claims = { exp: nowMs / 1000 + 1000, count: ++count };
      if (isDown) return Promise.reject(new Error('down'));
      return Promise.resolve(`.${Buffer.from(JSON.stringify(claims)).toString('base64url')}.`);
    },
    refresh: { windowFactor: 0.8, windowJitter: 0, minPeriodSeconds: 60, bufferSeconds: 300 },
    clock: { ...systemClock, nowMs: () => nowMs },
    random: seededRandom(1),
    logger: silentLogger,
  });

  const [first, same] = await Promise.all([token.current(), token.current()]);
  assert.equal(first, same);
  nowMs = 699 * SECOND_MS;
  assert.equal(await token.current(), first);

  nowMs = 700 * SECOND_MS; // The buffer of 300 s is longer than a fifth of the lifetime.
  const second = await token.current();
  assert.notEqual(second, first);

  isDown = true;
  nowMs += 900 * SECOND_MS;
  assert.equal(await token.current(), second);
  nowMs += 100 * SECOND_MS;
  await assert.rejects(token.current(), { message: 'down' });
});
