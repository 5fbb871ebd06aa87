/**
 * Sends dead letters in transactions, together with their entries in the ledger. So a letter is either sent and
 * remembered, or neither.
 *
 * Consumers with `isolation.level=read_uncommitted`, which is Kafka's default, also see aborted records. So a rejected
 * letter should not take others with it. A topic rejects a record that is too large, or that has no key if the topic is
 * compacted. Therefore a letter that is unlike those that its topic has accepted begins a new transaction, and the
 * following letters wait for its acknowledgement.
 *
 * For example, letters have 10, 10, 900,000 and 10 bytes. The first two are committed. The third is rejected, and its
 * transaction is aborted without any copy. The fourth is committed.
 */
import { KafkaError } from '@skarab/base';
import type { ConsumerRecord, Kafka, Producer } from '@skarab/client';
import { ConsoleError } from '../host/console-error.ts';
import type { Copy } from '../records/copies.ts';
import type { Ledger } from './ledger.ts';

export interface Letter {
  readonly record: ConsumerRecord;
  readonly copy: Copy;
}

export interface Outcomes {
  onSent(letters: readonly Letter[]): void;
  onRejected(letter: Letter, reason: string): void;
}

/** The errors that concern a record, and not its partition or the transaction. */
const REJECTION = /TOO_LARGE|^INVALID_RECORD$|^CORRUPT_MESSAGE$|^POLICY_VIOLATION$/;
const FENCING = /^PRODUCER_FENCED$|^INVALID_PRODUCER_EPOCH$/;
const REPEAT = 'You can repeat the redrive: it sends no record twice.';

const sizeOf = ({ key, value, headers }: Copy): number =>
  headers.reduce((sum, [name, bytes]) => sum + name.length + (bytes?.length ?? 0) + 2, key?.length ?? 0) +
  (value?.length ?? 0);
const kindOf = ({ topic, key }: Copy): string => `${topic} ${key === null}`;

export class LetterSender implements AsyncDisposable {
  readonly #producer: Producer;
  readonly #ledger: Ledger;
  readonly #outcomes: Outcomes;
  /** The largest accepted size for each `kindOf`. */
  readonly #accepted = new Map<string, number>();

  constructor(kafka: Kafka, ledger: Ledger, outcomes: Outcomes) {
    this.#producer = kafka.producer({ transactionalId: ledger.name });
    this.#ledger = ledger;
    this.#outcomes = outcomes;
  }

  /** Stops every earlier redrive of this DLQ, on any console, and ends its transaction. Read the ledger after this. */
  async fence(): Promise<void> {
    await (await this.#producer.beginTransaction()).abort();
  }

  /**
   * Reports each letter as sent or rejected.
   *
   * @throws ConsoleError
   * @throws KafkaError
   */
  async send(letters: readonly Letter[], signal: AbortSignal): Promise<void> {
    for (let next = 0; next < letters.length; ) {
      signal.throwIfAborted();
      const first = letters[next]!.copy;
      const limitOf = (kind: string): number =>
        Math.max(this.#accepted.get(kind) ?? -1, kind === kindOf(first) ? sizeOf(first) : -1);
      const unlike = letters.findIndex(({ copy }, index) => index > next && sizeOf(copy) > limitOf(kindOf(copy)));
      const batch = letters.slice(next, unlike < 0 ? undefined : unlike);
      next += await this.#sendBatch(batch).catch((error: unknown) => {
        if (!(error instanceof KafkaError && FENCING.test(error.code))) throw error;
        throw new ConsoleError(409, 'Another redrive of this topic has taken over, or this one was too slow.', REPEAT);
      });
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#producer.close({ timeoutMs: 5000 }).catch(() => {});
  }

  /** Resolves with the number of letters, from the first on, that are done. */
  async #sendBatch(batch: readonly Letter[]): Promise<number> {
    const [first, ...others] = batch as [Letter, ...Letter[]];
    const { entries, apply } = this.#ledger.prepare(batch.map(({ record }) => record));
    const transaction = await this.#producer.beginTransaction();
    let stage: 'ledger' | 'first' | 'others' = 'ledger';
    try {
      // The ledger comes first, so that no copy is aborted if it cannot be written.
      await Promise.all(entries.map((entry) => transaction.send(entry)));
      stage = 'first';
      await transaction.send(first.copy);
      stage = 'others';
      await Promise.all(others.map(({ copy }) => transaction.send(copy)));
    } catch (error) {
      if (stage === 'ledger' || !(error instanceof KafkaError && REJECTION.test(error.code))) throw error;
      await transaction.abort();
      if (stage === 'first') this.#outcomes.onRejected(first, error.message);
      // The error does not say which letter it concerns.
      else for (const letter of batch) await this.#sendBatch([letter]);
      return stage === 'first' ? 1 : batch.length;
    }

    await transaction.commit().catch(({ message }: Error) => {
      throw new ConsoleError(503, `It is unknown whether ${batch.length} more records were sent: ${message}`, REPEAT);
    });
    apply();
    this.#accepted.set(kindOf(first.copy), Math.max(this.#accepted.get(kindOf(first.copy)) ?? 0, sizeOf(first.copy)));
    this.#outcomes.onSent(batch);
    return batch.length;
  }
}
