/**
 * Takes initial and blocking snapshots: it reads whole tables with COPY, as of one LSN, without blocking writers.
 *
 * A snapshot and the stream must meet exactly, or changes are lost or duplicated. Creating a replication slot returns
 * an LSN together with an exported snapshot that sees precisely the transactions committed before it. The task emits
 * the snapshot's rows when the stream is at that LSN.
 *
 * Without exactly-once, an interrupted snapshot starts again. With exactly-once it must resume, but its database
 * snapshot is gone. So rows are read in a known order (`RowOrder`), and each batch's offset records the last row. For
 * example:
 *
 * 1. A snapshot at LSN 500 delivers the rows 1 to 40 of 100. Then the task crashes.
 * 2. Row 10 is updated at LSN 510, and row 70 at LSN 520.
 * 3. The next task takes a new snapshot at LSN 600, and first streams from 500 to 600. It emits the update of row 10.
 *    It skips the update of row 70, which has not been read yet (`UnreadRows`).
 * 4. At LSN 600, the snapshot delivers the rows 41 to 100, with the new value of row 70.
 *
 * Each row is read once, and no change is lost.
 *
 * A table that is truncated, rewritten or renamed after the snapshot began can no longer be read as it was. It is put
 * off, and read by a blocking snapshot of its own when all other tables are done. So no table is read twice, and a
 * snapshot always ends.
 */
import { PermanentError, type SourceItem } from '@skarab/connector';
import type { Connection } from '../connection/connection.ts';
import { CopyOut } from '../connection/copy-out.ts';
import { DatabaseError, TableBusyError } from '../connection/database-error.ts';
import { ownRowsOf, quoteIdentifier, quoteLiteral, quoteTable } from '../connection/sql.ts';
import { idOf } from '../core/capture-filters.ts';
import type { ChangeStream } from '../core/change-stream.ts';
import { decodeCopyRow } from '../core/copy-row.ts';
import { type Lsn, parseLsn } from '../core/lsn.ts';
import { compilePatterns, nameFilter } from '../core/patterns.ts';
import type { Tuple } from '../core/pgoutput.ts';
import { type DraftRecord, type SourceInfo, sequenceStartOf } from '../core/record-factory.ts';
import type { Row } from '../core/row-decoder.ts';
import { RowOrder } from '../core/row-order.ts';
import type { SnapshotRequest } from '../core/signal.ts';
import type { SnapshotProgress } from '../core/snapshot-queue.ts';
import type { Table } from '../core/table.ts';
import type { TableInfo } from '../core/table-info.ts';
import { UnreadRows } from '../core/unread-rows.ts';
import type { ListedTable, Published } from './catalog.ts';
import { inSession, openSession } from './connections.ts';
import { createSlot, type ExportedSnapshot, WAL_END } from './slot.ts';
import { rowSecurityProblem } from './table-monitor.ts';
import type { TaskDependencies } from './task-dependencies.ts';
import { Wakeup } from './wakeup.ts';

const BEGIN = 'begin isolation level repeatable read, read only';
/** Ends the savepoint of `#open`, which also releases the table's lock. */
const RELEASE = 'rollback to one_table; release one_table';
const OVERRIDES = 'snapshot.select.statement.overrides';
/** The SQLSTATEs `undefined_table` and `invalid_schema_name`. */
const UNKNOWN_NAME = /^(42P01|3F000)$/;
/** A table that has been put off this often is locked as soon as its snapshot is taken. */
const LOCKED_AFTER_DEFERRALS = 2;

/**
 * The maximum number of rows with equal sort keys that share a Kafka transaction. Such rows belong together, because an
 * offset cannot point between them. A larger group is split, and may be duplicated after a crash.
 */
const MAX_EQUAL_ROWS = 10_000;

/**
 * Compares a table's catalog rows, as the snapshot sees them, with the current catalog, which these functions use.
 * After TRUNCATE and some forms of ALTER TABLE, the table has a new file, and an older snapshot would see it as empty.
 */
const ALTERED = `select from pg_class where oid in (select $1::oid union select relid from pg_partition_tree($1::oid))
    and relkind = 'r' and relfilenode is distinct from pg_relation_filenode(oid)
  union all select where to_regclass($2)::oid is distinct from $1::oid
  union all select from pg_attribute where attrelid = $1::oid and attnum > 0 and not attisdropped and to_regclass($2)::oid = $1::oid
    and attname::text is distinct from (pg_identify_object_as_address('pg_class'::regclass, attrelid, attnum)).object_names[3]`;

/**
 * Locks a table against ALTER TABLE, and returns whether it has been altered since the transaction's snapshot. If so,
 * the caller must roll back.
 *
 * @throws TableBusyError if the lock times out.
 */
export async function isAltered(
  connection: Connection,
  table: Pick<TableInfo, 'id' | 'schema' | 'name' | 'hasPartitions'>,
): Promise<boolean> {
  try {
    // Unlike LOCK, a query needs only the privilege for one column.
    await connection.query(`select from ${ownRowsOf(table)} limit 0`);
    return (await connection.query(ALTERED, [table.id, quoteTable(table)])).length > 0;
  } catch (error) {
    if (error instanceof DatabaseError && UNKNOWN_NAME.test(error.code ?? '')) return true;
    throw error;
  }
}

/**
 * Builds the select list for a table. Columns that no record uses are selected as null, so the user needs no SELECT
 * privilege on them.
 */
export function selectList(table: Table, alsoNeeded: readonly number[] = [], available?: readonly string[]): string {
  const needed = new Set([...table.key.indexes, ...table.value.indexes, ...alsoNeeded]);
  return table.info.columns
    .map(({ name }, index) =>
      needed.has(index) && available?.includes(name) !== false ? quoteIdentifier(name) : 'null',
    )
    .join(', ');
}

export class Snapshot {
  /** The snapshot shows exactly the transactions that committed before this position. */
  readonly lsn: Lsn;
  readonly takenAtMs: number;
  readonly #connection: Connection;
  readonly #dependencies: TaskDependencies;
  /**
   * The records that are held back: the most recent record, and earlier records with the same sort key. They are not
   * emitted yet, because the last record of a table or snapshot needs a special marker.
   */
  #held: DraftRecord[] = [];
  /** Returns the snapshot progress that applies once the held records are emitted. */
  #progressOfHeld: (() => SnapshotProgress) | undefined;

  private constructor(connection: Connection, lsn: Lsn, dependencies: TaskDependencies) {
    this.#connection = connection;
    this.lsn = lsn;
    this.takenAtMs = dependencies.context.clock.nowMs();
    this.#dependencies = dependencies;
  }

  /** Opens a transaction on the snapshot that a newly created slot has exported. */
  static async import(dependencies: TaskDependencies, exported: ExportedSnapshot): Promise<Snapshot> {
    const connection = await openSession(dependencies.context, 'snapshot', dependencies.signal);
    await connection.query(`${BEGIN}; set transaction snapshot ${quoteLiteral(exported.name)}`);
    return new Snapshot(connection, exported.lsn, dependencies).#lockDeferred();
  }

  /**
   * Takes a snapshot when the connector's slot already exists. Only creating a slot ties a snapshot to an LSN, so this
   * creates a temporary one.
   */
  static withTemporarySlot(dependencies: TaskDependencies): Promise<Snapshot> {
    const name = `skarab_snapshot_${Buffer.from(dependencies.context.random.bytes(8)).toString('hex')}`;
    return inSession(dependencies.context, 'replication', dependencies.signal, async (replication) =>
      Snapshot.import(dependencies, await createSlot(replication, name, 'temporary')),
    );
  }

  /** Takes a snapshot without a slot, for modes that do not stream afterwards. Its LSN is only approximate. */
  static async withoutSlot(dependencies: TaskDependencies): Promise<Snapshot> {
    const connection = await openSession(dependencies.context, 'snapshot', dependencies.signal);
    const [row] = await connection.query(`${BEGIN}; select ${WAL_END}`);
    return new Snapshot(connection, parseLsn(row![0]!), dependencies).#lockDeferred();
  }

  /**
   * Returns the rows that `batches` will deliver, so that the stream can skip their changes. Call it before the stream
   * emits any change.
   */
  async unreadRows(): Promise<UnreadRows> {
    const ids: number[] = [];
    for (const table of await this.#tables()) {
      // Never skip the changes of two kinds of table:
      // - A table with a custom query, because the query may omit any row.
      // - An empty table, because it causes no duplicates. It may also be an outbox, whose events are rows that are
      //   already deleted.
      if (this.#overrideOf(idOf(table)) !== undefined) continue;
      if ((await this.#open(table)) !== undefined) continue;
      if ((await this.#connection.query(`select from ${ownRowsOf(table)} limit 1`)).length > 0) ids.push(table.id);
      await this.#connection.query(RELEASE);
    }
    return new UnreadRows(ids, this.#dependencies.queue.progress?.last);
  }

  /** Yields the rows of all pending tables. The offset of the last record says that the snapshot is complete. */
  async *batches(stream: ChangeStream): AsyncGenerator<SourceItem[]> {
    const { context, catalog, records, queue, monitor } = this.#dependencies;
    const tables = await this.#tables();
    const published = await catalog.published(this.#connection);
    const [ids] = await this.#connection.query('select txid_snapshot_xmax(txid_current_snapshot())');
    records.setNow(context.clock.nowMs());
    const sourceInfo = { time: records.now, txId: BigInt(ids![0]!), sequenceStart: sequenceStartOf(undefined) };
    let finished = queue.progress?.finished ?? [];
    const deferred: SnapshotRequest[] = [];
    const obstacles: string[] = [];

    for (const [place, listed] of tables.entries()) {
      const request = queue.isInitialPending ? undefined : queue.blocking.find(({ table }) => table === idOf(listed));
      const obstacle = await this.#open(listed);
      if (obstacle !== undefined) {
        context.logger.warn({ table: idOf(listed) }, `the snapshot reads a table later, because it ${obstacle}`);
        deferred.push({
          table: idOf(listed),
          filter: null,
          surrogateKey: null,
          ...request,
          deferrals: (request?.deferrals ?? 0) + 1,
        });
        obstacles.push(`The snapshot has yet to read ${idOf(listed)}, which ${obstacle}.`);
        continue;
      }

      const onRead = request?.filter == null ? monitor.beginSnapshot(idOf(listed)) : undefined;
      const table = (await catalog.describeSnapshotTable(this.#connection, listed.id, published.get(idOf(listed))))!;
      const isFirst = finished.length === 0;
      const count = yield* this.#readTable(table, published.get(table.id), { stream, sourceInfo, finished });
      await this.#connection.query(RELEASE);
      onRead?.();
      const progress = { finished: [...finished, listed.id] };
      finished = progress.finished;
      if (context.isExactlyOnce) this.#progressOfHeld = () => progress;
      if (count > (isFirst ? 1 : 0)) mark(this.#held.at(-1), 'last_in_data_collection');
      const fields = { table: table.id, rows: count, tablesLeft: tables.length - place - 1 };
      context.logger.info(fields, 'the snapshot has read a table');
    }

    await this.close();
    mark(this.#held.at(-1), 'last');
    queue.endSnapshot();
    if (deferred.length > 0) queue.block([...deferred, ...queue.blocking]);
    context.reportStall('snapshot', obstacles.slice(0, 20).join('\n') || undefined);
    yield this.#withCheckpoint(this.#held, stream);
  }

  close(): Promise<void> {
    return this.#connection.close();
  }

  /** Locks a table within a savepoint. If the table cannot be read now, it ends the savepoint and returns why. */
  async #open(table: ListedTable): Promise<string | undefined> {
    const timeoutMs = this.#dependencies.context.settings['snapshot.lock.timeout.ms'];
    await this.#connection.query(`savepoint one_table; set local lock_timeout = ${timeoutMs}`);
    const obstacle = await isAltered(this.#connection, table).then(
      (altered) => (altered ? 'was altered during the snapshot' : undefined),
      (error) => (error instanceof TableBusyError ? 'is locked' : Promise.reject(error)),
    );
    if (obstacle !== undefined) await this.#connection.query(RELEASE);
    return obstacle;
  }

  /**
   * Locks the tables that keep being altered before their turn. It cannot lock them before the slot exists: creating a
   * slot waits for the very transactions that would wait for these locks.
   */
  async #lockDeferred(): Promise<this> {
    const { queue, catalog } = this.#dependencies;
    const stubborn = queue.blocking.filter(({ deferrals = 0 }) => deferrals >= LOCKED_AFTER_DEFERRALS);
    if (queue.isInitialPending || stubborn.length === 0) return this;
    for (const table of await catalog.capturedTables(this.#connection))
      if (stubborn.some((request) => request.table === idOf(table)) && (await this.#open(table)) === undefined)
        await this.#connection.query('release one_table');
    return this;
  }

  /**
   * Yields the rows of one table, and returns their count. With exactly-once, the rows are sorted, and each batch's
   * final offset records its last row.
   */
  async *#readTable(
    table: Table,
    published: Published | undefined,
    { stream, sourceInfo, finished }: { stream: ChangeStream; sourceInfo: SourceInfo; finished: readonly number[] },
  ): AsyncGenerator<SourceItem[], number> {
    const { context, records, queue } = this.#dependencies;
    const { info } = table;
    const isSorted = context.isExactlyOnce && !/\border\s+by\b/i.test(this.#overrideOf(table.id) ?? '');
    const order = isSorted ? new RowOrder(table) : undefined;
    const stored = queue.progress?.last;
    const last = stored?.tableId === info.id && stored.order === order?.signature ? stored.key : undefined;
    if (stored?.tableId === info.id && last === undefined)
      context.logger.warn({ table: table.id }, 'the snapshot reads a table again, because its key has changed');

    const unsorted = await this.#buildQuery(table, published, order?.indexes);
    const first = last !== undefined ? 'true' : finished.length === 0 ? 'first' : 'first_in_data_collection';
    let previous: Tuple | undefined;
    let count = 0;

    for await (const rows of this.#readRows(order?.sorted(unsorted, info.columns.length, last) ?? unsorted)) {
      records.setNow(context.clock.nowMs());
      const { sourceOffset } = stream.position();
      const batch: DraftRecord[] = [];
      let progressOfBatch: (() => SnapshotProgress) | undefined;

      for (const tuple of rows)
        try {
          const source = records.source(info, sourceInfo, this.lsn, count === 0 ? first : 'true');
          const record = records.createRowRecord('r', table, tuple, source);
          record.sourceOffset = sourceOffset;

          const isEqual = previous !== undefined && order?.isSame(previous, tuple) === true;
          if (!isEqual) progressOfBatch = this.#progressOfHeld;
          if (!isEqual || this.#held.length >= MAX_EQUAL_ROWS) batch.push(...this.#held.splice(0));
          this.#held.push(record);
          if (order !== undefined)
            this.#progressOfHeld = () => ({
              finished,
              last: { tableId: info.id, order: order.signature, key: order.keyOf(tuple) },
            });

          previous = tuple;
          count++;
        } catch (error) {
          stream.tolerate(error, table, this.lsn);
        }

      if (batch.length > 0) queue.progress = progressOfBatch?.() ?? queue.progress;
      yield batch.length > 0 ? this.#withCheckpoint(batch, stream) : [];
    }

    return count;
  }

  /** Returns the records as a batch whose last source offset includes the current snapshot progress. */
  #withCheckpoint(records: readonly DraftRecord[], stream: ChangeStream): SourceItem[] {
    const batch: SourceItem[] = records.slice(0, -1);
    stream.snapshotFields = this.#dependencies.queue.offsetFields();
    stream.checkpoint(batch, records.at(-1));
    return batch;
  }

  /**
   * Returns the tables that remain to be read. A partly read table comes first. It also locks the tables if
   * `snapshot.locking.mode` is `shared`.
   */
  async #tables(): Promise<ListedTable[]> {
    const { context, catalog, queue } = this.#dependencies;
    const { settings } = context;
    const isChosen = nameFilter(settings['snapshot.include.collection.list']);
    const finished = new Set(queue.progress?.finished);
    const isPending = (id: string): boolean =>
      queue.isInitialPending ? isChosen(id) : queue.blocking.some((request) => request.table === id);
    const captured = await catalog.capturedTables(this.#connection);
    const pending = captured.filter((table) => isPending(idOf(table)) && !finished.has(table.id));
    const tables = this.#withoutHidden(pending);

    // As in Debezium, tables are read in the order of `table.include.list`.
    const patterns = compilePatterns(settings['table.include.list']);
    const rank = new Map(tables.map((table) => [table, patterns.findIndex((pattern) => pattern.test(idOf(table)))]));
    const direction = { disabled: 0, ascending: 1, descending: -1 }[settings['snapshot.tables.order.by.row.count']];
    tables.sort((a, b) => direction * (a.estimatedRows - b.estimatedRows) || rank.get(a)! - rank.get(b)!);

    const begunId = queue.progress?.last?.tableId;
    tables.sort((a, b) => Number(b.id === begunId) - Number(a.id === begunId));
    if (settings['snapshot.locking.mode'] === 'shared' && tables.length > 0)
      await this.#connection.query(
        `set local lock_timeout = ${settings['snapshot.lock.timeout.ms']}; lock ${tables.map(quoteTable)} in access share mode`,
      );

    return tables;
  }

  /**
   * Leaves out the tables that row-level security hides, and records their gaps, so that the others are still read.
   *
   * @throws PermanentError if the task does not stream, and so would never return to them.
   */
  #withoutHidden(tables: readonly ListedTable[]): ListedTable[] {
    const { watch, monitor } = this.#dependencies;
    const hidden = tables.filter(({ hidesRows }) => hidesRows);
    if (!hidden.every((table) => watch.onHidden(idOf(table)))) throw new PermanentError(rowSecurityProblem(hidden));
    if (hidden.length > 0) monitor.onGapsChanged();
    return tables.filter(({ hidesRows }) => !hidesRows);
  }

  /**
   * Returns the custom query for a table, from a signal or from `snapshot.select.statement.overrides`. Signals do not
   * affect the initial snapshot.
   */
  #overrideOf(tableId: string): string | undefined {
    const { context, queue } = this.#dependencies;
    const signalled = queue.isInitialPending
      ? null
      : queue.blocking.find((request) => request.table === tableId)?.filter;
    const isOverridden = context.settings[OVERRIDES].some((id) => id.replaceAll('"', '') === tableId);
    const name = Object.keys(context.properties).find((each) => each.replaceAll('"', '') === `${OVERRIDES}.${tableId}`);
    return signalled ?? (isOverridden && name ? context.properties[name] : undefined);
  }

  async #buildQuery(table: Table, published: Published | undefined, alsoNeeded?: readonly number[]): Promise<string> {
    const given = this.#overrideOf(table.id);
    if (given === undefined)
      return `select ${selectList(table, alsoNeeded)} from ${ownRowsOf(table.info)} where ${published?.rowfilter ?? 'true'}`;
    const query = given.replace(/;\s*$/, '');
    return `select ${selectList(table, alsoNeeded, await this.#connection.fetchColumnNames(query))} from (${query}\n) chosen`;
  }

  async *#readRows(query: string): AsyncGenerator<readonly Tuple[]> {
    const connection = this.#connection;
    const wakeup = new Wakeup();
    const copy = new CopyOut(connection, `copy (${query}) to stdout`, {
      decode: decodeCopyRow,
      onChange: wakeup.notify,
    });

    for (;;) {
      if (copy.error !== undefined) throw copy.error;
      const rows = copy.take();
      for (let at = 0; at < rows.length; at += this.#dependencies.batchLength)
        yield rows.slice(at, at + this.#dependencies.batchLength);
      if (rows.length > 0) continue;
      if (copy.hasEnded) break;
      await connection.withTimeout(wakeup.wait());
    }
  }
}

function mark(record: DraftRecord | undefined, snapshot: 'last' | 'last_in_data_collection'): void {
  if (record !== undefined) (record.value!['source'] as Row)['snapshot'] = snapshot;
}
