/** A tiered topic with one partition, which remembers its records and checks what brokers return. */
import assert from 'node:assert/strict';
import { type Admin, type Kafka, type OffsetSpec, text } from '@skarab/client';
import { pollUntil } from '../cluster/harness.ts';

interface Appended {
  readonly offset: number;
  readonly timestamp: number;
  readonly value: string;
  readonly isAborted: boolean;
}

export const SEGMENT_BYTES = 16_384;
/** JVM Kafka needs many seconds on a busy machine until it has read the metadata of remote segments. */
export const PATIENCE_MS = 120_000;

/** The newest segments are in both tiers. */
const CONFIGS = {
  'remote.storage.enable': true,
  'internal.segment.bytes': SEGMENT_BYTES,
  'local.retention.bytes': 2 * SEGMENT_BYTES,
  'retention.ms': -1,
};
const RECORDS_PER_TRANSACTION = 12;

export class TieredTopic {
  readonly at: { readonly topic: string; readonly partition: number };
  readonly appended: Appended[] = [];
  readonly #kafka: Kafka;
  readonly #admin: Admin;
  /** Later than the markers of transactions, so that a search by time finds a record. */
  readonly #firstTimestamp = Date.now() + 1_800_000;

  constructor(kafka: Kafka, admin: Admin, topic: string) {
    this.#kafka = kafka;
    this.#admin = admin;
    this.at = { topic, partition: 0 };
  }

  async create(replicas: readonly number[], configs: Readonly<Record<string, number>> = {}): Promise<void> {
    await this.#admin.createTopics({
      name: this.at.topic,
      assignment: [replicas],
      configs: { ...CONFIGS, ...configs },
    });
  }

  /** Appends about a segment for every two transactions. Every third one is aborted. */
  async append(transactions: number): Promise<void> {
    await using producer = this.#kafka.producer({ transactionalId: this.at.topic, value: text, lingerMs: 0 });
    for (let index = 0; index < transactions; index++) {
      const [transaction, isAborted] = [await producer.beginTransaction(), index % 3 === 1];
      // Batches that are awaited in turn let a transaction reach across the end of a segment.
      for (let left = RECORDS_PER_TRANSACTION; left > 0; left -= 4) {
        const sent = [0, 1, 2, 3].map(async (at) => {
          const number = this.appended.length + at;
          const [timestamp, value] = [this.#firstTimestamp + 2 * number, `${number} `.repeat(600).slice(0, 600)];
          const { offset } = await transaction.send({ ...this.at, timestamp, value });
          return { offset, timestamp, value, isAborted };
        });
        this.appended.push(...(await Promise.all(sent)));
      }
      await (isAborted ? transaction.abort() : transaction.commit());
    }
  }

  async offset(at: OffsetSpec): Promise<number> {
    return (await this.#admin.listOffsets({ ...this.at, at })).offset;
  }

  async untilOffset(at: OffsetSpec, isReached: (offset: number) => boolean): Promise<number> {
    return pollUntil(() => this.offset(at), isReached, `the offset ${at} of ${this.at.topic}`, PATIENCE_MS);
  }

  /** Waits until all but the last few records are in remote storage, and the record with this index is only there. */
  async untilRemote(index: number): Promise<void> {
    await this.untilOffset('latest-tiered', (offset) => offset >= this.appended.at(-30)!.offset);
    await this.untilOffset('earliest-local', (offset) => offset > this.appended.at(index)!.offset);
  }

  /** Reads all records at both isolation levels, and searches some by time. */
  async assertReadable(): Promise<void> {
    await this.untilOffset('latest-tiered', (offset) => offset >= 0);
    assert.equal(await this.offset('earliest'), 0);
    const committed = this.appended.filter(({ isAborted }) => !isAborted);
    await this.#assertRead('read_committed', committed);
    await this.#assertRead('read_uncommitted', this.appended);
    for (const { timestamp, offset } of this.appended.filter((_, index) => index % 37 === 5))
      assert.equal(await this.offset(new Date(timestamp - 1)), offset);
  }

  async #assertRead(isolationLevel: 'read_committed' | 'read_uncommitted', expected: Appended[]): Promise<void> {
    const signal = AbortSignal.timeout(PATIENCE_MS);
    const options = { isolationLevel, autoOffsetReset: 'none', maxPartitionFetchBytes: 6000, signal } as const;
    await using consumer = this.#kafka.consumer({ ...options, value: text });
    consumer.assign([{ ...this.at, offset: 0 }]);
    let count = 0;
    for await (const { offset, value } of consumer) {
      assert.deepEqual([offset, value], [expected[count]!.offset, expected[count]!.value], isolationLevel);
      if (++count === expected.length) return;
    }
    assert.fail(`read ${count} of ${expected.length} records of ${this.at.topic}`);
  }
}
