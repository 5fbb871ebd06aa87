/** Changes a table's columns so that they fit a record. It never drops, renames or narrows one. */
import { DataError } from '@skarab/connector';
import type { ColumnFinder } from './row-converter.ts';
import { baseOf, type Column, childrenOf, nestedType, parametersOf, type Type } from './types.ts';

/** Records without schemas can have any field names, and would otherwise add columns without limit. */
const MAX_COLUMNS = 5000;

interface EvolutionOptions {
  readonly find: ColumnFinder;
  readonly lastColumnId: number;
  /** The identifier fields, which must stay required. */
  readonly keyIds: readonly number[];
  /** Whether the wanted columns come from a schema. A single value is no reason to change an existing column. */
  readonly isDeclared: boolean;
}

/**
 * Adds the missing columns, promotes types, and makes columns optional. With no existing columns, it numbers the wanted
 * ones in the order of Iceberg's catalogs.
 *
 * @throws DataError
 */
export function evolveColumns(existing: readonly Column[], wanted: readonly Column[], options: EvolutionOptions) {
  const { find, keyIds, isDeclared } = options;
  let { lastColumnId } = options;

  const number = (columns: readonly Column[]): Column[] =>
    columns
      .map((column) => ({ ...column, id: ++lastColumnId }))
      .map(({ type, ...rest }) => ({
        ...rest,
        type: typeof type === 'string' ? type : nestedType(type.type, number(childrenOf(type))),
      }));

  const mergeType = (type: Type, other: Type): Type => {
    if (typeof type === 'string')
      return isDeclared && typeof other === 'string' && isPromotion(type, other) ? other : type;
    if (baseOf(other) !== type.type) return type;
    const children = merge(childrenOf(type), childrenOf(other));
    return nestedType(type.type, type.type === 'map' ? children.with(0, childrenOf(type)[0]!) : children);
  };

  const merge = (columns: readonly Column[], others: readonly Column[]): Column[] => {
    const byIndex = Map.groupBy(others, ({ name }) => find(columns, name));
    const kept = columns.map((column, index) => {
      const other = byIndex.get(index)?.[0];
      const required = column.required && (!isDeclared || keyIds.includes(column.id) || other?.required === true);
      return { ...column, required, type: other === undefined ? column.type : mergeType(column.type, other.type) };
    });
    return [...kept, ...number((byIndex.get(undefined) ?? []).map((column) => ({ ...column, required: false })))];
  };

  const fields = existing.length === 0 ? number(wanted) : merge(existing, wanted);
  if (lastColumnId > options.lastColumnId) checkNames(fields);
  return { fields, lastColumnId, isChanged: describe(fields) !== describe(existing) };
}

const describe = (columns: readonly Column[]): string =>
  columns
    .map(
      ({ id, required, type }) => `${id} ${required} ${typeof type === 'string' ? type : describe(childrenOf(type))}`,
    )
    .join();

function isPromotion(from: string, to: string): boolean {
  if (baseOf(from) !== 'decimal' || baseOf(to) !== 'decimal')
    return ['int long', 'float double'].includes(`${from} ${to}`);
  const before = parametersOf(from);
  const after = parametersOf(to);
  return after[1] === before[1] && after[0] > before[0];
}

/** Readers reject a whole table that has `id` and `ID`, or `a.b` and a struct `a` with the field `b`. */
function checkNames(columns: readonly Column[], prefix = '', paths = new Set<string>()): void {
  for (const { name, type } of columns) {
    const path = prefix + name;
    if (name === '' || name.length > 255 || /[\p{Cc}\p{Cs}]/u.test(name))
      throw new DataError('The name of a column needs 1 to 255 characters, and no control characters');
    if (paths.has(path.toLowerCase()))
      throw new DataError(
        `The table would have two columns named ${path}. If they differ in letter case, see iceberg.tables.schema-case-insensitive.`,
      );
    if (paths.add(path.toLowerCase()).size > MAX_COLUMNS)
      throw new DataError(`The table would have more than ${MAX_COLUMNS} columns`);
    checkNames(childrenOf(type), `${path}.`, paths);
  }
}
