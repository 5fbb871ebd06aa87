import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '@skarab/base';
import { startBroker } from '@skarab/testing';
import { StreamRecords } from '../src/records/stream-record.ts';
import { LogReader } from '../src/streams/log-reader.ts';

test('a stream that is behind has few records in memory', async (t) => {
  const broker = await startBroker({ topics: ['orders'] });
  t.after(() => broker.close());
  const value = 'x'.repeat(20_000);
  for (let i = 0; i < 50; i++) await broker.produce('orders', { value });
  const reader = new LogReader(new StreamRecords(undefined), systemClock);
  const kafka = await broker.client();
  let next: readonly number[] = [0];
  for (let parts = 0; next[0]! < 50; parts++) {
    const part = await reader.read({ kafka, topic: 'orders', from: next, to: [50] });
    assert(part.records.length > 0 && part.records.length < 10, `${part.records.length} records`);
    assert.equal(part.records[0]?.record.offset, next[0]);
    next = part.next;
    assert(parts < 50);
  }
});
