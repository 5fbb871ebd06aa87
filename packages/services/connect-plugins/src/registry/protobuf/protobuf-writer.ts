/**
 * Writes Connect values as Protobuf messages. The target message may come from the registry and order its fields
 * differently, so fields are matched by name.
 */
import { type DescEnum, type DescField, type DescMessage, ScalarType } from '@bufbuild/protobuf';
import { type BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { FeatureSet_FieldPresence as Presence } from '@bufbuild/protobuf/wkt';
import { DataError, type Logger, type MapSchema, type Schema, type StructSchema } from '@skarab/connector';
import { type Fields, fieldOf, inField, invalidType, typeCheckOf } from '../../core/data/values.ts';
import type { OnDefault } from '../../core/json/json-writer.ts';
import { defaultWarning } from '../../default-warning.ts';
import { KEEP_NULLS } from '../connect-format.ts';
import type { ProtobufSettings } from '../registry-settings.ts';
import { isUnion, LOGICAL_MESSAGES } from './protobuf-names.ts';
import { protoName } from './to-proto-file.ts';
import {
  type EntryPart,
  entryPartsOf,
  isWrapper,
  logicalWriter,
  scalarName,
  type ValueType,
  wireTypeOf,
} from './wire.ts';

type Write<Value = unknown> = (writer: BinaryWriter, value: Value) => void;

/** Maps each Connect type to a pattern for the Protobuf scalar types that can hold its values. */
const TARGETS: Readonly<Record<string, RegExp>> = {
  int8: /\d/,
  int16: /\d/,
  int32: /\d/,
  int64: /\d/,
  float32: /float|double/,
  float64: /double/,
  boolean: /bool/,
  string: /string/,
  bytes: /bytes/,
};

const isZero = (value: unknown): boolean =>
  Object.is(value, 0) ||
  value === 0n ||
  value === '' ||
  value === false ||
  (value instanceof Uint8Array && value.length === 0);

const mismatch = (schema: Schema, field: string): DataError =>
  new DataError(
    `A value of the type ${schema.name ?? schema.type} does not fit the type in the Protobuf schema${inField(field)}`,
  );

/**
 * Compiles Protobuf writer functions.
 *
 * @throws DataError, both when compiling and when writing.
 */
export class ProtobufWriterCompiler {
  readonly #settings: ProtobufSettings;
  readonly #onDefault: OnDefault;
  readonly #onZero: OnDefault;

  constructor(settings: ProtobufSettings, logger: Logger) {
    this.#settings = settings;
    this.#onDefault = defaultWarning(logger, KEEP_NULLS);
    this.#onZero = defaultWarning(
      logger,
      'Protobuf reads it as 0 or an empty string. To keep nulls, set optional.for.nullables=true.',
    );
  }

  /** Compiles the function that writes the fields of one Protobuf message. */
  message(schema: Schema, message: DescMessage, field = 'value'): Write<never> {
    if (LOGICAL_MESSAGES.get(schema.name)?.[0] === message.typeName) return logicalWriter(schema);
    if (schema.type === 'struct') return this.#struct(schema, message);
    if (isWrapper(message)) return this.#field(schema, message.fields[0]!, field);
    throw mismatch(schema, field);
  }

  #struct(schema: StructSchema, message: DescMessage): Write<Fields> {
    const writes = schema.fields.map(({ name, schema: part }) => {
      if (isUnion(part)) return { name, write: this.#checked(part, name, this.#struct(part, message), true) };
      const wanted = protoName(name, this.#settings);
      const target = message.fields.find((candidate) => candidate.name === wanted);
      if (target === undefined)
        throw new DataError(`The message ${message.typeName} lacks the field ${name} of the value`);
      return { name, write: this.#field(part, target, name) };
    });
    return (writer, struct) => {
      for (const { name, write } of writes) write(writer, fieldOf(struct, name));
    };
  }

  /**
   * Wraps a field writer with type checks and null handling; a null is simply omitted. `keepsNull` says whether a
   * reader can distinguish an omitted field from zero.
   */
  #checked(schema: Schema, field: string, write: Write<never>, keepsNull: boolean): Write {
    const fits = typeCheckOf(schema);
    const fallback =
      this.#settings['ignore.default.for.nullables'] && schema.optional ? null : (schema.defaultValue ?? null);
    return (writer, given) => {
      const value = given ?? fallback;
      if (value === null && !schema.optional)
        throw new DataError(`Found null value for non-optional schema${inField(field)}`);
      if (value === null) {
        if (!keepsNull) this.#onZero(field);
        return;
      }
      if (given === null && schema.optional) this.#onDefault(field);
      if (!fits(value)) throw invalidType(schema, value, field);
      write(writer, value as never);
    };
  }

  #field(schema: Schema, target: EntryPart, field: string): Write {
    const whole = 'fieldKind' in target ? target : undefined;
    if (whole?.fieldKind === 'map' || whole?.fieldKind === 'list') {
      const write = schema.type === 'map' ? this.#map(schema, whole, field) : this.#list(schema, whole, field);
      return this.#checked(schema, field, write, true);
    }
    const write = this.#value(schema, target, field);
    const wireType = wireTypeOf(target);
    const hasPresence = target.message !== undefined || (whole !== undefined && whole.presence !== Presence.IMPLICIT);
    const tagged: Write = (writer, value) => {
      if (hasPresence || !isZero(value)) write(writer.tag(target.number, wireType), value as never);
    };
    return this.#checked(schema, field, tagged, hasPresence);
  }

  #list(schema: Schema, target: DescField, field: string): Write<unknown[]> {
    if (schema.type !== 'array' || target.fieldKind !== 'list') throw mismatch(schema, field);
    const required = { ...schema.items, optional: false };
    const write = this.#checked(required, field, this.#value(required, target, field), true);
    const wireType = wireTypeOf(target);
    const rejectsNull = schema.items.optional === true && (schema.items.defaultValue ?? null) === null;

    return (writer, items) => {
      if (rejectsNull && items.includes(null))
        throw new DataError(
          `Protobuf has no null value within an array${inField(field)}. Use Avro or JSON, or drop the field.`,
        );
      if (!target.packed || items.length === 0) {
        for (const item of items) write(writer.tag(target.number, wireType), item);
        return;
      }
      writer.tag(target.number, WireType.LengthDelimited).fork();
      for (const item of items) write(writer, item);
      writer.join();
    };
  }

  #map(schema: MapSchema, target: DescField, field: string): Write<Map<unknown, unknown>> {
    const parts = entryPartsOf(target);
    if (parts === undefined) throw mismatch(schema, field);
    const writeKey = this.#field(schema.keys, parts[0], field);
    const writeValue = this.#field(schema.values, parts[1], field);
    return (writer, map) => {
      for (const [key, value] of map) {
        writeKey(writer.tag(target.number, WireType.LengthDelimited).fork(), key);
        writeValue(writer, value);
        writer.join();
      }
    };
  }

  /** Compiles the function that writes a single value. The caller writes the field's tag. */
  #value(schema: Schema, { scalar, enum: symbols, message }: ValueType, field: string): Write<never> {
    if (message !== undefined) {
      const write = this.message(schema, message, field);
      return (writer, value) => {
        write(writer.fork(), value);
        writer.join();
      };
    }
    if (symbols !== undefined) return enumWriter(schema, symbols, field);
    const name = scalarName(scalar!);
    if (!TARGETS[schema.type]?.test(name) || (schema.type === 'bytes' && LOGICAL_MESSAGES.has(schema.name)))
      throw mismatch(schema, field);
    if (scalar === ScalarType.UINT64 || scalar === ScalarType.FIXED64)
      return (writer, value: bigint) => writer[name](BigInt.asUintN(64, BigInt(value)));
    return name.endsWith('32')
      ? (writer, value) => writer[name](Number(value))
      : (writer, value) => writer[name](value);
  }
}

function enumWriter(schema: Schema, { values, typeName }: DescEnum, field: string): Write<string | number> {
  if (schema.type !== 'string' && schema.type !== 'int32') throw mismatch(schema, field);
  const numbers = new Map(values.map(({ name, number }) => [name, number]));
  return (writer, value) => {
    const number = typeof value === 'number' ? value : numbers.get(value);
    if (number === undefined) throw new DataError(`The value is not a symbol of the enum ${typeName}${inField(field)}`);
    writer.int32(number);
  };
}
