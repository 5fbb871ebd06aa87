import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type BackoffSettings, ExponentialBackoff } from './exponential-backoff.ts';
import { seededRandom } from './random.ts';

/** Checks 50 delays after each number of failures against the delay without jitter. */
function checkDelays(settings: BackoffSettings, expected: readonly number[]): void {
  const backoff = new ExponentialBackoff(settings, seededRandom(1));
  for (const [failures, middle] of expected.entries()) {
    for (let i = 0; i < 50; i++) {
      const delay = backoff.delayMs(failures);
      assert.ok(delay >= Math.floor(middle * 0.8) && delay <= middle * 1.2, `${delay} after ${failures} failures`);
    }
  }
}

test('delays double up to the maximum, within 20 % of jitter', () => {
  checkDelays({ initialMs: 100, maxMs: 500 }, [100, 200, 400, 500, 500, 500]);
});

test('delays stay the same when the maximum is the initial delay', () => {
  checkDelays({ initialMs: 50, maxMs: 50 }, [50, 50, 50]);
});

test('an initial delay of 0 turns delays off', () => {
  checkDelays({ initialMs: 0, maxMs: 1000 }, [0, 0, 0]);
});
