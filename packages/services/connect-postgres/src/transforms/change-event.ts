/** Helpers that Debezium's single message transforms (SMTs) use to read change events. */
import { type ConnectRecord, DataError, type Schema, type StructSchema } from '@skarab/connector';

export type Struct = Readonly<Record<string, unknown>>;

export interface ChangeEvent extends ConnectRecord {
  readonly valueSchema: StructSchema;
  readonly value: Struct;
}

export function isChangeEvent(record: ConnectRecord): record is ChangeEvent {
  return (
    record.value != null &&
    record.valueSchema?.type === 'struct' &&
    record.valueSchema.name?.endsWith('.Envelope') === true
  );
}

export function fieldOf(schema: Schema | undefined, name: string): Schema | undefined {
  return schema?.type === 'struct' ? schema.fields.find((field) => field.name === name)?.schema : undefined;
}

/**
 * Returns the schema of a field.
 *
 * @throws DataError if there is none.
 */
export function requireField(schema: Schema, name: string): Schema {
  const found = fieldOf(schema, name);
  if (found === undefined) throw new DataError(`${name} is not a valid field name`);
  return found;
}

/**
 * Returns the value of a field. If the value is null, it returns the field's default.
 *
 * @throws DataError if there is no such field.
 */
export function fieldValue(struct: Struct, schema: Schema, name: string): unknown {
  return struct[name] ?? requireField(schema, name).defaultValue ?? null;
}
