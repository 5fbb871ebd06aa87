/**
 * Looks up, creates and alters the sink's tables. Several tasks may do so at once, so DDL runs under an advisory lock
 * on the table name.
 */
import { type Logger, PermanentError } from '@skarab/connector';
import type { Connection } from '../connection/connection.ts';
import type { Change, TableShape } from './core/changes.ts';
import type { SinkOptions } from './core/sink-options.ts';
import { createTarget, type Target } from './core/statements.ts';
import { type Column, type ExistingTable, tableChanges } from './core/table-changes.ts';
import type { OffsetTable } from './offset-table.ts';

const COLUMNS = `
  select a.attname as name, format_type(a.atttypid, a.atttypmod) as type, coalesce(base.typname, t.typname) as "typeName",
    format_type(coalesce(base.oid, t.oid), greatest(a.atttypmod, t.typtypmod)) as "baseType", a.attidentity = 'a' as "isFixed",
    col_description(a.attrelid, a.attnum) as comment
  from pg_attribute a join pg_type t on t.oid = a.atttypid left join pg_type base on base.oid = t.typbasetype
  where a.attrelid = to_regclass($1) and a.attnum > 0 and not a.attisdropped`;

export class Tables {
  readonly #connection: Connection;
  readonly #options: SinkOptions;
  readonly #logger: Logger;
  #targets = new WeakMap<TableShape, Target>();

  constructor(connection: Connection, options: SinkOptions, logger: Logger) {
    this.#connection = connection;
    this.#options = options;
    this.#logger = logger;
  }

  /** Returns the cached target for a shape, or undefined if `prepare` has not been called for it. */
  known(shape: TableShape): Target | undefined {
    return this.#targets.get(shape);
  }

  /** Forgets all targets, so that changes that others have made to the tables are noticed. */
  forget(): void {
    this.#targets = new WeakMap();
  }

  /**
   * Creates or alters the table for a change if needed, and returns its target. Returns undefined for a delete or
   * truncate whose table has not been auto-created yet.
   *
   * @throws DataError
   * @throws PermanentError if the table was dropped, and a new one would lack its rows.
   * @throws the errors of `Connection`.
   */
  async prepare({ shape: given, kind, record }: Change, offsets: OffsetTable | undefined): Promise<Target | undefined> {
    let shape = given;
    let table = await this.#describe(given);
    const exact = table === undefined && given.exact !== undefined ? await this.#describe(given.exact) : undefined;
    if (exact !== undefined) [shape, table] = [given.exact!, exact];
    if (table === undefined && this.#options.createsTables && (await offsets?.followsDropped(record.origin)))
      throw new PermanentError(
        `The table ${shape.table} was dropped, and a new one would lack the earlier records. To fill it again, stop the connector and delete its offsets. To continue without them, create the table yourself.`,
      );
    if (table === undefined && kind !== 'write' && this.#options.createsTables) return undefined;
    if (tableChanges(shape, table, this.#options).length > 0) table = await this.#change(shape);
    const target = createTarget(shape, table!.columns, this.#options.timeZone);
    this.#targets.set(given, target);
    return target;
  }

  async #change(shape: TableShape): Promise<ExistingTable | undefined> {
    const connection = this.#connection;
    await connection.query('begin isolation level read committed');
    try {
      await connection.query('select pg_advisory_xact_lock(hashtextextended($1, 0))', [shape.table]);
      for (const statement of tableChanges(shape, await this.#describe(shape), this.#options)) {
        if (!statement.startsWith('comment')) this.#logger.info({ statement }, 'changing a table');
        await connection.query(statement);
      }
      const table = await this.#describe(shape);
      await connection.query('commit');
      return table;
    } catch (error) {
      await connection.query('rollback').catch(() => {});
      throw error;
    }
  }

  async #describe(shape: TableShape): Promise<ExistingTable | undefined> {
    const columns = await this.#connection.objects<Column>(COLUMNS, [shape.table]);
    if (columns.length === 0) return undefined;
    const grows =
      this.#options.evolvesTables && shape.columns.some(({ name }) => columns.every((one) => one.name !== name));
    return {
      columns,
      hasRows: !grows || (await this.#connection.query(`select from ${shape.table} limit 1`)).length > 0,
    };
  }
}
