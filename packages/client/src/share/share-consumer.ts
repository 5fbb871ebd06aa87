/**
 * Reads records as a member of a share group (KIP-932): like workers at a queue, any number of members get records of the same partition.
 *
 * Asking for the next record accepts the last one. `break` and errors release it, so that it is delivered again, to any member. The lock of a record
 * is extended while the application works on it.
 */
import type { Buffer } from 'node:buffer';
import { ConfigError } from '@skarab/base';
import type { CallLimits } from '../cluster/call-limits.ts';
import type { ClientContext } from '../cluster/client-context.ts';
import { callersOf, readerOf } from '../consumer/callers.ts';
import { checkInteger } from '../consumer/check-integer.ts';
import type { Stall } from '../core/consumer/stall-watch.ts';
import { AcknowledgeType, type ShareRecord } from '../core/share/share-record.ts';
import type { Deserializer } from '../serde/serde.ts';
import type { ConnectionOptions } from '../settings/connection-settings.ts';
import type { ShareConsumerOptions as SettingOptions } from '../settings/share-consumer-settings.ts';
import type { ClientMetric } from '../telemetry/client-metrics.ts';
import type { AcknowledgedRecords } from './held-records.ts';
import { ShareIterator, STREAM_ADVICE } from './share-iterator.ts';
import { DEFAULT_API_TIMEOUT_MS, type ShareConfig, ShareSupply } from './share-supply.ts';

export interface ShareConsumerOptions<Key = Buffer, Value = Buffer> extends SettingOptions, ConnectionOptions {
  readonly groupId: string;
  readonly topics: string | readonly string[];
  /** Default: bytes. */
  readonly key?: Deserializer<Key> | undefined;
  /** Default: bytes. */
  readonly value?: Deserializer<Value> | undefined;
  /** Ends the loops over records after the current one, so that the consumer can be closed. */
  readonly signal?: AbortSignal | undefined;
  /** Called when a broker has received the outcome of records. */
  readonly onAcknowledged?: ((acknowledged: AcknowledgedRecords) => void) | undefined;
  /** Something has stopped: the application, the heartbeats or the fetches. Called once for each time. */
  readonly onStalled?: ((stall: Stall) => void) | undefined;
}

/** `accept`: it is processed. `release`: deliver it again. `reject`: never deliver it again. */
export type ShareOutcome = 'accept' | 'release' | 'reject';

export interface AcquireOptions {
  /** Default: 1. */
  readonly max?: number | undefined;
  /** Default: 30 seconds. */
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

  /** Errors: StateError for a stream of Node. */
  [Symbol.asyncIterator](): AsyncGenerator<ShareRecord<Key, Value>, void, undefined> {
    return new ShareIterator(this.#supply, readerOf(ShareConsumer.prototype[Symbol.asyncIterator], STREAM_ADVICE));
  }

  /**
   * Calls `handler` for each record, several at a time and in any order. Resolves when `signal` aborts or the consumer is closed.
   * Errors: the first one of `handler`, after the others in progress have ended.
   */
  async forEach(
    handler: (record: ShareRecord<Key, Value>) => unknown,
    { concurrency = 16 }: { readonly concurrency?: number } = {},
  ): Promise<void> {
    checkInteger('concurrency', concurrency, 1);
    const { tracing } = this.#context;
    const handle = (record: ShareRecord<Key, Value>): unknown =>
      tracing === undefined ? handler(record) : tracing.process(record, () => handler(record), this.#groupId);
    const loops = Array.from({ length: concurrency }, () => new ShareIterator<Key, Value>(this.#supply, []));
    const stopAll = (): void => {
      for (const loop of loops) loop.stop();
    };
    const results = await Promise.allSettled(loops.map((loop) => loop.handleAll(handle).finally(stopAll)));
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }

  /**
   * Resolves with up to `max` records; with none if nothing arrives for `timeoutMs`. Call `settle` for each of them. Unlike loops, this has nothing
   * fetched ahead. Errors: ClientError; StateError once `close` was called.
   */
  async acquire(options: AcquireOptions = {}): Promise<ShareRecord<Key, Value>[]> {
    const { max = 1, timeoutMs = ACQUIRE_TIMEOUT_MS, signal } = options;
    checkInteger('max', max, 1);
    return (await this.#supply.acquire(max, timeoutMs, signal)) as ShareRecord<Key, Value>[];
  }

  /**
   * Ends the work on a record of `acquire`. Resolves with true once the broker has stored the outcome, and with false if the record will be delivered
   * again, or if that is unknown.
   */
  async settle(record: ShareRecord<Key, Value>, outcome: ShareOutcome): Promise<boolean> {
    if (!Object.hasOwn(OUTCOMES, outcome))
      throw new ConfigError('outcome', outcome, 'must be accept, release or reject');
    return await this.#supply.settle(record as ShareRecord<unknown, unknown>, OUTCOMES[outcome]);
  }

  /** Returns what has stalled; nothing if the consumer works. */
  stalls(): Stall[] {
    return this.#supply.life.isClosed ? [] : this.#supply.stalls.current();
  }

  /** The current metrics of this consumer, with the names of Java's clients. */
  metrics(): ClientMetric[] {
    return this.#context.metrics.read();
  }

  /**
   * Returns the ID by which the brokers know the metrics of this client. It never changes. Errors: ClientError; StateError without `metricsPush`.
   */
  clientInstanceId({ timeoutMs = DEFAULT_API_TIMEOUT_MS, signal }: CallLimits = {}): Promise<string> {
    return this.#context.clientInstanceId({ timeoutMs, signal });
  }

  /**
   * Ends the loops, waits for their records in hand, acknowledges what is finished, releases all other records, leaves the group and closes the
   * connections. A loop or handler that calls this is not waited for. Further calls wait for the first one. Default of `timeoutMs`: 30 seconds.
   */
  close({ timeoutMs = CLOSE_TIMEOUT_MS }: { readonly timeoutMs?: number } = {}): Promise<void> {
    this.#signal?.removeEventListener('abort', this.#onAbort);
    return this.#supply.close(timeoutMs, callersOf(ShareConsumer.prototype.close));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
