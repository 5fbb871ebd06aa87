/** Flattens a Debezium envelope to its row, with the struct `_cdc`. Source: Iceberg's DebeziumTransform. */
import { getOrInsert } from '@skarab/base';
import { type Fields, isFields } from '@skarab/connect-plugins/data';
import { readChangeEvent } from '@skarab/connect-plugins/debezium';
import {
  DataError,
  defineTransform,
  perSchema,
  type Schema,
  type SinkRecord,
  type StructSchema,
  schemaOf,
  setting,
} from '@skarab/connector';

/** A truncate event, on which Iceberg's transform fails, gets the operation T and no row. */
const NO_COLUMNS = schemaOf.struct({});

function withCdc(row: StructSchema, key: Schema | undefined): StructSchema {
  const schema = schemaOf.struct({
    op: schemaOf.string(),
    ts: schemaOf.timestamp(),
    offset: schemaOf.int64({ optional: true }),
    source: schemaOf.string(),
    target: schemaOf.string(),
    ...(key && { key }),
  });
  return { ...row, optional: false, fields: [...row.fields, { name: '_cdc', schema }] };
}

export const debeziumTransform = defineTransform({
  className: 'org.apache.iceberg.connect.transforms.DebeziumTransform',
  settings: {
    'cdc.target.pattern': setting.string(
      'The value of _cdc.target. {db} is the schema or else the database, and {table} the table.',
      {
        default: '{db}.{table}',
      },
    ),
  },
  create({ settings }) {
    const pattern = settings['cdc.target.pattern'] || '{db}.{table}';
    const byKeySchema = perSchema(() => new WeakMap<Schema, Schema>());

    return (record) => {
      if (record.value === null) return record;
      const { kind, row = {}, before, rowSchema: schema, source } = readChangeEvent(record);
      const rowSchema = schema && kind === 'truncate' ? NO_COLUMNS : schema;
      const payload = kind === 'delete' ? before : row;
      if (payload === undefined || !isFields(source))
        throw new DataError('DebeziumTransform needs an envelope with a row');

      const { key, keySchema, origin } = record as Partial<SinkRecord>;
      const envelope = record.value as Fields;
      const db = String(source['schema'] ?? source['db']);
      const table = String(source['table']);
      const _cdc = {
        op: String(envelope['op']).replace(/[cr]/, 'i').toUpperCase(),
        ts: envelope['ts_ms'],
        ...(origin && { offset: rowSchema ? BigInt(origin.offset) : origin.offset }),
        source: `${db}.${table}`,
        target: pattern.replace(/\{(db|table)\}/g, (_, name) => (name === 'db' ? db : table)),
        ...((rowSchema ? keySchema : isFields(key)) && { key }),
      };
      const valueSchema =
        rowSchema && getOrInsert(byKeySchema(rowSchema), keySchema ?? rowSchema, () => withCdc(rowSchema, keySchema));
      return { ...record, valueSchema, value: { ...payload, _cdc } };
    };
  },
});
