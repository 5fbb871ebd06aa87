/** The sink without a worker, and Debezium's events for it. */
import { plugins } from '@skarab/connect-postgres';
import { type Properties, type Schema, type SinkConnector, schemaOf, type TestRecord } from '@skarab/connector';
import type { Postgres } from '../../../harness/postgres/postgres.ts';

export const pluginOf = (className: string) =>
  plugins.find((plugin) => plugin.className === className) as SinkConnector;
export const sink = pluginOf('io.debezium.connector.jdbc.JdbcSinkConnector');
export const PLACEHOLDER = '__debezium_unavailable_value';

export function propertiesOf({ port }: Postgres, more: Properties = {}): Properties {
  return {
    'connection.url': `jdbc:postgresql://127.0.0.1:${port}/postgres`,
    'connection.username': 'postgres',
    'insert.mode': 'upsert',
    'primary.key.mode': 'record_key',
    'delete.enabled': 'true',
    'schema.evolution': 'basic',
    ...more,
  };
}

export const keySchema = schemaOf.struct({ id: schemaOf.int32() });

/** Returns a function that makes Debezium's events for a table with the column `id` and further ones. */
export function eventsOf(table: string, columns: Readonly<Record<string, Schema>>) {
  const row = schemaOf.struct({ id: schemaOf.int32(), ...columns }, { optional: true });
  const source = schemaOf.struct({ table: schemaOf.string() });
  const valueSchema = schemaOf.struct(
    { before: row, after: row, source, op: schemaOf.string() },
    { name: `${table}.Envelope` },
  );
  return (op: string, id: number, values?: object): TestRecord => ({
    topic: `shop.${table}`,
    keySchema,
    key: { id },
    valueSchema,
    value: { op, after: values && { id, ...values }, source: { table } },
  });
}
