/**
 * Takes batches from the underlying client and passes them to the application's handler. It also commits the processed
 * messages, and retries after errors.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import type { Clock } from '@skarab/base';
import type { Consumer, ConsumerBatch, TopicPartition } from '@skarab/client';
import { ErrorCode } from '@skarab/protocol';
import { offsetOf } from '../checks.ts';
import { KafkaJSError, KafkaJSProtocolError } from '../errors.ts';
import type { Logger } from '../logger.ts';
import { offsetsOf } from '../producer/transaction.ts';
import { Retries, type RetryOptions } from '../retry.ts';
import { protocolFailure, translatedError } from '../translated-error.ts';
import { type Batch, FetchedBatch, type OffsetRange } from './batch.ts';
import type { ConsumerRunConfig, EachMessagePayload } from './consumer-config.ts';
import type { OffsetCommits } from './offset-commits.ts';

export interface RunnerDependencies {
  readonly client: Consumer;
  readonly config: ConsumerRunConfig;
  readonly clock: Clock;
  readonly retry: RetryOptions | undefined;
  readonly commits: OffsetCommits;
  readonly logger: Logger;
  /** Aborted when the consumer stops. */
  readonly signal: AbortSignal;
  /** Pauses a partition, and returns a function that resumes it. */
  readonly pause: (partition: TopicPartition) => () => void;
  readonly onBatch: (event: 'START_BATCH_PROCESS' | 'END_BATCH_PROCESS', payload: object) => void;
  /** Called once, with the error that has persisted through all retries. */
  readonly onCrash: (error: Error) => void;
}

/** The errors that a member gets when the group has rebalanced without it. */
const REBALANCE_ERRORS: ReadonlySet<string> = new Set([
  'REBALANCE_IN_PROGRESS',
  'ILLEGAL_GENERATION',
  'NOT_COORDINATOR_FOR_GROUP',
  'UNKNOWN_MEMBER_ID',
]);

/** The state of a batch that a handler is working on. */
interface BatchState {
  /** Whether the application has called `seek` on the batch's partition. */
  isStale: boolean;
  hasEnded: boolean;
  /** The most recent handler call for this batch. It is cleared when the batch ends. */
  call?: HandlerCall | undefined;
}

/**
 * Identifies one call of a handler. Timers that the handler sets keep this object in their async context even after the
 * handler has returned.
 */
type HandlerCall = object;

const handled = new AsyncLocalStorage<HandlerCall>();

export class Runner {
  readonly #deps: RunnerDependencies;
  readonly #workers: Promise<void>[];
  /** The last batch of each partition. */
  readonly #current = new Map<string, BatchState>();
  /** The retries of each partition since its last successful batch. The key '' counts failures of the client itself. */
  readonly #retries = new Map<string, Retries>();
  #hasCrashed = false;
  #hasProgressed = false;

  constructor(deps: RunnerDependencies) {
    this.#deps = deps;
    const { partitionsConsumedConcurrently = 1 } = deps.config;
    this.#workers = Array.from({ length: partitionsConsumedConcurrently }, () => this.#work());
  }

  get isRunning(): boolean {
    return !this.#deps.signal.aborted && !this.#hasCrashed;
  }

  /** Whether the current code was called, directly or indirectly, by a handler that is still running. */
  get isCaller(): boolean {
    const caller = handled.getStore();
    return caller !== undefined && [...this.#current.values()].some(({ call }) => call === caller);
  }

  /** Returns whether a handler is running, and none has begun or called `heartbeat` since the last check. */
  checkStuck(): boolean {
    const isStuck = !this.#hasProgressed && [...this.#current.values()].some(({ call }) => call !== undefined);
    this.#hasProgressed = false;
    return isStuck;
  }

  /** Resolves when all handlers have ended. */
  async settled(): Promise<void> {
    await Promise.all(this.#workers);
  }

  /** Call this when the application has called `seek` on the partition. */
  onSeek({ topic, partition }: TopicPartition): void {
    const current = this.#current.get(`${topic}-${partition}`);
    if (current !== undefined) current.isStale = true;
  }

  /**
   * Emits the batch start and end events for a range of offsets that contains no messages. Applications rely on these
   * events to see that they have reached the end of the partition.
   */
  onSkipped(range: OffsetRange): void {
    const { commits, onBatch } = this.#deps;
    const payload = progressOf(new FetchedBatch(range, [], this.#endOf(range)));
    commits.onResolved(range, 0);
    // Emit the events in a microtask, because the underlying client is in the middle of a step, and a listener might
    // call back into that client.
    queueMicrotask(() => {
      onBatch('START_BATCH_PROCESS', payload);
      onBatch('END_BATCH_PROCESS', { ...payload, duration: 0 });
    });
  }

  async #work(): Promise<void> {
    const { client, clock, retry, signal, logger, onCrash } = this.#deps;

    while (this.isRunning) {
      const batches = client.batches();
      let name = '';

      try {
        const next = await batches.next();
        if (next.done === true) return;
        this.#retries.delete(name);
        name = `${next.value.topic}-${next.value.partition}`;
        await this.#process(next.value, name);
        this.#retries.delete(name);
      } catch (cause) {
        const error = translatedError(cause);
        if (REBALANCE_ERRORS.has((error as Partial<KafkaJSProtocolError>).type ?? '')) {
          logger.warn('The group is rebalancing', { error: error.message });
          continue;
        }

        const retries = this.#retries.get(name) ?? new Retries(retry, clock);
        this.#retries.set(name, retries);
        try {
          await retries.next(error, signal);
        } catch (final) {
          if (!this.#hasCrashed) onCrash(final as Error);
          this.#hasCrashed = true;
        }
      } finally {
        // End the iterator. Messages that are not done are delivered again.
        await batches.return();
      }
    }
  }

  async #process(received: ConsumerBatch, name: string): Promise<void> {
    const { config, commits, onBatch } = this.#deps;
    const { topic, partition, firstOffset, nextOffset, records } = received;
    const range = { topic, partition, firstOffset, lastOffset: nextOffset - 1 };
    const batch = new FetchedBatch(range, records, this.#endOf(range));
    const startMs = Date.now();
    const payload = progressOf(batch);
    const state: BatchState = { isStale: false, hasEnded: false };
    this.#current.set(name, state);
    onBatch('START_BATCH_PROCESS', payload);

    try {
      if (config.eachMessage !== undefined) await this.#processMessages(received, batch, state);
      else if (config.eachBatch !== undefined)
        await this.#call(state, () => this.#processBatch(received, batch, state));
      // Without a handler, pause the partition, or the same batch would be delivered forever.
      else this.#deps.pause(received);
    } catch (error) {
      this.#logFailure(error, batch);
      // Ignore an error of the commit, because the handler's error is more informative.
      if (config.autoCommit !== false) await commits.commit().catch(() => {});
      throw error;
    } finally {
      state.hasEnded = true;
      state.call = undefined;
    }

    onBatch('END_BATCH_PROCESS', { ...payload, duration: Date.now() - startMs });
    if (config.autoCommit !== false) await commits.commit();
  }

  #call(state: BatchState, handler: () => Promise<void>): Promise<void> {
    state.call = {};
    this.#hasProgressed = true;
    return handled.run(state.call, handler);
  }

  async #processMessages(received: ConsumerBatch, batch: Batch, state: BatchState): Promise<void> {
    const { config, commits } = this.#deps;
    const { topic, partition } = batch;
    const controls = this.#controlsOf(received, state);
    for (const [i, message] of batch.messages.entries()) {
      if (received.slice.isOver) await received.slice.renew();
      if (!this.isRunning || !received.isCurrent) return;
      await this.#call(state, () => config.eachMessage!({ topic, partition, message, ...controls }));
      if (state.isStale) return;
      received.markDone(received.records[i]!.offset);
      commits.onResolved(batch, 1);
      if (config.autoCommit !== false) await commits.commitIfDue();
    }
  }

  async #processBatch(received: ConsumerBatch, batch: Batch, state: BatchState): Promise<void> {
    const { config, commits } = this.#deps;
    let resolved = received.firstOffset - 1;

    const resolveOffset = (digits: string): void => {
      const offset = offsetOf(digits);
      if (state.isStale) return;
      if (!state.hasEnded) received.markDone(offset);
      else if (received.isDone || offset <= resolved || !this.#resolveLate(received, state, offset)) return;
      commits.onResolved(batch, Math.max(0, offset - resolved));
      resolved = Math.max(resolved, offset);
    };

    await config.eachBatch!({
      batch,
      resolveOffset,
      ...this.#controlsOf(received, state),
      commitOffsetsIfNecessary: async (offsets) => {
        try {
          await (offsets ? commits.commitOffsets(offsetsOf(offsets)) : commits.commitIfDue());
        } catch (error) {
          throw translatedError(error);
        }
      },
      uncommittedOffsets: () => commits.uncommitted(),
      isRunning: () => this.isRunning,
      isStale: () => state.isStale,
    });

    if (config.eachBatchAutoResolve !== false) resolveOffset(batch.lastOffset());
  }

  /**
   * Resolves an offset after `eachBatch` has returned, for handlers that pause the partition and finish later. Returns
   * false if it is too late.
   */
  #resolveLate(received: ConsumerBatch, state: BatchState, offset: number): boolean {
    const { client, config, commits, logger } = this.#deps;
    const { topic, partition, nextOffset } = received;
    if (!this.isRunning || received.isRevoked || this.#current.get(`${topic}-${partition}`) !== state) {
      logger.warn('resolveOffset was called after eachBatch has ended: the message comes again');
      return false;
    }
    client
      .seek(Math.min(offset + 1, nextOffset), [{ topic, partition }])
      .then(() => (config.autoCommit === false ? undefined : commits.commit()))
      .catch(({ message }: Error) => logger.warn(`Cannot commit a resolved offset: ${message}`, { topic, partition }));
    return true;
  }

  #controlsOf(received: ConsumerBatch, state: BatchState): Pick<EachMessagePayload, 'heartbeat' | 'pause'> {
    return {
      heartbeat: async () => {
        received.keepAlive();
        this.#hasProgressed = true;
        if (received.slice.isOver) await received.slice.renew();
        if (!received.isRevoked || received.isDone || state.isStale || !this.isRunning) return;
        throw new KafkaJSProtocolError(protocolFailure(ErrorCode.REBALANCE_IN_PROGRESS));
      },
      pause: () => this.#deps.pause(received),
    };
  }

  /**
   * Returns the partition's high watermark, or its last stable offset if the consumer reads only committed messages.
   */
  #endOf({ topic, partition, lastOffset }: OffsetRange): number {
    const position = this.#deps.client.positions().find((one) => one.topic === topic && one.partition === partition);
    return position?.lag === undefined ? lastOffset + 1 : position.offset + position.lag;
  }

  /** Logs an error of a handler, which may be any value. */
  #logFailure(error: unknown, { topic, partition }: Batch): void {
    const { config, logger } = this.#deps;
    if (error instanceof KafkaJSError) return;
    const handler = config.eachMessage === undefined ? 'eachBatch' : 'eachMessage';
    const stack = error instanceof Error ? error.stack : undefined;
    logger.error(`Error when calling ${handler}`, { topic, partition, stack, error });
  }
}

function progressOf(batch: Batch): object {
  const { topic, partition, highWatermark, messages } = batch;
  return {
    topic,
    partition,
    highWatermark,
    offsetLag: batch.offsetLag(),
    offsetLagLow: batch.offsetLagLow(),
    batchSize: messages.length,
    firstOffset: batch.firstOffset(),
    lastOffset: batch.lastOffset(),
  };
}
