/**
 * Converts between the two encodings of Avro: JSON and binary. Logical types have the form of their underlying Avro
 * type.
 *
 * | Avro | JSON |
 * | --- | --- |
 * | union | null, or an object with the name of the branch: `{ "string": "tea" }` |
 * | bytes, fixed | a string with one character from U+0000 to U+00FF per byte |
 *
 * The optional readable form (`isReadable`) differs from this standard encoding:
 *
 * - A decimal is a string such as "12.50".
 * - In input, a field with a default may be omitted.
 * - In input, a union's value needs no branch name if the branch is unambiguous.
 * - In input, a field that is not in the schema is an error.
 *
 * The plain form is the readable form with simpler output: a decimal is a number, and the value of a union of null and
 * one other type has no branch name.
 *
 * Source: "JSON Encoding" in the Avro specification; org.apache.avro.io.JsonEncoder for numbers that JSON lacks.
 */
import { Buffer } from 'node:buffer';
import { addDecodedSize, CorruptDataError, decodedSizeOf, getOrInsert, withDecodingBudget } from '@skarab/base';
import { rawJSON } from '@skarab/base/json';
import {
  type AvroField,
  type AvroFixed,
  type AvroRecord,
  type AvroType,
  type AvroUnion,
  avroTypeName,
  logicalNameOf,
} from '@skarab/schemas';
import { digitsOf, exactInteger, integerOf } from '../exact-json.ts';
import { defaultValue } from './avro-defaults.ts';
import { AvroInput } from './avro-input.ts';
import { AvroOutput } from './avro-output.ts';
import { branchOf, type Fields, isFields, isFloat, isInt, isLong, isObject, isText, setField } from './avro-value.ts';
import { avroWriter } from './avro-writer.ts';
import { decimal } from './logical-types.ts';

export type JsonForm = 'standard' | 'readable' | 'plain';

/**
 * Encodes a JSON value in binary, after `prefix`.
 *
 * @throws TypeError that names the part of the value that does not fit the schema.
 */
export function avroFromJson(type: AvroType, value: unknown, prefix: Uint8Array, isReadable = false): Buffer {
  const output = new AvroOutput();
  output.start(prefix);
  write({ output, isReadable }, type, value, '');
  return output.finish();
}

/**
 * Decodes a binary value to JSON. The readable form rejects trailing bytes, because its callers only guess that the
 * bytes are Avro.
 *
 * @throws CorruptDataError
 */
export function avroToJson(type: AvroType, bytes: Uint8Array, at: number, form: JsonForm = 'standard'): unknown {
  const input = new AvroInput();
  input.start(bytes, at);
  const value = withDecodingBudget(bytes.length, () => read(input, type, form));
  if (form !== 'standard' && !input.isAtEnd) throw new CorruptDataError('The value is longer than its schema allows');
  return value;
}

interface Writing {
  readonly output: AvroOutput;
  readonly isReadable: boolean;
}

/** The strings that stand for numbers that JSON cannot express. */
const SPECIAL_NUMBERS: ReadonlyMap<unknown, number> = new Map([
  ['NaN', Number.NaN],
  ['Infinity', Number.POSITIVE_INFINITY],
  ['-Infinity', Number.NEGATIVE_INFINITY],
]);

function write(writing: Writing, type: AvroType, value: unknown, path: string): void {
  const { output, isReadable } = writing;
  const checked = <T>(found: unknown, isValid: boolean): T => {
    if (isValid) return found as T;
    throw new TypeError(
      `the value${path} is not ${isReadable && isDecimal(type) ? 'a decimal with the digits of its type' : avroTypeName(type)}`,
    );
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
      output.text(checked(value, isText(value)));
      break;
    case 'bytes':
    case 'fixed': {
      const bytes = isReadable && isDecimal(type) ? decimalBytesOf(type, value) : bytesOf(value);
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
      for (const [i, item] of items.entries()) write(writing, type.items, item, `${path}[${i}]`);
      output.byte(0);
      break;
    }
    case 'map': {
      const entries = Object.entries(checked<Fields>(value, isFields(integerOf(value))));
      if (entries.length > 0) output.long(entries.length);
      for (const [key, item] of entries) {
        output.text(key);
        write(writing, type.values, item, `${path}.${key}`);
      }
      output.byte(0);
      break;
    }
    case 'record':
      writeRecord(writing, type, checked(value, isFields(integerOf(value))), path);
      break;
    case 'union':
      writeBranch(writing, type, value, path);
      break;
  }
}

/**
 * Writes an Avro record. In the standard JSON encoding, fields that are not in the schema are ignored, as in Avro's
 * Java library.
 */
function writeRecord(writing: Writing, type: AvroRecord, value: Fields, path: string): void {
  let count = 0;
  for (const field of type.fields) {
    const { name, type: fieldType, default: fallback } = field;
    if (Object.hasOwn(value, name)) {
      write(writing, fieldType, value[name], `${path}.${name}`);
      count++;
    } else if (writing.isReadable && fallback !== undefined) writing.output.bytes(defaultBytesOf(field));
    else throw new TypeError(`the value${path} lacks the field ${name}`);
  }
  if (!writing.isReadable || count === Object.keys(value).length) return;
  const names = new Set(type.fields.map(({ name }) => name));
  throw new TypeError(
    `the value${path}.${Object.keys(value).find((name) => !names.has(name))} is not a field of ${type.fullName}`,
  );
}

const defaultBytes = new WeakMap<AvroField, Uint8Array>();

function defaultBytesOf(field: AvroField): Uint8Array {
  const encode = (): Uint8Array =>
    avroWriter(field.type, {})(defaultValue(field.type, field.default!, {}), new Uint8Array());
  return getOrInsert(defaultBytes, field, encode);
}

function writeBranch(writing: Writing, union: AvroUnion, value: unknown, path: string): void {
  const { branches } = union;
  const [name, ...others] = isFields(value) ? Object.keys(value) : [];
  const named = branches.findIndex((branch) =>
    value === null ? branch.type === 'null' : others.length === 0 && avroTypeName(branch) === name,
  );
  const index = named < 0 && writing.isReadable ? plainBranchOf(union, value) : named;
  const branch = branches[index];
  if (branch === undefined) {
    const wanted = branches.map((one) => (one.type === 'null' ? 'null' : `{"${avroTypeName(one)}": …}`));
    throw new TypeError(`the value${path} of a union must be one of ${wanted.join(', ')}`);
  }
  writing.output.long(index);
  write(writing, branch, named < 0 || value === null ? value : (value as Fields)[name!], path);
}

/**
 * Chooses the union branch for a value that does not name its branch. If the union has only one branch besides null,
 * that branch is chosen. Otherwise, the first branch that holds the value exactly is chosen. Returns -1 if the choice
 * is unclear.
 */
function plainBranchOf(union: AvroUnion, value: unknown): number {
  const others = union.branches.filter(({ type }) => type !== 'null');
  if (others.length === 1) return union.branches.indexOf(others[0]!);
  const plain = integerOf(value);
  if (typeof plain !== 'object') return branchOf(union, plain, { decimal });
  const fitting = others.filter((branch) => (Array.isArray(plain) ? branch.type === 'array' : isObject(branch)));
  return fitting.length === 1 ? union.branches.indexOf(fitting[0]!) : -1;
}

function isDecimal(type: AvroType): boolean {
  return logicalNameOf(type) === 'decimal';
}

function decimalBytesOf(type: AvroType, value: unknown): Buffer | undefined {
  const bytes = decimal.toAvro(digitsOf(value), type);
  return Buffer.isBuffer(bytes) ? bytes : undefined;
}

/**
 * Returns the bytes that a JSON string encodes, or undefined if the value is not a string or has characters above
 * U+00FF.
 */
export function bytesOf(value: unknown): Buffer | undefined {
  return typeof value === 'string' && /^[\0-\xff]*$/.test(value) ? Buffer.from(value, 'latin1') : undefined;
}

function read(input: AvroInput, type: AvroType, form: JsonForm): unknown {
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
    case 'fixed': {
      const bytes = input.bytes(type.type === 'fixed' ? type.size : input.int());
      if (form === 'standard' || !isDecimal(type)) return bytes.toString('latin1');
      return form === 'plain' ? rawJSON(decimal.fromAvro(bytes, type) as string) : decimal.fromAvro(bytes, type);
    }
    case 'enum':
      return counted(at(type.symbols, input.int()));
    case 'array': {
      const items: unknown[] = [];
      for (let count = input.blockLength(); count > 0; count = input.blockLength())
        for (let i = 0; i < count; i++) items.push(read(input, type.items, form));
      return items;
    }
    case 'map': {
      const entries: Record<string, unknown> = {};
      for (let count = input.blockLength(); count > 0; count = input.blockLength())
        for (let i = 0; i < count; i++) setField(entries, input.text(input.int()), read(input, type.values, form));
      return entries;
    }
    case 'record': {
      addDecodedSize(decodedSizeOf(type.fields));
      const fields: Record<string, unknown> = {};
      for (const { name, type: fieldType } of type.fields) setField(fields, name, read(input, fieldType, form));
      return fields;
    }
    case 'union': {
      const branch = at(type.branches, input.int());
      if (form === 'plain' && type.branches.filter((one) => one.type !== 'null').length === 1)
        return read(input, branch, form);
      return branch.type === 'null' ? null : { [counted(avroTypeName(branch))]: read(input, branch, form) };
    }
  }
}

function counted(name: string): string {
  addDecodedSize(name.length);
  return name;
}

function at<Item>(items: readonly Item[], index: number): Item {
  const item = items[index];
  if (item === undefined) throw new CorruptDataError('The value does not have the form of its schema');
  return item;
}
