/**
 * The Iceberg sink task. It routes records to their tables, bounds their memory, and commits them.
 *
 * If a batch cannot be committed, the task drops all its batches, and has the worker deliver the records since the
 * group's offsets again. Each table skips those that it has.
 */
import { getOrInsert, partitionName, type Timer, TimeSlice } from '@skarab/base';
import {
  DataError,
  type LogPosition,
  PermanentError,
  type PositionReset,
  type Properties,
  RetriableError,
  type SinkRecord,
  type SinkTask,
  type TopicPartition,
} from '@skarab/connector';
import { type Catalog, isTransient } from './catalog/catalog.ts';
import { type Change, readAppend, readUpsert } from './core/changes.ts';
import { sumOf } from './core/manifest.ts';
import { canRouteTo, createRouter, isTableName, withTopic } from './core/routing.ts';
import { describeReset, REJECTED, resetWarning } from './core/warnings.ts';
import { Maintenance } from './maintenance/maintenance.ts';
import { routingOf, upserts } from './sink-config.ts';
import { ObsoleteError, Table } from './table/table.ts';
import { Assignment } from './write/assignment.ts';
import { type SinkDependencies, TableSink } from './write/table-sink.ts';
import type { TaskContext } from './write/task-context.ts';

// Records can name any number of tables and partitions. Beyond these limits, the task commits early.
const MAX_TABLES = 1000;
const MAX_BATCH_FILES = 5000;
/** The commit interval after a failed commit. */
const RETRY_MS = 5000;

export class IcebergSinkTask implements SinkTask {
  readonly #context: TaskContext;
  readonly #catalog: Catalog;
  readonly #route: (record: SinkRecord) => readonly string[];
  readonly #read: (record: SinkRecord) => Change;
  readonly #dependencies: SinkDependencies;
  readonly #maintenance: Maintenance;
  readonly #sinks = new Map<string, TableSink>();
  readonly #assignment: Assignment;
  /** A retry of `put` must not reject these records again. */
  readonly #rejected = new WeakSet<SinkRecord>();
  readonly #counts = { commits: 0, records: 0, skipped: 0 };
  #due: { readonly timer: Timer; isReached: boolean } | undefined;
  /** Why the batches were dropped. Until the worker has rewound, records are ignored and no offset is reported. */
  #dropCause: Error | undefined;
  #isRetrying = false;

  constructor(context: TaskContext, catalog: Catalog, clusterId: string) {
    const { settings, metrics } = context;
    const routing = routingOf(context);
    const cdcField = settings['iceberg.tables.cdc-field'] || null;
    this.#context = context;
    this.#catalog = catalog;
    this.#route = createRouter(routing);
    this.#read = upserts(context) ? (record) => readUpsert(record, cdcField, routing.routeField) : readAppend;
    this.#assignment = new Assignment({
      context,
      clusterId,
      tableOf: (name) => (canRouteTo(routing, name) ? this.#sinkOf(name).table : undefined),
      warn: ({ name }, warning) => this.#sinkOf(name).warn(warning),
    });
    this.#maintenance = new Maintenance(context, {
      tables: () => Array.from(this.#sinks.values(), ({ table }) => table),
      owns: (partition) => this.#assignment.receiptsOf(partition) !== undefined,
      onChecked: () => this.#onChecked(),
    });
    this.#dependencies = {
      context,
      clusterId,
      assignment: this.#assignment,
      onSkipped: (reason) => this.#skip(reason),
      onDropped: (error) => this.#drop(error),
      onCommitted: (table, recordCount, hasNewColumns) => {
        this.#counts.commits++;
        this.#counts.records += recordCount;
        this.#maintenance.onCommitted(table, hasNewColumns);
      },
    };

    metrics.counter('iceberg_sink_commits_total', 'Snapshots with new records.', () => this.#counts.commits);
    metrics.counter(
      'iceberg_sink_committed_records_total',
      'Records that were committed to a table.',
      () => this.#counts.records,
    );
    metrics.counter(
      'iceberg_sink_unrouted_records_total',
      'Records that no table has received.',
      () => this.#counts.skipped,
    );
    metrics.gauge('iceberg_sink_buffered_bytes', 'Memory of the uncommitted rows.', () =>
      sumOf([...this.#sinks.values()], memoryOf),
    );
  }

  async onAssigned(partitions: readonly TopicPartition[]): Promise<LogPosition[]> {
    const seeks = await this.#assignment.add(partitions);
    // A table needs maintenance, and may have warnings, even if no record arrives.
    for (const { topic } of partitions) for (const name of this.#likelyTables(topic)) this.#sinkOf(name);
    this.#maintenance.wake();
    return seeks;
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    try {
      if (this.#dropCause === undefined) await this.#add(records);
    } catch (error) {
      if (this.#dropCause === undefined || !isTransient(error)) throw error;
    }
    if (this.#dropCause !== undefined) this.#context.requestCommit();
  }

  /** Commits if the interval is over, and returns the offsets of the partitions that have no pending records. */
  async flush(offsets: readonly LogPosition[], isLast: boolean): Promise<LogPosition[]> {
    if (this.#dropCause !== undefined) throw new RetriableError(this.#dropCause.message);
    if (isLast || this.#due?.isReached) await this.#commit();
    for (const sink of this.#sinks.values()) await sink.storeWarnings();
    this.#reportWarnings();

    const moved = [...this.#sinks.values()].flatMap(({ batch }) => [...(batch?.moved.values() ?? [])]);
    const pending = new Set(moved.map(({ position }) => partitionName(position)));
    return offsets
      .filter((one) => !pending.has(partitionName(one)))
      .map((one) => ({ ...one, metadata: this.#assignment.receiptsOf(one)?.encode() }));
  }

  /** A batch may keep the records of a lost partition, because its commit fails if the next owner was faster. */
  onRevoked(partitions: readonly TopicPartition[]): void {
    this.#assignment.remove(partitions);
    if (!this.#assignment.isEmpty) return;
    this.#clear();
    this.#dropCause = undefined;
  }

  onReset(reset: PositionReset): void {
    this.#context.logger.warn({ offset: reset.offset }, describeReset(reset));
    if (reset.reason !== 'recreated' || upserts(this.#context)) this.#warn(reset.topic, resetWarning(reset));
    this.#reportWarnings();
  }

  onSkipped({ topic }: TopicPartition): void {
    if (upserts(this.#context)) this.#warn(topic, REJECTED);
  }

  isConfined(error: unknown): boolean {
    return (
      this.#dropCause === undefined &&
      (error instanceof PermanentError || (error as { code?: string }).code === 'TOLERANCE')
    );
  }

  async close(): Promise<void> {
    this.#clear();
    await this.#maintenance.stop();
    this.#catalog.close();
  }

  async #add(records: readonly SinkRecord[]): Promise<void> {
    const slice = new TimeSlice(this.#context.clock);
    this.#scheduleCommit();
    // The worker passes the records of one partition at a time.
    if (records.length > 0) this.#assignment.onRead(records[0]!.origin);

    for (const [index, record] of records.entries()) {
      let change: Change | undefined;
      let names: readonly string[] = [];
      try {
        change = this.#read(record);
        if (change.kind === undefined) continue;
        names = this.#route(record);
        if (names.length === 0) this.#skip('their route field is missing or matches no table');
      } catch (error) {
        this.#reject(record, error);
      }

      for (const name of names) {
        try {
          const adding = this.#sinkOf(name).add(change!);
          if (adding !== undefined) await adding;
        } catch (error) {
          this.#reject(record, error instanceof DataError ? new DataError(`${name}: ${error.message}`) : error);
          if (change!.isCdc) this.#sinkOf(name).warn(REJECTED);
        }
      }
      if (index % 256 !== 255) continue;
      await this.#makeRoom();
      if (slice.isOver) await slice.renew();
    }
    await this.#makeRoom();
  }

  async #makeRoom(): Promise<void> {
    const sinks = [...this.#sinks.values()];
    while (sumOf(sinks, memoryOf) > this.#context.settings['iceberg.buffer.max.bytes'])
      await sinks.reduce((a, b) => (memoryOf(a) < memoryOf(b) ? b : a)).spill();

    const hasManyFiles = sumOf(sinks, ({ batch }) => batch?.files.fileCount ?? 0) > MAX_BATCH_FILES;
    for (const sink of hasManyFiles ? sinks : sinks.slice(0, -MAX_TABLES)) await sink.commit();
    for (const { table } of sinks.slice(0, -MAX_TABLES)) this.#sinks.delete(table.name);
  }

  #scheduleCommit(): void {
    // The worker does not flush before the task has accepted a record.
    if (this.#due?.isReached) this.#context.requestCommit();
    if (this.#due !== undefined) return;
    const intervalMs = this.#context.settings['iceberg.control.commit.interval-ms'];
    const timer = this.#context.clock.after(this.#isRetrying ? Math.min(intervalMs, RETRY_MS) : intervalMs, () => {
      this.#due!.isReached = true;
      this.#context.requestCommit();
    });
    this.#due = { timer, isReached: false };
  }

  async #commit(): Promise<void> {
    for (const sink of this.#sinks.values()) await sink.commit();
    this.#clear();
    this.#isRetrying = false;
    this.#context.reportStall('commit', undefined);
  }

  #drop(error: Error): void {
    this.#clear();
    [this.#dropCause, this.#isRetrying] = [error, true];
    // A task that another one has superseded may have nothing left to commit, and would then never clear the status.
    if (!(error instanceof ObsoleteError))
      this.#context.reportStall('commit', `The last commit has failed: ${error.message}`);
    this.#context.requestCommit();
  }

  #clear(): void {
    for (const sink of this.#sinks.values()) sink.batch = undefined;
    this.#due?.timer.cancel();
    this.#due = undefined;
  }

  #warn(topic: string, warning: Properties): void {
    const likely = this.#likelyTables(topic);
    for (const [name, sink] of this.#sinks)
      if (likely.includes(name) || sink.partitions.some((one) => one.topic === topic)) sink.warn(warning);
  }

  #onChecked(): void {
    if (this.#sinks.values().some(({ table }) => this.#assignment.needsRefill(table))) this.#context.requestRewind();
    this.#reportWarnings();
  }

  #reportWarnings(): void {
    const lines = [...this.#sinks].flatMap(([name, { warnings }]) =>
      warnings.map((text) => `The table ${name} may differ from its source: ${text}`),
    );
    const advice =
      'See "Warnings" in the manual of the Iceberg sink for how to refill a table, or to clear this message.';
    this.#context.reportStall(
      'incomplete',
      lines.length === 0 ? undefined : [...lines.slice(0, 20), advice].join('\n'),
    );
  }

  /** Returns the tables of a topic, unless a transform or a route field decides otherwise. */
  #likelyTables(topic: string): string[] {
    return this.#context.settings['iceberg.tables'].map((table) => withTopic(table, topic)).filter(isTableName);
  }

  #sinkOf(name: string): TableSink {
    return getOrInsert(
      this.#sinks,
      name,
      () => new TableSink(new Table(this.#context, this.#catalog, name), this.#dependencies),
    );
  }

  /** Logs the 1st, 10th, 100th record and so on. */
  #skip(reason: string): void {
    const count = ++this.#counts.skipped;
    if (/^10*$/.test(String(count))) this.#context.logger.warn({ count }, `records are skipped, because ${reason}`);
  }

  #reject(record: SinkRecord, error: unknown): void {
    if (!(error instanceof DataError) || this.#dropCause !== undefined) throw error;
    if (!this.#rejected.has(record)) this.#context.reject(record, error);
    this.#rejected.add(record);
  }
}

const memoryOf = ({ batch }: TableSink): number => batch?.memorySize ?? 0;
