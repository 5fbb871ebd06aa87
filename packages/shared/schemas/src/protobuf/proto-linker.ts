/**
 * Resolves the names in a parsed .proto file: the types of fields and methods, and options. The result is the
 * descriptor that protoc returns.
 *
 * The linker also accepts files that Confluent's registry stores and protoc refuses, as long as they can be used to
 * read records. Unknown or invalid options stay uninterpreted, a missing import is dropped, and a type may come from a
 * file that is available but not imported.
 */

import type { DescFile, DescMessage, FileRegistry } from '@bufbuild/protobuf';
import type {
  DescriptorProto,
  EnumDescriptorProto,
  FieldDescriptorProto,
  FileDescriptorProto,
  UninterpretedOption,
} from '@bufbuild/protobuf/wkt';
import { finishNow, messageOf, type Steps } from '@skarab/base';
import { SchemaError } from '../schema.ts';
import { deepCopy, shallowCopy } from './descriptor-copy.ts';
import { withJsonNames } from './json-names.ts';
import type { Options } from './option-texts.ts';
import { assign, formatOptionValue, type OptionMessage, type OptionValue, parseOptionValue } from './option-value.ts';
import { optionValueText } from './proto-options.ts';
import { protobufRuntime, type Runtime } from './runtime.ts';

type SymbolKind = 'message' | 'enum' | 'extension';

/**
 * The maximum number of options on one declaration. The limit is needed because setting an option takes longer the more
 * options are already set.
 */
const MAX_OPTIONS = 200;
export const OPTIONS_PER_TURN = 1000;

/** Returns the linked file that an import statement names, or undefined if it is missing. */
export type Imports = (path: string) => DescFile | undefined;

export interface LinkedProto {
  readonly file: FileDescriptorProto;
  /**
   * `file` with corrected imports: missing files are dropped, and files whose types are used without an import are
   * added.
   */
  readonly usable: FileDescriptorProto;
  /** The types of the file and of its imports. */
  readonly registry: FileRegistry;
  /** The options of each declaration that has any. */
  readonly options: readonly Options[];
}

/** @throws SchemaError */
export function linkProto(parsed: FileDescriptorProto, imports: Imports): LinkedProto {
  return finishNow(linkInSteps(parsed, imports));
}

/**
 * Like `linkProto`, but yields between its phases. `available` returns the paths of further files, which are searched
 * for types that are not in any imported file.
 */
export function* linkInSteps(
  parsed: FileDescriptorProto,
  imports: Imports,
  available: () => readonly string[] = () => [],
): Steps<LinkedProto> {
  const file = deepCopy(parsed);
  yield;
  const linker = new ProtoLinker(file, imports, available);
  linker.resolveTypes();
  const options = yield* linker.interpretOptions();
  const usable = linker.usableFile();
  const named = withJsonNames(usable);
  yield;
  return { file, usable, options, registry: asSchemaError(() => protobufRuntime().createFileRegistry(named, imports)) };
}

function asSchemaError(create: () => FileRegistry): FileRegistry {
  try {
    return create();
  } catch (error) {
    throw new SchemaError(`Invalid schema: ${messageOf(error)}`, { cause: error });
  }
}

class ProtoLinker {
  readonly #runtime: Runtime = protobufRuntime();
  readonly #file: FileDescriptorProto;
  readonly #imports: Imports;
  readonly #available: () => readonly string[];
  /** Paths of files whose types are used without an import. */
  readonly #implied = new Set<string>();
  /**
   * Maps the full name of each type in the available files to the path of its file. It is built when a type is first
   * missing.
   */
  #elsewhere: Map<string, string> | undefined;
  readonly #symbols = new Map<string, SymbolKind>();
  /** The options of each declaration that has any, with the scope in which their names are resolved. */
  readonly #declared: [options: Options, scope: string][] = [];
  /** The types of this file and of its imports. It is built when an option first needs it. */
  #registry: FileRegistry | undefined;

  constructor(file: FileDescriptorProto, imports: Imports, available: () => readonly string[]) {
    this.#file = file;
    this.#imports = imports;
    this.#available = available;
    const seen = new Set<string>();
    for (const path of file.dependency) this.#addImport(path, seen);
    addSymbols(this.#symbols, file);
  }

  #addImport(path: string, seen: Set<string>): void {
    const file = seen.has(path) ? undefined : this.#imports(path)?.proto;
    if (file === undefined) return;
    seen.add(path);
    addSymbols(this.#symbols, file);
    for (const index of file.publicDependency) this.#addImport(file.dependency[index]!, seen);
  }

  /** Returns the file without its missing imports, and with the files in `#implied` as additional imports. */
  usableFile(): FileDescriptorProto {
    const { dependency, publicDependency, weakDependency } = this.#file;
    const present = dependency.filter((path) => this.#imports(path) !== undefined);
    if (present.length === dependency.length && this.#implied.size === 0) return this.#file;
    const moved = (indexes: readonly number[]): number[] =>
      indexes.map((index) => present.indexOf(dependency[index]!)).filter((index) => index >= 0);
    return Object.assign(shallowCopy(this.#file), {
      dependency: [...present, ...this.#implied],
      publicDependency: moved(publicDependency),
      weakDependency: moved(weakDependency),
    });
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

  /**
   * Resolves the name of a message or enum to its full name with a leading dot.
   *
   * @throws SchemaError if the type is not defined.
   */
  #resolve(name: string, scope: string): { typeName: string; kind: SymbolKind } {
    const found = this.#lookUp(name, scope) ?? this.#lookUpElsewhere(name, scope);
    if (found !== undefined && found.kind !== 'extension') return found;
    const missing = this.#file.dependency.find((path) => this.#imports(path) === undefined);
    const advice = missing === undefined ? '' : `; ${this.#file.name} imports "${missing}", which is missing`;
    throw new SchemaError(`"${name}" is not defined${advice}`);
  }

  #lookUp(name: string, scope: string): { typeName: string; kind: SymbolKind } | undefined {
    const fullName = findName(this.#symbols, name, scope);
    return fullName === undefined ? undefined : { typeName: `.${fullName}`, kind: this.#symbols.get(fullName)! };
  }

  #lookUpElsewhere(name: string, scope: string): { typeName: string; kind: SymbolKind } | undefined {
    this.#elsewhere ??= new Map(
      this.#available().flatMap((path) => {
        const symbols = new Map<string, SymbolKind>();
        addSymbols(symbols, this.#imports(path)!.proto);
        return [...symbols.keys()].map((fullName) => [fullName, path] as const);
      }),
    );
    const path = this.#elsewhere.get(findName(this.#elsewhere, name, scope) ?? '');
    if (path === undefined) return undefined;
    this.#implied.add(path);
    addSymbols(this.#symbols, this.#imports(path)!.proto);
    return this.#lookUp(name, scope);
  }

  /** Interprets the options of all declarations, and returns them. */
  *interpretOptions(): Steps<Options[]> {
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
    // Skip the options of a map entry message if they contain only `map_entry`, because that option never appears in
    // the text.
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
    const written: [name: string, option: UninterpretedOption][] = [];
    for (const option of options.uninterpretedOption.splice(0)) {
      const path = option.name.map(({ namePart, isExtension }) => {
        if (!isExtension) return namePart;
        const found = this.#lookUp(namePart, scope);
        return found?.kind === 'extension' ? `[${found.typeName.slice(1)}]` : undefined;
      });
      if (path.every((name) => name !== undefined)) {
        assign(values, path, parseOptionValue(optionValueText(option)));
        written.push([path[0]!, option]);
      } else options.uninterpretedOption.push(option);
    }
    if (values.size > MAX_OPTIONS) throw new SchemaError(`A declaration has more than ${MAX_OPTIONS} options`);

    // Set each option only once, with all its values: setting an extension decodes and encodes everything that it
    // already holds.
    const failed = new Set<string>();
    for (const [name, value] of values)
      if (!this.#set(options, name, value) && !this.#set(options, name, withoutQuotes(value))) failed.add(name);
    for (const [name, option] of written) if (failed.has(name)) options.uninterpretedOption.push(option);
  }

  /**
   * Sets an option by way of Protobuf's text format. Returns false if the option is unknown or the value does not fit
   * it.
   */
  #set(options: Options, name: string, value: OptionValue): boolean {
    const { createFileRegistry, mergeFromText } = this.#runtime;
    const text = `${name}: ${formatOptionValue(value)}`;
    // Build the registry only if the option refers to an extension. Extension names are in brackets, either in the
    // option's path or in its value.
    if (text.includes('['))
      this.#registry ??= asSchemaError(() => createFileRegistry(withJsonNames(this.usableFile()), this.#imports));
    try {
      mergeFromText(this.#schemaOf(options), options, text, { registry: this.#registry });
      return true;
    } catch {
      return false;
    }
  }

  #schemaOf({ $typeName }: Options): DescMessage {
    return this.#runtime.file_google_protobuf_descriptor.messages.find(({ typeName }) => typeName === $typeName)!;
  }
}

/** Confluent's registry accepts a quoted scalar, such as `"true"` for `true`. */
function withoutQuotes(value: OptionValue): OptionValue {
  return typeof value === 'string' ? value.replace(/^"([\w.+-]+)"$/, '$1') : value;
}

function addSymbols(symbols: Map<string, SymbolKind>, file: FileDescriptorProto): void {
  const add = (
    scope: string,
    { enumType, extension }: FileDescriptorProto | DescriptorProto,
    messages: readonly DescriptorProto[],
  ): void => {
    for (const { name } of enumType) symbols.set(within(scope, name), 'enum');
    for (const { name } of extension) symbols.set(within(scope, name), 'extension');
    for (const message of messages) {
      const fullName = within(scope, message.name);
      symbols.set(fullName, 'message');
      add(fullName, message, message.nestedType);
    }
  };
  add(file.package, file, file.messageType);
}

/** Looks up a name from the innermost scope outwards. Returns its full name, or undefined if it is not found. */
function findName(known: ReadonlyMap<string, unknown>, name: string, scope: string): string | undefined {
  const relative = name.startsWith('.') ? name.slice(1) : name;
  for (let outer = name.startsWith('.') ? '' : scope; ; outer = outer.slice(0, Math.max(0, outer.lastIndexOf('.')))) {
    const fullName = within(outer, relative);
    if (known.has(fullName)) return fullName;
    if (outer === '') return undefined;
  }
}

/** Returns the full name of `name` in `scope`. */
export function within(scope: string, name: string): string {
  return scope === '' ? name : `${scope}.${name}`;
}
