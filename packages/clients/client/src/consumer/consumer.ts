/** The consumer's public interface. `RecordSupply` does the work behind it. */
import type { Buffer } from 'node:buffer';
import { ConfigError, partitionName, StateError, type TopicPartition, type Uuid } from '@skarab/base';
import type { CallLimits, CallTime } from '../cluster/call-limits.ts';
import type { ClientContext } from '../cluster/client-context.ts';
import type { AssignedPartition } from '../core/consumer/assigned-partition.ts';
import { ConsumerRecord } from '../core/consumer/consumer-record.ts';
import type { Position } from '../core/consumer/fetched-records.ts';
import type { ClassicGeneration } from '../core/consumer/group-member.ts';
import type { LastRecord } from '../core/consumer/last-record.ts';
import type { Stall } from '../core/consumer/stall-watch.ts';
import type { GroupMetadata, OffsetToCommit } from '../producer/transaction.ts';
import { checkNames } from '../settings/option-names.ts';
import type { ClientMetric } from '../telemetry/client-metrics.ts';
import { callersOf, readerOf } from './callers.ts';
import { checkInteger } from './check-integer.ts';
import { ConsumerBatch } from './consumer-batch.ts';
import { type ConsumerConfig, checkTopic, EARLIEST, LATEST, type Topics, topicsOf } from './consumer-config.ts';
import { type AnyHandler, checkHandler, type HandlerOptions, HandlerPool } from './handler-pool.ts';
import { BatchIterator, RecordIterator } from './record-iterator.ts';
import { RecordSupply } from './record-supply.ts';

/** Where `seek` moves to: an offset, the first record at or after a time, or the start or end of the log. */
export type SeekTarget = number | Date | 'earliest' | 'latest';

/** A consumer's progress in one partition. */
export interface PartitionPosition extends TopicPartition {
  /** The next offset to process. */
  readonly offset: number;
  /** How many offsets are left until the end of the partition; undefined before the first response. */
  readonly lag: number | undefined;
}

const CLOSE_TIMEOUT_MS = 30_000;
const OVERDUE_MS = 5000;

/**
 * Reads records, alone or as a member of a group. Create an instance with `Kafka.consumer()`.
 *
 * Asking for the next record marks the previous one as done, and only done records are committed. Heartbeats, fetches,
 * commits and rebalances run in the background.
 *
 * @example
 * const consumer = kafka.consumer({ groupId: 'billing', topics: 'orders', value: json<Order>() });
 * for await (const record of consumer) await bill(record.value);
 */
export class Consumer<Key = Buffer, Value = Buffer>
  implements AsyncIterable<ConsumerRecord<Key, Value>>, AsyncDisposable
{
  readonly #context: ClientContext;
  readonly #config: ConsumerConfig;
  readonly #supply: RecordSupply;
  readonly #onAbort = (): void => this.#supply.stop();

  /** Use `Kafka.consumer()` instead. */
  constructor(context: ClientContext, config: ConsumerConfig) {
    this.#context = context;
    this.#config = config;
    this.#supply = new RecordSupply(context, config);
    const { signal } = config;
    if (signal?.aborted === true) this.#supply.stop();
    signal?.addEventListener('abort', this.#onAbort, { once: true });
  }

  /**
   * Iterates over the records, one at a time. `break` and errors leave the current record undone: it is returned again
   * by the next loop.
   *
   * @throws StateError if a Node.js stream calls this while commits are automatic, because streams read ahead.
   */
  [Symbol.asyncIterator](): AsyncIterableIterator<ConsumerRecord<Key, Value>> {
    const callers = readerOf(Consumer.prototype[Symbol.asyncIterator], this.#supply.streamAdvice);
    return new RecordIterator(this.#supply, this.#config.settings.maxPollRecords, callers);
  }

  /**
   * Iterates over batches of up to `maxPollRecords` records. Asking for the next batch marks all records of the
   * previous batch as done. This does not happen if the previous batch's `isCurrent` was false.
   */
  batches(): AsyncGenerator<ConsumerBatch<Key, Value>, void, undefined> {
    return new BatchIterator(this.#supply, this.#config.settings.maxPollRecords, readerOf(Consumer.prototype.batches));
  }

  /**
   * Calls `handler` for each record, several at a time, and keeps the order within each partition or key. Resolves when
   * `signal` aborts or the consumer is closed.
   *
   * @throws the first error that `handler` throws, once the other calls in progress have ended. The next loop gets the
   * unfinished records again.
   */
  async forEach(handler: (record: ConsumerRecord<Key, Value>) => unknown, options: HandlerOptions = {}): Promise<void> {
    checkHandler(handler);
    checkNames(['concurrency', 'order'], options);
    const { tracing } = this.#context;
    const { groupId } = this.#config.settings;
    const pool = new HandlerPool(
      this.#supply,
      (tracing === undefined
        ? handler
        : (record: ConsumerRecord<Key, Value>) =>
            tracing.process(record, () => handler(record), groupId)) as AnyHandler,
      options,
    );
    await pool.run(this.#config.settings.maxPollRecords);
  }

  /**
   * Replaces the subscription with these topics or this pattern.
   *
   * @throws StateError if the consumer has no `groupId`.
   * @throws StateError if the consumer is reading partitions that were set with `assign`.
   */
  subscribe(topics: string | Topics): void {
    this.#supply.subscribe(topicsOf(topics));
  }

  /**
   * Manually assigns exactly these partitions, instead of getting an assignment from the group. Partitions that were
   * already assigned keep their positions.
   */
  assign(partitions: readonly (TopicPartition & { readonly offset?: number })[]): void {
    for (const { topic, partition, offset = 0 } of partitions) {
      checkTopic(topic);
      checkInteger('partition', partition, 0);
      checkInteger('offset', offset);
    }
    const assigned = this.#supply.assign(partitions);
    for (const [i, { offset }] of partitions.entries())
      if (offset !== undefined) assigned[i]!.seek({ offset, epoch: -1 });
  }

  /** The partitions that the consumer currently has, from its group or from `assign`. */
  get assignment(): TopicPartition[] {
    return [...this.#supply.assignment].map(({ topic, partition }) => ({ topic, partition }));
  }

  /**
   * Moves the position in the given partitions, or in all assigned partitions. After the call, no record from the old
   * position is returned.
   *
   * @throws ClientError if the offset is not found in time. The consumer keeps looking for it in the background.
   * @throws StateError if the partitions are not assigned to this consumer. A group member has no partitions before its
   * first loop.
   */
  async seek(place: SeekTarget, partitions?: readonly TopicPartition[], limits?: CallLimits): Promise<void> {
    if (typeof place === 'number') checkInteger('offset', place);
    else timestampOf(place);
    const chosen = this.#chosen(partitions);
    // Having no partitions is an error, except inside a rebalance listener, because a rebalance may leave a member
    // without partitions.
    if (partitions === undefined && chosen.length === 0 && !this.#supply.listeners.isCaller)
      throw new StateError('the consumer has no partitions to seek in: call seek() in onAssigned, or after assign()');
    if (typeof place === 'number') {
      for (const partition of chosen) partition.seek({ offset: place, epoch: -1 });
    } else await this.#seekTime(timestampOf(place), chosen, limits);
    this.#supply.onChanged();
  }

  /**
   * Seeks to a position that was stored outside of Kafka. The next fetch checks its topic ID, leader epoch and last
   * record, and so detects a topic that was recreated, truncated or restored since then.
   * @internal
   */
  resumeAt(
    stored: OffsetToCommit & { readonly topicId?: string | undefined; readonly lastRecord?: LastRecord | undefined },
  ): void {
    const { offset, leaderEpoch: epoch = -1, topicId, lastRecord } = stored;
    checkInteger('offset', offset);
    this.#chosen([stored])[0]!.resume({ offset, epoch }, topicId as Uuid | undefined, lastRecord);
    this.#supply.onChanged();
  }

  /**
   * Stops returning records of these partitions until they are resumed or revoked. The consumer stays a member of its
   * group.
   *
   * Without an argument, the call pauses all partitions. Partitions that are assigned later are then paused too, until
   * the next `resume`.
   */
  pause(partitions?: readonly TopicPartition[]): void {
    for (const partition of this.#chosen(partitions)) partition.isPaused = true;
    if (partitions === undefined) this.#supply.pausesNewPartitions = true;
  }

  /**
   * Resumes the given partitions, or all partitions if none are given. Partitions that are assigned later start
   * unpaused.
   */
  resume(partitions?: readonly TopicPartition[]): void {
    for (const partition of this.#chosen(partitions)) partition.isPaused = false;
    this.#supply.pausesNewPartitions = false;
    this.#supply.onChanged();
  }

  /** Returns the position in each assigned partition. Partitions whose position is not known yet are left out. */
  positions(): PartitionPosition[] {
    return [...this.#supply.assignment].flatMap(({ topic, partition, done, endOffset }) => {
      if (done === undefined) return [];
      const lag = endOffset < 0 ? undefined : Math.max(0, endOffset - done.offset);
      return [{ topic, partition, offset: done.offset, lag }];
    });
  }

  /**
   * Looks up offsets without moving the position. You can ask for the offsets at a time, or for the start or the end of
   * the log. By default, it looks in all assigned partitions.
   *
   * @throws ClientError
   */
  async offsetsAt(
    place: Exclude<SeekTarget, number>,
    partitions?: readonly TopicPartition[],
    limits?: CallLimits,
  ): Promise<OffsetToCommit[]> {
    this.#supply.lifecycle.checkNotClosed();
    const chosen = partitions ?? this.assignment;
    return offsetsOf(chosen, await this.#supply.lookup.find(chosen, timestampOf(place), limits));
  }

  /**
   * Returns the committed offsets of the group. Partitions without a committed offset are left out.
   *
   * @throws ClientError
   */
  async committed(partitions?: readonly TopicPartition[], limits?: CallLimits): Promise<OffsetToCommit[]> {
    this.#supply.lifecycle.checkNotClosed();
    const chosen = partitions ?? this.assignment;
    const found = await this.#supply.commits.groupOffsets.fetch(chosen, this.#timeOf(limits));
    return offsetsOf(chosen, found);
  }

  /**
   * Commits offsets, and resolves once the coordinator has stored them. The argument says what to commit:
   *
   * - No argument: all records that are done.
   * - A record or a batch: everything up to and including it.
   * - A list of offsets: each is the offset of the next record to read.
   *
   * @throws ClientError
   */
  async commit(
    what?: ConsumerRecord<Key, Value> | ConsumerBatch<Key, Value> | readonly OffsetToCommit[],
    limits?: CallLimits,
  ): Promise<void> {
    const { commits, assignment, lifecycle } = this.#supply;
    lifecycle.checkNotClosed();
    const time = this.#timeOf(limits);
    if (what === undefined) return await commits.commitDone(assignment, time);
    if (what instanceof ConsumerRecord) return await commits.commit([what.next], time, false, what.lifetime);
    if (what instanceof ConsumerBatch) return await commits.commit([what.next], time, false, what.lifetime);
    checkOffsets(what);
    await commits.commit(what, time);
  }

  /**
   * The consumer's current group metadata, which a transaction needs to commit offsets. Prefer a batch's `group`, which
   * is the metadata at the time when the batch was read.
   */
  get groupMetadata(): GroupMetadata | undefined {
    return this.#supply.subscription.groupMetadata;
  }

  /**
   * The leader and the assignor of the current generation. Undefined if the group uses the `consumer` protocol.
   * @internal
   */
  get classicGeneration(): ClassicGeneration | undefined {
    return this.#supply.subscription.classicGeneration;
  }

  /**
   * When the last heartbeat got a response, on the monotonic clock. Undefined without a group.
   * @internal
   */
  get lastHeartbeatMs(): number | undefined {
    return this.#supply.subscription.lastHeartbeatMs;
  }

  /** Returns the current stalls. The list is empty while the consumer makes progress. */
  stalls(): Stall[] {
    return this.#supply.stalls();
  }

  /**
   * Returns the partitions that have nothing left to process, and whose latest fetch has failed or is overdue, as when
   * they have no leader. Their lag is unknown.
   * @internal
   */
  unreachable(): TopicPartition[] {
    const overdueMs = this.#context.clock.monotonicMs() - this.#config.settings.fetchMaxWaitMs - OVERDUE_MS;
    return [...this.#supply.assignment]
      .filter((one) => one.isProcessed && !one.isPaused && (one.failures > 0 || one.respondedAtMs < overdueMs))
      .map(({ topic, partition }) => ({ topic, partition }));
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
  clientInstanceId(limits?: CallLimits): Promise<string> {
    return this.#context.clientInstanceId(this.#timeOf(limits));
  }

  /**
   * Closes the consumer in these steps:
   *
   * 1. Ends the loops, and waits for the records that they are working on.
   * 2. Commits the done records, if `autoCommit` is on.
   * 3. Leaves the group and closes the connections.
   *
   * If a loop or handler calls `close`, the consumer does not wait for its current record. That record is delivered
   * again.
   *
   * Further calls wait for the first call. `timeoutMs` defaults to 30 seconds.
   */
  close({ timeoutMs = CLOSE_TIMEOUT_MS }: { readonly timeoutMs?: number } = {}): Promise<void> {
    this.#config.signal?.removeEventListener('abort', this.#onAbort);
    return this.#supply.close(timeoutMs, callersOf(Consumer.prototype.close));
  }

  /** Calls `close` at the end of a block with `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #seekTime(timestamp: number, partitions: readonly AssignedPartition[], limits?: CallLimits): Promise<void> {
    limits?.signal?.throwIfAborted();
    for (const partition of partitions) partition.restart(timestamp);
    const starts = new Map(partitions.map((partition) => [partition, partition.start]));
    // Schedule a step, so that the consumer keeps looking up the offset even if this call of `seek` fails.
    this.#supply.onChanged();
    await this.#supply.lookup.find(partitions, timestamp, limits, (partition, position) => {
      if (partition.start === starts.get(partition)) partition.seek(position);
    });
  }

  #timeOf({ timeoutMs = this.#config.settings.defaultApiTimeoutMs, signal }: CallLimits = {}): CallTime {
    return { timeoutMs, signal };
  }

  #chosen(partitions: readonly TopicPartition[] | undefined): AssignedPartition[] {
    const { assignment, lifecycle } = this.#supply;
    lifecycle.checkNotClosed();
    if (partitions === undefined) return [...assignment];
    return partitions.map((partition) => assignment.require(partition));
  }
}

/**
 * Validates offsets early, because one invalid offset would fail all commits that share its request.
 *
 * @throws ConfigError
 */
function checkOffsets(offsets: readonly OffsetToCommit[]): void {
  if (!Array.isArray(offsets))
    throw new ConfigError('offsets', null, '', 'commit() takes a record, a batch, or an array of offsets');
  for (const one of offsets) {
    // Reject a record in the list of offsets. A record also has a field `offset`, but its value is one less than the
    // offset to commit.
    if (one instanceof ConsumerRecord)
      throw new ConfigError('offsets', null, '', 'commit() takes no array of records: pass the `next` of each');
    const { topic, partition, offset } = one;
    checkTopic(topic);
    checkInteger('partition', partition, 0);
    checkInteger('offset', offset);
  }
}

function timestampOf(place: Exclude<SeekTarget, number>): number {
  if (place === 'latest') return LATEST;
  if (place === 'earliest') return EARLIEST;
  // Avoid `instanceof Date`, which fails under test runners that run code in their own VM context.
  const timestamp = typeof place?.getTime === 'function' ? place.getTime() : Number.NaN;
  if (timestamp >= 0) return timestamp;
  throw new ConfigError('place', String(place), '', `${place} is not earliest, latest or a date from 1970 on`);
}

function offsetsOf(partitions: readonly TopicPartition[], found: ReadonlyMap<string, Position>): OffsetToCommit[] {
  return partitions.flatMap(({ topic, partition }) => {
    const position = found.get(partitionName({ topic, partition }));
    return position === undefined ? [] : [{ topic, partition, offset: position.offset, leaderEpoch: position.epoch }];
  });
}
