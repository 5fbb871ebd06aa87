/**
 * Implements schema resolution: compiles the writer's type and the reader's type into a function that reads values.
 *
 * A type that cannot be resolved only fails when such a value is read, since other branches of a union may still be
 * readable.
 * Source: "Schema Resolution" in the Avro specification; org.apache.avro.Resolver where it leaves a choice.
 */
import { type Buffer, isUtf8 } from 'node:buffer';
import { addDecodedSize, CorruptDataError, decodedSizeOf, getOrInsert, withDecodingBudget } from '@skarab/base';
import {
  type AvroEnum,
  type AvroField,
  type AvroRecord,
  type AvroType,
  type AvroUnion,
  avroTypeName,
  isNamed,
  SchemaError,
} from '@skarab/schemas';
import { defaultValue } from './avro-defaults.ts';
import { AvroInput } from './avro-input.ts';
import { isObject, isWrapped, setField } from './avro-value.ts';
import { conversionOf } from './logical-resolution.ts';
import type { LogicalTypes } from './logical-types.ts';

type Read = (input: AvroInput) => unknown;

/**
 * Reads the value that starts at this position.
 *
 * @throws CorruptDataError
 * @throws SchemaError if the value cannot be read as the reader's type.
 */
export type AvroReader = (bytes: Uint8Array, at: number) => unknown;

export function avroReader(writer: AvroType, reader: AvroType, logicalTypes: LogicalTypes): AvroReader {
  const read = new ReaderCompiler(logicalTypes).compile(writer, reader);
  const input = new AvroInput();
  return (bytes, at) => {
    input.start(bytes, at);
    try {
      return withDecodingBudget(bytes.length, () => read(input));
    } finally {
      input.end();
    }
  };
}

/** Returns a function that reads the next of several values, such as those of a file. It ignores logical types. */
export function avroValueReader(type: AvroType): Read {
  return new ReaderCompiler({}).compile(type, type);
}

/** Maps each writer type to the reader types that it can be promoted to. */
const PROMOTIONS: Readonly<Partial<Record<AvroType['type'], readonly AvroType['type'][]>>> = {
  int: ['long', 'float', 'double'],
  long: ['float', 'double'],
  float: ['double'],
  string: ['bytes'],
  bytes: ['string'],
};

class ReaderCompiler {
  readonly #logicalTypes: LogicalTypes;
  /** Caches the compiled reader of each Avro record type, so that a recursive type can refer to its own reader. */
  readonly #records = new Map<AvroRecord, Map<AvroRecord, Read>>();

  constructor(logicalTypes: LogicalTypes) {
    this.#logicalTypes = logicalTypes;
  }

  compile(writer: AvroType, reader: AvroType): Read {
    if (writer.type === 'union') return this.#fromUnion(writer, reader);
    if (reader.type === 'union') return this.#toUnion(writer, reader);
    const read = this.#compile(writer, reader);
    const convert = conversionOf(writer, reader, this.#logicalTypes);
    return convert === undefined ? read : (input) => convert(read(input));
  }

  #fromUnion(writer: AvroUnion, reader: AvroType): Read {
    const isSame = writer === reader;
    const reads = writer.branches.map((branch) => {
      if (isSame) return this.#wrapped(writer, branch, this.compile(branch, branch));
      // Names distinguish the branches of a union, so a named branch must not be read as a type with a different name.
      return isNamed(reader) && !isMatch(branch, reader) ? unreadable(branch, reader) : this.compile(branch, reader);
    });
    return (input) => {
      const read = reads[input.int()];
      if (read === undefined) throw new CorruptDataError('A union has no such branch');
      return read(input);
    };
  }

  #toUnion(writer: AvroType, reader: AvroUnion): Read {
    const branch =
      reader.branches.find((candidate) => isSameType(writer, candidate)) ??
      reader.branches.find((candidate) => isMatch(writer, candidate));
    return branch === undefined
      ? unreadable(writer, reader)
      : this.#wrapped(reader, branch, this.compile(writer, branch));
  }

  #wrapped(union: AvroUnion, branch: AvroType, read: Read): Read {
    if (!isWrapped(union) || !isObject(branch)) return read;
    const name = avroTypeName(branch);
    return (input) => ({ [name]: read(input) });
  }

  #compile(writer: AvroType, reader: AvroType): Read {
    if (writer.type === 'array' && reader.type === 'array') return arrayOf(this.compile(writer.items, reader.items));
    if (writer.type === 'map' && reader.type === 'map') return mapOf(this.compile(writer.values, reader.values));
    if (writer.type === 'record' && reader.type === 'record') return this.#record(writer, reader);
    if (writer.type === 'enum' && reader.type === 'enum') return enumOf(writer, reader);
    if (writer.type === 'fixed' && reader.type === 'fixed' && writer.size === reader.size)
      return (input) => input.bytes(writer.size);
    return isReadable(writer, reader) ? primitive(writer.type, reader.type) : unreadable(writer, reader);
  }

  #record(writer: AvroRecord, reader: AvroRecord): Read {
    const known = getOrInsert(this.#records, writer, () => new Map());
    const existing = known.get(reader);
    if (existing !== undefined) return existing;

    const names: (string | undefined)[] = [];
    const reads: Read[] = [];
    const isReordered = writer !== reader;
    const size = Math.max(decodedSizeOf(writer.fields), decodedSizeOf(reader.fields));

    const read: Read = (input) => {
      addDecodedSize(size);
      const record: Record<string, unknown> = {};
      for (let i = 0; i < reads.length; i++) {
        const value = reads[i]!(input);
        const name = names[i];
        if (name !== undefined) setField(record, name, value);
      }
      return isReordered ? inOrderOf(reader, record) : record;
    };

    known.set(reader, read);
    const missing = new Set(reader.fields);
    const targets = targetsOf(writer, reader);
    for (const field of writer.fields) {
      const target = targets.get(field);
      if (target !== undefined) missing.delete(target);
      names.push(target?.name);
      reads.push(this.compile(field.type, target?.type ?? field.type));
    }

    for (const { name, type, default: node } of missing) {
      const fail = (): never => {
        throw new SchemaError(`Field ${name} of ${reader.fullName} is not in the writer's schema and has no default`);
      };
      names.push(name);
      reads.push(node === undefined ? fail : () => defaultValue(type, node, this.#logicalTypes));
    }

    return read;
  }
}

/**
 * Maps each field of the writer to the matching field of the reader. The aliases of a reader field are used only if its
 * name matches no writer field.
 */
function targetsOf(writer: AvroRecord, reader: AvroRecord): Map<AvroField, AvroField> {
  const sources = new Map(writer.fields.map((field) => [field.name, field]));
  const targets = new Map<AvroField, AvroField>();
  for (const target of reader.fields) {
    const source = sources.get(target.name);
    if (source !== undefined) targets.set(source, target);
  }
  for (const target of reader.fields) {
    if (sources.has(target.name)) continue;
    const renamed = target.aliases.map((alias) => sources.get(alias)).find((source) => source && !targets.has(source));
    if (renamed !== undefined) targets.set(renamed, target);
  }
  return targets;
}

function inOrderOf({ fields }: AvroRecord, values: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const record: Record<string, unknown> = {};
  for (const { name } of fields) setField(record, name, values[name]);
  return record;
}

function isSameType(writer: AvroType, reader: AvroType): boolean {
  if (writer.type !== reader.type) return false;
  return !isNamed(writer) || !isNamed(reader) || [reader.fullName, ...reader.aliases].includes(writer.fullName);
}

/**
 * Whether the reader's type can read the writer's type. Named types must have the same name apart from the namespace,
 * as in the schema registry's compatibility check.
 */
function isMatch(writer: AvroType, reader: AvroType): boolean {
  if (!isReadable(writer, reader)) return false;
  const shortName = (type: AvroType): string | undefined => avroTypeName(type).split('.').at(-1);
  return !isNamed(writer) || isSameType(writer, reader) || shortName(writer) === shortName(reader);
}

function isReadable(writer: AvroType, reader: AvroType): boolean {
  if (writer.type === 'fixed' && reader.type === 'fixed') return writer.size === reader.size;
  return writer.type === reader.type || PROMOTIONS[writer.type]?.includes(reader.type) === true;
}

function unreadable(writer: AvroType, reader: AvroType): Read {
  return () => {
    const expected = reader.type === 'union' ? reader.branches.map(avroTypeName).join(', ') : avroTypeName(reader);
    throw new SchemaError(`Found ${avroTypeName(writer)}, expected ${expected}`);
  };
}

function primitive(writer: AvroType['type'], reader: AvroType['type']): Read {
  switch (writer) {
    case 'null':
      return () => null;
    case 'boolean':
      return (input) => input.byte() !== 0;
    case 'int':
      return (input) => input.int();
    case 'long':
      return reader === 'long' ? (input) => input.long() : (input) => exactNumber(input.long());
    case 'float':
      return (input) => input.float();
    case 'double':
      return (input) => input.double();
    default:
      if (reader !== 'string') return (input) => input.bytes(input.int());
      return writer === 'string' ? (input) => input.text(input.int()) : (input) => exactText(input.bytes(input.int()));
  }
}

function exactNumber(long: number | bigint): number {
  if (typeof long === 'number' || BigInt(Number(long)) === long) return Number(long);
  throw new SchemaError(`The long ${long} would lose digits as a floating-point number`);
}

function exactText(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString();
  throw new SchemaError('The bytes are not UTF-8, so they cannot be read as a string');
}

function enumOf(writer: AvroEnum, reader: AvroEnum): Read {
  const symbols = writer.symbols.map((symbol) => (reader.symbols.includes(symbol) ? symbol : reader.default));
  return (input) => {
    const index = input.int();
    const symbol = symbols[index];
    addDecodedSize(symbol?.length ?? 0);
    if (symbol !== undefined) return symbol;
    const written = writer.symbols[index];
    if (written === undefined) throw new CorruptDataError(`Enum ${writer.fullName} has no symbol ${index}`);
    throw new SchemaError(`No match for ${written} in enum ${reader.fullName}`);
  };
}

function arrayOf(read: Read): Read {
  return (input) => {
    const items: unknown[] = [];
    readBlocks(input, () => items.push(read(input)));
    return items;
  };
}

function mapOf(read: Read): Read {
  return (input) => {
    const entries: Record<string, unknown> = {};
    readBlocks(input, () => setField(entries, input.text(input.int()), read(input)));
    return entries;
  };
}

/** Calls `readItem` for each item of an array or map. */
function readBlocks(input: AvroInput, readItem: () => void): void {
  for (let count = input.blockLength(); count > 0; count = input.blockLength())
    for (let i = 0; i < count; i++) readItem();
}
