/**
 * The PostgreSQL sink task. Each batch is one transaction and one round trip, so all records are durable when `put`
 * resolves.
 */
import { TimeSlice } from '@skarab/base';
import {
  DataError,
  type PluginSettings,
  RetriableError,
  type SinkRecord,
  type SinkTask,
  type SinkTaskContext,
} from '@skarab/connector';
import type { Connection } from '../connection/connection.ts';
import { DatabaseError } from '../connection/database-error.ts';
import { ChangeReader } from './core/changes.ts';
import { placeholderTest } from './core/placeholders.ts';
import type { SinkOptions } from './core/sink-options.ts';
import { buildStatements, formatRow, INCOMPLETE, type Row } from './core/statements.ts';
import { Tables } from './tables.ts';

/**
 * The SQLSTATEs that a single bad record can cause: a row changed twice, invalid data, a constraint violation, a size
 * limit, or an exception in a trigger.
 */
const CAUSED_BY_RECORD = /^(21|22|23|54|P0001)/;
/** The SQLSTATEs for a missing table or column, which suggest that the cached table definition is stale. */
const CAUSED_BY_STALE_CATALOG = /^(42P01|42703)$/;

export class PostgresSinkTask implements SinkTask {
  readonly #context: SinkTaskContext<PluginSettings>;
  readonly #options: SinkOptions;
  readonly #connect: () => Promise<Connection>;
  readonly #reader: ChangeReader;
  readonly #isPlaceholder: (value: unknown) => boolean;
  readonly #counts = { written: 0, skipped: 0, incomplete: 0 };
  #session: { readonly connection: Connection; readonly tables: Tables } | undefined;
  /** The records that were already written or rejected. If `put` fails and is retried, it skips them. */
  readonly #done = new WeakSet<SinkRecord>();

  constructor(context: SinkTaskContext<PluginSettings>, options: SinkOptions, connect: () => Promise<Connection>) {
    this.#context = context;
    this.#options = options;
    this.#connect = connect;
    this.#reader = new ChangeReader(options);
    this.#isPlaceholder = placeholderTest(options.placeholder);

    const [{ metrics }, counts] = [context, this.#counts];
    metrics.counter(
      'postgres_sink_written_records_total',
      'Records that were applied to a table.',
      () => counts.written,
    );

    metrics.counter(
      'postgres_sink_skipped_records_total',
      'Deletes, truncations and messages that the settings leave out.',
      () => counts.skipped,
    );
    metrics.counter(
      'postgres_sink_incomplete_batches_total',
      'Batches that inserted a row without its unchanged TOAST value.',
      () => counts.incomplete,
    );
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    const hadSession = this.#session !== undefined;
    try {
      await this.#put(records);
    } catch (error) {
      await this.close();
      const isStale = hadSession && error instanceof DatabaseError && CAUSED_BY_STALE_CATALOG.test(error.code ?? '');
      throw isStale ? new RetriableError(`${error.message}; reading the catalog again`) : error;
    }
  }

  async close(): Promise<void> {
    await this.#session?.connection.close();
    this.#session = undefined;
  }

  async #put(records: readonly SinkRecord[]): Promise<void> {
    const { clock, logger } = this.#context;
    if (this.#session === undefined) {
      const connection = await this.#connect();
      this.#session = { connection, tables: new Tables(connection, this.#options, logger) };
    }

    const [{ tables }, slice] = [this.#session, new TimeSlice(clock)];
    let rows: Row[] = [];

    for (const record of records) {
      if (this.#done.has(record)) continue;
      if (slice.isOver) await slice.renew();
      try {
        const change = this.#reader.read(record);
        const target = change && (tables.known(change.shape) ?? (await tables.prepare(change)));
        if (target === undefined) this.#counts.skipped++;
        else rows.push(formatRow(change!, target, this.#isPlaceholder));
      } catch (error) {
        if (!(error instanceof DataError)) throw error;
        this.#reject(record, error);
      }

      if (rows.length < this.#options.batchSize) continue;
      await this.#write(rows);
      rows = [];
    }

    if (rows.length > 0) await this.#write(rows);
  }

  /** Writes a batch in one transaction. If PostgreSQL rejects a record, the batch is bisected to isolate it. */
  async #write(rows: readonly Row[]): Promise<void> {
    const statements = [
      ...buildStatements(rows, this.#options.insertMode),
      `select current_setting('${INCOMPLETE}', true)`,
    ];
    let table: string | null | undefined;

    try {
      table = (await this.#session!.connection.query(statements.join(';')))[0]![0];
    } catch (error) {
      if (!(error instanceof DatabaseError && CAUSED_BY_RECORD.test(error.code ?? ''))) throw error;
      if (rows.length === 1)
        return this.#reject(rows[0]!.change.record, new DataError(error.message, { cause: error }));
      await this.#write(rows.slice(0, rows.length >> 1));
      return await this.#write(rows.slice(rows.length >> 1));
    }

    for (const { change } of rows) this.#done.add(change.record);
    this.#counts.written += rows.length;
    if (!table) return;

    this.#counts.incomplete++;
    this.#context.logger.warn(
      { table },
      'inserted a row without a large value that its record lacks; set REPLICA IDENTITY FULL on the table of the source',
    );
  }

  #reject(record: SinkRecord, error: DataError): void {
    this.#context.reject(record, error);
    this.#done.add(record);
  }
}
