/** A topic that a task writes beside its copies. Copying goes on if it cannot be written, for example because the task has no right to. */
import type { NewTopic, Producer } from '@skarab/client';
import { adminOf, clusterOf, type MirrorContext, RETRY_MS, warn } from '../clients.ts';
import type { Side } from '../core/client-properties.ts';
import type { KeyAndValue } from '../core/formats.ts';

const TIMEOUT_MS = 30_000;

export class SideTopic {
  readonly #context: MirrorContext;
  readonly #side: Side;
  readonly #topic: NewTopic;
  #producer: Producer | undefined;
  #retryAtMs = 0;
  /** Not the task's signal, because a task that stops still writes what is left. */
  readonly #closed = new AbortController();

  constructor(context: MirrorContext, side: Side, topic: NewTopic) {
    this.#context = context;
    this.#side = side;
    this.#topic = topic;
  }

  /** Creates the topic if it is missing, and resolves with whether the records were written. Call it one at a time. It logs failures, and pauses after one. */
  async write(records: readonly KeyAndValue[]): Promise<boolean> {
    const { clock } = this.#context;
    const { name: topic } = this.#topic;
    if (clock.monotonicMs() < this.#retryAtMs) return records.length === 0;
    try {
      const producer = this.#producer ?? (await this.#open());
      await Promise.all(records.map((record) => producer.send({ topic, partition: 0, ...record })));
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
    await using admin = adminOf(context, this.#side, 'offset-syncs');
    await admin.ensureTopic(this.#topic, { signal: this.#closed.signal, timeoutMs: TIMEOUT_MS });
    const kafka = clusterOf(context, this.#side, 'producer', `offset-syncs-${this.#side}-producer`);
    this.#producer = kafka.producer({ maxBlockMs: TIMEOUT_MS });
    if (this.#closed.signal.aborted) await this.close();
    return this.#producer;
  }
}
