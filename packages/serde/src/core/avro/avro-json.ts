/**
 * Converts between the two encodings of Avro: JSON and binary. Logical types have the form of their Avro type.
 *
 * | Avro | JSON |
 * | --- | --- |
 * | union | null, or an object with the name of the branch: `{ "string": "tea" }` |
 * | bytes, fixed | a string with one character from U+0000 to U+00FF per byte |
 *
 * Source: "JSON Encoding" in the Avro specification; org.apache.avro.io.JsonEncoder for numbers that JSON lacks.
 */
import { Buffer } from 'node:buffer';
import { CorruptDataError } from '@skarab/base';
import { type AvroFixed, type AvroRecord, type AvroType, type AvroUnion, avroTypeName } from '@skarab/schemas';
import { exactInteger, integerOf } from '../exact-json.ts';
import { AvroInput } from './avro-input.ts';
import { AvroOutput } from './avro-output.ts';
import { type Fields, isFields, isFloat, isInt, isLong, setField } from './avro-value.ts';

/** Errors: TypeError that names the part of the value that does not fit the schema. */
export function avroFromJson(type: AvroType, value: unknown, prefix: Uint8Array): Buffer {
  const output = new AvroOutput();
  output.start(prefix);
  write(output, type, value, '');
  return output.finish();
}

/** Errors: CorruptDataError. */
export function avroToJson(type: AvroType, bytes: Uint8Array, at: number): unknown {
  const input = new AvroInput();
  input.start(bytes, at);
  return read(input, type);
}

/** JSON has no such numbers. */
const SPECIAL_NUMBERS: ReadonlyMap<unknown, number> = new Map([
  ['NaN', Number.NaN],
  ['Infinity', Number.POSITIVE_INFINITY],
  ['-Infinity', Number.NEGATIVE_INFINITY],
]);

function write(output: AvroOutput, type: AvroType, value: unknown, path: string): void {
  const checked = <T>(found: unknown, isValid: boolean): T => {
    if (isValid) return found as T;
    throw new TypeError(`the value${path} is not ${avroTypeName(type)}`);
  };
  switch (type.type) {
    case 'null':
      checked(value, value === null);
      break;
    case 'boolean':
      output.byte(checked(value, typeof value === 'boolean') ? 1 : 0);
      break;
    case 'int':
      output.long(checked<number>(value, isInt(value)));
      break;
    case 'long': {
      const integer = integerOf(value);
      output.long(checked<number | bigint>(integer, isLong(integer)));
      break;
    }
    case 'float':
    case 'double': {
      const found = SPECIAL_NUMBERS.get(value) ?? integerOf(value);
      const number = typeof found === 'bigint' ? Number(found) : found;
      output[type.type](checked<number>(number, type.type === 'float' ? isFloat(number) : typeof number === 'number'));
      break;
    }
    case 'string':
      output.text(checked(value, typeof value === 'string'));
      break;
    case 'bytes':
    case 'fixed': {
      const bytes = bytesOf(value);
      const size = type.type === 'fixed' ? (type as AvroFixed).size : bytes?.length;
      const valid = checked<Buffer>(bytes, bytes !== undefined && bytes.length === size);
      if (type.type === 'bytes') output.long(valid.length);
      output.bytes(valid);
      break;
    }
    case 'enum': {
      const index = type.symbols.indexOf(value as string);
      output.long(checked(index, index >= 0));
      break;
    }
    case 'array': {
      const items = checked<unknown[]>(value, Array.isArray(value));
      if (items.length > 0) output.long(items.length);
      for (const [i, item] of items.entries()) write(output, type.items, item, `${path}[${i}]`);
      output.byte(0);
      break;
    }
    case 'map': {
      const entries = Object.entries(checked<Fields>(value, isFields(value)));
      if (entries.length > 0) output.long(entries.length);
      for (const [key, item] of entries) {
        output.text(key);
        write(output, type.values, item, `${path}.${key}`);
      }
      output.byte(0);
      break;
    }
    case 'record':
      writeRecord(output, type, checked(value, isFields(value)), path);
      break;
    case 'union':
      writeBranch(output, type, value, path);
      break;
  }
}

/** Ignores fields that the schema lacks, as Avro's library for Java does. */
function writeRecord(output: AvroOutput, type: AvroRecord, value: Fields, path: string): void {
  for (const { name, type: fieldType } of type.fields) {
    if (!Object.hasOwn(value, name)) throw new TypeError(`the value${path} lacks the field ${name}`);
    write(output, fieldType, value[name], `${path}.${name}`);
  }
}

function writeBranch(output: AvroOutput, { branches }: AvroUnion, value: unknown, path: string): void {
  const [name, ...others] = isFields(value) ? Object.keys(value) : [];
  const index = branches.findIndex((branch) =>
    value === null ? branch.type === 'null' : others.length === 0 && avroTypeName(branch) === name,
  );
  const branch = branches[index];
  if (branch === undefined) {
    const wanted = branches.map((one) => (one.type === 'null' ? 'null' : `{"${avroTypeName(one)}": …}`));
    throw new TypeError(`the value${path} of a union must be one of ${wanted.join(', ')}`);
  }
  output.long(index);
  write(output, branch, value === null ? null : (value as Fields)[name!], path);
}

/** Returns the bytes of a JSON string; undefined if it is none, or has other characters. */
export function bytesOf(value: unknown): Buffer | undefined {
  return typeof value === 'string' && /^[\0-\xff]*$/.test(value) ? Buffer.from(value, 'latin1') : undefined;
}

function read(input: AvroInput, type: AvroType): unknown {
  switch (type.type) {
    case 'null':
      return null;
    case 'boolean':
      return input.byte() !== 0;
    case 'int':
      return input.int();
    case 'long':
      return exactInteger(input.long());
    case 'float':
    case 'double': {
      const number = input[type.type]();
      return Number.isFinite(number) ? number : String(number);
    }
    case 'string':
      return input.text(input.int());
    case 'bytes':
      return input.bytes(input.int()).toString('latin1');
    case 'fixed':
      return input.bytes(type.size).toString('latin1');
    case 'enum':
      return at(type.symbols, input.int());
    case 'array': {
      const items: unknown[] = [];
      for (let count = input.blockLength(); count > 0; count = input.blockLength())
        for (let i = 0; i < count; i++) items.push(read(input, type.items));
      return items;
    }
    case 'map': {
      const entries: Record<string, unknown> = {};
      for (let count = input.blockLength(); count > 0; count = input.blockLength())
        for (let i = 0; i < count; i++) setField(entries, input.text(input.int()), read(input, type.values));
      return entries;
    }
    case 'record': {
      const fields: Record<string, unknown> = {};
      for (const { name, type: fieldType } of type.fields) setField(fields, name, read(input, fieldType));
      return fields;
    }
    case 'union': {
      const branch = at(type.branches, input.int());
      return branch.type === 'null' ? null : { [avroTypeName(branch)]: read(input, branch) };
    }
  }
}

function at<Item>(items: readonly Item[], index: number): Item {
  const item = items[index];
  if (item === undefined) throw new CorruptDataError('The value does not have the form of its schema');
  return item;
}
