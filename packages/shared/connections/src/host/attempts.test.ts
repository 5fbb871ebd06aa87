import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StateError, seededRandom, TransportError } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { Attempts } from './attempts.ts';

const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

function attempts() {
  const clock = new ManualClock(0);
  return { clock, attempts: new Attempts({ initialMs: 100, maxMs: 1000 }, { clock, random: seededRandom(1) }) };
}

/** Moves the clock until `promise` has settled; returns the elapsed time. */
async function timeOf(promise: Promise<unknown>, clock: ManualClock): Promise<number> {
  let isSettled = false;
  const settled = promise.then(
    () => (isSettled = true),
    () => (isSettled = true),
  );
  const startMs = clock.monotonicMs();
  for (await settle(); !isSettled; await settle()) clock.advance(1);
  await settled;
  return clock.monotonicMs() - startMs;
}

test('the first attempt starts immediately, each one after a failure later', async () => {
  const { clock, attempts: sut } = attempts();
  assert.equal(await timeOf(sut.next(), clock), 0);
  for (const middle of [100, 200, 400, 800, 1000, 1000]) {
    sut.failed();
    const tookMs = await timeOf(sut.next(), clock);
    assert.ok(tookMs >= middle * 0.8 - 1 && tookMs <= middle * 1.2, `${tookMs} ms instead of ${middle}`);
  }
  sut.reset();
  assert.equal(sut.failures, 0);
  assert.equal(await timeOf(sut.next(), clock), 0);
});

test('repeats until an attempt resolves', async () => {
  const { clock, attempts: sut } = attempts();
  let calls = 0;
  const result = sut.repeat(async () => {
    if (++calls < 3) throw new TransportError('REFUSED', 'refused', { retriable: true });
    return 'done';
  }, 10_000);
  await timeOf(result, clock);
  assert.equal(await result, 'done');
  assert.equal(calls, 3);
});

test('gives up with the last error after the timeout, and immediately if an error is not retriable', async () => {
  const { clock, attempts: sut } = attempts();
  const late = sut.repeat(() => Promise.reject(new TransportError('REFUSED', 'no', { retriable: true })), 1000);
  const tookMs = await timeOf(late, clock);
  assert.ok(tookMs >= 1000 && tookMs < 2300, `${tookMs} ms`);
  await assert.rejects(late, { code: 'REFUSED' });
  const fatal = attempts();
  const failed = fatal.attempts.repeat(() => Promise.reject(new StateError('closed')), 1000);
  assert.equal(await timeOf(failed, fatal.clock), 0);
  await assert.rejects(failed, { code: 'STATE' });
});
