/** Reads a record as a change to a table. */
import { isFields } from '@skarab/connect-plugins/data';
import { type ChangeEvent, readChangeEvent } from '@skarab/connect-plugins/debezium';
import { DataError, type Schema, type SinkRecord } from '@skarab/connector';
import { valueAt } from './routing.ts';

export interface Change extends Pick<ChangeEvent, 'kind' | 'before'> {
  readonly record: SinkRecord;
  readonly row?: object | undefined;
  readonly rowSchema?: Schema | undefined;
  /** Whether the row is that of a database table, whose DDL also changes the rows that the sink already has. */
  readonly isCdc?: boolean;
  /** The `source.lsn` of an envelope from PostgreSQL. */
  readonly lsn?: bigint | undefined;
}

/** The values of `cdc-field`: those of `DebeziumTransform`, and Debezium's own. */
const KINDS = new Map<string, Change['kind']>([
  ...['I', 'U', 'C', 'R'].map((op) => [op, 'write'] as const),
  ['D', 'delete'],
  ['T', 'truncate'],
]);

/** @throws DataError */
export function readAppend(record: SinkRecord): Change {
  const { value, valueSchema } = record;
  if (value === null) return { record, kind: undefined };
  if (isFields(value) || value instanceof Map) return { record, kind: 'write', row: value, rowSchema: valueSchema };
  throw new DataError('The value must be a struct or a JSON object; check value.converter, or use HoistField');
}

/** @throws DataError */
export function readUpsert(record: SinkRecord, cdcField: string | null, routeField: string | null): Change {
  if (record.value === null && record.key == null) return { record, kind: undefined };
  if (record.value === null && routeField !== null) {
    // In CDC, a tombstone only repeats the delete event before it.
    if (cdcField !== null || routeField.startsWith('source.')) return { record, kind: undefined };
    throw new DataError(
      'A tombstone has no route field, so its table is unknown. Delete rows with iceberg.tables.cdc-field.',
    );
  }

  const event = readChangeEvent(record);
  if (event.source !== undefined) return { ...event, record, isCdc: true, lsn: lsnOf(event) };
  if (cdcField === null || event.kind !== 'write') return { ...event, record, isCdc: isFlattened(record) };

  const op = valueAt(record.value, cdcField.split('.'));
  const kind = typeof op === 'string' ? KINDS.get(op.toUpperCase()) : undefined;
  if (kind === undefined) throw new DataError(`The field ${cdcField} must be I, U or D`);
  return { record, kind, [kind === 'delete' ? 'before' : 'row']: event.row, rowSchema: event.rowSchema, isCdc: true };
}

/** Recognizes the output of ExtractNewRecordState by the names that Debezium gives its schemas. */
const isFlattened = ({ keySchema, valueSchema }: SinkRecord): boolean =>
  keySchema?.name?.endsWith('.Key') === true && valueSchema?.name?.endsWith('.Value') === true;

function lsnOf({ source }: ChangeEvent): bigint | undefined {
  const lsn = isFields(source) ? source['lsn'] : undefined;
  return typeof lsn === 'bigint' || Number.isSafeInteger(lsn) ? BigInt(lsn as number) : undefined;
}

/** Returns the names of the fields of the record's key. */
export function keyFieldsOf({ key, keySchema }: SinkRecord): string[] {
  if (keySchema?.type === 'struct') return keySchema.fields.map(({ name }) => name);
  return isFields(key) ? Object.keys(key) : [];
}
