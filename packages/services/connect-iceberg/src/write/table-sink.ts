/**
 * Writes a task's records to one table. It creates and evolves the table, and notices if records are missing from it.
 */
import {
  DataError,
  PermanentError,
  type Properties,
  RetriableError,
  type Schema,
  type TopicPartition,
} from '@skarab/connector';
import { isTransient } from '../catalog/catalog.ts';
import type { Change } from '../core/changes.ts';
import { isRolledBack } from '../core/offsets.ts';
import { defineTable, findUnfilledColumns, planEvolution } from '../core/table-changes.ts';
import { TableLayout } from '../core/table-layout.ts';
import { columnWarning, gapWarning, ROLLED_BACK, WARNING } from '../core/warnings.ts';
import { MissingFileError } from '../files/storage.ts';
import { ObsoleteError, type Table } from '../table/table.ts';
import type { TableView } from '../table/table-view.ts';
import type { Assignment } from './assignment.ts';
import { Batch } from './batch.ts';
import type { TaskContext } from './task-context.ts';

export interface SinkDependencies {
  readonly context: TaskContext;
  readonly clusterId: string;
  readonly assignment: Assignment;
  onCommitted(table: Table, recordCount: number, hasNewColumns: boolean): void;
  /** Called when a batch is lost, so that its records must be read again. */
  onDropped(error: Error): void;
  onSkipped(reason: string): void;
}

/** How long a table that does not exist is not looked up again. */
const MISSING_MS = 1000;

export class TableSink {
  readonly table: Table;
  batch: Batch | undefined;
  readonly #dependencies: SinkDependencies;
  readonly #evolves: boolean;
  /** The warnings that are not stored in the table yet. */
  #warnings: Properties = {};
  /** The permanent error of a commit. It fails the table's records when they are delivered again. */
  #failure: PermanentError | undefined;
  /** The schemas that fit the batch's version of the table. */
  #checked = new WeakSet<Schema>();
  #lastWrite: Pick<Change, 'rowSchema' | 'isCdc'> | undefined;
  #lastError: Error | undefined;
  #hasEvolved = false;
  #hasLoggedField = false;
  #missingUntilMs = Number.NEGATIVE_INFINITY;

  constructor(table: Table, dependencies: SinkDependencies) {
    this.table = table;
    this.#dependencies = dependencies;
    this.#evolves = dependencies.context.settings['iceberg.tables.evolve-schema-enabled'];
  }

  /** The partitions that the table or the batch has records of. */
  get partitions(): TopicPartition[] {
    const pending = Array.from(this.batch?.moved.values() ?? [], ({ position }) => position);
    return [...(this.table.view?.offsets.positions ?? []), ...pending];
  }

  /** The reasons why the table may differ from its source. */
  get warnings(): string[] {
    const { view, config, isLoaded } = this.table;
    const { assignment, context } = this.#dependencies;
    const isExpected = !context.settings['iceberg.tables.dynamic-enabled'] && assignment.hasReceipt(this.table);
    if (isLoaded && isExpected && !view?.offsets.commitCount) return ['It has been dropped.'];
    const all = {
      ...view?.properties,
      ...this.#warnings,
      ...(view && isRolledBack(view.metadata, config.branch, view.offsets) && ROLLED_BACK),
    };
    return Object.entries(all).flatMap(([name, text]) => (name.startsWith(WARNING) ? text : []));
  }

  warn(warning: Properties): void {
    this.#warnings = { ...this.#warnings, ...warning };
  }

  /** Stores the warnings, even without a batch. Otherwise, a crash after the group's commit would lose them. */
  async storeWarnings(): Promise<void> {
    const updates = this.#warnings;
    if (Object.keys(updates).length === 0 || this.#failure !== undefined) return;
    const view = await this.#orDrop(this.table.refresh());
    if (view === undefined) return;
    const plan = ({ properties }: TableView) =>
      Object.keys(updates).every((name) => name in properties) ? [] : [{ action: 'set-properties', updates } as const];
    await this.#orDrop(this.table.update(view.uuid, plan));
    this.#warnings = {};
  }

  /**
   * Returns a promise only if it needs the catalog. Adding a record twice has no effect.
   *
   * @throws DataError
   */
  add(change: Change): Promise<void> | undefined {
    return this.batch !== undefined && this.#tryToAdd(this.batch, change, false)
      ? undefined
      : this.#prepareAndAdd(change);
  }

  /** Frees about half of the batch's memory, or more. */
  async spill(): Promise<void> {
    if (this.table.config.upserts) return this.commit();
    await this.#orDrop(this.batch!.files.store(this.batch!.memorySize / 2));
  }

  async commit(): Promise<void> {
    const { batch } = this;
    this.batch = undefined;
    if (batch === undefined || batch.moved.size === 0) return;

    this.#findGaps(batch);
    const { metadata } = await this.#orDrop(batch.commit(this.#warnings));
    for (const { position } of batch.moved.values())
      this.#dependencies.assignment
        .receiptsOf(position)
        ?.set(this.table.name, this.table.config.branch, { ...position, beganEmpty: batch.beganEmpty });
    const isBehind = metadata['last-column-id'] > batch.layout.table['last-column-id'];
    this.#dependencies.onCommitted(this.table, batch.recordCount, this.#hasEvolved || isBehind);
    [this.#warnings, this.#hasEvolved] = [{}, false];
  }

  /** Returns false if the change needs preparation. */
  #tryToAdd(batch: Batch, change: Change, isPrepared: boolean): boolean {
    const { kind, rowSchema, record } = change;
    if (batch.has(record.origin)) return true;
    const mayEvolve = this.#evolves && kind === 'write' && !isPrepared;
    if (kind === 'truncate' ? !isPrepared : mayEvolve && rowSchema !== undefined && !this.#checked.has(rowSchema))
      return false;

    const row = kind === 'write' ? batch.layout.rowOf(change) : undefined;
    const field = row && batch.layout.unknownField;
    if (field !== undefined && mayEvolve && rowSchema?.type !== 'struct') return false;
    if (field !== undefined && !this.#hasLoggedField) {
      this.#hasLoggedField = true;
      this.#dependencies.context.logger.warn(
        { table: this.table.name, field },
        'fields without a column are left out; see iceberg.tables.evolve-schema-enabled',
      );
    }

    batch.add(change, row);
    if (row !== undefined) this.#onWritten(batch.layout, change);
    return true;
  }

  #onWritten(layout: TableLayout, change: Change): void {
    const { rowSchema, isCdc = false } = change;
    const previous = this.#lastWrite?.rowSchema;
    this.#lastWrite = { rowSchema, isCdc };
    if (!isCdc || previous === undefined || previous === rowSchema) return;
    for (const column of findUnfilledColumns(layout, change, previous)) this.warn(columnWarning(column));
  }

  async #prepareAndAdd(change: Change): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure;
    if (this.batch === undefined) {
      const view = await this.#open(change);
      if (view === undefined || this.#tryToAdd(this.#begin(view, change), change, false)) return;
    }
    if (change.kind === 'truncate') await this.#checkTruncate(change.record.origin);
    else await this.#evolve(change);
    this.#tryToAdd(this.batch!, change, true);
  }

  /** Returns undefined if the change is skipped. */
  async #open(change: Change): Promise<TableView | undefined> {
    const { table } = this;
    const { settings, clock } = this.#dependencies.context;
    const creates = settings['iceberg.tables.auto-create-enabled'];
    if (creates || clock.monotonicMs() >= this.#missingUntilMs) {
      const view = await table.refresh();
      if (this.#dependencies.assignment.needsRefill(table))
        this.#drop(new ObsoleteError(`The table ${table.name} was dropped or restored`));
      if (view !== undefined) return view;
      this.#missingUntilMs = clock.monotonicMs() + MISSING_MS;
    }

    if (creates)
      return change.kind === 'write'
        ? table.create(defineTable(change, table.config, table.config.createProperties))
        : undefined;
    if (!settings['iceberg.tables.dynamic-enabled']) throw table.missingError();
    this.#dependencies.onSkipped(`the table ${table.name} does not exist`);
    return undefined;
  }

  #begin(view: TableView, { record }: Change): Batch {
    const { context, clusterId, assignment } = this.#dependencies;
    assignment.adopt(this.table, view.offsets);
    this.#checked = new WeakSet();
    this.batch = new Batch(
      context,
      this.table,
      view,
      new TableLayout(view.metadata, this.table.config, record),
      clusterId,
    );
    return this.batch;
  }

  /** All rows of a batch have the same columns, so the earlier rows are committed first. */
  async #evolve(change: Change): Promise<void> {
    const known = this.batch!.layout.table;
    const plan = (metadata = known) => planEvolution(metadata, change, this.table.config, this.#lastWrite?.rowSchema);
    if (plan().length > 0) {
      await this.commit();
      this.#begin(await this.table.update(known['table-uuid'], (view) => plan(view.metadata)), change);
      this.#hasEvolved = true;
    }
    if (change.rowSchema !== undefined) this.#checked.add(change.rowSchema);
  }

  async #checkTruncate({ topic }: TopicPartition): Promise<void> {
    if (
      this.partitions.every((one) => one.topic === topic) &&
      (await this.#dependencies.context.partitionCount(topic)) === 1
    )
      return;
    throw new DataError(
      `The truncate event could delete rows that other partitions have written to ${this.table.name}. Use one topic with one partition.`,
    );
  }

  #findGaps({ moved, base, beganEmpty }: Batch): void {
    const { context, assignment } = this.#dependencies;
    const isRouted = Boolean(context.settings['iceberg.tables.route-field']);
    for (const [key, { position, startOffset }] of moved) {
      const stored = base.get(key)?.nextOffset ?? 0;
      const receipts = assignment.receiptsOf(position);
      const receipt = receipts?.get(this.table.name, this.table.config.branch);
      const hasLostCommits = receipt?.logId === position.logId && receipt.nextOffset > stored;
      const needsStart = !isRouted && (this.#lastWrite?.isCdc || (beganEmpty && receipts?.isErased));
      const hasSkipped = base.has(key) ? assignment.hasSkipped(base.get(key)!) : needsStart;
      if (startOffset > stored && (hasLostCommits || hasSkipped))
        this.warn(gapWarning({ ...position, offset: startOffset }));
    }
  }

  #orDrop<Result>(work: Promise<Result>): Promise<Result> {
    return work.catch((cause: Error) => {
      // If the table was loaded again and still needs the file, then expiry has not deleted it.
      const isLost = cause instanceof MissingFileError && cause.message === this.#lastError?.message;
      this.#lastError = cause;
      if ((isTransient(cause) && !isLost) || this.#dependencies.context.signal.aborted) return this.#drop(cause);
      this.#failure = new PermanentError(`Cannot commit to ${this.table.name}`, { cause });
      return this.#drop(new RetriableError(`${this.#failure.message}: ${cause.message}`));
    });
  }

  #drop(error: Error): never {
    this.#dependencies.onDropped(error);
    throw error;
  }
}
