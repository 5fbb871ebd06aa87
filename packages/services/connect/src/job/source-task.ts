/** Runs a source task: takes its batches, converts their records, and passes them to a writer. */
import { TimeSlice, withDeadline } from '@skarab/base';
import type { Admin, NewTopic } from '@skarab/client';
import {
  RetriableError,
  readSettings,
  type SourceConnector,
  type SourceItem,
  type SourceRecord,
  type SourceTask,
} from '@skarab/connector';
import { MAX_INT } from '../core/client-properties.ts';
import { explainReplicationFactorError } from '../core/connect-error.ts';
import { sourceConfig } from '../core/connector-config.ts';
import { transactionalIdOf } from '../core/job.ts';
import { lookUp } from '../core/stored-offsets.ts';
import { createsTopics, topicCreation } from '../core/topic-creation.ts';
import { CommitTimer } from './commit-timer.ts';
import { restartIfDeleted } from './deleted-topics.ts';
import { DeliveryWatch } from './delivery-watch.ts';
import type { JobScope } from './job-scope.ts';
import { RecordErrors } from './record-errors.ts';
import { type EncodedRecord, type Eventually, RecordStages } from './record-stages.ts';
import { Rejection } from './rejection.ts';
import { SourceTopics } from './source-topics.ts';
import { AtLeastOnceWriter, isBatch, type SourceWriter } from './source-writer.ts';
import { STALL_MS } from './stalls.ts';
import { TransactionalWriter } from './transactional-writer.ts';
import { UsedTopics } from './used-topics.ts';

/**
 * Producer settings that wait indefinitely while Kafka is unavailable. Giving up would only restart the task and
 * duplicate records.
 */
const WAIT_INDEFINITELY = { 'max.block.ms': String(MAX_INT), 'delivery.timeout.ms': String(MAX_INT) };
const TRANSACTION_TIMEOUT_MS = 60_000;
/** The default of the brokers' `transaction.max.timeout.ms`. */
const MAX_TRANSACTION_TIMEOUT_MS = 900_000;
/** A bit mask for the item count, so that the time slice is checked only once every 64 items. */
const CLOCK_MASK = 63;

export async function runSourceTask(scope: JobScope, plugin: SourceConnector): Promise<void> {
  const { job, worker } = scope.spec;
  const stages = new RecordStages(scope, plugin.headerConverter);
  const errors = new RecordErrors<SourceRecord>(scope, {
    describe: ({ topic, key, value }) => ({ topic, key, value }),
    identify: ({ topic }) => `a record for ${topic}`,
  });

  const context = scope.connectorContext(plugin);
  const transactions = await scope.start(() => openTransactions(scope));
  const producer =
    transactions?.producer ??
    scope.own(scope.kafkaFor('producer', { ...WAIT_INDEFINITELY, ...scope.clientId('producer') }).producer());
  const timer = new CommitTimer(scope);
  const topics = new SourceTopics(scope);
  scope.signal.throwIfAborted();

  const task = await scope.start(() =>
    plugin.start({
      ...context,
      taskId: job.task,
      isExactlyOnce: transactions !== undefined,
      acceptsBatches: stages.keepsBytes && !errors.isTolerant,
      storedOffsets: async (partitions) => lookUp(job.connector, await scope.link.readOffsets(), partitions),
      describeTopics: topics.describe,
      requestCommit: timer.request,
      restart: (reason) => void (scope.signal.aborted || scope.fail(new RetriableError(reason))),
    }),
  );
  scope.defer(() => task.close?.());

  let opened: Admin | undefined;
  const admin = (): Admin => (opened ??= scope.own(scope.kafkaFor('admin', scope.clientId('adminclient')).admin()));
  const deliveries = new DeliveryWatch(scope, task, restartIfDeleted(scope, admin));
  const rejection = new Rejection(scope, task, producer);
  const dependencies = { scope, task, producer, errors, deliveries, rejection };
  const writer =
    transactions === undefined
      ? new AtLeastOnceWriter(dependencies)
      : new TransactionalWriter({ ...dependencies, ...transactions });
  const encode = errors.guard(stages, (record) => stages.encode(record));
  const pump = new SourcePump(scope, writer, encode, admin, topics);
  scope.link.onStarted();

  const pumping = pump.run(task).catch(scope.fail);
  const watch = scope.stalls.watch('commit', () => 'The offsets cannot be stored. Check that Kafka is available.');
  await timer.run(transactions?.intervalMs ?? worker.settings.commitIntervalMs, () => watch(() => writer.commit()));
  await writer.finish().catch(scope.fail);
  await rejection.store().catch(scope.fail);
  await withDeadline(scope.clock, worker.settings.stopTimeoutMs / 4, pumping, () => {});
}

/**
 * Sets up the transactional producer, or returns undefined without exactly-once support. Read source offsets only after
 * this call, because zombie tasks can change the offsets until this call has fenced them.
 */
async function openTransactions(scope: JobScope) {
  const { job, config, worker } = scope.spec;
  const { cluster, settings } = worker;
  if (cluster === undefined || settings.exactlyOnce !== 'enabled') return undefined;

  const own = readSettings(sourceConfig, config);
  const boundary = own['transaction.boundary'].toLowerCase();
  const intervalMs = own['transaction.boundary.interval.ms'] ?? settings.commitIntervalMs;
  const timeoutMs = Math.min(
    TRANSACTION_TIMEOUT_MS + (boundary === 'interval' ? intervalMs : 0),
    MAX_TRANSACTION_TIMEOUT_MS,
  );

  const kafka = scope.kafkaFor('producer', {
    ...WAIT_INDEFINITELY,
    ...scope.clientId('producer'),
    'transaction.timeout.ms': String(timeoutMs),
  });
  await scope.link.fenceZombieTasks();

  const producer = scope.own(
    kafka.producer({ transactionalId: transactionalIdOf(cluster.groupId, job), idempotence: true }),
  );
  const transaction = await producer.beginTransaction();
  await scope.link.confirmOwnership();

  return {
    producer,
    transaction,
    boundary,
    intervalMs,
    offsetTopic: own['offsets.storage.topic'] ?? cluster.offsetTopic,
  };
}

class SourcePump {
  readonly #scope: JobScope;
  readonly #writer: SourceWriter;
  readonly #encode: (record: SourceRecord) => Eventually<EncodedRecord | null>;
  readonly #topics: UsedTopics;
  readonly #slice: TimeSlice;
  readonly #newTopic: ((name: string) => NewTopic) | undefined;
  readonly #created = new Set<string>();
  readonly #admin: () => Admin;
  readonly #routes: SourceTopics;
  #polled = 0;
  #written = 0;

  constructor(
    scope: JobScope,
    writer: SourceWriter,
    encode: (record: SourceRecord) => Eventually<EncodedRecord | null>,
    admin: () => Admin,
    routes: SourceTopics,
  ) {
    const { config, worker } = scope.spec;
    this.#scope = scope;
    this.#writer = writer;
    this.#encode = encode;
    this.#admin = admin;
    this.#routes = routes;
    this.#topics = new UsedTopics(scope);
    this.#slice = new TimeSlice(scope.clock);
    this.#newTopic = worker.settings.createsTopics && createsTopics(config) ? topicCreation(config) : undefined;

    const prefix = 'kafka_connect_source_task_source_record';
    scope.addMetric('counter', `${prefix}_poll_total`, 'Records that the task has read', () => this.#polled);
    scope.addMetric(
      'counter',
      `${prefix}_write_total`,
      'Records that the task has passed to Kafka',
      () => this.#written,
    );
  }

  /**
   * Polls the task and sends its batches until the job stops.
   *
   * Code path: connect-source, step 1 — asks the task for its next batch, unless it is paused or the producer is full.
   */
  async run(task: SourceTask): Promise<void> {
    if (!(await this.#scope.mayContinue())) return;
    const watch = this.#scope.stalls.watch(
      'batch',
      () => 'A batch is waiting for Kafka or for a converter. Check that its topics exist and accept records.',
    );
    const { clock, stalls } = this.#scope;
    let waitsSinceMs = clock.monotonicMs();
    stalls.poll('read', () =>
      Math.min(clock.monotonicMs() - waitsSinceMs, task.lagMs?.() ?? 0) >= 3 * STALL_MS
        ? 'The task is behind its source, but gets nothing from it. Look for a lock or a slow query there.'
        : undefined,
    );

    for await (const batch of task.batches()) {
      waitsSinceMs = Number.POSITIVE_INFINITY;
      if (!(await this.#scope.mayContinue())) return;
      await watch(() => this.#writer.withBatch(() => this.#send(batch)));
      if (this.#slice.isOver) await this.#slice.renew();
      if (!(await this.#scope.mayContinue())) return;
      waitsSinceMs = clock.monotonicMs();
    }
  }

  async #send(batch: readonly SourceItem[]): Promise<void> {
    const writer = this.#writer;
    this.#topics.refresh();

    for (let i = 0; i < batch.length; i++) {
      const item = batch[i]!;
      if ('topic' in item) {
        const count = isBatch(item) ? item.recordCount : 1;
        this.#polled += count;
        let encoded = this.#encode(item);
        if (encoded instanceof Promise) encoded = await this.#unlessStopped(encoded);
        if (encoded === null) writer.skip(item, item);
        else {
          if (encoded.topic !== item.topic) this.#routes.onRouted(item.topic, encoded.topic);
          if (encoded.topic !== this.#topics.last && !this.#use(encoded.topic))
            await this.#unlessStopped(this.#create(encoded.topic));
          this.#written += count;
          if (!writer.write(item, encoded)) await this.#unlessStopped(writer.drained());
        }
      } else if ('transaction' in item) await writer.endTransaction(item.transaction === 'commit');
      else writer.skip(item);

      if ((i & CLOCK_MASK) === CLOCK_MASK && this.#slice.isOver) await this.#unlessStopped(this.#slice.renew());
    }
  }

  /**
   * Awaits a promise. If the job is stopping by then, it throws, so that the rest of the batch is not sent.
   *
   * @throws AbortError
   */
  async #unlessStopped<Result>(wait: Promise<Result>): Promise<Result> {
    const result = await wait;
    this.#scope.signal.throwIfAborted();
    return result;
  }

  /** Records that the task uses a topic. Returns false if the topic may still have to be created. */
  #use(topic: string): boolean {
    this.#topics.add(topic);
    return this.#newTopic === undefined || this.#created.has(topic);
  }

  async #create(topic: string): Promise<void> {
    await this.#admin()
      .ensureTopic(this.#newTopic!(topic), { signal: this.#scope.signal })
      .catch(explainReplicationFactorError('topic.creation.GROUP.replication.factor'));
    this.#created.add(topic);
  }
}
