/**
 * Generates the SQL for a list of changes, preserving their order. Consecutive changes share a statement if that has
 * the same effect as running them one by one.
 *
 * Values are untyped literals, which PostgreSQL coerces to the column's type. An explicit cast would silently truncate
 * a string that is too long. column-fit.ts checks the coercions that could change a value.
 */
import { DataError } from '@skarab/connector';
import { quoteIdentifier, quoteLiteral } from '../../connection/sql.ts';
import { assertCount } from './assertion.ts';
import type { Change, TableShape } from './changes.ts';
import { type ColumnFit, columnFit } from './column-fit.ts';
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
  readonly fits: readonly (ColumnFit | undefined)[];
  /** Whether each column is `GENERATED ALWAYS AS IDENTITY`, which can be inserted but not updated. */
  readonly isFixed: readonly boolean[];
}

/** A change with its values as literals. A value is undefined if it is the placeholder of an unchanged TOAST value. */
export interface Row {
  readonly change: Change;
  readonly target: Target;
  readonly literals: readonly (string | undefined)[];
  /** Whether the row may be inserted although it lacks a TOAST value. */
  mayBeIncomplete?: boolean;
}

/**
 * A transaction-local PostgreSQL parameter. A statement sets it to the table name when it inserts a row without its
 * unchanged TOAST value.
 */
export const INCOMPLETE = 'skarab.incomplete_row';

const NO_OLD_VALUE =
  'The record lacks an unchanged TOAST value, and there is no row that has it. Let the source reselect such values, or ' +
  'set REPLICA IDENTITY FULL on its table. unavailable.value.handling.mode=warn inserts the row without the value.';

/**
 * Creates the functions that format each column of `shape` as an SQL literal. `columns` are the table's actual columns,
 * and must include all columns of `shape`.
 *
 * @throws DataError if a column can hold no value of its field.
 */
export function createTarget(shape: TableShape, columns: readonly Column[], timeZone = 'UTC'): Target {
  const chosen = shape.columns.map(({ name }) => columns.find((column) => column.name === name)!);
  const fits = shape.columns.map((field, index) => columnFit(field, chosen[index]!));

  const literals = shape.columns.map(({ name, schema }, index) => {
    const { typeName } = chosen[index]!;
    const fit = fits[index];
    const print = createFormatter(schema, typeName);
    const toLocal = localTimes(schema, typeName, timeZone);
    const cast = MONEY_CASTS.get(typeName) ?? '';
    return (value: unknown): string => {
      if (value === null) return 'null';
      const text = print(toLocal(value as never) as never);
      if (text.includes('\0')) throw new DataError(`PostgreSQL cannot store the character NUL in the column ${name}`);
      fit?.checkText(text);
      return quoteLiteral(text) + cast;
    };
  });

  const names = shape.columns.map(({ name }) => quoteIdentifier(name));
  return { shape, names, literals, fits, isFixed: chosen.map(({ isFixed }) => isFixed === true) };
}

/**
 * The text format of `money` depends on `lc_monetary`: in some locales, `1.50` means 150. That of `numeric` does not.
 */
const MONEY_CASTS = new Map([
  ['money', '::numeric::money'],
  ['_money', '::numeric[]::money[]'],
]);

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
    const run = rows.slice(start, end);
    statements.push(...assertFit(run), buildStatement(run, mode), ...assertFixedColumns(run));
  }
  return statements;
}

export const isPartial = ({ literals }: Row): boolean => literals.includes(undefined);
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

function assertFit(run: readonly Row[]): string[] {
  return run[0]!.target.fits.flatMap(
    (fit, index) => fit?.assertion(run.map(({ literals }) => literals[index] ?? 'null')) ?? [],
  );
}

/** An update leaves out the identity columns, so this checks that they have the values of the records. */
function assertFixedColumns(run: readonly Row[]): string[] {
  const { shape, names, isFixed } = run[0]!.target;
  if (shape.keyCount === 0 || !isFixed.includes(true, shape.keyCount)) return [];
  const matches = (isWanted: (index: number) => boolean): string => {
    const pick = <Item>(items: readonly Item[]): Item[] => items.filter((_, index) => isWanted(index));
    return `(${pick(names)}) in (${run.map(({ literals }) => `(${pick(literals)})`)})`;
  };
  const isKey = (index: number): boolean => index < shape.keyCount;
  const differing = `${shape.table} where ${matches(isKey)} and (${matches((index) => isKey(index) || isFixed[index]!)}) is not true`;
  return [assertCount(differing, 0, 'The record changes an identity column. Make it GENERATED BY DEFAULT.')];
}

/** Builds one statement for a run of rows, which all have the same target and kind of change. */
function buildStatement(run: readonly Row[], mode: SinkOptions['insertMode']): string {
  const first = run[0]!;
  const { shape, names, isFixed } = first.target;
  const key = names.slice(0, shape.keyCount).join(',');
  const tuples = (): string => run.map(({ literals }) => `(${literals.join(',')})`).join(',');
  if (first.change.kind === 'truncate') return `truncate ${shape.table}`;
  if (first.change.kind === 'delete') return `delete from ${shape.table} where (${key}) in (${tuples()})`;
  if (mode === 'update') return buildUpdate(first);
  if (isPartial(first)) return buildPartialWrite(first, mode);
  const insert = `insert into ${shape.table} (${names.join(',')}) overriding system value values ${tuples()}`;
  if (mode === 'insert') return insert;
  const assignments = names.flatMap((name, index) =>
    index < shape.keyCount || isFixed[index] ? [] : `${name}=excluded.${name}`,
  );
  return `${insert} on conflict (${key}) do ${assignments.length > 0 ? `update set ${assignments.join(',')}` : 'nothing'}`;
}

/** Builds an UPDATE that omits the columns whose value is the TOAST placeholder. */
function buildUpdate({ target: { shape, names, isFixed }, literals }: Row): string {
  const pairs = names.map((name, index) => `${name}=${literals[index]}`);
  const key = pairs.slice(0, shape.keyCount).join(' and ');
  const others = pairs.filter(
    (_, index) => index >= shape.keyCount && literals[index] !== undefined && !isFixed[index],
  );
  return others.length > 0
    ? `update ${shape.table} set ${others.join(',')} where ${key} returning 1`
    : `select from ${shape.table} where ${key}`;
}

/**
 * Builds the write for a row with TOAST placeholders. It updates first, and inserts only if no row matched. ON CONFLICT
 * cannot be used, because it would check the constraints of the omitted columns even for an existing row.
 */
function buildPartialWrite(row: Row, mode: 'insert' | 'upsert'): string {
  const { shape, names } = row.target;
  const present = names.filter((_, index) => row.literals[index] !== undefined);
  const values = row.literals.filter((literal) => literal !== undefined);
  const updated = mode === 'upsert' ? buildUpdate(row) : 'select where false';
  if (!row.mayBeIncomplete) return `with updated as (${updated}) ${assertCount('updated', 1, NO_OLD_VALUE)}`;
  const insert = `insert into ${shape.table} (${present.join(',')}) overriding system value select ${values.join(',')}`;
  return `with updated as (${updated}), inserted as (${insert} where not exists (select from updated) returning 1)
    select set_config('${INCOMPLETE}', ${quoteLiteral(shape.table)}, true) from inserted`;
}
