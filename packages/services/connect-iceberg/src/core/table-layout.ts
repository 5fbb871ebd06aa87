/** Converts changes to the rows, keys and partitions of one version of a table. */
import { getOrInsert } from '@skarab/base';
import { isFields } from '@skarab/connect-plugins/data';
import { DataError, PermanentError, type Schema, type SinkRecord, schemaOf } from '@skarab/connector';
import { type Backfill, readBackfills } from './backfill.ts';
import { type Change, keyFieldsOf } from './changes.ts';
import { typeOfValue } from './column-types.ts';
import { currentSchema, specOf, type TableMetadata } from './metadata.ts';
import { createPartitioner, type Partition } from './partitioning.ts';
import { type ColumnFinder, createFinder, rowConverter } from './row-converter.ts';
import type { Column, Row, Scalar } from './types.ts';

/** The connector's settings for one table. */
export interface TableRules {
  readonly upserts: boolean;
  readonly idColumns: readonly string[];
  readonly partitionBy: string;
  readonly ignoresCase: boolean;
  readonly forcesOptional: boolean;
  readonly isUnchanged: ((value: unknown) => boolean) | undefined;
}

type Converters = WeakMap<object, (value: unknown) => Row>;

const NO_SCHEMA = {};

export class TableLayout {
  readonly table: TableMetadata;
  readonly columns: readonly Column[];
  /** The indexes of the columns that identify a row. It is empty without upserts. */
  readonly keyIndexes: readonly number[];
  readonly keyColumns: readonly Column[];
  readonly partitionOf: (row: Row) => Partition;
  readonly find: ColumnFinder;
  /** A field of the last converted row that has a value, but no column. */
  unknownField: string | undefined;
  readonly #rules: TableRules;
  readonly #rowConverters: Converters = new WeakMap();
  readonly #keyConverters: Converters = new WeakMap();
  readonly #backfills: ReadonlyMap<number, Backfill>;
  /** The LSN of the change that is being converted. */
  #lsn = -1n;

  /** @throws DataError if upserts lack a key. */
  constructor(table: TableMetadata, rules: TableRules, record: SinkRecord) {
    const schema = currentSchema(table);
    this.table = table;
    this.columns = schema.fields;
    this.#rules = rules;
    this.#backfills = readBackfills(this.columns, table.properties);
    this.find = createFinder(table.properties, rules.ignoresCase);
    this.partitionOf = createPartitioner(specOf(table), schema);

    const identifiers = (schema['identifier-field-ids'] ?? []).map(
      (id) => this.columns.find((one) => one.id === id)?.name ?? `#${id}`,
    );
    const names = [rules.idColumns, identifiers].find(({ length }) => length > 0) ?? keyFieldsOf(record);
    this.keyIndexes = rules.upserts ? findKey(this.columns, names, this.find) : [];
    this.keyColumns = this.keyIndexes.map((index) => this.columns[index]!);
  }

  /** @throws DataError */
  rowOf({ row, rowSchema, isCdc, lsn = -1n }: Change): Row {
    const convert = getOrInsert(this.#rowConverters, rowSchema ?? NO_SCHEMA, () =>
      rowConverter(this.columns, rowSchema, {
        find: this.find,
        isUnchanged: this.#rules.isUnchanged,
        needsTimeUnit: isCdc,
        defaultOf: (id) => {
          const { value, lsn: seenAt = this.#lsn } = this.#backfills.get(id) ?? {};
          return this.#lsn <= seenAt ? value : undefined;
        },
        onUnknown: (path, value) => {
          if (this.unknownField === undefined && typeOfValue(value) !== undefined) this.unknownField = path;
        },
      }),
    );
    this.unknownField = undefined;
    this.#lsn = lsn;
    return convert(row);
  }

  /** @throws DataError */
  keyOf(row: Row): Scalar[] {
    return this.#checked(this.keyIndexes.map((index) => row[index]));
  }

  /**
   * Returns the key of the row that a change removes, besides the one that it writes.
   *
   * @throws DataError
   * @throws PermanentError if the source's primary key has changed.
   */
  removedKeyOf({ kind, record, before, rowSchema, isCdc }: Change): Scalar[] | undefined {
    const { key, keySchema } = record;
    const fields = keyFieldsOf(record);
    const hasKey =
      fields.filter((name) => this.find(this.keyColumns, name) !== undefined).length === this.keyColumns.length;
    if (
      isCdc &&
      this.#rules.idColumns.length === 0 &&
      fields.length > 0 &&
      !(hasKey && fields.length === this.keyColumns.length)
    )
      throw new PermanentError(
        `The records have the key (${fields.join(', ')}), but the table has (${this.keyColumns.map(({ name }) => name).join(', ')}). Change its identifier fields, or set id-columns.`,
      );

    if (hasKey && isFields(key)) return kind === 'delete' ? this.#convertKey(key, keySchema) : undefined;
    if (before !== undefined) return this.#convertKey(before, rowSchema);
    if (kind !== 'delete') return undefined;
    if (fields.length > 0 || this.keyColumns.length > 1)
      throw new DataError("The key of the delete lacks the table's ID columns");
    const { name } = this.keyColumns[0]!;
    return this.#convertKey({ [name]: key }, keySchema && schemaOf.struct({ [name]: keySchema }), keySchema);
  }

  #convertKey(value: object, schema: Schema | undefined, cacheKey = schema): Scalar[] {
    const convert = getOrInsert(this.#keyConverters, cacheKey ?? NO_SCHEMA, () =>
      rowConverter(this.keyColumns, schema, { find: this.find, onUnknown: () => {} }),
    );
    return this.#checked(convert(value));
  }

  #checked(key: Row): Scalar[] {
    const missing = this.keyColumns[key.findIndex((value) => value == null)];
    if (missing !== undefined) throw new DataError(`The record has no value for the ID column ${missing.name}`);
    return key as Scalar[];
  }
}

/** @throws DataError */
export function findKey(columns: readonly Column[], names: readonly string[], find: ColumnFinder): number[] {
  if (names.length === 0)
    throw new DataError(
      'Upserts need a key. Set id-columns for this table, or give the records a struct as their key.',
    );
  return names.map((name) => {
    const index = find(columns, name) ?? -1;
    const type = columns[index]?.type;
    if (typeof type === 'string' && type !== 'float' && type !== 'double') return index;
    throw new DataError(
      `The ID column ${name} must be a top-level column of a primitive type other than float and double`,
    );
  });
}
