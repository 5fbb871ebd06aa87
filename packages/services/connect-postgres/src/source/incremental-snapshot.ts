/**
 * Runs incremental snapshots, which read tables in chunks while streaming continues. core/snapshot-window.ts explains
 * how chunks are reconciled with streamed changes.
 */
import { type SourceItem, sleep } from '@skarab/connector';
import type { Connection } from '../connection/connection.ts';
import { DatabaseError, TableBusyError } from '../connection/database-error.ts';
import { ownRowsOf, quoteIdentifier } from '../connection/sql.ts';
import { idOf } from '../core/capture-filters.ts';
import type { ChangeStream } from '../core/change-stream.ts';
import { parseLsn } from '../core/lsn.ts';
import type { Message } from '../core/pgoutput.ts';
import { sequenceStartOf } from '../core/record-factory.ts';
import type { SnapshotRequest } from '../core/signal.ts';
import { type Chunk, pageKeyOf, SnapshotWindow, seesAll } from '../core/snapshot-window.ts';
import type { Table } from '../core/table.ts';
import type { Published } from './catalog.ts';
import { openSession } from './connections.ts';
import { WAL_END } from './slot.ts';
import { isAltered, selectList } from './snapshot.ts';
import type { TaskDependencies } from './task-dependencies.ts';

/** The number of recently streamed transactions that must be visible to a chunk's query. */
const RECENT_XIDS = 1024;
const RETRY_DELAY_MS = 50;
/** The stream waits for each chunk, so a locked table must not hold it up for long. */
const LOCK_TIMEOUT_MS = 200;

interface Target {
  readonly request: SnapshotRequest;
  readonly id: number;
  readonly published: Published | undefined;
  readonly onRead: () => void;
}

export class IncrementalSnapshot {
  /** The chunk that has been read, and is waiting for the stream to reach its LSN. */
  window: SnapshotWindow | undefined;
  readonly #dependencies: TaskDependencies;
  readonly #stream: ChangeStream;
  readonly #recentXids: number[] = [];
  #transactions = 0;
  #connection: Connection | undefined;
  #target: Target | undefined;

  constructor(dependencies: TaskDependencies, stream: ChangeStream) {
    this.#dependencies = dependencies;
    this.#stream = stream;
  }

  get wantsChunk(): boolean {
    const { queue } = this.#dependencies;
    return this.window === undefined && queue.current !== undefined && !queue.isPaused;
  }

  /** Call this with each replication message. It tracks recent transactions, and updates the open window. */
  observe(message: Message): void {
    if (message.kind === 'BEGIN') this.#recentXids[this.#transactions++ % RECENT_XIDS] = message.xid;
    this.window?.observe(message, this.#stream.tables);
  }

  /**
   * Reads the next chunk into `window`. If the table cannot be read, its snapshot is abandoned with an error log, so
   * that streaming continues.
   */
  async openWindow(): Promise<void> {
    const { context, queue, signal } = this.#dependencies;
    const request = queue.current!;
    this.#connection ??= await openSession(context, 'snapshot', signal);

    try {
      await this.#connection.query(
        `begin isolation level repeatable read, read only; set local lock_timeout = ${LOCK_TIMEOUT_MS}`,
      );
      const [row] = await this.#connection.query('select txid_current_snapshot()');
      const chunk = seesAll(row![0]!, this.#recentXids) ? await this.#readChunk(this.#connection, request) : undefined;
      await this.#connection.query('rollback');
      if (chunk === undefined) await sleep(context.clock, RETRY_DELAY_MS, signal);
      else this.window = new SnapshotWindow(chunk, context.settings['skipped.operations']);
      context.reportStall('snapshot', undefined);
    } catch (error) {
      if (error instanceof TableBusyError) {
        context.reportStall('snapshot', `The incremental snapshot waits for a lock on ${request.table}.`);
        return void (await this.#connection.query('rollback'));
      }
      if (!(error instanceof DatabaseError)) throw error;
      context.logger.error(
        { table: request.table },
        `the incremental snapshot of a table was abandoned: ${error.message}`,
      );
      context.reportStall('signal', `The incremental snapshot of ${request.table} was abandoned: ${error.message}`);
      await this.#connection.close();
      this.#connection = undefined;
      queue.endCurrent();
      await this.onQueueChanged();
    }
  }

  /**
   * Emits the rows that remain in the window. Each record's source offset includes its key, so a restart continues
   * after that row.
   */
  async *closeWindow(): AsyncGenerator<SourceItem[]> {
    const { context, queue, records, batchLength } = this.#dependencies;
    const window = this.window!;
    const stream = this.#stream;
    this.window = undefined;
    if (window.isStale) return;

    const { table, rows, isLast } = window.chunk;
    const sourceInfo = { time: records.now, txId: null, sequenceStart: sequenceStartOf(stream.reached) };
    let batch: SourceItem[] = [];

    for (const { page, tuple } of window.rows()) {
      queue.afterKey = page;
      stream.snapshotFields = queue.offsetFields();

      try {
        const record = records.createRowRecord(
          'r',
          table,
          tuple,
          records.source(table.info, sourceInfo, stream.reached, 'incremental'),
        );
        record.sourceOffset = stream.position().sourceOffset;
        batch.push(record);
      } catch (error) {
        stream.tolerate(error, table, stream.reached);
      }

      if (batch.length < batchLength) continue;
      yield batch;
      batch = [];
    }

    if (isLast) {
      this.#target!.onRead();
      queue.endCurrent();
      context.logger.info({ table: table.id, tablesLeft: queue.length }, 'the incremental snapshot has read a table');
    } else queue.afterKey = pageKeyOf(window.chunk, rows.at(-1)!);

    await this.onQueueChanged();
    stream.checkpoint(batch);
    yield batch;
  }

  /**
   * Copies the queue's state into the source offsets. It also discards a window that is no longer wanted, and closes an
   * idle connection.
   */
  async onQueueChanged(): Promise<void> {
    const { queue } = this.#dependencies;
    this.#stream.snapshotFields = queue.offsetFields();
    if (queue.current !== this.#target?.request || queue.isPaused) this.window = undefined;
    if (queue.current !== undefined && !queue.isPaused) return;
    if (this.#connection !== undefined) this.#dependencies.context.reportStall('snapshot', undefined);
    await this.#connection?.close();
    this.#connection = undefined;
  }

  /** Returns undefined if the table has been altered since the transaction began. */
  async #readChunk(connection: Connection, request: SnapshotRequest): Promise<Chunk | undefined> {
    const { context, catalog, queue, monitor } = this.#dependencies;
    if (this.#target?.request !== request) {
      const listed = (await catalog.capturedTables(connection)).find((each) => idOf(each) === request.table);
      this.#target = {
        request,
        id: listed?.id ?? 0,
        published: (await catalog.published(connection)).get(request.table),
        onRead: request.filter === null ? monitor.beginSnapshot(request.table) : () => {},
      };
    }

    const { id, published } = this.#target;
    const table = await catalog.describeSnapshotTable(connection, id, published);
    if (table === undefined) throw new DatabaseError('it does not exist or is not captured', undefined);
    if (await isAltered(connection, table.info)) return undefined;

    const { pageIndexes, keyIndexes } = chooseChunkColumns(table, request.surrogateKey);
    const names = pageIndexes.map((index) => `t.${quoteIdentifier(table.info.columns[index]!.name)}`);
    const filters = [request.filter, published?.rowfilter].map((filter) => `(${filter ?? 'true'}\n)`).join(' and ');
    const from = `from (select ${selectList(table, pageIndexes)} from ${ownRowsOf(table.info)} where ${filters}) t`;

    if (queue.lastKey?.length !== names.length) {
      // Find the highest key. Rows that are added later arrive through the stream.
      // The bind parameter forces the extended protocol. With that protocol, the server rejects a filter that contains
      // extra statements.
      const [last] = await connection.query(
        `select ${names} ${from} order by ${names.map((name) => `${name} desc`)} limit $1`,
        [1],
      );
      queue.lastKey = last as string[] | undefined;
      queue.afterKey = undefined;
    }

    const { afterKey = [], lastKey = [] } = queue;
    const parameters = (first: number): string => names.map((_, index) => `$${first + index}`).join(', ');
    const range = `(${names}) <= (${parameters(1)})${afterKey.length === 0 ? '' : ` and (${names}) > (${parameters(names.length + 1)})`}`;
    const limit = context.settings['incremental.snapshot.chunk.size'];

    const rows =
      lastKey.length === 0
        ? []
        : await connection.query(`select * ${from} where ${range} order by ${names} limit ${limit}`, [
            ...lastKey,
            ...afterKey,
          ]);
    const [end] = await connection.query(`select ${WAL_END}`);
    return { table, rows, pageIndexes, keyIndexes, lsn: parseLsn(end![0]!), isLast: rows.length < limit };
  }
}

/**
 * Chooses the columns that define chunk boundaries: the surrogate key, if any, followed by the table's key. They must
 * be NOT NULL, because range comparisons would skip rows with nulls.
 */
function chooseChunkColumns(table: Table, surrogateKey: string | null): Pick<Chunk, 'pageIndexes' | 'keyIndexes'> {
  const { columns, key } = table.info;
  const indexOf = (name: string): number => columns.findIndex((column) => column.name === name);
  const own = key.map(indexOf);
  const chosen = surrogateKey === null ? [] : [indexOf(surrogateKey)];
  const pageIndexes = own.length + chosen.length === 0 ? table.key.indexes : [...new Set([...chosen, ...own])];
  if (pageIndexes.length === 0 || pageIndexes.some((index) => columns[index]?.isRequired !== true))
    throw new DatabaseError('it needs a primary key, or a surrogate-key that is unique and NOT NULL', undefined);
  return { pageIndexes, keyIndexes: key.length > 0 ? own : pageIndexes };
}
