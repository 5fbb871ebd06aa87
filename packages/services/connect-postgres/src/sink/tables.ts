/**
 * Looks up, creates and alters the sink's tables. Several tasks may do so at once, so DDL runs under an advisory lock
 * on the table name.
 */
import type { Logger } from '@skarab/connector';
import type { Connection } from '../connection/connection.ts';
import type { Change, TableShape } from './core/changes.ts';
import type { SinkOptions } from './core/sink-options.ts';
import { createTarget, type Target } from './core/statements.ts';
import { type Column, tableChanges } from './core/table-changes.ts';

const COLUMNS = `
  select a.attname as name, format_type(a.atttypid, a.atttypmod) as type, coalesce(base.typname, t.typname) as "typeName"
  from pg_attribute a join pg_type t on t.oid = a.atttypid left join pg_type base on base.oid = t.typbasetype
  where a.attrelid = to_regclass($1) and a.attnum > 0 and not a.attisdropped`;

export class Tables {
  readonly #connection: Connection;
  readonly #options: SinkOptions;
  readonly #logger: Logger;
  readonly #targets = new WeakMap<TableShape, Target>();

  constructor(connection: Connection, options: SinkOptions, logger: Logger) {
    this.#connection = connection;
    this.#options = options;
    this.#logger = logger;
  }

  /** Returns the cached target for a shape, or undefined if `prepare` has not been called for it. */
  known(shape: TableShape): Target | undefined {
    return this.#targets.get(shape);
  }

  /**
   * Creates or alters the table for a change if needed, and returns its target. Returns undefined for a delete or
   * truncate whose table has not been auto-created yet.
   *
   * @throws DataError
   * @throws the errors of `Connection`.
   */
  async prepare({ shape, kind }: Change): Promise<Target | undefined> {
    let columns = await this.#fetchColumns(shape);
    if (columns === undefined && kind !== 'write' && this.#options.createsTables) return undefined;
    if (tableChanges(shape, columns, this.#options).length > 0) columns = await this.#change(shape);
    const target = createTarget(shape, columns!, this.#options.timeZone);
    this.#targets.set(shape, target);
    return target;
  }

  async #change(shape: TableShape): Promise<Column[] | undefined> {
    const connection = this.#connection;
    await connection.query('begin isolation level read committed');
    try {
      await connection.query('select pg_advisory_xact_lock(hashtextextended($1, 0))', [shape.table]);
      for (const statement of tableChanges(shape, await this.#fetchColumns(shape), this.#options)) {
        this.#logger.info({ statement }, 'changing a table');
        await connection.query(statement);
      }
      const columns = await this.#fetchColumns(shape);
      await connection.query('commit');
      return columns;
    } catch (error) {
      await connection.query('rollback').catch(() => {});
      throw error;
    }
  }

  async #fetchColumns({ table }: TableShape): Promise<Column[] | undefined> {
    const columns = await this.#connection.objects<Column>(COLUMNS, [table]);
    return columns.length === 0 ? undefined : columns;
  }
}
