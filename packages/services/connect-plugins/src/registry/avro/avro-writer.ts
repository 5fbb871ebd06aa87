/**
 * Writes Connect values in Avro's binary encoding. The target schema may come from the registry and order its fields
 * differently, so fields are matched by name.
 */
import { Buffer } from 'node:buffer';
import {
  DataError,
  type Decimal,
  LogicalType,
  type MapSchema,
  type Schema,
  type StructSchema,
  WholeFloat,
} from '@skarab/connector';
import { type AvroRecord, type AvroType, avroTypeName, isNamed, jsonValueOf } from '@skarab/schemas';
import { type AvroOutput, encodedDefault } from '@skarab/serde/format';
import {
  type Fields,
  fieldOf,
  inField,
  invalidType,
  isFields,
  kindOf,
  MAX_DEPTH,
  scaleOf,
  typeCheckOf,
} from '../../core/data/values.ts';
import type { OnDefault } from '../../core/json/json-writer.ts';
import { scrubbed } from '../connect-format.ts';
import { ANYTHING, type AvroMapping, ENUM, LOGICAL_TYPES, UNION } from './avro-names.ts';

export type Write<Value = unknown> = (output: AvroOutput, value: Value) => void;

/** The Avro types that can hold each Connect type, in order of preference. */
const TARGETS: Readonly<Record<Schema['type'], readonly AvroType['type'][]>> = {
  int8: ['int', 'long'],
  int16: ['int', 'long'],
  int32: ['int', 'long'],
  int64: ['long'],
  float32: ['float', 'double'],
  float64: ['double'],
  boolean: ['boolean'],
  string: ['string', 'enum'],
  bytes: ['bytes', 'fixed'],
  array: ['array'],
  map: ['map', 'array'],
  struct: ['record'],
};

const MAX_SAFE = BigInt(Number.MAX_SAFE_INTEGER);

const writeBytes: Write<Uint8Array> = (output, bytes) => {
  output.long(bytes.length);
  output.bytes(bytes);
};

const PRIMITIVES: Readonly<Record<string, Write<never>>> = {
  boolean: (output, value: boolean) => output.byte(Number(value)),
  int: (output, value: number) => output.long(value),
  // Convert to a number where that is exact, because bigint arithmetic is much slower.
  long: (output, value: number | bigint) =>
    output.long(value <= MAX_SAFE && value >= -MAX_SAFE ? Number(value) : value),
  float: (output, value: number) => output.float(value),
  double: (output, value: number) => output.double(value),
  string: (output, value: string) => output.text(value),
  bytes: writeBytes,
};

/**
 * Returns the index of the union branch for a Connect schema: the branch with the same name, or else the first
 * compatible one, or -1.
 */
function branchFor(branches: readonly AvroType[], schema: Schema): number {
  const name = schema.parameters?.[ENUM] ?? schema.name;
  const named = branches.findIndex((branch) => isNamed(branch) && branch.fullName === name);
  const fitting = TARGETS[schema.type].map((target) => branches.findIndex(({ type }) => type === target));
  return [named, ...fitting].find((index) => index >= 0) ?? -1;
}

function mismatch(schema: Schema, type: AvroType, field: string | undefined): DataError {
  return new DataError(
    `A value of the type ${schema.name ?? schema.type} does not fit the Avro type ${avroTypeName(type)}${inField(field)}`,
  );
}

function writeBlock<Item>(output: AvroOutput, size: number, items: Iterable<Item>, write: Write<Item>): void {
  if (size > 0) output.long(size);
  for (const item of items) write(output, item);
  output.byte(0);
}

/**
 * Compiles Avro writer functions.
 *
 * @throws DataError, both when compiling and when writing.
 */
export class AvroWriterCompiler {
  readonly #mapping: AvroMapping;
  readonly #onDefault: OnDefault | undefined;

  constructor(mapping: AvroMapping, onDefault?: OnDefault) {
    this.#mapping = mapping;
    this.#onDefault = onDefault;
  }

  compile(schema: Schema | undefined, type: AvroType, field?: string): Write {
    if (schema === undefined) {
      if (avroTypeName(type) === ANYTHING) return (output, value) => writeAnything(output, value, 0);
      throw new DataError(`A value without a schema does not fit the Avro type ${avroTypeName(type)}`);
    }

    const fits = typeCheckOf(schema);
    const write = this.#branch(schema, type, field);
    const nullAt = type.type === 'union' ? type.branches.findIndex((branch) => branch.type === 'null') : -1;
    const keepsNull = this.#mapping.replacesNullWithDefault === false && schema.optional;
    const fallback = keepsNull ? null : (schema.defaultValue ?? null);

    return (output, given) => {
      const value = given ?? fallback;
      if (value === null) {
        if (nullAt < 0) throw new DataError(`Found null value for non-optional schema${inField(field)}`);
        output.long(nullAt);
        return;
      }
      if (fallback !== null && schema.optional && (given ?? null) === null) this.#onDefault?.(field);
      if (!fits(value)) throw invalidType(schema, value, field);
      write(output, value as never);
    };
  }

  #branch(schema: Schema, type: AvroType, field: string | undefined): Write<never> {
    if (schema.type === 'struct' && schema.name === UNION) return this.#union(schema, type, field);
    if (type.type !== 'union') return this.#present(schema, type, field);
    const index = branchFor(type.branches, schema);
    if (index < 0) throw mismatch(schema, type, field);
    const write = this.#present(schema, type.branches[index]!, field);
    return (output, value) => {
      output.long(index);
      write(output, value);
    };
  }

  #union(schema: StructSchema, type: AvroType, field: string | undefined): Write<Fields> {
    const members = schema.fields.map(({ name, schema: member }) => ({
      name,
      write: this.compile(member, type, field),
    }));
    const writeNull = this.compile({ ...schema.fields[0]?.schema, defaultValue: undefined } as Schema, type, field);
    return (output, struct) => {
      const member = members.find(({ name }) => fieldOf(struct, name) !== null);
      if (member === undefined) writeNull(output, null);
      else member.write(output, struct[member.name]);
    };
  }

  #present(schema: Schema, type: AvroType, field: string | undefined): Write<never> {
    if (type.type === 'union' || !TARGETS[schema.type].includes(type.type)) throw mismatch(schema, type, field);
    const logical = LOGICAL_TYPES.get(schema.name);
    const wanted = type.properties.get('logicalType');
    if (logical !== undefined && wanted !== undefined && wanted !== logical) throw mismatch(schema, type, field);

    // Use the target's scale even if Avro considers it invalid, such as a negative one.
    if (schema.name === LogicalType.decimal)
      return decimalWriter(
        wanted === undefined ? scaleOf(schema) : Number(jsonValueOf(type.properties.get('scale') ?? null)),
        type,
        field,
      );

    if (schema.type === 'struct' && type.type === 'record') return this.#record(schema, type);
    if (schema.type === 'map') return this.#map(schema, type, field);
    if (schema.type === 'array' && type.type === 'array') {
      const write = this.compile(schema.items, type.items, field);
      return (output, items: unknown[]) => writeBlock(output, items.length, items, write);
    }

    if (type.type === 'enum')
      return (output, symbol: string) => {
        if (!type.symbols.includes(symbol))
          throw new DataError(`The value is not a symbol of the enum ${type.fullName}${inField(field)}`);
        output.long(type.symbols.indexOf(symbol));
      };

    return type.type === 'fixed' ? fixedWriter(type.size, field) : PRIMITIVES[type.type]!;
  }

  #map(schema: MapSchema, type: AvroType, field: string | undefined): Write<Map<unknown, unknown>> {
    const entry =
      type.type === 'array' && type.items.type === 'record' ? type.items.fields.map((part) => part.type) : [];
    const [keys, values, more] =
      type.type === 'map' ? [{ type: 'string', properties: new Map() } as const, type.values] : entry;
    if (keys === undefined || values === undefined || more !== undefined) throw mismatch(schema, type, field);
    const writeKey = this.compile(schema.keys, keys, field);
    const writeValue = this.compile(schema.values, values, field);
    return (output, map) =>
      writeBlock(output, map.size, map, (_, [key, value]) => {
        writeKey(output, key);
        writeValue(output, value);
      });
  }

  #record(schema: StructSchema, type: AvroRecord): Write<Fields> {
    const unpaired = new Map(
      schema.fields.map((field) => [this.#mapping.scrubsNames ? scrubbed(field.name) : field.name, field]),
    );

    const writes = type.fields.map((target): Write<Fields> => {
      const source = unpaired.get(target.name);
      unpaired.delete(target.name);
      if (source !== undefined) {
        const { name } = source;
        const write = this.compile(source.schema, target.type, name);
        return name in Object.prototype
          ? (output, struct) => write(output, fieldOf(struct, name))
          : (output, struct) => write(output, struct[name]);
      }
      if (target.default === undefined)
        throw new DataError(`The value lacks the field ${target.name} of ${type.fullName}, which has no default`);
      const bytes = encodedDefault(target.type, target.default);
      return (output) => output.bytes(bytes);
    });

    if (unpaired.size > 0)
      throw new DataError(
        `The Avro record ${type.fullName} lacks these fields of the value: ${[...unpaired.keys()].join(', ')}`,
      );

    return (output, struct) => {
      for (const write of writes) write(output, struct);
    };
  }
}

function fixedWriter(size: number, field: string | undefined): Write<Uint8Array> {
  return (output, bytes) => {
    if (bytes.length !== size)
      throw new DataError(`The value has ${bytes.length} bytes instead of ${size}${inField(field)}`);
    output.bytes(bytes);
  };
}

function decimalWriter(scale: number, type: AvroType, field: string | undefined): Write<Decimal> {
  if (type.type !== 'fixed') return (output, value) => writeBytes(output, value.withScale(scale).toBytes());
  const write = fixedWriter(type.size, field);
  return (output, value) => {
    const bytes = value.withScale(scale).toBytes();
    write(
      output,
      Buffer.concat([Buffer.alloc(Math.max(0, type.size - bytes.length), value.unscaled < 0n ? 0xff : 0), bytes]),
    );
  };
}

/** The fields of the `Anything` record. Only the field for the value's type is non-null. */
const ANYTHING_FIELDS = ['boolean', 'bytes', 'double', 'float', 'int', 'long', 'string', 'array', 'map'];

function anythingField(value: unknown): string | undefined {
  if (value === null || value === undefined) return undefined;
  if (Number.isSafeInteger(value) || (typeof value === 'bigint' && BigInt.asIntN(64, value) === value)) return 'long';
  if (typeof value === 'number' || value instanceof WholeFloat) return 'double';
  if (typeof value === 'boolean' || typeof value === 'string') return typeof value;
  if (value instanceof Uint8Array) return 'bytes';
  if (Array.isArray(value)) return 'array';
  if (value instanceof Map || isFields(value)) return 'map';
  throw new DataError(`A value of the type ${kindOf(value)} does not have corresponding schema type.`);
}

function writeAnything(output: AvroOutput, value: unknown, depth: number): void {
  if (depth >= MAX_DEPTH) throw new DataError(`The value is nested more than ${MAX_DEPTH} levels deep`);
  const chosen = anythingField(value);
  for (const name of ANYTHING_FIELDS) {
    output.long(name === chosen ? 1 : 0);
    if (name !== chosen) continue;
    if (name === 'array' || name === 'map') {
      const items = Array.isArray(value)
        ? value
        : [...(value instanceof Map ? value : Object.entries(value as Fields))];
      writeBlock(output, items.length, name === 'map' ? items.flat() : items, (_, part) =>
        writeAnything(output, part, depth + 1),
      );
    } else PRIMITIVES[name]!(output, (value instanceof WholeFloat ? value.value : value) as never);
  }
}
