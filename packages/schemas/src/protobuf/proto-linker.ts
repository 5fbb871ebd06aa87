/**
 * Looks up the names in a parsed .proto file: types of fields and methods, and options. The result is what protoc returns.
 *
 * Custom options whose definition is not imported stay uninterpreted, because records can be read without them.
 */
import type { DescFile, DescMessage, FileRegistry, Message } from '@bufbuild/protobuf';
import type {
  DescriptorProto,
  EnumDescriptorProto,
  FieldDescriptorProto,
  FileDescriptorProto,
  UninterpretedOption,
} from '@bufbuild/protobuf/wkt';
import { finishNow, type Turns } from '@skarab/base';
import { SchemaError } from '../schema.ts';
import { deepCopy } from './descriptor-copy.ts';
import { withJsonNames } from './json-names.ts';
import { assign, formatOptionValue, type OptionMessage, type OptionValue, parseOptionValue } from './option-value.ts';
import { optionValueText } from './proto-options.ts';
import { protobufRuntime, type Runtime } from './runtime.ts';

type SymbolKind = 'message' | 'enum' | 'extension';
type Options = Message & { uninterpretedOption: UninterpretedOption[] };

/** Setting an option takes time for each other one of the declaration. */
const MAX_OPTIONS = 200;
export const OPTIONS_PER_TURN = 1000;

/** Returns the file that an import statement names, which is linked itself. */
export type Imports = (path: string) => DescFile | undefined;

export interface LinkedProto {
  readonly file: FileDescriptorProto;
  /** The types of the file and of those that it imports. */
  readonly registry: FileRegistry;
  /** Of each declaration that has some. */
  readonly options: readonly Options[];
}

/** Errors: SchemaError. */
export function linkProto(parsed: FileDescriptorProto, imports: Imports): LinkedProto {
  return finishNow(linkInTurns(parsed, imports));
}

/** Like `linkProto`. Yields between its phases. */
export function* linkInTurns(parsed: FileDescriptorProto, imports: Imports): Turns<LinkedProto> {
  const file = deepCopy(parsed);
  yield;
  const linker = new ProtoLinker(file, imports);
  linker.resolveTypes();
  const options = yield* linker.interpretOptions();
  const named = withJsonNames(file);
  yield;
  try {
    return { file, options, registry: protobufRuntime().createFileRegistry(named, imports) };
  } catch (error) {
    throw new SchemaError(`Invalid schema: ${(error as Error).message}`, { cause: error });
  }
}

class ProtoLinker {
  readonly #runtime: Runtime = protobufRuntime();
  readonly #file: FileDescriptorProto;
  readonly #imports: Imports;
  readonly #symbols = new Map<string, SymbolKind>();
  /** The options of each declaration that has some. */
  readonly #declared: [options: Options, scope: string][] = [];
  /** The types of this file and of those that it imports, if an option needs them. */
  #registry: FileRegistry | undefined;

  constructor(file: FileDescriptorProto, imports: Imports) {
    this.#file = file;
    this.#imports = imports;
    const seen = new Set<string>();
    for (const path of file.dependency) this.#addImport(path, seen);
    this.#addSymbols(file);
  }

  #addImport(path: string, seen: Set<string>): void {
    if (seen.has(path)) return;
    seen.add(path);
    const file = this.#imports(path)?.proto;
    if (file === undefined)
      throw new SchemaError(`${this.#file.name || 'The schema'} imports "${path}", which is missing`);
    this.#addSymbols(file);
    for (const index of file.publicDependency) this.#addImport(file.dependency[index]!, seen);
  }

  #addSymbols({ package: scope, messageType, enumType, extension }: FileDescriptorProto): void {
    for (const { name } of enumType) this.#symbols.set(within(scope, name), 'enum');
    for (const { name } of extension) this.#symbols.set(within(scope, name), 'extension');
    for (const message of messageType) this.#addMessage(message, scope);
  }

  #addMessage({ name, nestedType, enumType, extension }: DescriptorProto, scope: string): void {
    const fullName = within(scope, name);
    this.#symbols.set(fullName, 'message');
    for (const nested of nestedType) this.#addMessage(nested, fullName);
    for (const nested of enumType) this.#symbols.set(within(fullName, nested.name), 'enum');
    for (const nested of extension) this.#symbols.set(within(fullName, nested.name), 'extension');
  }

  resolveTypes(): void {
    const { package: scope, extension, messageType, service } = this.#file;
    for (const field of extension) this.#resolveField(field, scope);
    for (const message of messageType) this.#resolveMessage(message, scope);
    for (const { name, method } of service)
      for (const rpc of method) {
        rpc.inputType = this.#resolve(rpc.inputType, within(scope, name)).typeName;
        rpc.outputType = this.#resolve(rpc.outputType, within(scope, name)).typeName;
      }
  }

  #resolveMessage({ name, field, extension, nestedType }: DescriptorProto, scope: string): void {
    const fullName = within(scope, name);
    for (const member of [...field, ...extension]) this.#resolveField(member, fullName);
    for (const nested of nestedType) this.#resolveMessage(nested, fullName);
  }

  #resolveField(field: FieldDescriptorProto, scope: string): void {
    const { FieldDescriptorProto_Type: Type } = this.#runtime;
    if (field.extendee !== '') field.extendee = this.#resolve(field.extendee, scope).typeName;
    if (field.typeName === '') return;
    const { typeName, kind } = this.#resolve(field.typeName, scope);
    field.typeName = typeName;
    if (field.type !== Type.GROUP) field.type = kind === 'enum' ? Type.ENUM : Type.MESSAGE;
  }

  /** Searches the scopes from the inside out. Returns the full name with a dot in front. */
  #resolve(name: string, scope: string): { typeName: string; kind: SymbolKind } {
    const found = this.#lookUp(name, scope);
    if (found === undefined || found.kind === 'extension') throw new SchemaError(`"${name}" is not defined`);
    return found;
  }

  #lookUp(name: string, scope: string): { typeName: string; kind: SymbolKind } | undefined {
    const relative = name.startsWith('.') ? name.slice(1) : name;
    for (let outer = name.startsWith('.') ? '' : scope; ; outer = outer.slice(0, Math.max(0, outer.lastIndexOf('.')))) {
      const fullName = within(outer, relative);
      const kind = this.#symbols.get(fullName);
      if (kind !== undefined) return { typeName: `.${fullName}`, kind };
      if (outer === '') return undefined;
    }
  }

  /** Returns the options of all declarations. */
  *interpretOptions(): Turns<Options[]> {
    this.#collectOptions();
    let count = OPTIONS_PER_TURN;
    for (const [options, scope] of this.#declared) {
      if (count >= OPTIONS_PER_TURN) {
        count = 0;
        yield;
      }
      count += options.uninterpretedOption.length;
      this.#interpret(options, scope);
    }
    yield;
    return this.#declared.map(([options]) => options);
  }

  #collectOptions(): void {
    const file = this.#file;
    const scope = file.package;
    this.#collect(file.options, scope);
    for (const field of file.extension) this.#collect(field.options, scope);
    for (const type of file.enumType) this.#collectEnum(type, scope);
    for (const message of file.messageType) this.#collectMessage(message, scope);
    for (const { name, options, method } of file.service) {
      this.#collect(options, within(scope, name));
      for (const rpc of method) this.#collect(rpc.options, within(scope, name));
    }
  }

  #collectMessage(message: DescriptorProto, outer: string): void {
    const scope = within(outer, message.name);
    const { options, field, extension, oneofDecl, extensionRange, enumType, nestedType } = message;
    // That of a map is not written.
    if (!options?.mapEntry || options.uninterpretedOption.length > 0) this.#collect(options, scope);
    for (const part of [...field, ...extension, ...oneofDecl, ...extensionRange]) this.#collect(part.options, scope);
    for (const type of enumType) this.#collectEnum(type, scope);
    for (const nested of nestedType) this.#collectMessage(nested, scope);
  }

  #collectEnum({ name, options, value }: EnumDescriptorProto, outer: string): void {
    const scope = within(outer, name);
    this.#collect(options, scope);
    for (const symbol of value) this.#collect(symbol.options, scope);
  }

  #collect(options: Options | undefined, scope: string): void {
    if (options !== undefined) this.#declared.push([options, scope]);
  }

  #interpret(options: Options, scope: string): void {
    const values: OptionMessage = new Map();
    for (const option of options.uninterpretedOption.splice(0)) {
      const path = option.name.map(({ namePart, isExtension }) => {
        if (!isExtension) return namePart;
        const found = this.#lookUp(namePart, scope);
        return found?.kind === 'extension' ? `[${found.typeName.slice(1)}]` : undefined;
      });
      if (path.every((name) => name !== undefined)) assign(values, path, parseOptionValue(optionValueText(option)));
      else options.uninterpretedOption.push(option);
    }
    if (values.size > MAX_OPTIONS) throw new SchemaError(`A declaration has more than ${MAX_OPTIONS} options`);
    // Each is set once, because that decodes and encodes all that an extension has so far.
    for (const [name, value] of values) this.#set(options, name, value);
  }

  /** Sets an option by way of Protobuf's text format. */
  #set(options: Options, name: string, value: OptionValue): void {
    const { createFileRegistry, mergeFromText } = this.#runtime;
    const text = `${name}: ${formatOptionValue(value)}`;
    try {
      // Names of extensions are in brackets, in the path or in the value.
      if (text.includes('[')) this.#registry ??= createFileRegistry(withJsonNames(this.#file), this.#imports);
      mergeFromText(this.#schemaOf(options), options, text, { registry: this.#registry });
    } catch (error) {
      throw new SchemaError(`Invalid option ${name}: ${(error as Error).message}`, { cause: error });
    }
  }

  #schemaOf({ $typeName }: Options): DescMessage {
    return this.#runtime.file_google_protobuf_descriptor.messages.find(({ typeName }) => typeName === $typeName)!;
  }
}

/** Returns the full name. */
export function within(scope: string, name: string): string {
  return scope === '' ? name : `${scope}.${name}`;
}
