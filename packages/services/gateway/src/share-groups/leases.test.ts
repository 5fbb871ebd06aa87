import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '@skarab/base/testing';
import type { ShareConsumer, ShareRecord } from '@skarab/client';
import { Leases } from './leases.ts';

test('a renewed record stays locked for as long again, and is then released', async () => {
  const clock = new ManualClock(0);
  const leases = new Leases(clock);
  const released: string[] = [];

  const lease = (name: string) => {
    const settle = async (_: ShareRecord, outcome: string) => released.push(`${name}: ${outcome}`) > 0;
    const record = { signal: new AbortController().signal } as ShareRecord;
    const consumer = { settle } as unknown as ShareConsumer;
    return leases.add({ record, consumer, principal: 'User:a', lockMs: 30_000, onEnd: () => {} });
  };

  const renewed = lease('renewed');
  lease('other');
  clock.advance(20_000);
  assert.equal(await leases.apply(renewed, 'User:a', 'renew'), true);

  clock.advance(29_000);
  assert.deepEqual(released, ['other: release']);
  clock.advance(1000);
  assert.deepEqual(released, ['other: release', 'renewed: release']);
  assert.equal(await leases.apply(renewed, 'User:a', 'renew'), false);
});
