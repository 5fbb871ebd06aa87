/** Consumer test cases that must pass on any broker. They run against in-process brokers and against JVM Kafka. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Consumer, type ConsumerRecord, json, type TopicPartition, text } from '../index.ts';
import { type Case, take } from './scene.ts';

export const consumerCases: Readonly<Record<string, Case>> = {
  'reads assigned partitions from an offset on': async ({ kafka, write }) => {
    const messages = Array.from({ length: 1000 }, (_, id) => ({
      key: `k${id}`,
      value: { id },
      headers: { n: String(id) },
    }));
    await write('assigned', 1, messages);

    await using consumer = kafka.consumer({ key: text, value: json<{ id: number }>() });
    consumer.assign([{ topic: 'assigned', partition: 0, offset: 10 }]);
    const ids: (number | undefined)[] = [];
    for await (const record of consumer) {
      assert.equal(record.key, `k${record.offset}`);
      assert.equal(record.header('n')?.toString(), String(record.offset));
      assert.deepEqual(record.copy().toJSON(), record.toJSON());
      if (ids.push(record.value?.id) === 990) break;
    }

    assert.deepEqual(
      ids,
      Array.from({ length: 990 }, (_, i) => i + 10),
    );
  },

  'commits what is done, so that only the record in hand comes again': async ({ kafka, filled }) => {
    const options = await filled('orders', 3, 300);
    const seen: (string | null)[] = [];
    {
      await using consumer = kafka.consumer(options);
      seen.push(...(await take(consumer, 200)));
    }
    await using consumer = kafka.consumer(options);
    seen.push(...(await take(consumer, 101)));
    assert.equal(seen[199], seen[200] === seen[199] ? seen[200] : seen.slice(200).find((value) => value === seen[199]));
    assert.equal(new Set(seen).size, 300);
  },

  'seeks by offset and time, pauses, and tells positions and lag': async ({ kafka, write }) => {
    const startMs = Date.now();
    const at = (ms: number, value: string, partition = 0) => ({ timestamp: startMs + ms, value, partition });
    await write('seeks', 2, [at(1000, 'a'), at(2000, 'b'), at(3000, 'c'), at(1000, 'x', 1)]);

    await using consumer = kafka.consumer({ value: text, autoOffsetReset: 'earliest' });
    const first: TopicPartition = { topic: 'seeks', partition: 0 };
    const second: TopicPartition = { topic: 'seeks', partition: 1 };
    consumer.assign([first, second]);
    consumer.pause([second]);
    assert.deepEqual(await take(consumer, 3), ['a', 'b', 'c']);
    assert.deepEqual(consumer.positions()[0], { ...first, offset: 2, lag: 1 });

    await consumer.seek(new Date(startMs + 1500));
    assert.deepEqual(await take(consumer, 2), ['b', 'c']);
    await consumer.seek(0, [first]);
    assert.deepEqual(await take(consumer, 1), ['a']);

    consumer.pause([first]);
    consumer.resume([second]);
    await consumer.seek('earliest');
    assert.deepEqual(await take(consumer, 1), ['x']);
    assert.deepEqual(
      (await consumer.offsetsAt('latest')).map(({ offset }) => offset),
      [3, 1],
    );
    assert.throws(() => consumer.pause([{ topic: 'seeks', partition: 2 }]), /seeks-2 is not assigned/);
  },

  'commits by hand: a record, a batch, or offsets': async ({ kafka, filled }) => {
    const options = { ...(await filled('by-hand', 1, 1200)), autoCommit: false };
    await using consumer = kafka.consumer(options);
    const committed = async () => (await consumer.committed()).map(({ offset }) => offset);
    const records = consumer[Symbol.asyncIterator]();
    assert.deepEqual([(await records.next()).value?.offset, (await records.next()).value?.offset], [0, 1]);
    assert.deepEqual(await committed(), []);

    // The application is still working on the second record.
    await consumer.commit();
    assert.deepEqual(await committed(), [1]);

    await records.return?.();
    const sizes: number[] = [];
    for await (const batch of consumer.batches()) {
      sizes.push(batch.length);
      await consumer.commit(batch.records[1]!);
      assert.deepEqual(await committed(), [batch.firstOffset + 2]);
      await consumer.commit(batch);
      assert.deepEqual(await committed(), [batch.lastOffset + 1]);
      if (batch.lastOffset === 1199) break;
    }

    assert.deepEqual(sizes, [500, 500, 199]);
    await consumer.commit([{ topic: 'by-hand', partition: 0, offset: 7 }]);
    assert.deepEqual(await committed(), [7]);
  },

  'handles records side by side, in the order of their keys': async ({ kafka, filled }) => {
    const options = await filled('pool', 2, 400);
    const stop = new AbortController();
    const consumer = kafka.consumer({ ...options, key: text, signal: stop.signal });
    const last = new Map<string, number>();
    let running = 0;
    let most = 0;
    let count = 0;

    const handle = async ({ key, value, partition }: ConsumerRecord<string, string>): Promise<void> => {
      most = Math.max(most, ++running);
      await sleep(Number(value) % 3);
      running--;
      const name = `${partition} ${key}`;
      assert.ok((last.get(name) ?? -1) < Number(value), `${value} is out of order`);
      last.set(name, Number(value));
      if (++count === 400) stop.abort();
    };

    await consumer.forEach(handle, { concurrency: 8, order: 'key' });
    assert.deepEqual([count, most], [400, 8]);
    await consumer.close();
  },

  'an error of the handler ends the loop, and its record comes again': async ({ kafka, filled }) => {
    await using consumer = kafka.consumer(await filled('failing', 1, 50));
    const fail = ({ value }: ConsumerRecord<Buffer, string>): void => {
      if (value === '30') throw new TypeError('my bug');
    };
    await assert.rejects(consumer.forEach(fail), /my bug/);
    assert.deepEqual(await take(consumer, 2), ['30', '31']);
  },

  'waits for schemas before it returns records': async ({ kafka, filled }) => {
    const options = await filled('schemas', 1, 5);
    const known = new Set<string>();
    const value = {
      prepare: async (bytes: Uint8Array) => {
        await sleep(1);
        known.add(String(bytes));
      },
      deserialize: (bytes: Uint8Array) => known.has(String(bytes)),
    };
    await using consumer = kafka.consumer({ ...options, value });
    assert.deepEqual(await take(consumer, 5), [true, true, true, true, true]);
  },

  'returns only the records of a batch that were not marked as done': async ({ kafka, filled }) => {
    await using consumer = kafka.consumer({ ...(await filled('marked', 1, 10)), autoCommit: false });
    for await (const batch of consumer.batches()) {
      batch.markDone(6);
      assert.equal(batch.isCurrent, true);
      break;
    }
    assert.equal(consumer.positions()[0]?.offset, 7);
    assert.deepEqual(await take(consumer, 3), ['7', '8', '9']);
  },

  'returns the rest of a batch again after isCurrent was false': async ({ kafka, filled }) => {
    await using consumer = kafka.consumer({ ...(await filled('interrupted', 1, 5)), maxPollRecords: 3 });
    const firstOffsets: number[] = [];
    for await (const batch of consumer.batches()) {
      if (firstOffsets.push(batch.firstOffset) === 2) break;
      batch.markDone(0);
      consumer.pause();
      assert.equal(batch.isCurrent, false);
      consumer.resume();
    }
    assert.deepEqual(firstOffsets, [0, 1]);
  },

  'a static member that restarts gets its partitions again, and no other member notices': async ({ kafka, write }) => {
    for (const groupProtocol of ['consumer', 'classic'] as const) {
      const groupId = `static-${groupProtocol}`;
      await write(groupId, 2, []);
      const changes: string[] = [];

      const join = (groupInstanceId: string): Consumer => {
        const change = (what: string) => (): void => void changes.push(`${groupInstanceId} ${what}`);
        const consumer = kafka.consumer({
          groupId,
          topics: groupId,
          groupProtocol,
          groupInstanceId,
          heartbeatIntervalMs: 100,
          onAssigned: change('assigned'),
          onRevoked: change('revoked'),
          onLost: change('lost'),
        });
        void consumer[Symbol.asyncIterator]().next();
        return consumer;
      };

      const haveOneEach = async (...members: Consumer[]): Promise<void> => {
        while (members.some(({ assignment }) => assignment.length !== 1)) await sleep(10);
      };

      const first = join('a');
      await using other = join('b');
      await haveOneEach(first, other);
      const { assignment } = first;
      await first.close();
      changes.length = 0;

      // Wait for several heartbeats of the other member.
      await sleep(300);
      await using restarted = join('a');
      await haveOneEach(restarted);
      await sleep(300);
      assert.deepEqual([restarted.assignment, changes], [assignment, ['a assigned']]);
    }
  },

  'subscribes to a pattern, and follows it to new topics': async ({ kafka, filled }) => {
    const { value } = await filled('log-a', 1, 1);
    const options = { topics: /^log-/, value, autoOffsetReset: 'earliest' } as const;
    await using consumer = kafka.consumer({ ...options, groupId: 'logs' });
    assert.deepEqual(await take(consumer, 1), ['0']);
    const protocol = { groupProtocol: 'classic', metadataMaxAgeMs: 100, heartbeatIntervalMs: 100 } as const;
    await using classic = kafka.consumer({ ...options, ...protocol, groupId: 'classic-logs' });
    const records = classic[Symbol.asyncIterator]();
    assert.equal((await records.next()).value?.topic, 'log-a');
    await filled('log-b', 1, 1);
    assert.equal((await records.next()).value?.topic, 'log-b');
  },

  'of two seeks the later one counts, even if the first has to look for its offset': async ({ kafka, filled }) => {
    await filled('two-seeks', 1, 3);
    await using consumer = kafka.consumer({ value: text });
    consumer.assign([{ topic: 'two-seeks', partition: 0, offset: 2 }]);
    await Promise.all([consumer.seek('earliest'), consumer.seek(1)]);
    assert.deepEqual(await take(consumer, 1), ['1']);
  },

  'gives up the topics of a pattern when it subscribes to names': async ({ kafka, filled }) => {
    const options = await filled('before-pattern', 1, 1);
    await filled('after-pattern', 1, 1);
    await using consumer = kafka.consumer({ ...options, topics: /^before-pattern$/ });
    await take(consumer, 1);
    consumer.subscribe('after-pattern');
    for await (const { topic } of consumer) if (topic === 'after-pattern') break;
    assert.deepEqual(consumer.assignment, [{ topic: 'after-pattern', partition: 0 }]);
  },

  'a static member that another one has replaced loses its partitions': async ({ kafka, filled }) => {
    const options = { ...(await filled('replaced', 1, 1)), groupProtocol: 'classic', groupInstanceId: 'i' } as const;
    const lost: number[] = [];
    const onLost = (those: readonly unknown[]): void => void lost.push(those.length);
    await using first = kafka.consumer({ ...options, heartbeatIntervalMs: 50, onLost });
    await take(first, 1);
    const fenced = assert.rejects(take(first, 2), { code: 'FENCED_INSTANCE_ID' });
    await using second = kafka.consumer(options);
    second.subscribe(options.topics);
    await fenced;
    assert.deepEqual([first.assignment, lost], [[], [1]]);
  },
};
