/** The schemas of Debezium's change events, such as the envelope and its `source` block. */
import { type Schema, type StructSchema, schemaOf } from '@skarab/connector';
import { debezium, OPTIONAL } from './types/column-type.ts';

/** The Debezium version whose record format this connector reproduces. */
export const DEBEZIUM_VERSION = '3.7.1.Final';

const string = schemaOf.string();
const optionalString = schemaOf.string(OPTIONAL);
const int64 = schemaOf.int64();
const optionalInt64 = schemaOf.int64(OPTIONAL);

const SNAPSHOT_MARKS = [
  'true',
  'first',
  'first_in_data_collection',
  'last_in_data_collection',
  'last',
  'false',
  'incremental',
] as const;
export type SnapshotMark = (typeof SNAPSHOT_MARKS)[number];

const source = schemaOf.struct(
  {
    version: string,
    connector: string,
    name: string,
    ts_ms: int64,
    snapshot: schemaOf.string(
      debezium('data.Enum', {
        optional: true,
        parameters: { allowed: SNAPSHOT_MARKS.join(',') },
        defaultValue: 'false',
      }),
    ),
    db: string,
    sequence: optionalString,
    ts_us: optionalInt64,
    ts_ns: optionalInt64,
    schema: string,
    table: string,
    txId: optionalInt64,
    lsn: optionalInt64,
    xmin: optionalInt64,
    origin: optionalString,
    origin_lsn: optionalInt64,
  },
  debezium('connector.postgresql.Source'),
);

const transaction = schemaOf.struct(
  { id: string, total_order: int64, data_collection_order: int64 },
  { name: 'event.block', version: 1, optional: true },
);

export function envelopeSchema(name: string, row: StructSchema): StructSchema {
  const times = { ts_ms: optionalInt64, ts_us: optionalInt64, ts_ns: optionalInt64 };
  return schemaOf.struct({ before: row, after: row, source, transaction, op: string, ...times }, { name, version: 2 });
}

export const heartbeatSchemas = {
  keySchema: schemaOf.struct({ serverName: string }, debezium('connector.common.ServerNameKey')),
  valueSchema: schemaOf.struct({ ts_ms: int64 }, debezium('connector.common.Heartbeat')),
};

const collection = schemaOf.struct(
  { data_collection: string, event_count: int64 },
  { name: 'event.collection', version: 1, optional: true },
);

export const transactionSchemas = {
  keySchema: schemaOf.struct({ id: string }, debezium('connector.common.TransactionMetadataKey')),
  valueSchema: schemaOf.struct(
    {
      status: string,
      id: string,
      event_count: optionalInt64,
      data_collections: schemaOf.array(collection, OPTIONAL),
      ts_ms: int64,
    },
    debezium('connector.common.TransactionMetadataValue'),
  ),
};

/** Returns the key and value schemas of logical decoding messages. `content` is the schema of the message body. */
export function messageSchemas(content: Schema) {
  const message = schemaOf.struct(
    { prefix: optionalString, content: { ...content, optional: true } },
    debezium('connector.postgresql.Message'),
  );
  return {
    keySchema: schemaOf.struct({ prefix: optionalString }, debezium('connector.postgresql.MessageKey')),
    valueSchema: schemaOf.struct(
      { op: string, ts_ms: optionalInt64, source, transaction, message },
      debezium('connector.postgresql.MessageValue'),
    ),
  };
}
