import type { DescFile, DescMessage, Message, MessageInitShape, MessageShape } from '@bufbuild/protobuf';
import type { Deserializer, Serde, Serializer } from '@skarab/client';
import { ProtobufSchema, protobufRuntime, type SchemaReference } from '@skarab/schemas';
import { changedPart, hasChangedFields } from './core/protobuf-resolution.ts';
import { checkDecodedSize } from './core/protobuf-size.ts';
import { invalidPart } from './core/protobuf-value.ts';
import type { RegisteredSchema, SchemaDefinition } from './registry/schema-registry.ts';
import { definitionOf, ofType, type PayloadReader, type SchemaFormat } from './schema-format.ts';
import { SchemaSerde, type SerdeOptions } from './schema-serde.ts';

/** The options of `protobuf` for a message whose code protoc-gen-es has generated. */
export interface MessageOptions<Desc extends DescMessage> extends SerdeOptions {
  /**
   * The message descriptor, such as `OrderSchema`. The serde registers the message's .proto file and all files that it
   * imports.
   */
  readonly message: Desc;
}

/** The options of `protobuf` for a schema that is given as text, or taken from the registry. */
export interface ProtoOptions extends SerdeOptions {
  /** The text of a .proto file. By default, each record is read with its own schema. */
  readonly schema?: string | undefined;
  /** Files in the registry that the schema imports, by their path. */
  readonly references?: readonly SchemaReference[] | undefined;
  /**
   * The full name of the message type. By default, records are written as the schema's first message, and read as the
   * message type given by their message indexes.
   */
  readonly message?: string | undefined;
}

/** A serde whose input and output types differ: plain objects can be written, but complete messages are read. */
export interface ProtobufSerde<In, Out> extends Serializer<In>, Deserializer<Out>, Pick<Serde<Out>, 'prepareTopic'> {}

/**
 * Returns a serde for Protobuf messages of @bufbuild/protobuf, in the wire format of Confluent's serializers. It writes
 * plain objects too.
 *
 * @example
 * const producer = kafka.producer({ value: protobuf({ registry, message: OrderSchema }) });
 */
export function protobuf<Desc extends DescMessage>(
  options: MessageOptions<Desc>,
): ProtobufSerde<MessageInitShape<Desc>, MessageShape<Desc>>;
/** Returns a serde for Protobuf without generated code. The type `T` is not checked against the schema. */
export function protobuf<T = Fields>(options: ProtoOptions): ProtobufSerde<T, T>;
export function protobuf(options: MessageOptions<DescMessage> | ProtoOptions): ProtobufSerde<Fields, Message> {
  const format =
    typeof options.message === 'object' ? generated(options, options.message) : fromText(options as ProtoOptions);
  return new SchemaSerde(options, format, { hasIndexes: true });
}

type Fields = Readonly<Record<string, unknown>>;
type MessageFormat = SchemaFormat<Fields, Message>;

function generated(options: SerdeOptions, message: DescMessage): MessageFormat {
  const read = readerOf(message);
  const position = indexesOf(message).join();

  return {
    name: message.typeName,
    hasGeneratedCode: true,
    definition: async (contextPrefix) => ({
      schemaType: 'PROTOBUF',
      schema: ProtobufSchema.textOf(message.file),
      references: await registerImports(options, contextPrefix, message.file),
    }),
    writer: (schema) => writerOf(message, ofType('PROTOBUF', schema).messageIndexes(message.typeName)),
    // A record with other message indexes may be a different message, so its schema must be loaded to check.
    readerWithoutSchema: (indexes) =>
      (indexes.length === 1 ? String(indexes[0]) : indexes.join()) === position ? read : undefined,
    reader(written, _own, indexes) {
      checkMessage(ofType('PROTOBUF', written), indexes, message.typeName);
      return read;
    },
  };
}

/**
 * Returns the message indexes that locate a message in its file, with one index for each nesting level, outermost
 * first.
 */
function indexesOf(message: DescMessage): number[] {
  const { parent, file } = message;
  return parent === undefined
    ? [file.messages.indexOf(message)]
    : [...indexesOf(parent), parent.nestedMessages.indexOf(message)];
}

/**
 * Checks a record that was written as a different message than `wanted`.
 *
 * - If the writer's schema also has a message `wanted`, the record is refused.
 * - Otherwise, the record is accepted, because the message may have been renamed.
 *
 * @throws TypeError
 */
function checkMessage(written: ProtobufSchema, indexes: readonly number[], wanted: string): void {
  const name = written.messageName(indexes);
  if (name !== wanted && written.findMessage(wanted) !== undefined)
    throw new TypeError(`the record is a ${name}, not a ${wanted}`);
}

function fromText({ schema, references, message }: ProtoOptions): MessageFormat {
  const definition = definitionOf('PROTOBUF', schema, references);

  return {
    name: message,
    definition: async () => definition,
    writer(parsed) {
      const own = ofType('PROTOBUF', parsed);
      const name = message ?? own.name ?? '';
      return writerOf(own.message(name), own.messageIndexes(name));
    },
    reader(written, own, indexes) {
      const writer = ofType('PROTOBUF', written);
      const source = ofType('PROTOBUF', own ?? written);
      const old = writer.message(writer.messageName(indexes));
      const same = source.findMessage(old.typeName);
      if (same !== undefined && (own === undefined || message === undefined)) return resolvingReader(old, same);
      const name = message ?? source.name ?? '';
      checkMessage(writer, indexes, name);
      return resolvingReader(old, source.message(name));
    },
  };
}

function writerOf(message: DescMessage, indexes: readonly number[]) {
  const { create, toBinary } = protobufRuntime();
  return {
    indexes,
    write(value: Fields, prefix: Uint8Array) {
      const invalid = invalidPart(message, value);
      if (invalid !== undefined) throw new TypeError(`the value${invalid}`);
      return Buffer.concat([prefix, toBinary(message, create(message, value))]);
    },
  };
}

/**
 * Returns a reader for the application's message type, `own`. If a field has a different type in `written`, the reader
 * decodes each record with both schemas, and fails if a value differs.
 */
function resolvingReader(written: DescMessage, own: DescMessage): PayloadReader<Message> {
  const read = readerOf(own);
  if (!hasChangedFields(written, own)) return read;
  const readWritten = readerOf(written);
  return (bytes, at) => {
    const found = read(bytes, at);
    const changed = changedPart(written, own, readWritten(bytes, at), found);
    if (changed !== undefined)
      throw new TypeError(`the value of ${changed} does not fit the type that the field has in ${own.typeName}`);
    return found;
  };
}

const LARGE_SIZE = 1 << 20;

/**
 * Returns a reader that copies the payload if necessary. Decoded bytes fields and unknown fields are views into the
 * payload, so without a copy they would keep the whole fetch response in memory.
 */
function readerOf(message: DescMessage): PayloadReader<Message> {
  const { fromBinary, ScalarType } = protobufRuntime();
  const readCopy: PayloadReader<Message> = (bytes, at) => {
    checkDecodedSize(message, bytes.subarray(at));
    return fromBinary(message, copyOf(bytes, at));
  };
  if (message.fields.some((field) => field.message !== undefined || field.scalar === ScalarType.BYTES)) return readCopy;
  return (bytes, at) => {
    // In a message without nested messages, only a large payload can exceed the limit on the decoded size, so small
    // payloads need no check.
    if (bytes.length > LARGE_SIZE) return readCopy(bytes, at);
    const found = fromBinary(message, new Uint8Array(bytes.buffer, bytes.byteOffset + at, bytes.length - at));
    return found.$unknown === undefined ? found : readCopy(bytes, at);
  };
}

/** Copies the payload. Small copies come from a shared pool, which is faster than an `ArrayBuffer` for each. */
function copyOf(bytes: Uint8Array, at: number): Uint8Array {
  const { buffer, byteOffset, length } = Buffer.allocUnsafe(bytes.length - at);
  const copy = new Uint8Array(buffer, byteOffset, length);
  copy.set(new Uint8Array(bytes.buffer, bytes.byteOffset + at, length));
  return copy;
}

/** Registers the files that a file imports, each under its path, and returns references to them. */
async function registerImports(
  options: SerdeOptions,
  contextPrefix: string,
  file: DescFile,
): Promise<SchemaReference[]> {
  const { registry, autoRegister = true, normalize = false } = options;
  const references: SchemaReference[] = [];

  for (const dependency of file.dependencies) {
    const name = dependency.proto.name;
    if (ProtobufSchema.isCommon(name)) continue;

    const definition: SchemaDefinition = {
      schemaType: 'PROTOBUF',
      schema: ProtobufSchema.textOf(dependency),
      references: await registerImports(options, contextPrefix, dependency),
    };
    let registered: RegisteredSchema | undefined;
    if (autoRegister) registered = await registry.register(contextPrefix + name, definition, { normalize });

    // Older registries return only the ID when a schema is registered.
    if (registered?.version === undefined)
      registered = await registry.lookUp(contextPrefix + name, definition, { normalize });
    references.push({ name, subject: name, version: registered.version! });
  }

  return references;
}
