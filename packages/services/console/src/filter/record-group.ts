/** Records on their way to a thread. Their bytes are in memory that it shares, because each object and each buffer of a message is costly. */
import { Buffer } from 'node:buffer';
import type { Field } from '../api/records.ts';

/** The stored bytes if they need neither a schema nor a mask, or else what the user may see of them. */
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

export interface RecordGroup {
  readonly length: number;
  /** The variables of one record after the other. A field is null, the size of its stored bytes, or its format and the size of its text. */
  readonly cells: readonly (number | string | null)[];
}

/** As values, records can be many times as large, and must fit into the heap of a thread. */
export const MAX_GROUP_SIZE = 4 << 20;

const sizeOfField = (field: FilterField): number =>
  field === null ? 0 : field instanceof Uint8Array ? field.length : Buffer.byteLength(field.text);

export function sizeOf(record: FilterRecord, variables: readonly Variable[]): number {
  let size = 0;
  for (const name of variables)
    if (name === 'key' || name === 'value') size += sizeOfField(record[name]);
    else if (name === 'headers') for (const one of record.headers) size += one.name.length + sizeOfField(one.value);
  return size;
}

/** `buffer` must have room for `sizeOf` each record. */
export function packed(records: readonly FilterRecord[], variables: readonly Variable[], buffer: Buffer): RecordGroup {
  const cells: RecordGroup['cells'][number][] = [];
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

/** The records have only these variables. */
export function unpacked(
  { length, cells }: RecordGroup,
  variables: readonly Variable[],
  buffer: Buffer,
): FilterRecord[] {
  let [index, position] = [0, 0];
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
