/**
 * Reads an internal topic (offset syncs, offset runs or checkpoints) incrementally. Records with a null key or value
 * are ignored.
 */
import type { Admin } from '@skarab/client';
import { createKafka, hasCode, type MirrorContext, warn } from '../clients.ts';
import type { Side } from '../core/client-properties.ts';
import type { KeyAndValue } from '../core/formats.ts';
import { PartitionCursor } from '../partition-cursor.ts';

export class TopicFollower implements AsyncDisposable {
  readonly #context: MirrorContext;
  readonly #side: Side;
  readonly #topic: string;
  readonly #apply: (record: KeyAndValue) => void;
  #cursor: PartitionCursor | undefined;
  #hasWarned = false;

  /** `apply` is called for each record. If it throws, the record is logged and skipped. */
  constructor(context: MirrorContext, side: Side, topic: string, apply: (record: KeyAndValue) => void) {
    this.#context = context;
    this.#side = side;
    this.#topic = topic;
    this.#apply = apply;
  }

  /**
   * Applies all new records, up to the topic's current end. A topic that is missing, or that ACLs forbid reading,
   * counts as empty.
   *
   * @throws the errors of Kafka.
   */
  async catchUp(admin: Admin): Promise<void> {
    try {
      this.#cursor ??= await this.#open(admin);
      for await (const { records } of this.#cursor.readTo(await this.#cursor.offsetAt('latest')))
        for (const { key, value, offset } of records)
          if (key !== null && value !== null) this.#take({ key, value }, offset);
    } catch (error) {
      await this[Symbol.asyncDispose]();
      if (hasCode(error, 'UNKNOWN_TOPIC_OR_PARTITION')) return;
      if (!hasCode(error, 'TOPIC_AUTHORIZATION_FAILED')) throw error;
      if (!this.#hasWarned) warn(this.#context, `translating without ${this.#topic}, which may be less exact`, error);
      this.#hasWarned = true;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const cursor = this.#cursor;
    this.#cursor = undefined;
    await cursor?.[Symbol.asyncDispose]();
  }

  async #open(admin: Admin): Promise<PartitionCursor> {
    const { clock, signal } = this.#context;
    await admin.describeTopics(this.#topic, { signal });
    const kafka = createKafka(this.#context, this.#side, 'consumer', `offset-syncs-${this.#side}-consumer`);
    return new PartitionCursor(
      kafka,
      { topic: this.#topic, partition: 0 },
      { clock, signal, isolationLevel: 'read_committed' },
    );
  }

  #take(record: KeyAndValue, offset: number): void {
    try {
      this.#apply(record);
    } catch (error) {
      warn(this.#context, `skipping the malformed record ${offset} of ${this.#topic}`, error);
    }
  }
}
