/**
 * Share consumer test cases that must pass on any broker. They run against in-process brokers and against JVM Kafka.
 */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Deserializer, type ShareRecord, text } from '../index.ts';
import { type Case, type Scene, take } from './scene.ts';

/** Creates a topic with these values, and returns the options of a share group that reads it from the start. */
async function queue(scene: Scene, name: string, values: readonly string[], { partitions = 1, lockMs = 30_000 } = {}) {
  await using admin = scene.kafka.admin();
  // Record locks should be long. On a busy machine, short locks would expire, and the broker would correctly hand the
  // records out again.
  const set = { 'share.auto.offset.reset': 'earliest', 'share.record.lock.duration.ms': lockMs };
  await admin.alterConfigs({ type: 'GROUP', name, set });
  await scene.write(
    name,
    partitions,
    values.map((value, i) => ({ value, partition: i % partitions })),
  );
  return { groupId: name, topics: name, value: text } as const;
}

export const shareCases: Readonly<Record<string, Case>> = {
  'members share the records of each partition, and each is processed once': async (scene) => {
    const values = Array.from({ length: 200 }, (_, i) => String(i));
    const options = await queue(scene, 'jobs', values, { partitions: 2 });
    const stop = new AbortController();
    const counts = new Map<string, number>();
    const prepared = new Set<string>();
    const value: Deserializer<string> = {
      prepare: async (bytes) => void prepared.add(String(bytes)),
      deserialize: (bytes) => (prepared.has(String(bytes)) ? String(bytes) : assert.fail('not prepared')),
    };
    const workers = [1, 2].map(() =>
      scene.kafka.shareConsumer({ ...options, value, signal: stop.signal, maxPollRecords: 10 }),
    );

    const handle = async ({ value }: ShareRecord<Buffer, string>): Promise<void> => {
      await sleep(1);
      counts.set(value!, (counts.get(value!) ?? 0) + 1);
      if (counts.size === 200) stop.abort();
    };

    await Promise.all(workers.map((worker) => worker.forEach(handle, { concurrency: 4 })));
    await Promise.all(workers.map((worker) => worker.close()));
    assert.deepEqual([counts.size, Math.max(...counts.values())], [200, 1]);
  },

  'what is released or in hand at an error comes again, what is rejected does not': async (scene) => {
    const options = await queue(scene, 'outcomes', ['accept', 'release', 'reject', 'error']);
    const seen: string[] = [];
    const read = async (until: string): Promise<void> => {
      await using consumer = scene.kafka.shareConsumer(options);
      for await (const record of consumer) {
        seen.push(`${record.value}${record.deliveryCount}`);
        if (record.value === 'release' && record.deliveryCount === 1) record.release();
        if (record.value === 'reject') record.reject();
        if (record.value === until) break;
      }
    };
    await read('error');
    await using producer = scene.kafka.producer();
    await producer.send({ topic: 'outcomes', value: 'end' });
    await read('end');
    assert.deepEqual(seen, ['accept1', 'release1', 'reject1', 'error1', 'release2', 'error2', 'end1']);
  },

  'acquires nothing more after the end of a loop, so that other members get it': async (scene) => {
    const options = await queue(scene, 'left', ['a']);
    await using idle = scene.kafka.shareConsumer(options);
    assert.deepEqual(await take(idle, 1), ['a']);
    await using other = scene.kafka.shareConsumer(options);
    assert.deepEqual(await take(other, 1), ['a']);
    assert.deepEqual(await take(idle, 1), ['a']);
  },

  'extends the lock of a record that takes long': async (scene) => {
    const options = await queue(scene, 'slow', ['long'], { lockMs: 1000 });
    await using consumer = scene.kafka.shareConsumer(options);
    const records = consumer[Symbol.asyncIterator]();
    assert.equal((await records.next()).value?.value, 'long');
    await using other = scene.kafka.shareConsumer(options);
    const stolen = take(other, 1);
    assert.equal(await Promise.race([stolen.then(() => 'stolen'), sleep(2500, 'locked')]), 'locked');
  },

  'reports which outcomes a broker has received': async (scene) => {
    const options = await queue(scene, 'reported', ['a', 'b']);
    const acknowledged: number[] = [];
    const stop = new AbortController();
    const consumer = scene.kafka.shareConsumer({
      ...options,
      signal: stop.signal,
      onAcknowledged: ({ offsets, error }) => {
        assert.equal(error, undefined);
        acknowledged.push(...offsets);
      },
    });
    for await (const { offset } of consumer) if (offset === 1) stop.abort();
    await consumer.close();
    assert.deepEqual(acknowledged, [0, 1]);
  },

  'acquires no more records than requested, and settles them while it waits for others': async (scene) => {
    const options = await queue(scene, 'pulled', ['a', 'b', 'c']);
    await using one = scene.kafka.shareConsumer(options);
    await using other = scene.kafka.shareConsumer(options);
    const [a] = await one.acquire();
    const [b, c] = await other.acquire({ max: 5 });
    assert.deepEqual([a?.value, b?.value, c?.value], ['a', 'b', 'c']);
    const settled = [one.settle(a!, 'accept'), other.settle(b!, 'accept'), other.settle(c!, 'release')];
    assert.deepEqual(await Promise.all(settled), [true, true, true]);
    assert.equal(await one.settle(a!, 'accept'), false);
    const [again] = await one.acquire();
    assert.deepEqual([again?.value, again?.deliveryCount], ['c', 2]);
    const waiting = one.acquire({ timeoutMs: 1000 });
    assert.equal(await one.settle(again!, 'accept'), true);
    assert.deepEqual(await waiting, []);
  },
};
