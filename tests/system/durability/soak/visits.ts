/**
 * Clients that connect, do one thing and leave. Each has new IDs, so that a node that never forgets a client, producer,
 * transaction, group or topic grows.
 */
import assert from 'node:assert/strict';
import { type Kafka, text } from '@skarab/client';
import { PARTITIONS, TOPIC } from './changing-groups.ts';

export const COMPACTED = `${TOPIC}-compacted`;
export const JOBS = `${TOPIC}-jobs`;
const KEYS = 1000;
const RECORDS = 100;
const VALUE = 'v'.repeat(500);
const TIMEOUT_MS = 120_000;

/** `connect` takes a password, by default the right one. `id` starts with the prefix that the ACLs allow. */
type Visit = (connect: (password?: string) => Kafka, id: string, round: number) => Promise<void>;

export const VISITS: Readonly<Record<string, Visit>> = {
  async 'update and delete keys'(connect, _id, round) {
    await using producer = connect().producer({ compression: 'zstd' });
    for (let i = 0; i < RECORDS; i++)
      producer.write({ topic: COMPACTED, key: String((round * RECORDS + i) % KEYS), value: i % 10 ? VALUE : null });
    await producer.flush();
  },

  async 'abort and commit a transaction'(connect, id) {
    await using producer = connect().producer({ transactionalId: id });
    for (const outcome of ['abort', 'commit'] as const) {
      const transaction = await producer.beginTransaction();
      for (let i = 0; i < RECORDS; i++) transaction.write({ topic: COMPACTED, key: String(i), value: VALUE });
      await transaction.send({ topic: JOBS, value: outcome });
      await transaction[outcome]();
    }
  },

  async 'take a job from a share group'(connect) {
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    await using producer = connect().producer();
    await producer.send({ topic: JOBS, value: 'last' });
    await using consumer = connect().shareConsumer({ groupId: JOBS, topics: JOBS, value: text, signal });
    for await (const record of consumer) {
      assert.notEqual(record.value, 'abort');
      if (record.value !== 'last') continue;
      await consumer.settle(record, 'accept');
      return;
    }
    assert.fail('the job was not delivered');
  },

  async 'read the oldest records in a new group'(connect, groupId) {
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    await using consumer = connect().consumer({ groupId, topics: TOPIC, autoOffsetReset: 'earliest', signal });
    for await (const _ of consumer.batches()) return;
    assert.fail('no record was delivered');
  },

  async 'create, write and delete a topic'(connect, name) {
    await using admin = connect().admin();
    await admin.ensureTopic({ name, partitions: PARTITIONS / 2, replicationFactor: 3 });
    await using producer = connect().producer();
    await producer.send({ topic: name, value: VALUE });
    await admin.deleteTopics(name);
  },

  async 'fail authentication and authorization'(connect) {
    await using stranger = connect('wrong').admin();
    await assert.rejects(stranger.listTopics(), { code: 'AUTHENTICATION' });
    await using admin = connect().admin();
    await assert.rejects(admin.createTopics({ name: 'forbidden' }), { code: 'TOPIC_AUTHORIZATION_FAILED' });
  },
};
