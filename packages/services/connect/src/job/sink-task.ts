/**
 * Runs a sink task. It consumes and converts records, and passes them to the task. It commits the offsets of the
 * records that the task has made durable.
 */
import { backoffMs, ConcurrencyLimit, sleep, TimeSlice } from '@skarab/base';
import type { Consumer, ConsumerBatch, ConsumerRecord } from '@skarab/client';
import {
  JavaPattern,
  type PartitionOffset,
  readSettings,
  type SinkConnector,
  type SinkRecord,
  type SinkTask,
  type TopicPartition,
} from '@skarab/connector';
import { isRetriable, messageOf } from '../core/connect-error.ts';
import { sinkConfig } from '../core/connector-config.ts';
import { captureFailure } from '../core/restart-policy.ts';
import { SinkProgress } from '../core/sink-progress.ts';
import { CommitTimer } from './commit-timer.ts';
import { DeadLetterQueue } from './dead-letter-queue.ts';
import type { JobScope } from './job-scope.ts';
import { RecordErrors } from './record-errors.ts';
import { type Eventually, RecordStages, type Stage } from './record-stages.ts';
import { UsedTopics } from './used-topics.ts';

/**
 * The backoff for retrying `put`. The maximum is short, because a consumer rebalance has to wait until the backoff
 * ends.
 */
const BACKOFF = { initialMs: 100, maxMs: 5000 };
/**
 * Use the classic group protocol, because it is the JVM's default, and JVM and Skarab tasks may share a consumer group.
 */
const CONSUMER_DEFAULTS = { 'auto.offset.reset': 'earliest', 'group.protocol': 'classic' };

/** A record's `origin` that also keeps the consumed record, so that its original bytes can go to the DLQ. */
class RetainedOrigin implements PartitionOffset {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly #consumed: ConsumerRecord;

  constructor(consumed: ConsumerRecord) {
    this.topic = consumed.topic;
    this.partition = consumed.partition;
    this.offset = consumed.offset;
    this.#consumed = consumed;
  }

  static consumedOf(origin: PartitionOffset): ConsumerRecord {
    if (#consumed in origin) return origin.#consumed;
    throw new TypeError('reject() needs a record with the origin that put() has received');
  }
}

export async function runSinkTask(scope: JobScope, plugin: SinkConnector): Promise<void> {
  const { job, config, worker } = scope.spec;
  const settings = readSettings(sinkConfig, config);
  const stages = new RecordStages(scope);
  const context = scope.connectorContext(plugin);
  const defaults = { ...CONSUMER_DEFAULTS, ...scope.clientId('consumer'), 'group.id': `connect-${job.connector}` };
  const kafka = scope.kafkaFor('consumer', defaults);
  const deadLetterQueue = await DeadLetterQueue.open(scope, settings);

  const errors = new RecordErrors<PartitionOffset>(scope, {
    describe: ({ topic, partition, offset }) => ({ topic, partition, offset }),
    identify: ({ topic, partition, offset }) => `offset ${offset} of ${topic}-${partition}`,
    report: (item, stage, error) =>
      deadLetterQueue?.write(
        'keyBytes' in item ? (item as ConsumerRecord) : RetainedOrigin.consumedOf(item),
        stage,
        error,
      ),
  });

  const decode = errors.guard(stages, (item) => {
    const consumed = item as ConsumerRecord;
    const { topic, partition, offset } = consumed;
    return stages.decode(
      consumed,
      deadLetterQueue === undefined ? { topic, partition, offset } : new RetainedOrigin(consumed),
    );
  });
  const timer = new CommitTimer(scope);
  const put: Stage = { name: 'TASK_PUT', className: plugin.taskClass ?? plugin.className };
  const reject = ({ origin }: SinkRecord, error: unknown): void => errors.handleFailure(origin, put, error);
  scope.signal.throwIfAborted();

  const task = await plugin.start({ ...context, taskId: job.task, reject, requestCommit: timer.request });
  scope.defer(() => task.close?.());
  scope.flushesOnStop = true;

  const topics = settings.topics.length > 0 ? settings.topics : topicMatcher(settings['topics.regex']);
  const pump = new SinkPump({ scope, task, decode, deadLetterQueue }, (events) =>
    kafka.consumer({ ...events, topics, autoCommit: false, signal: scope.signal }),
  );
  scope.link.onStarted();
  await Promise.all([pump.run().catch(scope.fail), timer.run(worker.settings.commitIntervalMs, () => pump.commit())]);
  await pump.finish();
}

function topicMatcher(text: string): (topic: string) => boolean {
  const pattern = new JavaPattern(text);
  return (topic) => pattern.test(topic);
}

interface SinkDependencies {
  readonly scope: JobScope;
  readonly task: SinkTask;
  readonly decode: (consumed: ConsumerRecord) => Eventually<SinkRecord | null>;
  readonly deadLetterQueue: DeadLetterQueue | undefined;
}

type Listeners = Record<
  'onAssigned' | 'onRevoked' | 'onLost',
  (partitions: readonly TopicPartition[]) => Promise<void>
>;

class SinkPump {
  readonly #dependencies: SinkDependencies;
  readonly #consumer: Consumer;
  readonly #progress = new SinkProgress();
  /** Runs the calls to the task one at a time. */
  readonly #calls = new ConcurrencyLimit(1);
  /** Whether the task has thrown an error. It is then not called again, and no more offsets are committed. */
  #hasFailed = false;
  #rewinds = 0;
  #read = 0;
  #sent = 0;

  constructor(dependencies: SinkDependencies, createConsumer: (listeners: Listeners) => Consumer) {
    const { scope } = dependencies;
    this.#dependencies = dependencies;
    this.#consumer = scope.own(
      createConsumer({
        onAssigned: (partitions) => this.#call(() => this.#assign(partitions)),
        onRevoked: (partitions) => this.#call(() => this.#revoke(partitions, true)),
        onLost: (partitions) => this.#call(() => this.#revoke(partitions, false)),
      }),
    );
    scope.onPauseChanged = () => (scope.isPaused ? this.#consumer.pause() : this.#consumer.resume());
    if (scope.isPaused) this.#consumer.pause();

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
    scope.addMetric('gauge', `${prefix}_sink_record_lag_max`, 'The largest lag of a partition', () =>
      this.#consumer.positions().reduce((most, { lag = 0 }) => Math.max(most, lag), 0),
    );
  }

  /**
   * Consumes and delivers records until the task stops.
   *
   * Code path: connect-sink, step 1 — takes the next batch of one partition from the consumer, once the task has taken
   * the last one.
   */
  async run(): Promise<void> {
    const { scope, decode, deadLetterQueue } = this.#dependencies;
    const topics = new UsedTopics(scope);
    const slice = new TimeSlice(scope.clock);

    for await (const batch of this.#consumer.batches()) {
      topics.refresh();
      topics.add(batch.topic);
      const records: SinkRecord[] = [];

      for (const consumed of batch.records) {
        let record = decode(consumed);
        if (record instanceof Promise) {
          record = await record;
          await deadLetterQueue?.drained();
          batch.keepAlive();
        }
        if (record !== null) records.push(record);
        if ((++this.#read & 63) === 0 && slice.isOver) await slice.renew();
      }

      await this.#deliver(batch, records);
      await deadLetterQueue?.drained();
    }
  }

  commit(): Promise<void> {
    return this.#call(async () => {
      if (await this.#flush(this.#progress.positions(), false)) this.#rewinds = 0;
      else await this.#rewind();
    });
  }

  async finish(): Promise<void> {
    const { scope, deadLetterQueue } = this.#dependencies;
    await this.#call(() => this.#revoke(this.#progress.assigned(), true));
    if (scope.failure !== undefined) await deadLetterQueue?.flush().catch(() => {});
    await this.#consumer.close({ timeoutMs: scope.spec.worker.settings.stopTimeoutMs / 4 });
  }

  /**
   * Calls `put`, and retries with backoff after a retriable error.
   *
   * Code path: connect-sink, step 3 — passes the records to the task's `put`, and again after a backoff while the
   * target system is unavailable.
   */
  async #deliver(batch: ConsumerBatch, records: readonly SinkRecord[]): Promise<void> {
    const { scope, task } = this.#dependencies;

    for (let failures = 0; ; failures++) {
      let retriableError: unknown;
      await this.#call(async () => {
        // Skip a batch that a seek, pause or rebalance has invalidated. The consumer returns its records again.
        if (!batch.isCurrent) return;
        try {
          if (records.length > 0) await task.put(records);
        } catch (error) {
          if (!isRetriable(error)) throw error;
          retriableError = error;
          return;
        }
        this.#sent += records.length;
        this.#progress.onPut(batch, batch.firstOffset, batch.lastOffset);
      });
      if (retriableError === undefined) return failures === 0 ? undefined : scope.link.onStalled(undefined);

      scope.logger.warn(
        { error: messageOf(retriableError) },
        'the external system does not accept the records, retrying',
      );
      scope.link.onStalled(captureFailure(retriableError, scope.redact).trace);
      await sleep(scope.clock, backoffMs(BACKOFF, failures), scope.signal);
      batch.keepAlive();
    }
  }

  /** Runs a call to the task after all earlier ones. Never rejects: an error fails the job instead. */
  #call(work: () => Promise<void>): Promise<void> {
    const { scope } = this.#dependencies;
    return this.#calls.run(async () => {
      try {
        if (!this.#hasFailed && !scope.isInterrupted) await work();
      } catch (error) {
        this.#hasFailed = true;
        scope.fail(error);
      }
    });
  }

  async #assign(partitions: readonly TopicPartition[]): Promise<void> {
    if (partitions.length === 0 || this.#dependencies.scope.signal.aborted) return;
    this.#progress.assign(partitions);
    await this.#seek((await this.#dependencies.task.onAssigned?.(partitions)) ?? []);
  }

  async #revoke(given: readonly TopicPartition[], mayCommit: boolean): Promise<void> {
    const partitions = this.#progress.assigned(given);
    if (partitions.length === 0) return;
    if (mayCommit) await this.#flush(this.#progress.positions(partitions), true);
    this.#progress.revoke(partitions);
    await this.#dependencies.task.onRevoked?.(partitions);
  }

  /** Seeks to the given offsets, skipping partitions that are no longer assigned. */
  async #seek(offsets: readonly PartitionOffset[]): Promise<void> {
    for (const { topic, partition, offset } of offsets) {
      if (!this.#consumer.assignment.some((one) => one.topic === topic && one.partition === partition)) continue;
      this.#progress.onSeek({ topic, partition, offset });
      await this.#consumer.seek(offset, [{ topic, partition }]);
    }
  }

  /**
   * Flushes the task and commits. Returns false if the flush failed, in which case the task may have lost records that
   * were not durable.
   *
   * Code path: connect-sink, step 4 — has the task flush, waits for the DLQ, and commits the offsets that the task
   * reports as durable.
   */
  async #flush(positions: readonly PartitionOffset[], isLast: boolean): Promise<boolean> {
    const { scope, task, deadLetterQueue } = this.#dependencies;
    if (positions.length === 0) return true;

    let durable: readonly PartitionOffset[];
    try {
      durable = (await task.flush?.(positions, isLast)) ?? positions;
    } catch (error) {
      if (!isRetriable(error)) throw error;
      scope.logger.warn(
        { error: messageOf(error) },
        'cannot flush; the records since the last commit will be redelivered',
      );
      return false;
    }

    const offsets = this.#progress.committable(durable);
    if (offsets.length === 0 || scope.isInterrupted) return true;
    await deadLetterQueue?.flush();
    try {
      await this.#consumer.commit(offsets, { timeoutMs: scope.spec.worker.settings.commitTimeoutMs });
      this.#progress.onCommitted(offsets);
    } catch (error) {
      scope.logger.warn({ error: messageOf(error) }, 'cannot commit the offsets yet');
    }

    return true;
  }

  async #rewind(): Promise<void> {
    const { scope } = this.#dependencies;
    const [partitions, safe] = [this.#progress.assigned(), this.#progress.safeOffsets()];
    await this.#revoke(partitions, false);
    await sleep(scope.clock, backoffMs(BACKOFF, this.#rewinds++), scope.signal);
    if (scope.signal.aborted) return;
    this.#progress.assign(partitions);
    await this.#seek(safe);
    await this.#seek((await this.#dependencies.task.onAssigned?.(partitions)) ?? []);
  }
}
