/**
 * Reads the TOAST values that an update has not changed, and that the stream therefore omits, from their table.
 *
 * A consumer usually keeps its old value for the placeholder. So the values are reselected only if the settings ask for
 * it, or if a consumer could not do that:
 *
 * - The row has a new key, or has not been delivered yet, so there is no old value.
 * - The column's type has no placeholder.
 *
 * A reselected value may be newer than its change. The change that wrote it follows in the stream, so the last record
 * of a row is always right.
 */
import { sleep } from '@skarab/connector';
import type { Connection } from '../connection/connection.ts';
import { DatabaseError } from '../connection/database-error.ts';
import { ownRowsOf, quoteIdentifier } from '../connection/sql.ts';
import type { RowChange, Tuple } from '../core/pgoutput.ts';
import { hasNewKey, withOldValues } from '../core/record-factory.ts';
import { reselectRules } from '../core/reselect-rules.ts';
import { seesAll } from '../core/snapshot-window.ts';
import type { Table } from '../core/table.ts';
import { openSession } from './connections.ts';
import type { TaskDependencies } from './task-dependencies.ts';

const RETRY_DELAY_MS = 10;

export class Reselector {
  readonly #dependencies: TaskDependencies;
  readonly #isConfigured: (column: string) => boolean;
  /** For each table, the tuple indexes of the columns that are always reselected. */
  readonly #always = new WeakMap<Table, readonly number[]>();
  readonly #warned = new WeakSet<Table>();
  #connection: Connection | undefined;

  /** @throws ConfigError */
  constructor(dependencies: TaskDependencies) {
    this.#dependencies = dependencies;
    this.#isConfigured = reselectRules(dependencies.context.properties);
  }

  /** Returns the change with the values that must be reselected. It returns a promise only if it has to query. */
  complete(table: Table, change: RowChange, xid: number): RowChange | Promise<RowChange> {
    const next = withOldValues(change)!;
    const isNewRow = change.kind === 'INSERT' || (change.before !== undefined && hasNewKey(table, change, next));
    const wanted = isNewRow || this.#dependencies.queue.awaits(table.id) ? table.value.indexes : this.#alwaysOf(table);
    const missing = wanted.filter((index) => next[index] === undefined);
    return missing.length === 0 ? change : this.#reselect(table, change, next, missing, xid);
  }

  #alwaysOf(table: Table): readonly number[] {
    const { indexes, withoutPlaceholder } = table.value;
    const isAlways = (index: number): boolean =>
      withoutPlaceholder.includes(index) || this.#isConfigured(`${table.id}:${table.info.columns[index]!.name}`);
    if (!this.#always.has(table)) this.#always.set(table, indexes.filter(isAlways));
    return this.#always.get(table)!;
  }

  async #reselect(table: Table, change: RowChange, next: Tuple, missing: number[], xid: number): Promise<RowChange> {
    try {
      const values = await this.#read(table, next, missing, xid);
      if (values === undefined) return { ...change, isSuperseded: true };
      return {
        ...change,
        after: next.map((text, index) => (missing.includes(index) ? values[missing.indexOf(index)] : text)),
      };
    } catch (error) {
      if (!(error instanceof DatabaseError)) throw error;
      await this.#connection?.close();
      this.#connection = undefined;
      const problem = `An unchanged TOAST value cannot be reselected: ${error.message}. Set REPLICA IDENTITY FULL on the table.`;
      if (missing.some((index) => table.value.withoutPlaceholder.includes(index))) return { ...change, problem };
      if (!this.#warned.has(table)) this.#dependencies.context.logger.warn({ table: table.id }, problem);
      this.#warned.add(table);
      return change;
    }
  }

  /** Returns the current values, or undefined if the row is gone or no longer published. */
  async #read({ id, info, key }: Table, next: Tuple, missing: number[], xid: number): Promise<Tuple | undefined> {
    const { context, signal, monitor } = this.#dependencies;
    const keyIndexes =
      info.key.length > 0 ? info.key.map((name) => info.columns.findIndex((one) => one.name === name)) : key.indexes;
    const parameters = keyIndexes.map((index) => next[index]);
    if (parameters.length === 0 || parameters.some((text) => text == null))
      throw new DatabaseError('the row has no key', undefined);

    const nameOf = (index: number): string => quoteIdentifier(info.columns[index]!.name);
    const conditions = keyIndexes.map((index, at) => `${nameOf(index)} = $${at + 1}`).join(' and ');
    const isSame = missing
      .map((index) => `pg_typeof(${nameOf(index)})::oid = ${info.columns[index]!.typeId}`)
      .join(' and ');
    const row = `select ${isSame} and ${info.hasPartitions ? 'true' : `tableoid = ${info.id}`}, ${missing.map(nameOf)} from ${ownRowsOf(info)}
      where ${conditions} and (${monitor.rowFilterOf(id) ?? 'true'})`;
    this.#connection ??= await openSession(context, 'snapshot', signal);

    for (;;) {
      const rows = await this.#connection.query(
        `select txid_current_snapshot(), t.* from (select) one left join (${row}) t on true`,
        parameters,
      );
      const [snapshot, isUnaltered, ...values] = rows[0]!;
      if (seesAll(snapshot!, [xid])) {
        if (isUnaltered === 'f' || rows.length > 1)
          throw new DatabaseError('the table has been altered, or its key is not unique', undefined);
        return isUnaltered === null ? undefined : values;
      }
      // The stream can deliver a transaction before queries see it.
      await sleep(context.clock, RETRY_DELAY_MS, signal);
      signal.throwIfAborted();
    }
  }
}
