/** Reads a record's value as a change to a table: a Debezium envelope, a plain row, or a tombstone. */
import { type ConnectRecord, DataError, type StructSchema } from '@skarab/connector';
import { type Fields, isFields } from '../data/values.ts';

export interface ChangeEvent {
  /** The kind of change, or undefined for an event that changes no row, such as a logical decoding message. */
  readonly kind: 'write' | 'delete' | 'truncate' | undefined;
  /** The new row, for writes only. */
  readonly row?: Fields | undefined;
  /** The old row of an envelope. Unless the source logs whole rows, only its key is meaningful. */
  readonly before?: Fields | undefined;
  /** The schema of both rows, if the record has one. */
  readonly rowSchema?: StructSchema | undefined;
  /** The field `source` of an envelope. */
  readonly source?: unknown;
}

const KINDS = new Map<unknown, ChangeEvent['kind']>([
  ['c', 'write'],
  ['r', 'write'],
  ['u', 'write'],
  ['d', 'delete'],
  ['t', 'truncate'],
]);

const looksLikeEnvelope = (value: Fields): boolean =>
  typeof value['op'] === 'string' && isFields(value['source']) && ('after' in value || 'before' in value);

/** @throws DataError */
export function readChangeEvent({ value, valueSchema }: ConnectRecord): ChangeEvent {
  if (value === null) return { kind: 'delete' };
  if (!isFields(value)) throw new DataError('The value must be a struct or a JSON object');
  const schema = valueSchema as StructSchema | undefined;
  if (schema?.name?.endsWith('.MessageValue')) return { kind: undefined };

  const after = schema?.name?.endsWith('Envelope') ? schema.fields.find(({ name }) => name === 'after') : undefined;
  const rowSchema = after?.schema.type === 'struct' ? after.schema : undefined;
  if (schema === undefined ? !looksLikeEnvelope(value) : rowSchema === undefined)
    return { kind: 'write', row: value, rowSchema: schema };

  const kind = KINDS.get(value['op']);
  const [before, row] = [value['before'], value['after']].map((one) => (isFields(one) ? one : undefined));
  if (kind === undefined || (kind === 'write' && row === undefined))
    throw new DataError('The envelope has no known op, or lacks its row');
  return { kind, row: kind === 'write' ? row : undefined, before, rowSchema, source: value['source'] };
}
