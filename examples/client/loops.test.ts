import assert from 'node:assert/strict';
import { Writable } from 'node:stream';
import { test } from 'node:test';
import * as openTelemetryApi from '@opentelemetry/api';
import { type Consumer, type Deserializer, openTelemetry, text } from '@skarab/client';
import { startBroker } from '@skarab/testing';
import { inBatches, intoStream, sideBySide, traced, withoutInvalid } from './loops.ts';

test('the loops of the documentation handle all records', async (t) => {
  await using broker = await startBroker();
  await broker.produce('orders', ['tea', 'broken', 'milk']);
  const kafka = await broker.client();
  const value = {
    deserialize: (bytes: Uint8Array): string => {
      const order = String(bytes);
      return order === 'broken' ? assert.fail('not an order') : order;
    },
  };
  const error = t.mock.method(console, 'error', () => {});
  const handled = async (
    loop: (consumer: Consumer<Buffer, string>, save: (order: string | null) => Promise<void>) => Promise<void>,
    deserializer: Deserializer<string> = text,
    count = 3,
  ): Promise<(string | null)[]> => {
    const stop = new AbortController();
    const orders: (string | null)[] = [];
    await using consumer = kafka.consumer({ value: deserializer, signal: stop.signal });
    consumer.assign([{ topic: 'orders', partition: 0, offset: 0 }]);
    await loop(consumer, async (order) => {
      if (orders.push(order) === count) stop.abort();
    });
    return orders.sort();
  };
  const all = ['broken', 'milk', 'tea'];
  const tracing = openTelemetry(openTelemetryApi);
  assert.deepEqual(await handled((consumer, save) => sideBySide(consumer, (record) => save(record.value))), all);
  assert.deepEqual(await handled((consumer, save) => traced(consumer, tracing, (record) => save(record.value))), all);
  const insertInto = (save: (order: string | null) => Promise<void>) => ({
    insert: async (orders: readonly (string | null)[]) => void (await Promise.all(orders.map(save))),
  });
  assert.deepEqual(await handled((consumer, save) => inBatches(consumer, insertInto(save))), all);
  const streamInto = (save: (order: string | null) => Promise<void>) =>
    new Writable({ objectMode: true, write: (record, _, done) => void save(record.value).then(() => done()) });
  assert.deepEqual(await handled((consumer, save) => intoStream(consumer, streamInto(save))), all);
  assert.deepEqual(await handled(withoutInvalid, value, 2), ['milk', 'tea']);
  assert.match(String(error.mock.calls[0]?.arguments), /skipped orders-0 at 1: .*not an order/);
});
