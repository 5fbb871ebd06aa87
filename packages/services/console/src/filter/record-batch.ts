/**
 * Packs a batch of records for a worker thread. The bytes go through shared memory, because cloning each object and
 * buffer in a message is slow.
 */
import { Buffer } from 'node:buffer';
import type { Field } from '../api/records.ts';

/**
 * A field as it is passed to a filter. It is the raw bytes if the field needs neither a schema nor masking. Otherwise
 * it is the decoded and masked text.
 */
export type FilterField = Buffer | null | Pick<Field, 'format' | 'text'>;

export interface FilterRecord {
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly key: FilterField;
  readonly value: FilterField;
  readonly headers: readonly { readonly name: string; readonly value: FilterField }[];
}

export type Variable = keyof FilterRecord;

export interface RecordBatch {
  readonly length: number;
  /**
   * The variables of all records, flattened in order. A field is encoded as null, as the size of its raw bytes, or as
   * its format followed by the size of its text.
   */
  readonly cells: readonly (number | string | null)[];
}

/** The maximum bytes in one batch. Parsed records can be many times larger, and must fit into a worker's heap. */
export const MAX_BATCH_SIZE = 4 << 20;

const sizeOfField = (field: FilterField): number =>
  field === null ? 0 : field instanceof Uint8Array ? field.length : Buffer.byteLength(field.text);

export function sizeOf(record: FilterRecord, variables: readonly Variable[]): number {
  let size = 0;
  for (const name of variables)
    if (name === 'key' || name === 'value') size += sizeOfField(record[name]);
    else if (name === 'headers') for (const one of record.headers) size += one.name.length + sizeOfField(one.value);
  return size;
}

/** Packs the given variables of the records. `buffer` must have room for the sum of `sizeOf` over all of them. */
export function packBatch(
  records: readonly FilterRecord[],
  variables: readonly Variable[],
  buffer: Buffer,
): RecordBatch {
  const cells: RecordBatch['cells'][number][] = [];
  let position = 0;
  const add = (field: FilterField): void => {
    if (field === null) return void cells.push(null);
    if (!(field instanceof Uint8Array)) cells.push(field.format);
    const size = field instanceof Uint8Array ? field.copy(buffer, position) : buffer.write(field.text, position);
    cells.push(size);
    position += size;
  };

  for (const record of records)
    for (const name of variables)
      if (name === 'key' || name === 'value') add(record[name]);
      else if (name !== 'headers') cells.push(record[name]);
      else {
        cells.push(record.headers.length);
        for (const header of record.headers) {
          cells.push(header.name);
          add(header.value);
        }
      }

  return { length: records.length, cells };
}

/** Unpacks a batch. The returned records have only the given variables. */
export function unpackBatch(
  { length, cells }: RecordBatch,
  variables: readonly Variable[],
  buffer: Buffer,
): FilterRecord[] {
  let index = 0;
  let position = 0;
  const take = (size: number): Buffer => {
    position += size;
    return buffer.subarray(position - size, position);
  };

  const field = (): FilterField => {
    const cell = cells[index++]!;
    if (typeof cell !== 'string') return cell === null ? null : take(cell);
    return { format: cell as Field['format'], text: take(cells[index++] as number).toString() };
  };

  const header = () => ({ name: cells[index++], value: field() });
  const read = (name: Variable): unknown => {
    if (name === 'key' || name === 'value') return field();
    return name === 'headers' ? Array.from({ length: cells[index++] as number }, header) : cells[index++];
  };

  return Array.from({ length }, () => {
    const record: Partial<Record<Variable, unknown>> = {};
    for (const name of variables) record[name] = read(name);
    return record as FilterRecord;
  });
}
