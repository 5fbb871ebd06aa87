/** Converts sink records to table changes. A record's value is either a plain row or a Debezium envelope. */
import { Buffer } from 'node:buffer';
import { type Fields, fieldOf, isFields } from '@skarab/connect-plugins/data';
import { type ChangeEvent, readChangeEvent } from '@skarab/connect-plugins/debezium';
import { DataError, type Field, type Schema, type SinkRecord, type StructSchema, schemaOf } from '@skarab/connector';
import { quoteIdentifier } from '../../connection/sql.ts';
import type { SinkOptions } from './sink-options.ts';

/** The target table and columns of a change. Consecutive records with the same topic and schemas share one instance. */
export interface TableShape {
  /** The quoted name of the table. */
  readonly table: string;
  /** The columns to write. The first `keyCount` of them are the primary key. */
  readonly columns: readonly Field[];
  readonly keyCount: number;
  /** Whether the columns are those of a table at the source, so that a missing one has been dropped there. */
  readonly isSourceRow?: boolean;
  /**
   * The same shape with the letter case of the records, if that differs. A table with this exact name is preferred to a
   * new one.
   */
  readonly exact?: TableShape | undefined;
}

export interface Change {
  readonly record: SinkRecord;
  readonly kind: 'write' | 'delete' | 'truncate';
  readonly shape: TableShape;
  /** The values for `shape.columns`. A delete has only the key columns, and a truncate has none. */
  readonly values: readonly unknown[];
  /** The `source.lsn` of a change event from PostgreSQL. */
  readonly lsn: bigint | undefined;
}

/** A shape, together with the record schemas and field names from which it was derived. */
interface Layout extends TableShape {
  readonly keySchema: Schema | undefined;
  readonly rowSchema: StructSchema | undefined;
  /** The name of the record field for each column. The two names may differ in letter case. */
  readonly fields: readonly string[];
}

const MAX_NAME_SIZE = 63;
/**
 * The size limit of the layout cache. Table names can come from record contents, so the cache could otherwise grow
 * without limit.
 */
const MAX_LAYOUTS = 10_000;
const KAFKA_KEY: readonly Field[] = [
  { name: '__connect_topic', schema: schemaOf.string() },
  { name: '__connect_partition', schema: schemaOf.int32() },
  { name: '__connect_offset', schema: schemaOf.int64() },
];

export class ChangeReader {
  readonly #options: SinkOptions;
  /** The most recent layout for each combination of change kind, topic and table. */
  readonly #layouts = new Map<string, Layout>();

  constructor(options: SinkOptions) {
    this.#options = options;
  }

  /**
   * Converts a record to a change. Returns undefined if the record is skipped, such as a delete without
   * `delete.enabled`.
   *
   * @throws DataError
   */
  read(record: SinkRecord): Change | undefined {
    const { kind, row, rowSchema, source } = unwrap(record);
    const { deletes, truncates, tableFormat, replacesDots } = this.#options;
    if (kind === undefined || (kind === 'delete' && !deletes) || (kind === 'truncate' && !truncates)) return undefined;
    // Skip a tombstone if the table name is built from `source`, because a tombstone has no such field. That is safe,
    // because a tombstone only repeats the preceding delete event.
    if (record.value === null && tableFormat.includes('${source.')) return undefined;

    const table = tableFormat.replace(/\$\{(?:topic|source\.(\w+))\}/g, (_, name?: string) => {
      if (name === undefined) return replacesDots ? record.topic.replaceAll('.', '_') : record.topic;
      const part = isFields(source) ? fieldOf(source, name) : null;
      if (part === null) throw new DataError(`The name of the table needs source.${name}, which the record lacks`);
      return String(part);
    });

    const id = `${kind} ${record.topic} ${table}`;
    let shape = this.#layouts.get(id);
    if (shape === undefined || shape.keySchema !== record.keySchema || shape.rowSchema !== rowSchema) {
      shape = {
        ...this.#buildLayout(record, kind, table, rowSchema),
        isSourceRow: kind === 'write' && source !== undefined,
      };
      if (this.#layouts.size >= MAX_LAYOUTS) this.#layouts.clear();
      this.#layouts.set(id, shape);
    }

    const lsn = (source as Fields | null | undefined)?.['lsn'];
    return {
      record,
      kind,
      shape,
      values: this.#valuesOf(record, row, shape),
      lsn: typeof lsn === 'bigint' ? lsn : undefined,
    };
  }

  #buildLayout(record: SinkRecord, kind: Change['kind'], table: string, rowSchema: StructSchema | undefined): Layout {
    const { includedFields, excludedFields } = this.#options;
    const key = kind === 'truncate' ? [] : this.#keyOf(record, rowSchema);
    const isIn = (list: readonly string[], name: string): boolean =>
      list.includes(name) || list.includes(`${record.topic}:${name}`);

    const others = (kind === 'write' ? rowSchema!.fields : []).filter(
      ({ name }) =>
        !key.some((field) => field.name === name) &&
        (includedFields.length === 0 || isIn(includedFields, name)) &&
        !isIn(excludedFields, name),
    );
    const fields = [...key, ...others];
    if (fields.length === 0 && kind !== 'truncate') throw new DataError('The record has no field to write');

    const named = (nameOf: (name: string) => string): TableShape => ({
      table: table
        .split('.')
        .map((part) => quoteIdentifier(nameOf(part)))
        .join('.'),
      columns: fields.map(({ name, schema }) => ({ name: nameOf(name), schema })),
      keyCount: key.length,
    });
    const shape = named((name) => this.#nameOf(name));
    const exact = named(String);

    return {
      ...shape,
      exact: exact.table === shape.table ? undefined : exact,
      keySchema: record.keySchema,
      rowSchema,
      fields: fields.map(({ name }) => name),
    };
  }

  #keyOf({ keySchema, headers = [] }: SinkRecord, rowSchema: StructSchema | undefined): readonly Field[] {
    const { keyMode, keyFields } = this.#options;
    if (keyMode === 'none') return [];
    if (keyMode === 'kafka')
      return KAFKA_KEY.map((field, index) => ({ ...field, name: keyFields[index] ?? field.name }));

    let fields = rowSchema?.fields ?? [];
    if (keyMode === 'record_header') fields = headers.map(({ name, schema = schemaOf.string() }) => ({ name, schema }));
    if (keyMode === 'record_key') {
      if (keySchema === undefined) throw new DataError('The primary key needs a record key with a schema');
      if (keySchema.type !== 'struct' && keyFields.length !== 1)
        throw new DataError(
          'A record key that is not a struct needs exactly one name for the field of the primary key',
        );
      fields = keySchema.type === 'struct' ? keySchema.fields : [{ name: keyFields[0]!, schema: keySchema }];
    }

    if (keyFields.length === 0 && fields.length > 0) return fields;
    const found = keyFields.flatMap((name) => fields.findLast((field) => field.name === name) ?? []);
    if (found.length === keyFields.length && found.length > 0) return found;
    throw new DataError(`The record lacks a field of the primary key (${keyFields.join(', ')})`);
  }

  #valuesOf(record: SinkRecord, row: Fields | undefined, { fields, keyCount }: Layout): unknown[] {
    const values = fields.map((name, index) =>
      index < keyCount ? this.#keyValueOf(record, row, name, index) : fieldOf(row!, name),
    );
    const nullAt = values.indexOf(null);
    if (nullAt >= 0 && nullAt < keyCount) throw new DataError(`The field ${fields[nullAt]} of the primary key is null`);
    return values;
  }

  #keyValueOf(
    { origin, key = null, headers }: SinkRecord,
    row: Fields | undefined,
    name: string,
    index: number,
  ): unknown {
    switch (this.#options.keyMode) {
      case 'kafka':
        return [origin.topic, origin.partition, BigInt(origin.offset)][index];
      case 'record_key':
        return isFields(key) ? fieldOf(key, name) : key;
      case 'record_header':
        return headers?.findLast((header) => header.name === name)?.value ?? null;
      default:
        return fieldOf(row!, name);
    }
  }

  /**
   * Validates an identifier, and lowercases it if configured. Long names are rejected, because PostgreSQL would
   * truncate them and two could collide.
   */
  #nameOf(name: string): string {
    if (name === '' || name.includes('\0') || Buffer.byteLength(name) > MAX_NAME_SIZE)
      throw new DataError(`The name "${name.slice(0, 200)}" does not have 1 to ${MAX_NAME_SIZE} bytes without NUL`);
    return this.#options.keepsCase ? name : name.replace(/[A-Z]/g, (letter) => letter.toLowerCase());
  }
}

function unwrap(record: SinkRecord): ChangeEvent {
  if (record.value !== null && record.valueSchema?.type !== 'struct')
    throw new DataError(
      'The value must be a struct with a schema; use Avro, Protobuf, or JsonConverter with schemas.enable=true',
    );
  const event = readChangeEvent(record);
  // A delete takes its key from the record key, so its layout does not depend on the row.
  return event.kind === 'write' ? event : { kind: event.kind, source: event.source };
}
