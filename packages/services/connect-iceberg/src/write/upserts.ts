/**
 * The upserts and deletes of a batch. Only the last change of each key counts.
 *
 * There is no index that could be lost. Before a commit, the batch reads the key columns of the files whose bounds can
 * contain one of its keys, in all partitions, and deletes the rows that it finds by their position.
 */
import { TimeSlice } from '@skarab/base';
import { DataError, type SinkRecord } from '@skarab/connector';
import { RowBlocks } from '@skarab/data-files';
import type { RangeFilter } from '@skarab/data-files/parquet-reader';
import type { Change } from '../core/changes.ts';
import { identityOf, KeySet } from '../core/key-set.ts';
import { ownDeletesOf, type ScannedFile } from '../core/manifest.ts';
import { currentSchema } from '../core/metadata.ts';
import type { TableLayout } from '../core/table-layout.ts';
import { type Column, leavesOf, type Row } from '../core/types.ts';
import { readColumns } from '../files/content-reader.ts';
import { readDeletes, writeDeletes } from '../files/position-deletes.ts';
import type { SnapshotChange } from '../table/snapshot-writer.ts';
import { ObsoleteError } from '../table/table.ts';
import { scanFiles, stateOf } from '../table/table-scan.ts';
import type { TableView } from '../table/table-view.ts';
import type { DataFiles } from './data-files.ts';
import type { TaskContext } from './task-context.ts';

/** A row that has `undefined` for its unchanged TOAST values, which must come from the table. */
interface PartialRow {
  readonly row: Row;
  readonly record: SinkRecord;
  /** Whether the old row may be missing, because a later record deletes or replaces this one. */
  readonly isSuperseded: boolean;
}

/** The estimated memory of a partial row with its record, in bytes. */
const PARTIAL_ROW_SIZE = 4096;

export class Upserts {
  /** Whether `writeRows` has rejected a record. */
  hasRejected = false;
  readonly #context: TaskContext;
  readonly #layout: TableLayout;
  readonly #files: DataFiles;
  readonly #partial = new Map<unknown, PartialRow>();
  /** The result for each searched file, by `stateOf`. After a conflict, only changed files are searched again. */
  readonly #searched = new Map<string, SnapshotChange>();
  #keys: KeySet;
  #rows = new RowBlocks();
  #isTruncated = false;

  constructor(context: TaskContext, layout: TableLayout, files: DataFiles) {
    this.#context = context;
    this.#layout = layout;
    this.#files = files;
    this.#keys = new KeySet(layout.keyColumns);
  }

  get memorySize(): number {
    return this.#rows.size + this.#keys.size + PARTIAL_ROW_SIZE * this.#partial.size;
  }

  /** @throws DataError before it has changed anything. */
  add(change: Change, given: Row | undefined, isSuperseded: boolean): void {
    if (change.kind === 'truncate') {
      [this.#keys, this.#rows, this.#isTruncated] = [new KeySet(this.#layout.keyColumns), new RowBlocks(), true];
      this.#partial.clear();
      return;
    }

    const removed = this.#layout.removedKeyOf(change);
    const key = given && this.#layout.keyOf(given);
    const partial = given?.includes(undefined) ? { row: given, record: change.record, isSuperseded } : undefined;
    const row = partial === undefined ? given : this.#completeFromBatch(identityOf(key!), partial);
    if (row !== undefined) this.#layout.partitionOf(row);

    for (const one of [removed, key]) if (one !== undefined) this.#partial.delete(identityOf(one));
    if (removed !== undefined) this.#keys.set(removed, null);
    if (row === undefined) return;
    this.#keys.set(key!, this.#rows.append(row));
    if (partial !== undefined && row.includes(undefined)) this.#partial.set(identityOf(key!), { ...partial, row });
  }

  /** Passes the last row of each key to the data files. `view` must contain all earlier records. */
  async writeRows(view: TableView): Promise<void> {
    const slice = new TimeSlice(this.#context.clock);
    const maxSize = this.#context.settings['iceberg.buffer.max.bytes'] / 2;
    const pause = async (): Promise<void> => {
      if (this.#files.memorySize > maxSize) await this.#files.store(maxSize / 2);
      await slice.renew();
    };

    for (const [address, row] of this.#rows.entries()) {
      if (this.#keys.addresses.get(identityOf(this.#layout.keyOf(row))) === address && !row.includes(undefined))
        this.#files.append(row);
      if (slice.isOver) await pause();
    }
    this.#rows = new RowBlocks();

    for await (const row of this.#completeFromTable(view)) {
      this.#files.append(row);
      if (slice.isOver) await pause();
    }
    for (const partial of this.#partial.values()) {
      try {
        this.#files.append(this.#withoutOldRow(partial));
      } catch (error) {
        if (!(error instanceof DataError)) throw error;
        this.#context.reject(partial.record, error);
        this.hasRejected = true;
      }
    }
  }

  /** Returns the change that deletes the old rows from the view's head. */
  async deleteOldRows(view: TableView): Promise<SnapshotChange> {
    this.#checkTypes(view);
    const { files, dangling } = await scanFiles(view, (file) => this.#isTruncated || this.#keys.mayBeIn(file));
    if (this.#isTruncated)
      return { added: [], removed: [...files, ...new Set(files.flatMap(({ deletes }) => deletes)), ...dangling] };

    for (const file of files)
      if (!this.#searched.has(stateOf(file))) this.#searched.set(stateOf(file), await this.#search(view, file));
    const results = files.map((file) => this.#searched.get(stateOf(file))!);
    // A file may have moved to another manifest since it was searched.
    const paths = new Set(results.flatMap(({ removed }) => removed.map((file) => file.file_path)));
    const removed = files.flatMap((file) => [file, ...file.deletes]).filter((file) => paths.has(file.file_path));
    return { added: results.flatMap(({ added }) => added), removed };
  }

  async #search(view: TableView, file: ScannedFile): Promise<SnapshotChange> {
    const positions: number[] = [];
    for await (const matches of this.#findRows(view, file, this.#keys, []))
      positions.push(...matches.map((one) => one.position));
    const mask = positions.length === 0 ? undefined : await readDeletes(view, file);
    if (mask === undefined || positions.every((position) => mask[position])) return { added: [], removed: [] };

    for (const position of positions) mask[position] = 1;
    if (!mask.includes(0)) return { added: [], removed: [file, ...ownDeletesOf(file)] };
    const deletes = await writeDeletes(view, file, mask);
    this.#files.written.push(deletes.file_path);
    return { added: [deletes], removed: ownDeletesOf(file) };
  }

  /** Yields the rows that have one of the keys, including deleted rows, with their values in the `others` columns. */
  async *#findRows(view: TableView, file: ScannedFile, keys: KeySet, others: readonly Column[]) {
    const { keyColumns } = this.#layout;
    const filter: RangeFilter = ({ element }, min, max) => {
      const index = keyColumns.findIndex(({ id }) => id === element.field_id);
      return index < 0 || keys.hasBetween(index, min, max);
    };

    for await (const { position, length, columns } of readColumns(view, file, [...keyColumns, ...others], filter)) {
      const [parts, matches] = [columns.splice(0, keyColumns.length), []] as [
        unknown[][],
        { position: number; identity: unknown; values: Row }[],
      ];
      for (let index = 0; index < length; index++) {
        const identity = identityOf(parts.map((part) => part[index]));
        if (keys.addresses.has(identity))
          matches.push({ position: position + index, identity, values: columns.map((one) => one[index]) });
      }
      yield matches;
    }
  }

  #completeFromBatch(identity: unknown, partial: PartialRow): Row {
    const address = this.#keys.addresses.get(identity);
    if (address == null) return address === null || this.#isTruncated ? this.#withoutOldRow(partial) : partial.row;
    const old = this.#rows.at(address);
    return partial.row.map((value, index) => (value === undefined ? old[index] : value));
  }

  /** Yields the partial rows that the table can complete, and forgets them. */
  async *#completeFromTable(view: TableView): AsyncGenerator<Row> {
    if (this.#partial.size === 0) return;
    this.#checkTypes(view);
    const { columns, keyColumns } = this.#layout;
    const keys = new KeySet(keyColumns);
    for (const { row } of this.#partial.values()) keys.set(this.#layout.keyOf(row), null);
    const missing = columns.filter((_, index) => this.#partial.values().some(({ row }) => row[index] === undefined));

    for (const file of (await scanFiles(view, (one) => keys.mayBeIn(one))).files) {
      const mask = await readDeletes(view, file);
      for await (const matches of this.#findRows(view, file, keys, missing))
        for (const { position, identity, values } of matches) {
          const row = this.#partial.get(identity)?.row;
          if (mask[position] || row === undefined) continue;
          this.#partial.delete(identity);
          yield row.map((value, index) => (value === undefined ? values[missing.indexOf(columns[index]!)] : value));
        }
    }
  }

  #withoutOldRow({ row, record, isSuperseded }: PartialRow): Row {
    const missing = this.#layout.columns.filter((_, index) => row[index] === undefined);
    if (!isSuperseded || missing.some(({ required }) => required))
      throw new DataError(
        `The record lacks the unchanged TOAST value of ${missing[0]!.name}, and the table has no row with its key. Take a snapshot at the source, or set REPLICA IDENTITY FULL there.`,
      );
    const { topic, partition, offset } = record.origin;
    this.#context.logger.warn(
      { topic, partition, offset },
      'a row lacks a TOAST value until a later record deletes or replaces it',
    );
    return row.map((value) => value ?? null);
  }

  /** After a promotion, the values of newer files could not be compared with those of the batch. */
  #checkTypes({ metadata, loaded }: TableView): void {
    const types = new Map(leavesOf(currentSchema(metadata).fields).map(({ id, type }) => [id, type]));
    if (leavesOf(this.#layout.columns).some(({ id, type }) => types.get(id) !== type))
      throw new ObsoleteError(`A column of ${loaded.name} has been promoted or dropped`);
  }
}
