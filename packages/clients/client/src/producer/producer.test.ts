/** The producer on a virtual clock, without a broker. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { ManualClock } from '@skarab/base/testing';
import { resolveSettings } from '@skarab/config/settings';
import type { Dialer } from '@skarab/connections';
import { Kafka } from '../kafka.ts';
import { connectionSettings } from '../settings/connection-settings.ts';
import { type ProducerOptions, producerConfig } from './producer-config.ts';

/** Connections never open. */
const dialer: Dialer = { dial: () => ({ write: () => {}, close: () => {} }) };

function offline<Value = string>(options: ProducerOptions<string, Value> = {}) {
  const clock = new ManualClock(0);
  const producer = new Kafka({ bootstrapServers: 'broker:9092', dialer, clock }).producer<string, Value>(options);
  /** Returns whether a promise is pending after a step. */
  const isPending = async (promise: Promise<unknown>): Promise<boolean> => {
    clock.runSoon();
    return Promise.race([
      promise.then(
        () => false,
        () => false,
      ),
      setImmediate(true),
    ]);
  };
  return { clock, producer, isPending };
}

const large = 'x'.repeat(300_000);
const invalid = { code: 'INVALID_RECORD' };

test('refuses invalid records before the partitions of their topic are known', async () => {
  const { producer } = offline();
  for (const fields of [{ value: {} }, { headers: { trace: undefined } }, { partition: -1 }, { timestamp: 1.5 }])
    await assert.rejects(producer.send({ topic: 't', value: 'v', ...(fields as object) }), invalid);
  await producer.drained();
  await producer.close({ timeoutMs: 0 });
});

test('refuses invalid results of asynchronous serializers', async () => {
  const { producer, isPending } = offline({ value: { serialize: async () => ({}) as string } });
  const sent = producer.send({ topic: 't', value: 'v' });
  await setImmediate();
  assert.equal(await isPending(sent), false);
  await assert.rejects(sent, invalid);
  await producer.close({ timeoutMs: 0 });
});

test('a record that was given up takes no memory after its serializer has finished', async () => {
  const serialized = Promise.withResolvers<string>();
  const { clock, producer, isPending } = offline({
    value: { serialize: () => serialized.promise },
    bufferMemory: 100_000,
  });
  const sent = producer.send({ topic: 't', value: 'v' });
  clock.advance(60_000);
  await assert.rejects(sent, { code: 'TIMEOUT' });
  serialized.resolve(large);
  await setImmediate();
  assert.equal(await isPending(producer.drained()), false);
  await producer.close({ timeoutMs: 0 });
});

test('the time limit of a record begins when it is sent, also after an invalid one', async () => {
  const { clock, producer, isPending } = offline();
  await assert.rejects(producer.send({ topic: 't', value: 5 as unknown as string }), invalid);
  clock.advance(100_000);
  const sent = producer.send({ topic: 't', value: 'v' });
  assert.equal(await isPending(sent), true);
  clock.advance(60_000);
  await assert.rejects(sent, { code: 'TIMEOUT' });
  await producer.close({ timeoutMs: 0 });
});

test('a key that fails after the value was refused causes no unhandled rejection', async () => {
  const { producer } = offline({
    key: { serialize: () => Promise.reject(new Error('no schema')) },
    value: {
      serialize: () => {
        throw new Error('no number');
      },
    },
  });
  await assert.rejects(producer.send({ topic: 't', key: 'k', value: 'v' }), /no number/);
  await setImmediate();
  await producer.close({ timeoutMs: 0 });
});

test('failed writes contain no records whose serializer has failed', async () => {
  const failed: unknown[][] = [];
  const { clock, producer } = offline({
    value: { serialize: () => Promise.reject(new Error('no schema')) },
    onError: (writes) => failed.push([writes.count, writes.records()]),
  });
  producer.write({ topic: 't', key: 'k', value: 'v' });
  await setImmediate();
  clock.runSoon();
  assert.deepEqual(failed, [[1, []]]);
  await producer.close({ timeoutMs: 0 });
});

test('batches grow only with sequence numbers, which keep the order if a broker refuses them', () => {
  const connection = resolveSettings(connectionSettings, {});
  const sizes = [{}, { acks: 1 }, { batchSize: 1000 }].map(
    (options) => producerConfig(options, connection).intake.maxBatchSize,
  );
  assert.deepEqual(sizes, [262_144, 16_384, 1000]);
});

test('a signal ends the wait for one record, which then takes no memory', async () => {
  const { producer, isPending } = offline({ bufferMemory: 100_000 });
  const stop = new AbortController();
  const sent = producer.send({ topic: 't', value: large }, { signal: stop.signal });
  const drained = producer.drained();
  assert.equal(await isPending(drained), true);
  stop.abort(new Error('the user has left'));
  await assert.rejects(sent, /the user has left/);
  assert.equal(await isPending(drained), false);
  await assert.rejects(producer.send({ topic: 't', value: 'v' }, { signal: stop.signal }), /the user has left/);
  await producer.close({ timeoutMs: 0 });
});

test('closing without waiting settles all calls', async () => {
  const { producer } = offline();
  const sent = producer.send({ topic: 't', value: large });
  const settled = Promise.allSettled([sent, producer.drained(), producer.flush(), producer.close()]);
  await producer.close({ timeoutMs: 0 });
  const outcomes = await settled;
  assert.deepEqual(
    outcomes.map(({ status }) => status),
    ['rejected', 'fulfilled', 'rejected', 'fulfilled'],
  );
});

test('closing ends the wait for the instance ID', async () => {
  const { producer, isPending } = offline();
  const instanceId = producer.clientInstanceId();
  assert.equal(await isPending(instanceId), true);
  await producer.close({ timeoutMs: 0 });
  assert.equal(await isPending(instanceId), false);
  await assert.rejects(instanceId, /the client was closed/);
});
