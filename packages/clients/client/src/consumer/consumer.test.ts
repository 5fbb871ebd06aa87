/** Consumers of both kinds, without a broker. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { getEventListeners } from 'node:events';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { promisify } from 'node:util';
import { ManualClock } from '@skarab/base/testing';
import type { Dialer } from '@skarab/connections';
import { Kafka } from '../kafka.ts';
import { topicsOf } from './consumer-config.ts';

test('the process stays alive until a closing consumer has tried to commit', async () => {
  const program = `
    import { Kafka } from '@skarab/client';
    const consumer = new Kafka({ bootstrapServers: '127.0.0.1:1' }).consumer({ groupId: 'g' });
    consumer.assign([{ topic: 't', partition: 0, offset: 5 }]);
    await consumer.close({ timeoutMs: 1200 });
    console.log('closed');`;
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', program], {
    cwd: import.meta.dirname,
  });
  assert.equal(stdout, 'closed\n');
});

test('a closed consumer no longer listens to its signal', async () => {
  const { signal } = new AbortController();
  const kafka = new Kafka({ bootstrapServers: '127.0.0.1:1' });
  const options = { groupId: 'g', topics: ['t'], signal };
  const consumers = [kafka.consumer(options), kafka.shareConsumer(options)];
  assert.equal(getEventListeners(signal, 'abort').length, 2);
  for (const consumer of consumers) await consumer.close();
  assert.equal(getEventListeners(signal, 'abort').length, 0);
});

test('calls end after their time while a connection is still opening', async () => {
  const dialer: Dialer = { dial: () => ({ write: () => {}, close: () => {} }) };
  const clock = new ManualClock(0);
  const consumer = new Kafka({ bootstrapServers: 'broker:9092', dialer, clock }).consumer({ groupId: 'g' });
  const partitions = [{ topic: 't', partition: 0 }];
  const limits = { timeoutMs: 200 };

  const calls = [
    consumer.committed(partitions, limits),
    consumer.offsetsAt('latest', partitions, limits),
    consumer.commit([{ topic: 't', partition: 0, offset: 1 }], limits),
    consumer.clientInstanceId(limits),
  ];

  const results = Promise.allSettled(calls);
  await setImmediate();
  clock.advance(400);
  for (const result of await results) {
    assert.equal(result.status, 'rejected');
    assert.match(String(result.reason), /no response within 200 ms/);
  }

  const stop = new AbortController();
  const stopped = consumer.committed(partitions, { signal: stop.signal });
  stop.abort(new Error('enough'));
  await assert.rejects(stopped, /enough/);

  const closed = consumer.close({ timeoutMs: 0 });
  clock.advance(1);
  await closed;
});

test('keeps a pattern of a subclass, whose source may be valid only for brokers', () => {
  class Pattern extends RegExp {}
  const pattern = new Pattern('');
  assert.equal(topicsOf(pattern), pattern);
});

test('rejects arguments that would end the process or stop the loop without a word', async () => {
  const kafka = new Kafka({ bootstrapServers: '127.0.0.1:1' });
  await using consumer = kafka.consumer();
  for (const wrong of [{ offset: 1.5 }, { offset: Number.NaN }, { partition: -1 }, { partition: '0' as never }])
    assert.throws(() => consumer.assign([{ topic: 't', partition: 0, ...wrong }]), { code: 'CONFIG' });
  for (const place of [1.5, new Date('never'), 'lastest' as never])
    await assert.rejects(consumer.seek(place), { code: 'CONFIG' });
  await using worker = kafka.shareConsumer({ groupId: 'g', topics: 't' });
  for (const one of [consumer, worker])
    await assert.rejects(
      one.forEach(() => {}, { concurrency: 0 }),
      { code: 'CONFIG', message: /concurrency/ },
    );
});
