/**
 * Adapts the transactions of @skarab/client to the interface of the simulation's own transactional producer.
 *
 * The client retries requests by itself, and bumps its producer epoch where necessary.
 */
import type { ClientError, Kafka, OpenTransaction, Producer } from '@skarab/client';
import {
  ProducerFencedError,
  TransactionAbortableError,
  type TransactionalProducerOptions,
  type Transactor,
} from './transactional-producer.ts';

/** A timeout that is longer than any fault lasts. */
const LONG_TIMEOUT_MS = 3_600_000;

export class ClientTransactions implements Transactor {
  readonly #kafka: Kafka;
  readonly #transactionalId: string;
  readonly #timeoutMs: number;
  #producer: Producer | undefined;
  #transaction: OpenTransaction<string | Uint8Array, string | Uint8Array> | undefined;

  #mustAbort = false;

  constructor(kafka: Kafka, transactionalId: string, { timeoutMs }: TransactionalProducerOptions) {
    this.#kafka = kafka;
    this.#transactionalId = transactionalId;
    this.#timeoutMs = timeoutMs;
  }

  /**
   * Recovers from an error. After an abortable error, it keeps the same producer. After a fatal error, it creates a new
   * producer.
   */
  async initialize(): Promise<void> {
    if (this.#mustAbort) {
      this.#mustAbort = false;
      await this.#translated(this.#transaction!.abort());
      return;
    }
    await this.#producer?.close({ timeoutMs: 0 });
    this.#producer = this.#kafka.producer({
      transactionalId: this.#transactionalId,
      transactionTimeoutMs: this.#timeoutMs,
      deliveryTimeoutMs: LONG_TIMEOUT_MS,
      maxBlockMs: LONG_TIMEOUT_MS,
    });
    // Run an empty transaction to fence the previous producer before this process reads committed offsets.
    await this.#translated(this.#producer.beginTransaction().then((transaction) => transaction.abort()));
  }

  async begin(): Promise<void> {
    this.#transaction = await this.#translated(this.#producer!.beginTransaction());
  }

  async send(topic: string, partition: number, values: readonly string[]): Promise<void> {
    await this.#translated(Promise.all(values.map((value) => this.#transaction!.send({ topic, partition, value }))));
  }

  async commitOffset(groupId: string, topic: string, partition: number, offset: number): Promise<void> {
    await this.#translated(this.#transaction!.sendOffsets([{ topic, partition, offset }], { groupId }));
  }

  async end(committed: boolean): Promise<void> {
    await this.#translated(committed ? this.#transaction!.commit() : this.#transaction!.abort());
  }

  async #translated<T>(call: Promise<T>): Promise<T> {
    try {
      return await call;
    } catch (error) {
      const { message, abortable, fatal } = error as ClientError;
      this.#mustAbort = abortable;
      if (fatal) throw new ProducerFencedError(message);
      throw abortable ? new TransactionAbortableError(message) : error;
    }
  }
}
