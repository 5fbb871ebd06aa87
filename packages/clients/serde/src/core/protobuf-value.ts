/**
 * Finds the parts of an object that @bufbuild/protobuf would silently drop or change when it writes the object as a
 * message: unknown fields, Dates, Maps, and values of the wrong type. For example, it writes the string 'false' in a
 * boolean field as true.
 */

import type { DescField, DescMessage, DescOneof } from '@bufbuild/protobuf';
import { getOrInsert } from '@skarab/base';
import { protobufRuntime } from '@skarab/schemas';
import { isFields } from './avro/avro-value.ts';

type Members = ReadonlyMap<string, DescField | DescOneof>;

/** Values of `ScalarType`, which cannot be imported, because the library is loaded when it is first needed. */
const BOOL = 8;
const STRING = 9;
const BYTES = 12;
const STRUCT = 'google.protobuf.Struct';
const INTEGER = /^-?\d+$/;

const membersByMessage = new WeakMap<DescMessage, Members>();

/**
 * Finds an invalid part of the value. Returns the part's path followed by the reason, such as
 * `.sensor_id is not a field of acme.Sample`. Returns undefined if the value is valid.
 */
export function invalidPart(message: DescMessage, value: unknown): string | undefined {
  if (!isFields(value)) return ` is not ${message.typeName}${adviceFor(message, value)}`;
  const members = membersOf(message);
  for (const name of Object.keys(value)) {
    const part = value[name];
    // Messages have the properties $typeName and $unknown.
    if (part == null || name.startsWith('$')) continue;
    const member = members.get(name);
    const found = member === undefined ? unknownField(message, name) : invalidMember(member, part);
    if (found !== undefined) return `.${name}${found}`;
  }
  return undefined;
}

function adviceFor({ typeName }: DescMessage, value: unknown): string {
  const isTimestamp = value instanceof Date && typeName === 'google.protobuf.Timestamp';
  return isTimestamp ? ': convert the Date with timestampFromDate of @bufbuild/protobuf/wkt' : '';
}

function unknownField({ typeName, fields }: DescMessage, name: string): string {
  const field = fields.find(({ name: written, localName }) => written === name || localName === name);
  const advice =
    field?.oneof === undefined
      ? field?.localName
      : `${field.oneof.localName}: { case: '${field.localName}', value: … }`;
  return ` is not a field of ${typeName}${advice === undefined ? '' : `: write ${advice}`}`;
}

function invalidMember(member: DescField | DescOneof, value: unknown): string | undefined {
  if (member.kind === 'oneof') return invalidCase(member, value);
  if (member.fieldKind === 'list') {
    if (!Array.isArray(value) && !ArrayBuffer.isView(value)) return ' is not an array';
    return firstInvalid(member, (value as unknown[]).entries(), (index) => `[${index}]`);
  }
  if (member.fieldKind !== 'map') return invalidItem(member, value);
  if (!isFields(value)) return ' is not a plain object';
  const key = Object.keys(value).find((one) => !isKey(member.mapKey, one));
  if (key !== undefined) return ` cannot have the key ${JSON.stringify(key)}`;
  return firstInvalid(member, Object.entries(value), (one) => `.${one}`);
}

function isKey(type: number, key: string): boolean {
  if (type === STRING) return key.isWellFormed();
  return type === BOOL ? key === 'true' || key === 'false' : INTEGER.test(key);
}

function invalidCase({ fields }: DescOneof, value: unknown): string | undefined {
  const { case: name, value: item } = (isFields(value) ? value : { case: value }) as { case: unknown; value?: unknown };
  if (name === undefined) return undefined;
  const field = fields.find(({ localName }) => localName === name);
  if (field === undefined)
    return ` needs a case, which is one of ${fields.map(({ localName }) => localName).join(', ')}`;
  const found = item == null ? undefined : invalidItem(field, item);
  return found && `.value${found}`;
}

function firstInvalid<Key>(
  field: DescField,
  items: Iterable<[Key, unknown]>,
  pathOf: (key: Key) => string,
): string | undefined {
  for (const [key, item] of items) {
    const found = invalidItem(field, item);
    if (found !== undefined) return `${pathOf(key)}${found}`;
  }
  return undefined;
}

function invalidItem(field: DescField, value: unknown): string | undefined {
  const { message } = field;
  if (message === undefined) return invalidScalar(field.scalar, value);
  if (!isPlain(field, message) || (isFields(value) && value['$typeName'] === message.typeName))
    return invalidPart(message, value);
  return message.typeName === STRUCT ? invalidJson(value) : invalidScalar(message.fields[0]!.scalar, value);
}

/** Checks a scalar. `type` is undefined for an enum. The library itself checks the ranges of numbers. */
function invalidScalar(type: number | undefined, value: unknown): string | undefined {
  if (value instanceof Date) return ' is a Date';
  if (type === BOOL) return typeof value === 'boolean' ? undefined : ' is not a boolean';
  if (type === STRING)
    return typeof value === 'string' && value.isWellFormed() ? undefined : ' is not a well-formed string';
  if (type === BYTES) return value instanceof Uint8Array ? undefined : ' is not a Uint8Array';
  if (typeof value === 'number' || typeof value === 'bigint') return undefined;
  const isNumeric = typeof value === 'string' && value.trim() !== '' && !Number.isNaN(Number(value));
  return isNumeric ? undefined : ' is not a number';
}

/** Checks the value of a `Struct`, which can only hold JSON values. */
function invalidJson(value: unknown): string | undefined {
  if (value == null || typeof value === 'boolean' || typeof value === 'number') return undefined;
  if (typeof value === 'string') return invalidScalar(STRING, value);
  if (!Array.isArray(value) && !isFields(value)) return ' is not a value of JSON';
  for (const [key, item] of Object.entries(value)) {
    const found = invalidJson(item);
    if (found !== undefined) return `.${key}${found}`;
  }
  return undefined;
}

/**
 * Returns whether the field holds a plain JavaScript value instead of a message. Some well-known types work this way:
 * `5` stands for an Int32Value, and any JSON object for a Struct.
 */
function isPlain({ fieldKind, oneof, parent }: DescField, message: DescMessage): boolean {
  if (message.typeName === STRUCT) return parent.typeName !== 'google.protobuf.Value';
  return fieldKind === 'message' && oneof === undefined && protobufRuntime().isWrapperDesc(message);
}

function membersOf(message: DescMessage): Members {
  return getOrInsert(membersByMessage, message, () => new Map(message.members.map((one) => [one.localName, one])));
}
