/**
 * Test cases for consumers whose handlers are busy or whose partitions are reassigned. They must pass on any broker,
 * including JVM Kafka.
 */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { text } from '../index.ts';
import { type Case, take } from './scene.ts';

export const handoverCases: Readonly<Record<string, Case>> = {
  'a revoked partition waits for the record in hand, whose offset is then committed': async ({ kafka, filled }) => {
    const options = await filled('handover', 2, 20);
    const events: string[] = [];
    await using first = kafka.consumer({
      ...options,
      maxPollRecords: 1,
      onRevoked: (those) => void events.push(`revoked ${those.length}`),
    });

    // Each loop takes one record, from a different partition.
    const loops = [first.batches(), first.batches()];
    const inHand = await Promise.all(loops.map(async (loop) => (await loop.next()).value!));
    assert.deepEqual(
      inHand.map(({ records }) => records[0]!.value),
      ['0', '1'],
    );

    await using second = kafka.consumer({
      ...options,
      onAssigned: (those) => void events.push(`assigned ${those.length}`),
    });
    const others = take(second, 9);
    const isWaiting = (): boolean => events.length > 0 && inHand.some(({ isCurrent }) => !isCurrent);
    while (!isWaiting()) await sleep(5);
    await sleep(100);
    assert.deepEqual(events, ['assigned 0']);

    for (const batch of inHand) batch.markDone(batch.lastOffset);
    for (const loop of loops) void loop.next();
    const rest = (await others).map(Number);
    assert.deepEqual(events, ['assigned 0', 'revoked 1', 'assigned 1']);
    assert.deepEqual(
      rest,
      Array.from({ length: 9 }, (_, i) => rest[0]! + 2 * i),
    );
    assert.ok(rest[0] === 2 || rest[0] === 3, `starts with ${rest[0]}`);
  },

  'handles no record twice if a partition is paused between those of a slow key': async ({ kafka, write }) => {
    await write(
      'keys',
      1,
      [0, 1, 2, 3, 4, 5].map((i) => ({ key: i % 3 === 0 ? 'slow' : 'fast', value: String(i) })),
    );

    const stop = new AbortController();
    const options = { topics: 'keys', groupId: 'keys', autoOffsetReset: 'earliest', signal: stop.signal } as const;
    await using consumer = kafka.consumer({ ...options, key: text, value: text });
    const seen: (string | null)[] = [];

    await consumer.forEach(
      async ({ key, value }) => {
        seen.push(value);
        if (value === '0') while (seen.length < 5) await sleep(1);
        if (key === 'slow') consumer.pause();
        if (value === '0') setTimeout(() => consumer.resume(), 10);
        if (value === '3') setTimeout(() => stop.abort(), 100);
      },
      { order: 'key' },
    );
    assert.deepEqual(seen, ['0', '1', '2', '4', '5', '3']);
    await consumer.commit();
    assert.equal((await consumer.committed())[0]?.offset, 6);
  },

  'a pattern with the flag g matches all topics': async ({ kafka, write }) => {
    const topics = ['match-a', 'match-b', 'match-c'];
    for (const topic of topics) await write(topic, 1, []);
    const options = { topics: /match-/g, groupId: 'match', groupProtocol: 'classic' } as const;
    const assigned = Promise.withResolvers<string[]>();
    const onAssigned = (those: readonly { topic: string }[]): void => assigned.resolve(those.map(({ topic }) => topic));
    await using consumer = kafka.consumer({ ...options, onAssigned });
    void take(consumer, 1);
    assert.deepEqual((await assigned.promise).sort(), topics);
  },

  'a consumer that is closed while it gives a partition back does that once, and takes no other': async ({
    kafka,
    filled,
    write,
  }) => {
    const options = await filled('back', 1, 1);
    await write('next', 1, []);
    const events: string[] = [];
    const stored = Promise.withResolvers<void>();

    const consumer = kafka.consumer({
      ...options,
      partitionAssignmentStrategy: ['cooperative-sticky'],
      onAssigned: (those) => void events.push(...those.map(({ topic }) => `assigned ${topic}`)),
      onRevoked: async (those) => {
        events.push(...those.map(({ topic }) => `revoked ${topic}`));
        await stored.promise;
        events.push('stored');
      },
    });
    assert.equal((await take(consumer, 1)).length, 1);

    consumer.subscribe('next');
    while (!events.includes('revoked back')) await sleep(1);
    const closed = consumer.close();
    await sleep(50);
    stored.resolve();
    await closed;
    assert.deepEqual(events, ['assigned back', 'revoked back', 'stored']);
  },

  'a listener can close its consumer': async ({ kafka, filled }) => {
    const options = await filled('listener', 1, 1);
    const closed = Promise.withResolvers<void>();
    const consumer = kafka.consumer({
      ...options,
      onRevoked: async () => {
        await sleep(1);
        await consumer.close();
        closed.resolve();
      },
    });
    await take(consumer, 1);
    consumer.subscribe('next');
    await closed.promise;
  },

  'handlers that never wait leave turns of the event loop for heartbeats': async ({ kafka, filled }) => {
    const options = { ...(await filled('busy', 1, 4)), maxPollRecords: 2 };
    for (const form of ['forEach', 'batches']) {
      const stop = new AbortController();
      await using consumer = kafka.consumer({ ...options, groupId: form, signal: stop.signal });
      const events: string[] = [];
      const work = (lastOffset: number): void => {
        events.push('work');
        setImmediate(() => events.push('turn'));
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 25);
        if (lastOffset === 3) stop.abort();
      };
      if (form === 'forEach') await consumer.forEach(async ({ offset }) => work(offset));
      else for await (const { lastOffset } of consumer.batches()) work(lastOffset);
      assert.doesNotMatch(events.join(), /work,work/, form);
    }
  },
};
