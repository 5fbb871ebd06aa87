/**
 * Writes to one of a task's internal topics: offset syncs, the offset map or gaps. Replication continues if this fails,
 * for example because of missing ACLs.
 */
import type { NewTopic, Producer } from '@skarab/client';
import { createAdmin, createKafka, type MirrorContext, RETRY_MS, warn } from '../clients.ts';
import type { Side } from '../core/client-properties.ts';
import { type KeyAndValue, toProduced } from '../core/formats.ts';

const TIMEOUT_MS = 30_000;

export class InternalTopicWriter {
  readonly #context: MirrorContext;
  readonly #side: Side;
  readonly #topic: NewTopic;
  #producer: Producer | undefined;
  #retryAtMs = 0;
  /**
   * Aborts writes. It is separate from the task's signal, because a stopping task must still write its remaining
   * records.
   */
  readonly #closed = new AbortController();

  constructor(context: MirrorContext, side: Side, topic: NewTopic) {
    this.#context = context;
    this.#side = side;
    this.#topic = topic;
  }

  /**
   * Writes records, creating the topic first if necessary, and returns whether it succeeded. After a failure, it logs a
   * warning and skips writes for `RETRY_MS`. Calls must not overlap.
   */
  async write(
    records: readonly (KeyAndValue | { readonly key: Uint8Array; readonly value: null })[],
  ): Promise<boolean> {
    const { clock } = this.#context;
    const { name: topic } = this.#topic;
    if (clock.monotonicMs() < this.#retryAtMs) return records.length === 0;
    try {
      const producer = this.#producer ?? (await this.#open());
      await Promise.all(records.map((record) => producer.send({ topic, ...toProduced(record) })));
      return true;
    } catch (error) {
      warn(this.#context, `cannot write to ${topic} in the ${this.#side} cluster`, error);
      this.#retryAtMs = clock.monotonicMs() + RETRY_MS;
      return false;
    }
  }

  async close(): Promise<void> {
    this.#closed.abort();
    await this.#producer?.close({ timeoutMs: 0 });
  }

  async #open(): Promise<Producer> {
    const context = this.#context;
    await using admin = createAdmin(context, this.#side, 'offset-syncs');
    await admin.ensureTopic(this.#topic, { signal: this.#closed.signal, timeoutMs: TIMEOUT_MS });
    const kafka = createKafka(context, this.#side, 'producer', `offset-syncs-${this.#side}-producer`);
    this.#producer = kafka.producer({ maxBlockMs: TIMEOUT_MS });
    if (this.#closed.signal.aborted) await this.close();
    return this.#producer;
  }
}
