/** The share consumer (KIP-932) and its options. */
import type { Buffer } from 'node:buffer';
import { ConfigError } from '@skarab/base';
import type { CallLimits } from '../cluster/call-limits.ts';
import type { ClientContext } from '../cluster/client-context.ts';
import { callersOf, readerOf } from '../consumer/callers.ts';
import { checkInteger } from '../consumer/check-integer.ts';
import { checkHandler } from '../consumer/handler-pool.ts';
import type { Stall } from '../core/consumer/stall-watch.ts';
import { AcknowledgeType, type ShareRecord } from '../core/share/share-record.ts';
import type { Deserializer } from '../serde/serde.ts';
import type { ConnectionOptions } from '../settings/connection-settings.ts';
import { checkNames } from '../settings/option-names.ts';
import type { ShareConsumerOptions as SettingOptions } from '../settings/share-consumer-settings.ts';
import type { ClientMetric } from '../telemetry/client-metrics.ts';
import type { AcknowledgedRecords } from './held-records.ts';
import { ShareIterator, STREAM_ADVICE } from './share-iterator.ts';
import { DEFAULT_API_TIMEOUT_MS, type ShareConfig, ShareSupply } from './share-supply.ts';

/** The options of `Kafka.shareConsumer()`. */
export interface ShareConsumerOptions<Key = Buffer, Value = Buffer> extends SettingOptions, ConnectionOptions {
  /** The share group to join. Its members share the records of each partition. */
  readonly groupId: string;
  /** The names of the topics to read. */
  readonly topics: string | readonly string[];
  /** The deserializer for keys. By default, keys are buffers. */
  readonly key?: Deserializer<Key> | undefined;
  /** The deserializer for values. By default, values are buffers. */
  readonly value?: Deserializer<Value> | undefined;
  /** When this signal aborts, every loop ends after its current record, so that the consumer can be closed. */
  readonly signal?: AbortSignal | undefined;
  /** Called when a broker has responded to the acknowledgements of records. */
  readonly onAcknowledged?: ((acknowledged: AcknowledgedRecords) => void) | undefined;
  /** Called once per stall, when the application, the heartbeats or the fetches have stopped making progress. */
  readonly onStalled?: ((stall: Stall) => void) | undefined;
}

/**
 * The outcome of a record: `accept` marks it as processed, `release` has it delivered again, and `reject` discards it.
 */
export type ShareOutcome = 'accept' | 'release' | 'reject';

/** The options of `ShareConsumer.acquire`. */
export interface AcquireOptions {
  /** The largest number of records to return. Default: 1. */
  readonly max?: number | undefined;
  /** How long to wait for the first record. Default: 30 seconds. */
  readonly timeoutMs?: number | undefined;
  /** Ends the wait when aborted. The result may still contain records. */
  readonly signal?: AbortSignal | undefined;
}

const OUTCOMES = {
  accept: AcknowledgeType.ACCEPT,
  release: AcknowledgeType.RELEASE,
  reject: AcknowledgeType.REJECT,
} as const;
const ACQUIRE_TIMEOUT_MS = 30_000;
const CLOSE_TIMEOUT_MS = 30_000;

/**
 * Reads records as a member of a share group (KIP-932). Any number of members can get records from the same partition,
 * like workers that share a queue.
 *
 * Asking for the next record accepts the previous one. `break` and errors release the current record, so that it is
 * delivered again, to any member. The consumer extends the lock of a record while the application works on it.
 *
 * @example
 * const consumer = kafka.shareConsumer({ groupId: 'mailers', topics: 'emails', value: text });
 * for await (const record of consumer) await sendEmail(record.value);
 */
export class ShareConsumer<Key = Buffer, Value = Buffer>
  implements AsyncIterable<ShareRecord<Key, Value>>, AsyncDisposable
{
  readonly #context: ClientContext;
  readonly #groupId: string;
  readonly #supply: ShareSupply;
  readonly #signal: AbortSignal | undefined;
  readonly #onAbort = (): void => this.#supply.stop();

  /** Use `Kafka.shareConsumer()` instead. */
  constructor(context: ClientContext, config: ShareConfig, signal: AbortSignal | undefined) {
    this.#context = context;
    this.#groupId = config.groupId;
    this.#supply = new ShareSupply(context, config, signal);
    this.#signal = signal;
    if (signal?.aborted === true) this.#supply.stop();
    signal?.addEventListener('abort', this.#onAbort, { once: true });
  }

  /**
   * Iterates over the records one at a time.
   *
   * @throws StateError if a Node.js stream calls this, because streams read ahead.
   */
  [Symbol.asyncIterator](): AsyncGenerator<ShareRecord<Key, Value>, void, undefined> {
    return new ShareIterator(this.#supply, readerOf(ShareConsumer.prototype[Symbol.asyncIterator], STREAM_ADVICE));
  }

  /**
   * Calls `handler` for each record, several at a time and in any order. Resolves when `signal` aborts or the consumer
   * is closed.
   *
   * @throws the first error that `handler` throws, once the other calls in progress have ended.
   */
  async forEach(
    handler: (record: ShareRecord<Key, Value>) => unknown,
    options: { readonly concurrency?: number } = {},
  ): Promise<void> {
    checkHandler(handler);
    checkNames(['concurrency'], options);
    const { concurrency = 16 } = options;
    checkInteger('concurrency', concurrency, 1);
    const { tracing } = this.#context;
    const handle = (record: ShareRecord<Key, Value>): unknown =>
      tracing === undefined ? handler(record) : tracing.process(record, () => handler(record), this.#groupId);
    const loops = Array.from({ length: concurrency }, () => new ShareIterator<Key, Value>(this.#supply));
    const stopAll = (): void => {
      for (const loop of loops) loop.stop();
    };
    const results = await Promise.allSettled(loops.map((loop) => loop.handleAll(handle).finally(stopAll)));
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }

  /**
   * Resolves with up to `max` records, or with none if nothing arrives within `timeoutMs`. Call `settle` for each
   * record. Unlike a loop, this call fetches nothing ahead.
   *
   * @throws ClientError
   * @throws StateError once `close` has been called.
   */
  async acquire(options: AcquireOptions = {}): Promise<ShareRecord<Key, Value>[]> {
    checkNames(['max', 'timeoutMs', 'signal'], options);
    const { max = 1, timeoutMs = ACQUIRE_TIMEOUT_MS, signal } = options;
    checkInteger('max', max, 1);
    return (await this.#supply.acquire(max, timeoutMs, signal)) as ShareRecord<Key, Value>[];
  }

  /**
   * Acknowledges a record that `acquire` has returned. Resolves with true once the broker has stored the outcome.
   * Resolves with false if the acknowledgement failed, so that the record will be delivered again, or if its result is
   * unknown.
   */
  async settle(record: ShareRecord<Key, Value>, outcome: ShareOutcome): Promise<boolean> {
    if (!Object.hasOwn(OUTCOMES, outcome))
      throw new ConfigError('outcome', outcome, 'must be accept, release or reject');
    return await this.#supply.settle(record as ShareRecord<unknown, unknown>, OUTCOMES[outcome]);
  }

  /**
   * Extends the lock of a record now. The consumer also does that by itself, so call this only to learn whether the
   * record is still yours, for example before a step that is hard to undo. Resolves with false if it is not, if that is
   * unknown, or if the broker is older than Kafka 4.2.
   */
  renew(record: ShareRecord<Key, Value>): Promise<boolean> {
    return this.#supply.renew(record as ShareRecord<unknown, unknown>);
  }

  /** Returns the current stalls. The list is empty while the consumer makes progress. */
  stalls(): Stall[] {
    return this.#supply.lifecycle.isClosed ? [] : this.#supply.stalls.current();
  }

  /** Returns the current metrics of this consumer. The metric names are the same as in the Java clients. */
  metrics(): ClientMetric[] {
    return this.#context.metrics.read();
  }

  /**
   * Returns the ID that identifies this client when it pushes metrics to brokers. The ID never changes.
   *
   * @throws ClientError
   * @throws StateError if `metricsPush` is disabled.
   */
  clientInstanceId({ timeoutMs = DEFAULT_API_TIMEOUT_MS, signal }: CallLimits = {}): Promise<string> {
    return this.#context.clientInstanceId({ timeoutMs, signal });
  }

  /**
   * Closes the consumer in these steps:
   *
   * 1. Ends the loops, and waits for the records that they are working on.
   * 2. Acknowledges the finished records, and releases all others.
   * 3. Leaves the group and closes the connections.
   *
   * If a loop or handler calls `close`, the consumer does not wait for it. Further calls wait for the first call.
   * `timeoutMs` defaults to 30 seconds.
   */
  close({ timeoutMs = CLOSE_TIMEOUT_MS }: { readonly timeoutMs?: number } = {}): Promise<void> {
    this.#signal?.removeEventListener('abort', this.#onAbort);
    return this.#supply.close(timeoutMs, callersOf(ShareConsumer.prototype.close));
  }

  /** Calls `close` at the end of a block with `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
