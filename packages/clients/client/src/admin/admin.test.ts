/** The admin client on a virtual clock, without a broker. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { ManualClock } from '@skarab/base/testing';
import type { Dialer } from '@skarab/connections';
import { Kafka } from '../kafka.ts';

test('a call ends after its time while a connection is still opening', async () => {
  const dialer: Dialer = { dial: () => ({ write: () => {}, close: () => {} }) };
  const clock = new ManualClock(0);
  const admin = new Kafka({ bootstrapServers: 'broker:9092', dialer, clock }).admin();
  const listing = admin.listTopics({ timeoutMs: 200 });
  await setImmediate();
  clock.advance(400);
  await assert.rejects(listing, { code: 'TIMEOUT', message: /within 200 ms/ });
  await admin.close();
});
