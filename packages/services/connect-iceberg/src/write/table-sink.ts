/**
 * Writes a task's records to one table. It creates and evolves the table, and notices if records are missing from it.
 */
import { DataError, type Schema, type TopicPartition } from '@skarab/connector';
import type { Change } from '../core/changes.ts';
import { isRolledBack, type Position, partitionKey, readOffsets } from '../core/offsets.ts';
import type { Receipts } from '../core/receipts.ts';
import { defineTable, planEvolution } from '../core/table-changes.ts';
import { TableLayout } from '../core/table-layout.ts';
import { WARNING } from '../core/table-properties.ts';
import type { Table } from '../table/table.ts';
import type { TableView } from '../table/table-view.ts';
import { Batch, ROLLED_BACK } from './batch.ts';
import type { TaskContext } from './task-context.ts';

export interface SinkDependencies {
  readonly context: TaskContext;
  readonly clusterId: string;
  /** Returns undefined for a partition that the task has lost. */
  receiptsOf(partition: TopicPartition): Receipts | undefined;
  onCommitted(table: Table, recordCount: number, hasNewColumns: boolean): void;
  /** Called when a batch is lost, so that its records must be read again. */
  onDropped(error: unknown): void;
  onSkipped(reason: string): void;
}

/** How long a table that does not exist is not looked up again. */
const MISSING_MS = 1000;

export class TableSink {
  readonly table: Table;
  batch: Batch | undefined;
  readonly #dependencies: SinkDependencies;
  readonly #evolves: boolean;
  /** The warnings that the next commit stores in the table. */
  #warnings: Record<string, string> = {};
  /** The schemas that fit the batch's version of the table. */
  #checked = new WeakSet<Schema>();
  #lastWrite: Pick<Change, 'rowSchema' | 'isCdc'> | undefined;
  #hasCommitted = false;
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
    const { view, offsetsProperty } = this.table;
    const pending = Array.from(this.batch?.moved.values() ?? [], ({ position }) => position);
    return [...(view === undefined ? [] : readOffsets(view.metadata, offsetsProperty).positions), ...pending];
  }

  /** The reasons why the table may differ from its source. */
  get warnings(): string[] {
    const { view, config, offsetsProperty } = this.table;
    const stored = view && readOffsets(view.metadata, offsetsProperty);
    if (!stored?.commitCount && this.#hasCommitted) return ['It has been dropped.'];
    const all = {
      ...view?.properties,
      ...this.#warnings,
      ...(view && isRolledBack(view.metadata, config.branch, stored!) && ROLLED_BACK),
    };
    return Object.entries(all).flatMap(([name, text]) => (name.startsWith(WARNING) ? text : []));
  }

  warn(kind: string, text: string): void {
    this.#warnings[WARNING + kind] = text;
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
      this.#dependencies.receiptsOf(position)?.set(this.#receiptKey(position), position.nextOffset);
    this.#hasCommitted = true;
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
    if (row !== undefined) this.#lastWrite = { rowSchema, isCdc: change.isCdc === true };
    return true;
  }

  async #prepareAndAdd(change: Change): Promise<void> {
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
    const [{ table }, { settings, clock }] = [this, this.#dependencies.context];
    const creates = settings['iceberg.tables.auto-create-enabled'];
    if (creates || clock.monotonicMs() >= this.#missingUntilMs) {
      const view = await table.refresh();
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
    const { context, clusterId } = this.#dependencies;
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

  #receiptKey({ logId }: Position): string {
    return `${this.table.name} ${this.table.config.branch} ${logId}`;
  }

  #findGaps({ moved, base }: Batch): void {
    const { context, receiptsOf } = this.#dependencies;
    const needsAll = this.#lastWrite?.isCdc && !context.settings['iceberg.tables.route-field'];
    for (const [key, { position, startOffset }] of moved) {
      const stored = base.get(key)?.nextOffset ?? 0;
      const hasLostCommits = (receiptsOf(position)?.get(this.#receiptKey(position)) ?? 0) > stored;
      if (startOffset > stored && (hasLostCommits || (needsAll && !base.has(key))))
        this.warn(
          'gap',
          `It lacks records of ${partitionKey(position)} before the offset ${startOffset}, as after a drop, a restore or retention.`,
        );
    }
  }

  #orDrop<Result>(work: Promise<Result>): Promise<Result> {
    return work.catch((error: unknown) => {
      this.#dependencies.onDropped(error);
      throw error;
    });
  }
}
