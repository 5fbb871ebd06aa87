/**
 * Maps a Protobuf message type to a Connect schema, as Confluent's converter does, and builds a function that reads
 * messages of that type. Source: io.confluent.connect.protobuf.ProtobufData.
 */
import { Buffer } from 'node:buffer';
import { type DescEnum, type DescField, type DescMessage, getOption, type ScalarType } from '@bufbuild/protobuf';
import { BinaryReader, WireType } from '@bufbuild/protobuf/wire';
import { FeatureSet_FieldPresence as Presence } from '@bufbuild/protobuf/wkt';
import { addDecodedItems, addDecodedSize, decodedSizeOf } from '@skarab/base';
import { DataError, type Field, LogicalType, type PrimitiveType, type Schema, schemaOf } from '@skarab/connector';
import { ProtobufSchema } from '@skarab/schemas';
import { type Entry, inHashOrder } from '../../core/data/hash-order.ts';
import { type Fields, setField } from '../../core/data/values.ts';
import { PRECISION, SchemaExpansionGuard, withDetails } from '../connect-format.ts';
import type { ProtobufSettings } from '../registry-settings.ts';
import { ENUM, LOGICAL_MESSAGES, META_FILE, TAG, TYPE, UNION } from './protobuf-names.ts';
import {
  type EntryPart,
  entryPartsOf,
  isWrapper,
  logicalReader,
  scalarName,
  type ValueType,
  wireTypeOf,
} from './wire.ts';

/** A Protobuf message mapped to a Connect schema. `read` reads its fields up to the byte position `end`. */
interface MappedMessage {
  readonly schema: Schema;
  read(reader: BinaryReader, end: number): unknown;
}

/** A single value mapped to a Connect schema. `read` reads the bytes that follow the field's tag. */
interface MappedValue {
  readonly schema: Schema;
  read(reader: BinaryReader): unknown;
}

/**
 * The reader of one message field. A field can occur several times, so `read` receives its own previous result.
 * `finish` converts the last result of `read` to the field's value, and receives undefined if the field was absent.
 */
interface FieldReader {
  readonly number: number;
  readonly schema: Schema;
  read(reader: BinaryReader, wireType: WireType, earlier: unknown): unknown;
  finish(last: unknown): unknown;
}

const FIELD_META = new ProtobufSchema(`syntax = "proto3"; import "${META_FILE}";`).types.getExtension(
  'confluent.field_meta',
)!;
/** A buffer of zeros. Reading any scalar type from it gives that type's default value. */
const ZEROS = new Uint8Array(8);
const TYPES: Readonly<Record<string, PrimitiveType>> = {
  double: 'float64',
  float: 'float32',
  bool: 'boolean',
  string: 'string',
  bytes: 'bytes',
  int32: 'int32',
  sint32: 'int32',
  sfixed32: 'int32',
};
const TEMPORAL = [schemaOf.date(), schemaOf.time(), schemaOf.timestamp()];

type Params = Readonly<Record<string, string | undefined>>;

const paramsOf = (field: DescField): Params =>
  (getOption(field, FIELD_META) as { params?: Params } | undefined)?.params ?? {};

function scalarOf(scalar: ScalarType, params: Params): MappedValue {
  const name = scalarName(scalar);
  const type = TYPES[name] ?? 'int64';
  const narrow = params['connect.type'];
  if (type === 'int32' && (narrow === 'int8' || narrow === 'int16'))
    return { schema: { type: narrow }, read: (reader) => reader[name]() };
  const schema: Schema = /\d/.test(name) && name !== type ? { type, parameters: { [TYPE]: name } } : { type };
  if (type === 'int64') return { schema, read: (reader) => BigInt.asIntN(64, BigInt(reader[name]())) };
  return { schema, read: type === 'bytes' ? (reader) => Buffer.from(reader.bytes()) : (reader) => reader[name]() };
}

/** Reads the length of a nested message or of a packed list, and returns where it ends. */
function readEndPosition(reader: BinaryReader): number {
  const end = reader.uint32() + reader.pos;
  if (end > reader.len) throw new DataError('The record ends within a message');
  return end;
}

/** Returns a function that reads a message, and returns one value for each of `fieldReaders`. */
function messageReader(fieldReaders: readonly FieldReader[]): (reader: BinaryReader, end: number) => unknown[] {
  const indexes = new Map(fieldReaders.map(({ number }, index) => [number, index]));
  return (reader, end) => {
    const found = new Array<unknown>(fieldReaders.length);
    while (reader.pos < end) {
      const [number, wireType] = reader.tag();
      const index = indexes.get(number);
      if (index === undefined) reader.skip(wireType, number);
      else found[index] = fieldReaders[index]!.read(reader, wireType, found[index]);
    }
    if (reader.pos > end) throw new DataError('A field is longer than its message');
    return fieldReaders.map((fieldReader, index) => fieldReader.finish(found[index]));
  };
}

function expect(found: WireType, expected: WireType, number: number): void {
  if (found !== expected) throw new DataError(`The field ${number} has another type in the record than in its schema`);
}

/**
 * Maps one Protobuf message, and the types that it uses, to Connect schemas and readers.
 *
 * @throws DataError
 */
export class MessageMapper {
  readonly #settings: ProtobufSettings;
  readonly #guard = new SchemaExpansionGuard();

  constructor(settings: ProtobufSettings) {
    this.#settings = settings;
  }

  /** Maps the top-level message of a record. */
  root(message: DescMessage): MappedMessage {
    return isWrapper(message) && this.#settings['wrapper.for.raw.primitives']
      ? this.#unwrapped(message, {})
      : this.#struct(message);
  }

  #message(message: DescMessage, params: Params): MappedMessage {
    if (message.typeName === LOGICAL_MESSAGES.get(LogicalType.decimal)![0]) {
      const { scale, precision } = params;
      const schema = schemaOf.decimal(
        Number(scale ?? 0),
        precision === undefined ? {} : { parameters: { [PRECISION]: precision } },
      );
      return { schema, read: logicalReader(schema, scale !== undefined) };
    }
    const schema = TEMPORAL.find(({ name }) => LOGICAL_MESSAGES.get(name)![0] === message.typeName);
    if (schema !== undefined) return { schema, read: logicalReader(schema, false) };
    return isWrapper(message) && this.#settings['wrapper.for.nullables']
      ? this.#unwrapped(message, params)
      : this.#struct(message);
  }

  #unwrapped(message: DescMessage, params: Params): MappedMessage {
    const value = scalarOf(message.fields[0]!.scalar!, params);
    const read = messageReader([single({ number: 1, scalar: message.fields[0]!.scalar }, value, false)]);
    return { schema: value.schema, read: (reader, end) => read(reader, end)[0] };
  }

  #struct(message: DescMessage): MappedMessage {
    const fieldReaders = this.#guard.within(message, () =>
      message.fields.map((field) => this.#guard.within(field, () => this.#fieldReader(field))),
    );

    const columnOf = (field: DescField): Column => {
      const index = message.fields.indexOf(field);
      return { name: field.name, schema: fieldReaders[index]!.schema, pick: (values) => values[index] };
    };

    const unions = message.oneofs.flatMap((oneof, index): Column[] => {
      const members = oneof.fields.map(columnOf);
      if (this.#settings['flatten.unions']) return members;
      const name = this.#settings['generate.index.for.unions'] ? `${oneof.name}_${index}` : oneof.name;
      const schema = structOf(
        members,
        UNION + this.#nameOf({ name: oneof.name, typeName: `${message.typeName}.${oneof.name}` }),
      );
      const pick = (values: unknown[]): unknown =>
        members.some((member) => member.pick(values) !== null) ? structValue(members, values) : null;
      return [{ name, schema: { ...schema, optional: true }, pick }];
    });

    const columns = [...unions, ...message.fields.filter((field) => field.oneof === undefined).map(columnOf)];
    const read = messageReader(fieldReaders);
    const size = decodedSizeOf(message.fields);
    return {
      schema: structOf(columns, this.#nameOf(message)),
      read(reader, end) {
        addDecodedSize(size);
        return structValue(columns, read(reader, end));
      },
    };
  }

  #nameOf({ name, typeName }: Pick<DescEnum, 'name' | 'typeName'>): string {
    return this.#settings['enhanced.protobuf.schema.support'] ? typeName : name;
  }

  #fieldReader(part: EntryPart): FieldReader {
    const field = 'fieldKind' in part ? part : undefined;
    const isRepeated = field?.fieldKind === 'map' || field?.fieldKind === 'list';
    const hasPresence = part.message !== undefined || (field !== undefined && field.presence !== Presence.IMPLICIT);
    const fieldReader = isRepeated
      ? this.#repeated(field)
      : single(part, this.#value(part, field ? paramsOf(field) : {}), hasPresence);
    // Treat every field as optional, unless one of these two settings says how nullable fields are marked.
    const knowsRequired = this.#settings['optional.for.nullables'] || this.#settings['wrapper.for.nullables'];
    const optional = !knowsRequired || isRepeated || hasPresence || part.enum !== undefined || undefined;
    return {
      ...fieldReader,
      schema: withDetails(fieldReader.schema, { optional, parameters: { [TAG]: String(part.number) } }),
    };
  }

  #repeated(field: DescField): FieldReader {
    const parts = entryPartsOf(field);
    if (parts === undefined) {
      const item = this.#value(field, paramsOf(field));
      return list(field.number, wireTypeOf(field), item, schemaOf.array({ ...item.schema, optional: true }));
    }

    const [keys, values] = parts.map((part) => this.#fieldReader(part)) as [FieldReader, FieldReader];
    const name =
      field.fieldKind === 'map'
        ? field.name
        : field
            .message!.name.replace(/Entry$/, '')
            .replace(/(?<!^)[A-Z]/g, '_$&')
            .toLowerCase();
    const schema = schemaOf.map(keys.schema, values.schema, { name });
    const read = messageReader([keys, values]);

    const entries = list(
      field.number,
      WireType.LengthDelimited,
      { schema, read: (reader) => read(reader, readEndPosition(reader)) },
      schema,
    );
    return { ...entries, finish: (last) => new Map(inHashOrder((last ?? []) as Entry<unknown>[])) };
  }

  #value({ scalar, enum: symbols, message }: ValueType, params: Params): MappedValue {
    if (scalar !== undefined) return scalarOf(scalar, params);
    if (symbols !== undefined) return this.#enum(symbols);
    const { schema, read } = this.#message(message!, params);
    return { schema, read: (reader) => read(reader, readEndPosition(reader)) };
  }

  #enum(symbols: DescEnum): MappedValue {
    const parameters = {
      [ENUM]: symbols.name,
      ...Object.fromEntries(symbols.values.map(({ name, number }) => [`${ENUM}.${name}`, String(number)])),
    };
    const details = { name: this.#nameOf(symbols), parameters };
    if (this.#settings['int.for.enums']) return { schema: schemaOf.int32(details), read: (reader) => reader.int32() };
    return {
      schema: schemaOf.string(details),
      read(reader) {
        const number = reader.int32();
        const name = symbols.value[number]?.name ?? `UNKNOWN_ENUM_VALUE_${symbols.name}_${number}`;
        addDecodedSize(name.length);
        return name;
      },
    };
  }
}

/** A field of the Connect struct. `pick` selects this field's value from the decoded values of the Protobuf message. */
interface Column extends Field {
  pick(values: unknown[]): unknown;
}

const structOf = (columns: readonly Column[], name: string): Schema =>
  schemaOf.struct(
    columns.map((column) => ({ name: column.name, schema: column.schema })),
    { name },
  );

function structValue(columns: readonly Column[], values: unknown[]): Fields {
  const struct: Fields = {};
  for (const { name, pick } of columns) setField(struct, name, pick(values));
  return struct;
}

function single(part: EntryPart, value: MappedValue, hasPresence: boolean): FieldReader {
  const { number } = part;
  const expected = wireTypeOf(part);
  const absent = hasPresence ? null : value.read(new BinaryReader(ZEROS));
  return {
    number,
    schema: value.schema,
    read(reader, wireType) {
      expect(wireType, expected, number);
      return value.read(reader);
    },
    finish: (last) => last ?? absent,
  };
}

function list(number: number, expected: WireType, item: MappedValue, schema: Schema): FieldReader {
  return {
    number,
    schema,
    read(reader, wireType, earlier = []) {
      const items = earlier as unknown[];
      const add = (): void => {
        addDecodedItems(1);
        items.push(item.read(reader));
      };
      if (wireType === expected) add();
      else {
        expect(wireType, WireType.LengthDelimited, number);
        for (const end = readEndPosition(reader); reader.pos < end; ) add();
      }
      return items;
    },
    finish: (last) => last ?? [],
  };
}
