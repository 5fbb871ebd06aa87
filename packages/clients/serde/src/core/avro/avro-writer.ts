/**
 * Compiles an Avro type into a function that writes its values.
 */
import { type AvroField, type AvroRecord, type AvroType, type AvroUnion, avroTypeName } from '@skarab/schemas';
import { defaultValue } from './avro-defaults.ts';
import { AvroOutput } from './avro-output.ts';
import {
  branchOf,
  type Fields,
  fieldOf,
  isFields,
  isFloat,
  isInt,
  isLong,
  isText,
  mismatch,
  namedBranchOf,
} from './avro-value.ts';
import { type LogicalTypes, logicalTypeOf } from './logical-types.ts';

type Write = (output: AvroOutput, value: unknown) => void;

/**
 * Thrown for a value that does not fit its type. It has no details, because `mismatch` finds them later if they are
 * needed.
 */
class InvalidValue extends Error {}

/**
 * Writes `prefix` and the value.
 *
 * @throws TypeError that names the part of the value that does not fit the schema.
 */
export type AvroWriter = (value: unknown, prefix: Uint8Array) => Uint8Array;

export function avroWriter(type: AvroType, logicalTypes: LogicalTypes): AvroWriter {
  const write = new WriterCompiler(logicalTypes).compile(type);
  const output = new AvroOutput();
  return (value, prefix) => {
    output.start(prefix);
    try {
      write(output, value);
    } catch (error) {
      if (!(error instanceof InvalidValue)) throw error;
      throw new TypeError(mismatch(type, value, logicalTypes) ?? 'the value does not fit the schema');
    }
    return output.finish();
  };
}

class WriterCompiler {
  readonly #logicalTypes: LogicalTypes;
  /** Caches the compiled writer of each Avro record type, so that a recursive type can refer to its own writer. */
  readonly #records = new Map<AvroRecord, Write>();

  constructor(logicalTypes: LogicalTypes) {
    this.#logicalTypes = logicalTypes;
  }

  compile(type: AvroType): Write {
    const logical = logicalTypeOf(type, this.#logicalTypes);
    const write = this.#compile(type);
    return logical === undefined ? write : (output, value) => write(output, logical.toAvro(value, type));
  }

  #compile(type: AvroType): Write {
    switch (type.type) {
      case 'null':
        return (_, value) => check(value == null);
      case 'boolean':
        return (output, value) => output.byte(checked(value, typeof value === 'boolean') ? 1 : 0);
      case 'int':
        return (output, value) => output.long(checked<number>(value, isInt(value)));
      case 'long':
        return (output, value) => output.long(checked<number | bigint>(value, isLong(value)));
      case 'float':
        return (output, value) => output.float(checked<number>(value, isFloat(value)));
      case 'double':
        return (output, value) => output.double(checked<number>(value, typeof value === 'number'));
      case 'string':
        return (output, value) => output.text(checked<string>(value, isText(value)));
      case 'bytes':
        return (output, value) => {
          const bytes = checked<Uint8Array>(value, value instanceof Uint8Array);
          output.long(bytes.length);
          output.bytes(bytes);
        };
      case 'fixed':
        return (output, value) =>
          output.bytes(checked<Uint8Array>(value, value instanceof Uint8Array && value.length === type.size));
      case 'enum': {
        const indexes = new Map<unknown, number>(type.symbols.map((symbol, index) => [symbol, index]));
        return (output, value) => output.long(indexes.get(value) ?? fail());
      }
      case 'array':
        return this.#array(this.compile(type.items));
      case 'map':
        return this.#map(this.compile(type.values));
      case 'record':
        return this.#records.get(type) ?? this.#record(type);
      case 'union':
        return this.#union(type);
    }
  }

  #array(write: Write): Write {
    return (output, value) => {
      const items = checked<unknown[]>(value, Array.isArray(value));
      if (items.length > 0) output.long(items.length);
      for (const item of items) write(output, item);
      output.byte(0);
    };
  }

  #map(write: Write): Write {
    return (output, value) => {
      const entries = Object.entries(checked<Fields>(value, isFields(value)));
      if (entries.length > 0) output.long(entries.length);
      for (const [key, item] of entries) {
        output.text(key);
        write(output, item);
      }
      output.byte(0);
    };
  }

  #record(type: AvroRecord): Write {
    const writes: Write[] = [];
    const writeRecord: Write = (output, value) => {
      const record = checked<Fields>(value, isFields(value));
      for (const write of writes) write(output, record);
    };
    this.#records.set(type, writeRecord);
    for (const field of type.fields) writes.push(this.#field(field));
    return writeRecord;
  }

  /** Returns a function that takes the whole record and writes this field. */
  #field({ name, type, default: node }: AvroField): Write {
    const write = this.compile(type);
    const isInherited = name in Object.prototype;
    if (node === undefined && !isInherited) return (output, record) => write(output, (record as Fields)[name]);
    let fallback: unknown;
    return (output, record) => {
      const value = isInherited ? fieldOf(record as Fields, name) : (record as Fields)[name];
      if (value === undefined && node !== undefined) fallback ??= defaultValue(type, node, this.#logicalTypes);
      write(output, value === undefined ? fallback : value);
    };
  }

  #union(union: AvroUnion): Write {
    const writes = union.branches.map((branch) => this.compile(branch));
    const nullAt = union.branches.findIndex(({ type }) => type === 'null');
    // Fast path: in a union of null and one other type, the branch is known without a search.
    const only = writes.length === 2 && nullAt >= 0 ? 1 - nullAt : undefined;
    return (output, value) => {
      if (value == null && nullAt >= 0) {
        output.long(nullAt);
        return;
      }
      const named = only === undefined ? namedBranchOf(union, value) : -1;
      const index = only ?? (named < 0 ? branchOf(union, value, this.#logicalTypes) : named);
      const branch = union.branches[index] ?? fail();
      output.long(index);
      writes[index]!(output, named < 0 ? value : (value as Fields)[avroTypeName(branch)]);
    };
  }
}

function checked<T>(value: unknown, isValid: boolean): T {
  check(isValid);
  return value as T;
}

function check(isValid: boolean): void {
  if (!isValid) fail();
}

function fail(): never {
  throw new InvalidValue();
}
