import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '@skarab/base/testing';
import { ErrorCode } from '@skarab/protocol';
import { TransactionVerification } from './transaction-verification.ts';

test('retries with increasing delays while the previous transaction is being completed', async () => {
  const clock = new ManualClock(0);
  const options = { clock, retryBackoffMs: () => 20, retryMaxMs: () => 100 };
  const times: number[] = [];
  class Busy extends TransactionVerification {
    override async verify() {
      times.push(clock.monotonicMs());
      return [{ errorCode: ErrorCode.CONCURRENT_TRANSACTIONS, guard: null }];
    }
  }

  const verification = new Busy(options as unknown as ConstructorParameters<typeof TransactionVerification>[0]);
  const producer = { transactionalId: 't', producerId: 1, producerEpoch: 0 };
  const verified = verification.verifyWithRetries(producer, [], 'addPartitions');
  for (let ms = 0; ms < 200; ms++) {
    await new Promise((resolve) => setImmediate(resolve));
    clock.advance(1);
  }
  assert.equal((await verified)[0]?.errorCode, ErrorCode.CONCURRENT_TRANSACTIONS);
  assert.deepEqual(times, [0, 1, 3, 7, 15, 31, 51, 71, 91, 111]);
});
