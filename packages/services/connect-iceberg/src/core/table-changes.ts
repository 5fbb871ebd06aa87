/**
 * Derives a new table, or the updates of an existing one, from a record. A record that would not fit changes nothing.
 */
import { RECREATED } from '@skarab/connect-plugins/debezium';
import { DataError, type Field, type Properties, type Schema } from '@skarab/connector';
import { backfillProperty, hasBackfill, readBackfills } from './backfill.ts';
import { type Change, keyFieldsOf } from './changes.ts';
import { typeOfSchema, typeOfValue } from './column-types.ts';
import {
  applyUpdate,
  createMetadata,
  currentSchema,
  type TableDefinition,
  type TableMetadata,
  type Update,
} from './metadata.ts';
import { createSpec } from './partitioning.ts';
import { type ColumnFinder, createFinder } from './row-converter.ts';
import { evolveColumns } from './schema-evolution.ts';
import { findKey, TableLayout, type TableRules } from './table-layout.ts';
import { type Column, childrenOf } from './types.ts';
import { columnWarning } from './warnings.ts';

/** @throws DataError */
export function defineTable(change: Change, rules: TableRules, given: Properties): TableDefinition {
  const find = createFinder({}, rules.ignoresCase);
  // The source of a copy may drop a column or a NOT NULL constraint at any time.
  const wanted = columnsOf(change, rules.forcesOptional || change.isCdc === true);
  const { fields: columns } = evolveColumns([], wanted, { find, lastColumnId: 0, keyIds: [], isDeclared: true });
  if (columns.length === 0) throw new DataError('A table cannot be created from a record without values');

  const key = rules.upserts
    ? findKey(columns, rules.idColumns.length > 0 ? rules.idColumns : keyFieldsOf(change.record), find)
    : [];
  const sources = sourceFields(change, columns, find);
  const fields = columns.map((column, index) =>
    key.includes(index) ? { ...column, required: true } : marked(column, sources.get(column.id)),
  );
  const schema = {
    type: 'struct',
    'schema-id': 0,
    'identifier-field-ids': key.map((index) => fields[index]!.id),
    fields,
  } as const;

  // Another partition may still have rows from before a column was added.
  const backfills = fields.map(
    (column) =>
      !column.required && sources.has(column.id) && backfillProperty(column, sources.get(column.id)!, change.lsn),
  );
  const properties = Object.assign({}, given, ...backfills);
  const definition = { schema, 'partition-spec': createSpec(rules.partitionBy, schema), properties };
  checkFit(createMetadata(definition, '', '', 0), change, rules);
  return definition;
}

/**
 * `previous` is the schema of the table's previous record, if it is known.
 *
 * @throws DataError
 */
export function planEvolution(
  table: TableMetadata,
  change: Change,
  rules: TableRules,
  previous: Schema | undefined,
): Update[] {
  const current = currentSchema(table);
  const find = createFinder(table.properties, rules.ignoresCase);
  const evolved = evolveColumns(current.fields, columnsOf(change, rules.forcesOptional), {
    find,
    lastColumnId: table['last-column-id'],
    keyIds: current['identifier-field-ids'] ?? [],
    isDeclared: change.rowSchema?.type === 'struct',
  });
  const sources = sourceFields(change, evolved.fields, find);
  const fields = evolved.fields.map((column) => marked(column, sources.get(column.id)));
  const added = fields.filter(
    (column, index) => index >= current.fields.length || column.doc !== current.fields[index]!.doc,
  );
  if (!evolved.isChanged && added.length === 0) return [];

  const had = previous && new Set(fieldsOf(previous).map(({ name }) => find(current.fields, name)));
  const lost = current.fields.find(({ id }, index) => !sources.has(id) && had?.has(index) !== false);
  const properties: Record<string, string> = {};
  for (const column of added.filter(({ id }) => sources.has(id))) {
    const source = sources.get(column.id)!;
    const backfill = column.id > table['last-column-id'] ? backfillProperty(column, source, change.lsn) : undefined;
    Object.assign(properties, backfill !== undefined && lost === undefined ? backfill : columnWarning(column, lost));
  }

  const schema = { ...current, 'schema-id': Math.max(...table.schemas.map((one) => one['schema-id'])) + 1, fields };
  const updates: Update[] = [
    { action: 'add-schema', schema, 'last-column-id': evolved.lastColumnId },
    { action: 'set-current-schema', 'schema-id': -1 },
    { action: 'set-properties', updates: properties },
  ];
  checkFit(updates.reduce(applyUpdate, table), change, rules);
  return updates;
}

/**
 * Returns the columns that the source has added with a value for its existing rows, but that the table already had. The
 * earlier rows have null in them.
 */
export function findUnfilledColumns({ columns, find, table }: TableLayout, change: Change, previous: Schema): Column[] {
  const had = sourceFields({ ...change, rowSchema: previous }, columns, find);
  const sources = sourceFields(change, columns, find);
  const backfills = readBackfills(columns, table.properties);
  return columns.filter((column) => {
    const source = sources.get(column.id);
    return source !== undefined && !had.has(column.id) && !backfills.has(column.id) && hasBackfill(source);
  });
}

function columnsOf({ row, rowSchema }: Change, isOptional: boolean): readonly Column[] {
  const type = rowSchema?.type === 'struct' ? typeOfSchema(rowSchema, isOptional) : typeOfValue(row);
  return type === undefined ? [] : childrenOf(type);
}

const fieldsOf = (schema: Schema | undefined): readonly Field[] => (schema?.type === 'struct' ? schema.fields : []);

/** Returns the schemas of the columns of a database table, by the ID of their Iceberg column. */
function sourceFields({ isCdc, rowSchema }: Change, columns: readonly Column[], find: ColumnFinder) {
  const fields = isCdc ? fieldsOf(rowSchema) : [];
  return new Map(fields.map(({ name, schema }) => [columns[find(columns, name) ?? -1]?.id, schema]));
}

/** Notes that the source has dropped the column and added another with its name, so that this is noticed once. */
function marked(column: Column, source: Schema | undefined): Column {
  const number = source?.parameters?.[RECREATED];
  return number === undefined ? column : { ...column, doc: `Column ${number} of the source` };
}

function checkFit(table: TableMetadata, change: Change, rules: TableRules): void {
  const layout = new TableLayout(table, rules, change.record);
  if (rules.upserts) layout.removedKeyOf(change);
  layout.partitionOf(layout.rowOf(change));
}
