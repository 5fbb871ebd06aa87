/**
 * Consumes and converts records, and passes them to a sink task. It commits the offsets of the records that the task
 * has made durable.
 */
import { backoffMs, ConcurrencyLimit, messageOf, partitionName, sleep, TimeSlice, ZERO_UUID } from '@skarab/base';
import type { Consumer, ConsumerBatch, ConsumerOptions, ConsumerRecord } from '@skarab/client';
import type { LogPosition, PositionReset, SinkRecord, SinkTask, TopicPartition } from '@skarab/connector';
import { isRetriable } from '../core/connect-error.ts';
import { captureFailure } from '../core/restart-policy.ts';
import { SinkProgress } from '../core/sink-progress.ts';
import { type Blocked, BlockedPartitions } from './blocked-partitions.ts';
import { watchConsumer } from './consumer-watch.ts';
import type { DeadLetterQueue } from './dead-letter-queue.ts';
import type { JobScope } from './job-scope.ts';
import type { Eventually } from './record-stages.ts';
import { SinkLag } from './sink-lag.ts';
import { UsedTopics } from './used-topics.ts';

/**
 * The backoff for retrying `put`. The maximum is short, because a consumer rebalance has to wait until the backoff
 * ends.
 */
const BACKOFF = { initialMs: 100, maxMs: 5000 };

/** The converted records of one consumer batch. `next` is the position after the batch. */
interface Converted {
  readonly records: readonly SinkRecord[];
  readonly firstOffset: number;
  readonly next: LogPosition;
}

export const knownId = (topicId: string | undefined): string | undefined =>
  topicId === ZERO_UUID ? undefined : topicId;

interface SinkDependencies {
  readonly scope: JobScope;
  readonly task: SinkTask;
  readonly decode: (consumed: ConsumerRecord, topicId: string | undefined) => Eventually<SinkRecord | null>;
  readonly deadLetterQueue: DeadLetterQueue | undefined;
}

type Listeners = Pick<ConsumerOptions, 'onAssigned' | 'onRevoked' | 'onLost' | 'onSkipped' | 'onReset'>;

export class SinkPump {
  readonly #dependencies: SinkDependencies;
  readonly #consumer: Consumer;
  readonly #progress = new SinkProgress();
  readonly #blocked: BlockedPartitions;
  readonly #lag: SinkLag;
  readonly #watch: ReturnType<JobScope['stalls']['watch']>;
  /** Runs the calls to the task one at a time. */
  readonly #calls = new ConcurrencyLimit(1);
  /** Whether the task has thrown an error. It is then not called again, and no more offsets are committed. */
  #hasFailed = false;
  #wantsRewind = false;
  #rewinds = 0;
  #read = 0;
  #sent = 0;
  #resets = 0;

  constructor(dependencies: SinkDependencies, createConsumer: (listeners: Listeners) => Consumer) {
    const { scope } = dependencies;
    this.#dependencies = dependencies;
    this.#consumer = scope.own(
      createConsumer({
        onAssigned: (partitions) => this.#call(() => this.#assign(partitions)),
        onRevoked: (partitions) => this.#call(() => this.#revoke(partitions, true)),
        onLost: (partitions) => this.#call(() => this.#revoke(partitions, false)),
        onSkipped: ({ firstOffset, lastOffset, topicId, ...rest }) =>
          this.#progress.onPut(firstOffset, { ...rest, offset: lastOffset + 1, topicId: knownId(topicId) }),
        onReset: (reset) => void this.#call(() => this.#reset(reset)),
      }),
    );
    this.#blocked = new BlockedPartitions(scope, this.#consumer);
    this.#lag = new SinkLag(scope, this.#consumer);
    this.#watch = scope.stalls.watch('external', () => 'A call to the external system has not returned yet.');
    watchConsumer(scope, this.#consumer);

    const prefix = 'kafka_connect_sink_task';
    scope.addMetric('counter', `${prefix}_sink_record_read_total`, 'Records that were consumed', () => this.#read);
    scope.addMetric(
      'counter',
      `${prefix}_sink_record_send_total`,
      'Records that were passed to the task',
      () => this.#sent,
    );

    scope.addMetric(
      'gauge',
      `${prefix}_partition_count`,
      'Assigned partitions',
      () => this.#progress.assigned().length,
    );
    scope.addMetric(
      'counter',
      `${prefix}_position_resets_total`,
      'Positions that were no longer in their log',
      () => this.#resets,
    );
    scope.addMetric('gauge', `${prefix}_sink_record_lag_max`, 'The largest lag of a partition', () => {
      const lags = this.#consumer.positions().flatMap(({ lag }) => lag ?? []);
      return lags.length === 0 ? [] : lags.reduce((most, lag) => Math.max(most, lag));
    });
  }

  /**
   * Consumes and delivers records until the task stops.
   *
   * Code path: connect-sink, step 1 — takes the next batch of one partition from the consumer, once the task has taken
   * the last one.
   */
  async run(): Promise<void> {
    const { scope, deadLetterQueue } = this.#dependencies;
    const topics = new UsedTopics(scope);
    const slice = new TimeSlice(scope.clock);

    for await (const batch of this.#consumer.batches()) {
      topics.refresh();
      topics.add(batch.topic);
      this.#lag.onTaken(batch);
      const converted = await this.#convert(batch, slice).catch((error: unknown) => {
        if (batch.isRevoked) throw error;
        this.#block(batch, batch.firstOffset, error);
      });
      if (converted !== undefined) await this.#deliver(batch, converted);
      await deadLetterQueue?.drained();
    }
  }

  commit(): Promise<void> {
    return this.#call(async () => {
      if (await this.#flush(this.#progress.positions(), false)) this.#rewinds = 0;
      else await this.#rewind();
    });
  }

  /** Call this when a record is skipped before it reaches the task. */
  onSkipped({ topic, partition }: TopicPartition): void {
    const { task } = this.#dependencies;
    if (task.onSkipped !== undefined) void this.#call(async () => task.onSkipped!({ topic, partition }));
  }

  requestRewind(): void {
    if (this.#wantsRewind) return;
    this.#wantsRewind = true;
    void this.#call(() => {
      this.#wantsRewind = false;
      return this.#rewind();
    });
  }

  async finish(): Promise<void> {
    const { scope, deadLetterQueue } = this.#dependencies;
    await this.#call(() => this.#revoke(this.#progress.assigned(), true));
    if (scope.failure !== undefined) await deadLetterQueue?.flush().catch(() => {});
    await this.#consumer.close({ timeoutMs: scope.spec.worker.settings.stopTimeoutMs / 4 });
  }

  async #convert(batch: ConsumerBatch, slice: TimeSlice): Promise<Converted> {
    const { decode, deadLetterQueue } = this.#dependencies;
    const { topic, partition, firstOffset, nextOffset: offset, log } = batch;
    const topicId = knownId(log.topicId);
    const records: SinkRecord[] = [];

    for (const consumed of batch.records) {
      let record = decode(consumed, topicId);
      if (record instanceof Promise) {
        record = await record;
        await deadLetterQueue?.drained();
        batch.keepAlive();
      }
      if (record !== null) records.push(record);
      if ((++this.#read & 63) === 0 && slice.isOver) await slice.renew();
    }

    return { records, firstOffset, next: { topic, partition, offset, topicId, leaderEpoch: log.leaderEpoch } };
  }

  /**
   * Calls `put`, and retries with backoff after a retriable error.
   *
   * Code path: connect-sink, step 3 — passes the records to the task's `put`, and again after a backoff while the
   * target system is unavailable.
   */
  async #deliver(batch: ConsumerBatch, converted: Converted): Promise<void> {
    const { scope, task } = this.#dependencies;

    for (let failures = 0; ; failures++) {
      let retriableError: unknown;
      await this.#call(async () => {
        // Skip a batch that a seek, pause or rebalance has invalidated. The consumer returns its records again.
        if (!batch.isCurrent) return;
        try {
          await this.#put(converted);
        } catch (error) {
          if (!isRetriable(error)) this.#block(batch, batch.firstOffset, error);
          else if (task.isConfined?.(error) === true)
            void this.#retry(this.#blocked.add(batch, batch.firstOffset, error), converted);
          else retriableError = error;
        }
      });
      if (retriableError === undefined) return scope.stalls.report('put', undefined);

      scope.logger.warn(
        { error: messageOf(retriableError) },
        'the external system does not accept the records, retrying',
      );
      scope.stalls.report('put', captureFailure(retriableError, scope.redact).trace);
      await sleep(scope.clock, backoffMs(BACKOFF, failures), scope.signal);
      batch.keepAlive();
    }
  }

  async #put({ records, firstOffset, next }: Converted): Promise<void> {
    if (records.length > 0) await this.#dependencies.task.put(records);
    this.#sent += records.length;
    this.#progress.onPut(firstOffset, next);
    this.#lag.onDelivered(next);
  }

  /** Retries the records of a blocked partition in the background, until they are accepted or no longer wanted. */
  async #retry(blocked: Blocked, converted: Converted): Promise<void> {
    const { scope } = this.#dependencies;
    for (let failures = 0; this.#blocked.has(blocked); failures++) {
      await sleep(scope.clock, backoffMs(BACKOFF, failures), scope.signal);
      if (!(await scope.mayContinue())) return;
      await this.#call(async () => {
        if (!this.#blocked.has(blocked)) return;
        try {
          await this.#put(converted);
          this.#blocked.remove(blocked);
        } catch (error) {
          if (isRetriable(error)) this.#blocked.update(blocked, error);
          else this.#block(blocked, blocked.firstOffset, error);
        }
      });
    }
  }

  /**
   * Stops a partition until the task restarts.
   *
   * @throws `error`, which fails the task, unless it is confined to the partition and another topic can continue.
   */
  #block(partition: TopicPartition, firstOffset: number | undefined, error: unknown): void {
    const { scope, task } = this.#dependencies;
    const continues = ({ topic }: TopicPartition): boolean =>
      topic !== partition.topic && !this.#blocked.hasFailed(topic);
    if (isRetriable(error) || task.isConfined?.(error) !== true || !this.#progress.assigned().some(continues))
      throw error;
    scope.logger.error({ topic: partition.topic, partition: partition.partition, error }, 'a partition has failed');
    this.#blocked.add(partition, firstOffset, error);
  }

  async #reset(reset: PositionReset): Promise<void> {
    if (this.#progress.assigned([reset]).length === 0) return;
    this.#resets++;
    // Forget the old position, so that it is never committed for the new log.
    this.#progress.assign([reset]);
    try {
      await this.#dependencies.task.onReset?.(reset);
    } catch (error) {
      this.#block(reset, undefined, error);
    }
  }

  /** Runs a call to the task after all earlier ones. Never rejects: an error fails the job instead. */
  #call(work: () => Promise<void>): Promise<void> {
    const { scope } = this.#dependencies;
    return this.#calls.run(async () => {
      try {
        if (!this.#hasFailed && !scope.isInterrupted) await this.#watch(work);
      } catch (error) {
        this.#hasFailed = true;
        scope.fail(error);
      }
    });
  }

  async #assign(partitions: readonly TopicPartition[]): Promise<void> {
    if (partitions.length === 0 || this.#dependencies.scope.signal.aborted) return;
    this.#progress.assign(partitions);
    this.#seek((await this.#dependencies.task.onAssigned?.(partitions)) ?? []);
  }

  async #revoke(given: readonly TopicPartition[], mayCommit: boolean): Promise<void> {
    const partitions = this.#progress.assigned(given);
    if (partitions.length === 0) return;
    if (mayCommit) await this.#flush(this.#progress.positions(partitions), true);
    this.#progress.revoke(partitions);
    this.#blocked.revoke(partitions);
    this.#lag.revoke(partitions);
    await this.#dependencies.task.onRevoked?.(partitions);
  }

  /** Seeks to the given offsets, skipping partitions that are no longer assigned. */
  #seek(positions: readonly LogPosition[]): void {
    const assigned = new Set(this.#consumer.assignment.map(partitionName));
    for (const position of positions.filter((one) => assigned.has(partitionName(one)))) {
      this.#progress.onSeek(position);
      this.#consumer.resumeAt(position);
    }
  }

  /**
   * Flushes the task and commits. Returns false if the flush failed, in which case the task may have lost records that
   * were not durable.
   *
   * Code path: connect-sink, step 4 — has the task flush, waits for the DLQ, and commits the offsets that the task
   * reports as durable.
   */
  async #flush(positions: readonly LogPosition[], isLast: boolean): Promise<boolean> {
    const { scope, task, deadLetterQueue } = this.#dependencies;
    if (positions.length === 0) return true;

    let durable: readonly LogPosition[];
    try {
      durable = (await task.flush?.(positions, isLast)) ?? positions;
    } catch (error) {
      if (!isRetriable(error)) throw error;
      scope.logger.warn(
        { error: messageOf(error) },
        'cannot flush; the records since the last commit will be redelivered',
      );
      scope.stalls.report('flush', `The records since the last commit are delivered again: ${messageOf(error)}`);
      return false;
    }
    scope.stalls.report('flush', undefined);

    const offsets = this.#progress.committable(durable);
    if (offsets.length === 0) scope.stalls.report('offsets', undefined);
    if (offsets.length === 0 || scope.isInterrupted) return true;
    await deadLetterQueue?.flush();
    try {
      await this.#consumer.commit(offsets, { timeoutMs: scope.spec.worker.settings.commitTimeoutMs });
      this.#progress.onCommitted(offsets);
      scope.stalls.report('offsets', undefined);
    } catch (error) {
      if (!isLast) scope.stalls.report('offsets', `The offsets cannot be committed: ${messageOf(error)}`);
      scope.logger.warn({ error: messageOf(error) }, 'cannot commit the offsets yet');
    }

    return true;
  }

  async #rewind(): Promise<void> {
    const { scope } = this.#dependencies;
    const partitions = this.#progress.assigned();
    const safe = this.#progress.safeOffsets();
    await this.#revoke(partitions, false);
    await sleep(scope.clock, backoffMs(BACKOFF, this.#rewinds++), scope.signal);
    if (scope.signal.aborted) return;
    this.#progress.assign(partitions);
    this.#seek(safe);
    this.#seek((await this.#dependencies.task.onAssigned?.(partitions)) ?? []);
  }
}
