import { Buffer } from 'node:buffer';
import type { DescFile, DescMessage, Registry } from '@bufbuild/protobuf';
import type { DescriptorProto, FileDescriptorProto } from '@bufbuild/protobuf/wkt';
import { finishNow, type Steps } from '@skarab/base';
import { type NamedSchema, type ParsedSchema, SchemaError } from '../schema.ts';
import { COMMON_PATHS, commonImport } from './common-imports.ts';
import { withoutJsonNames } from './json-names.ts';
import { checkDeclarations } from './proto-checks.ts';
import { ProtoLayout } from './proto-layout.ts';
import { checkLimits } from './proto-limits.ts';
import { type LinkedProto, linkInSteps } from './proto-linker.ts';
import { parseProto } from './proto-parser.ts';
import { formatNormalized, formatProto, type ProtoTextOptions } from './proto-text.ts';
import { protobufRuntime } from './runtime.ts';

/**
 * Matches a descriptor serialized in base64. A .proto text never matches, because every declaration contains
 * punctuation that base64 lacks.
 */
const BASE64 = /^[A-Za-z\d+/=\s]+$/;

/**
 * A parsed .proto file. The source is either its text or a serialized FileDescriptorProto in base64, which is what most
 * clients register.
 */
export class ProtobufSchema implements ParsedSchema {
  readonly type = 'PROTOBUF';
  /** The descriptor as it was given. The names in it are not resolved. */
  readonly file: FileDescriptorProto;
  /** The details of the original text, or undefined if the schema was serialized. */
  readonly #layout: ProtoLayout | undefined;
  readonly #references: readonly NamedSchema[];
  #linked: LinkedProto | SchemaError | undefined;

  /**
   * Each of `references` must come after the schemas that it uses. `name` is the path of the file.
   *
   * @throws SchemaError
   */
  constructor(text: string, references: readonly NamedSchema[] = [], name = 'schema.proto') {
    this.#layout = BASE64.test(text) ? undefined : new ProtoLayout();
    this.file = this.#layout === undefined ? decodeDescriptor(text, name) : parseProto(name, text, this.#layout);
    checkLimits(this.file);
    this.#references = references;
  }

  /**
   * Returns the schema text to register for a file descriptor from generated code. The text is the descriptor in
   * base64, as protoc writes it.
   */
  static textOf({ proto }: DescFile): string {
    return serialize(withoutJsonNames(proto));
  }

  /** Returns whether every schema can import this path without a reference. */
  static isCommon(path: string): boolean {
    return commonImport(path) !== undefined;
  }

  get name(): string | undefined {
    return this.file.messageType[0] && this.messageName([0]);
  }

  /** True if the schema was given as a descriptor in base64. */
  get isSerialized(): boolean {
    return this.#layout === undefined;
  }

  /**
   * Links the schema in advance and in steps, so that later method calls do not block the event loop for long. If
   * linking fails, the SchemaError is thrown by those later calls.
   */
  *prepare(): Steps<void> {
    try {
      this.#linked ??= yield* this.#linkWithReferences();
    } catch (error) {
      if (!(error instanceof SchemaError)) throw error;
      this.#linked = error;
    }
  }

  /**
   * @throws SchemaError if the schema was given in serialized form and an import is missing. The import may be needed
   * to decode its options.
   */
  canonicalText(): string {
    return formatProto(this.file, this.#style());
  }

  /** @throws SchemaError if a type is missing. */
  normalizedText(): string {
    return finishNow(this.normalizeInSteps());
  }

  /** Like `normalizedText`, in steps. */
  *normalizeInSteps(): Steps<string> {
    yield* this.prepare();
    return yield* formatNormalized(this.#link());
  }

  /**
   * @throws SchemaError if a type is missing.
   * @throws SchemaError if something is declared twice.
   * @throws SchemaError if a proto3 field is `required`.
   */
  validate(): void {
    checkDeclarations(this.#link().file);
  }

  /**
   * The types of the file and of its imports.
   *
   * @throws SchemaError if a type is missing.
   */
  get types(): Registry {
    return this.#link().registry;
  }

  /**
   * Returns the canonical text without custom options and declarations of extensions.
   *
   * @throws the same errors as `canonicalText`.
   */
  textWithoutExtensions(): string {
    return formatProto(this.file, { ...this.#style(), withoutExtensions: true });
  }

  /**
   * The FileDescriptorProto that protoc would create, in base64.
   *
   * @throws SchemaError if a type is missing.
   */
  serializedText(): string {
    return serialize(this.#link().usable);
  }

  /**
   * Returns the full name of the message with these message indexes, outermost first.
   *
   * @throws SchemaError if there is no such message.
   */
  messageName(indexes: readonly number[]): string {
    const names: string[] = this.file.package === '' ? [] : [this.file.package];
    let messages: readonly DescriptorProto[] = this.file.messageType;
    for (const index of indexes) {
      const message = messages[index];
      if (message === undefined) throw new SchemaError(`The schema has no message at ${indexes.join('.')}`);
      names.push(message.name);
      messages = message.nestedType;
    }
    return names.join('.');
  }

  /**
   * Returns the message indexes of the message with this full name, outermost first.
   *
   * @throws SchemaError if there is no such message.
   */
  messageIndexes(name: string): number[] {
    const search = (messages: readonly DescriptorProto[], scope: string): number[] | undefined => {
      for (const [index, message] of messages.entries()) {
        const fullName = scope + message.name;
        if (fullName === name) return [index];
        const inner = name.startsWith(`${fullName}.`) ? search(message.nestedType, `${fullName}.`) : undefined;
        if (inner !== undefined) return [index, ...inner];
      }
      return undefined;
    };
    const indexes = search(this.file.messageType, this.file.package === '' ? '' : `${this.file.package}.`);
    if (indexes === undefined) throw new SchemaError(`The schema has no message ${name}`);
    return indexes;
  }

  /**
   * Returns the message with this full name.
   *
   * @throws SchemaError if there is no such message, or if the imports are incomplete.
   */
  message(name: string): DescMessage {
    const message = this.findMessage(name);
    if (message === undefined) throw new SchemaError(`The schema has no message ${name}`);
    return message;
  }

  /**
   * Returns the message with this full name in this file or an import, if there is one.
   *
   * @throws SchemaError if the imports are incomplete.
   */
  findMessage(name: string): DescMessage | undefined {
    return this.#link().registry.getMessage(name);
  }

  #style(): ProtoTextOptions {
    return this.#layout === undefined ? { registry: this.#link().registry } : { layout: this.#layout };
  }

  #link(): LinkedProto {
    this.#linked ??= finishNow(this.#linkWithReferences());
    if (this.#linked instanceof SchemaError) throw this.#linked;
    return this.#linked;
  }

  *#linkWithReferences(): Steps<LinkedProto> {
    const files = new Map<string, DescFile>();
    const imports = (path: string): DescFile | undefined => commonImport(path) ?? files.get(path);
    const available = (): string[] => [...COMMON_PATHS, ...files.keys()];
    for (const { name, text } of this.#references) {
      if (commonImport(name) !== undefined) continue;
      const { file } = new ProtobufSchema(text, [], name);
      yield;
      files.set(name, (yield* linkInSteps(file, imports, available)).registry.getFile(name)!);
      yield;
    }
    return yield* linkInSteps(this.file, imports, available);
  }
}

function serialize(file: FileDescriptorProto): string {
  const { toBinary, FileDescriptorProtoSchema } = protobufRuntime();
  return Buffer.from(toBinary(FileDescriptorProtoSchema, file)).toString('base64');
}

function decodeDescriptor(text: string, name: string): FileDescriptorProto {
  const { fromBinary, FileDescriptorProtoSchema } = protobufRuntime();
  try {
    const file = fromBinary(FileDescriptorProtoSchema, Buffer.from(text, 'base64'));
    file.name = name;
    return file;
  } catch (error) {
    throw new SchemaError('The schema is neither the text of a .proto file nor a FileDescriptorProto', {
      cause: error,
    });
  }
}
