/**
 * Generates the SQL for a list of changes, preserving their order. Consecutive changes share a statement if that has
 * the same effect as running them one by one.
 *
 * Values are untyped literals, which PostgreSQL coerces to the column's type. An explicit cast would silently truncate
 * a string that is too long.
 */
import { DataError } from '@skarab/connector';
import { quoteIdentifier, quoteLiteral } from '../../connection/sql.ts';
import type { Change, TableShape } from './changes.ts';
import { createFormatter } from './column-values.ts';
import type { SinkOptions } from './sink-options.ts';
import type { Column } from './table-changes.ts';
import { localTimes } from './time-formats.ts';

/**
 * A `TableShape` that is ready for writing: its table and columns exist, and each column has a function that formats
 * values as SQL literals.
 */
export interface Target {
  readonly shape: TableShape;
  /** The quoted names of the columns. */
  readonly names: readonly string[];
  readonly literals: readonly ((value: unknown) => string)[];
}

/** A change with its values as literals. A value is undefined if it is the placeholder of an unchanged TOAST value. */
export interface Row {
  readonly change: Change;
  readonly target: Target;
  readonly literals: readonly (string | undefined)[];
}

/**
 * A transaction-local PostgreSQL parameter. A statement sets it to the table name when it inserts a row without its
 * unchanged TOAST value.
 */
export const INCOMPLETE = 'skarab.incomplete_row';

/**
 * Creates the functions that format each column of `shape` as an SQL literal. `columns` are the table's actual columns,
 * and must include all columns of `shape`.
 */
export function createTarget(shape: TableShape, columns: readonly Column[], timeZone = 'UTC'): Target {
  const literals = shape.columns.map(({ name, schema }) => {
    const { typeName } = columns.find((column) => column.name === name)!;
    const [print, toLocal] = [createFormatter(schema, typeName), localTimes(schema, typeName, timeZone)];
    return (value: unknown): string => {
      if (value === null) return 'null';
      const text = print(toLocal(value as never) as never);
      if (text.includes('\0')) throw new DataError(`PostgreSQL cannot store the character NUL in the column ${name}`);
      return quoteLiteral(text);
    };
  });
  return { shape, names: shape.columns.map(({ name }) => quoteIdentifier(name)), literals };
}

/**
 * Formats the values of a change as SQL literals.
 *
 * @throws DataError if a value cannot be stored.
 */
export function formatRow(change: Change, target: Target, isPlaceholder: (value: unknown) => boolean): Row {
  const { keyCount } = target.shape;
  const literals = change.values.map((value, index) =>
    index >= keyCount && isPlaceholder(value) ? undefined : target.literals[index]!(value),
  );
  return { change, target, literals };
}

export function buildStatements(rows: readonly Row[], mode: SinkOptions['insertMode']): string[] {
  const statements: string[] = [];
  for (let start = 0, end = 0; start < rows.length; start = end) {
    end = endOfRun(rows, start, mode);
    statements.push(buildStatement(rows.slice(start, end), mode));
  }
  return statements;
}

const isPartial = ({ literals }: Row): boolean => literals.includes(undefined);
const keyOf = ({ literals, target }: Row): string => literals.slice(0, target.shape.keyCount).join(',');

/**
 * Finds the consecutive rows from `start` that can share one statement, and returns their end index. Upserts with the
 * same key cannot share a statement, because one statement cannot change a row twice.
 */
function endOfRun(rows: readonly Row[], start: number, mode: SinkOptions['insertMode']): number {
  const first = rows[start]!;
  const isWrite = first.change.kind === 'write';
  const keys = isWrite && mode === 'upsert' ? new Set([keyOf(first)]) : undefined;
  let end = start + 1;
  if (isPartial(first) || (isWrite && mode === 'update')) return end;
  for (; end < rows.length; end++) {
    const row = rows[end]!;
    if (
      row.target !== first.target ||
      isPartial(row) ||
      (keys !== undefined && keys.size === keys.add(keyOf(row)).size)
    )
      break;
  }
  return end;
}

/** Builds one statement for a run of rows, which all have the same target and kind of change. */
function buildStatement(run: readonly Row[], mode: SinkOptions['insertMode']): string {
  const first = run[0]!;
  const { shape, names } = first.target;
  const key = names.slice(0, shape.keyCount).join(',');
  const tuples = (): string => run.map(({ literals }) => `(${literals.join(',')})`).join(',');
  if (first.change.kind === 'truncate') return `truncate ${shape.table}`;
  if (first.change.kind === 'delete') return `delete from ${shape.table} where (${key}) in (${tuples()})`;
  if (mode === 'update') return buildUpdate(first);
  if (isPartial(first)) return buildPartialWrite(first, mode);
  const insert = `insert into ${shape.table} (${names.join(',')}) overriding system value values ${tuples()}`;
  if (mode === 'insert') return insert;
  const assignments = names.slice(shape.keyCount).map((name) => `${name}=excluded.${name}`);
  return `${insert} on conflict (${key}) do ${assignments.length > 0 ? `update set ${assignments.join(',')}` : 'nothing'}`;
}

/** Builds an UPDATE that omits the columns whose value is the TOAST placeholder. */
function buildUpdate({ target: { shape, names }, literals }: Row): string {
  const pairs = names.flatMap((name, index) => (literals[index] === undefined ? [] : `${name}=${literals[index]}`));
  const [key, others] = [pairs.slice(0, shape.keyCount), pairs.slice(shape.keyCount)];
  return `update ${shape.table} set ${(others.length > 0 ? others : key).join(',')} where ${key.join(' and ')}`;
}

/**
 * Builds the write for a row with TOAST placeholders. It updates first, and inserts only if no row matched. ON CONFLICT
 * cannot be used, because it would check the constraints of the omitted columns even for an existing row.
 */
function buildPartialWrite(row: Row, mode: 'insert' | 'upsert'): string {
  const { shape, names } = row.target;
  const present = names.filter((_, index) => row.literals[index] !== undefined);
  const values = row.literals.filter((literal) => literal !== undefined);
  const updated = mode === 'upsert' ? `${buildUpdate(row)} returning 1` : 'select where false';
  const insert = `insert into ${shape.table} (${present.join(',')}) overriding system value select ${values.join(',')}`;
  return `with updated as (${updated}), inserted as (${insert} where not exists (select from updated) returning 1)
    select set_config('${INCOMPLETE}', ${quoteLiteral(shape.table)}, true) from inserted`;
}
