/** Describes a table, by combining the stream's Relation message with PostgreSQL's catalog. */

import type { TableName } from './capture-filters.ts';
import type { Relation } from './pgoutput.ts';
import type { CatalogType } from './types/column-type.ts';

export interface ColumnInfo {
  readonly name: string;
  readonly typeId: number;
  readonly type: CatalogType;
  readonly modifier: number;
  readonly isRequired: boolean;
  /** The column's default, as an SQL expression. */
  readonly default?: string | null;
  /**
   * For a column that was added while the table was captured, the value of the rows that existed then. The stream never
   * sends it. The form is that of the parameter `BACKFILL`.
   */
  readonly backfill?: string | undefined;
  /** The column's number, if an earlier column had the same name. */
  readonly recreatedAs?: number | undefined;
}

export interface TableInfo extends TableName {
  /** The table's OID. */
  readonly id: number;
  readonly columns: readonly ColumnInfo[];
  /** The names of the key columns: those of the primary key, or else of a unique index. */
  readonly key: readonly string[];
  /** Whether the key constraint is DEFERRABLE, so two rows can share a key until the statement or transaction ends. */
  readonly isKeyDeferrable?: boolean;
  readonly hasPartitions?: boolean;
}

/**
 * Describes a table as it was at the time of a change. Columns and types come from the Relation message.
 *
 * The catalog entry (`current`) only adds keys, defaults and NOT NULL. It may be missing, or newer than the change. So
 * it applies only to columns whose name and type still match.
 */
export function describeRelation(
  relation: Relation,
  current: TableInfo | undefined,
  typeOf: (id: number) => CatalogType,
): TableInfo {
  const columns = relation.columns.map(({ name, typeId, modifier, isIdentity }): ColumnInfo => {
    const known = current?.columns.find(
      (column) => column.name === name && column.typeId === typeId && column.modifier === modifier,
    );
    return (
      known ?? { name, typeId, type: typeOf(typeId), modifier, isRequired: isIdentity && relation.identity !== 'f' }
    );
  });
  const { schema, name, id } = relation;

  return {
    schema,
    name,
    id,
    columns,
    key: keyOf(relation, current),
    ...(current?.isKeyDeferrable && { isKeyDeferrable: true }),
    ...(current?.hasPartitions && { hasPartitions: true }),
  };
}

function keyOf(relation: Relation, current: TableInfo | undefined): readonly string[] {
  const names = relation.columns.map(({ name }) => name);
  const key = (current?.key ?? []).map((name) => (names.includes(name) ? name : formerName(name, relation, current!)));
  const identity = relation.columns
    .filter(({ isIdentity }) => isIdentity && relation.identity !== 'f')
    .map(({ name }) => name);
  const isKnown = key.length > 0 && key.every((name) => name !== undefined);
  if (!isKnown) return identity;
  const isOtherPrimaryKey =
    relation.identity === 'd' && identity.length > 0 && String(key.toSorted()) !== String(identity.toSorted());
  return isOtherPrimaryKey ? identity : key;
}

/**
 * Finds a column that was renamed after the Relation message was written, and returns its old name. The column is
 * matched by position and type.
 */
function formerName(name: string, relation: Relation, current: TableInfo): string | undefined {
  const index = current.columns.findIndex((column) => column.name === name);
  const former = relation.columns[index];
  const isRenamed =
    former?.typeId === current.columns[index]?.typeId &&
    current.columns.every((column) => column.name !== former?.name);
  return isRenamed ? former?.name : undefined;
}
