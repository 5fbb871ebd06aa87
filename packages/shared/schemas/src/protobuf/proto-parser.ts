/**
 * Parses the text of a .proto file into a descriptor, as protoc's parser does: the names of types and options stay
 * unresolved. The messages of map fields come after the declared nested messages, so that positions in `nestedType`
 * equal the message indexes in records.
 */
import type { DescMessage } from '@bufbuild/protobuf';
import type {
  DescriptorProto,
  EnumDescriptorProto,
  FieldDescriptorProto,
  FileDescriptorProto,
  MethodDescriptorProto,
  ServiceDescriptorProto,
  UninterpretedOption,
} from '@bufbuild/protobuf/wkt';
import { getOrInsert } from '@skarab/base';
import { SchemaError } from '../schema.ts';
import type { Options } from './option-texts.ts';
import { ProtoLayout, type Range } from './proto-layout.ts';
import { checkDepth } from './proto-limits.ts';
import { optionValueText, parseOption } from './proto-options.ts';
import { escapeBytes, ProtoTokens } from './proto-tokens.ts';
import { protobufRuntime, type Runtime } from './runtime.ts';
import { fieldTypeOf, MAP_KEYS } from './scalar-types.ts';

/**
 * The maximum total length of the options that are copied while parsing one file. An `extensions` statement copies its
 * options to each of its ranges.
 */
const MAX_COPIED_LENGTH = 100_000;
/** One more than the largest field number. */
const END_OF_FIELDS = 2 ** 29;
const MAX_ENUM_NUMBER = 2 ** 31 - 1;

/**
 * The place in which a field is declared. `extendee` is set within an `extend` block, and `oneofIndex` within a oneof.
 */
interface FieldScope {
  readonly fields: FieldDescriptorProto[];
  /** The list to which the parser adds the message type of each proto2 group. */
  readonly messages: DescriptorProto[];
  /**
   * The list to which the parser adds the entry message of each map field. It is undefined where map fields are not
   * allowed.
   */
  readonly mapEntries?: DescriptorProto[];
  readonly extendee?: string;
  readonly oneofIndex?: number;
}

/**
 * Parses a .proto text into a descriptor, and records the formatting details that the descriptor loses in `layout`.
 *
 * @throws SchemaError
 */
export function parseProto(name: string, text: string, layout = new ProtoLayout()): FileDescriptorProto {
  return new ProtoParser(text, layout).file(name);
}

class ProtoParser {
  readonly #runtime: Runtime = protobufRuntime();
  readonly #tokens: ProtoTokens;
  readonly #layout: ProtoLayout;
  #isProto3 = false;
  #depth = 0;
  #copiedLength = 0;

  constructor(text: string, layout: ProtoLayout) {
    this.#layout = layout;
    this.#tokens = new ProtoTokens(text);
  }

  file(name: string): FileDescriptorProto {
    const { create, FileDescriptorProtoSchema, FileOptionsSchema } = this.#runtime;
    const tokens = this.#tokens;
    const file = create(FileDescriptorProtoSchema, { name });
    this.#syntax(file);

    while (tokens.next !== '') {
      if (tokens.skip(';')) continue;
      if (tokens.skip('package')) {
        if (file.package !== '') throw new SchemaError('The file has two packages');
        file.package = this.#end(tokens.path());
      } else if (tokens.skip('import')) this.#import(file);
      else if (tokens.skip('option')) this.#option(file, FileOptionsSchema);
      else if (tokens.skip('message')) file.messageType.push(this.#message());
      else if (tokens.skip('enum')) file.enumType.push(this.#enum());
      else if (tokens.skip('service')) file.service.push(this.#service());
      else if (tokens.skip('extend')) this.#extend(file.extension, file.messageType);
      else tokens.fail('a declaration');
    }

    return file;
  }

  #syntax(file: FileDescriptorProto): void {
    const tokens = this.#tokens;
    const { Edition } = this.#runtime;

    if (tokens.skip('syntax')) {
      tokens.expect('=');
      const syntax = this.#end(tokens.string().toString());
      if (syntax !== 'proto2' && syntax !== 'proto3') throw new SchemaError(`Unknown syntax "${syntax}"`);
      this.#layout.hasSyntax = true;
      this.#isProto3 = syntax === 'proto3';
      // As in protoc, an empty syntax is proto2.
      if (this.#isProto3) file.syntax = syntax;
    } else if (tokens.skip('edition')) {
      tokens.expect('=');
      const year = this.#end(tokens.string().toString());
      const edition = Edition[`EDITION_${year}` as keyof typeof Edition];
      if (!/^\d+$/.test(year) || edition === undefined) throw new SchemaError(`Unknown edition "${year}"`);
      file.syntax = 'editions';
      file.edition = edition;
    }
  }

  /** Reads a block in braces, and calls `statement` for each statement that is not empty. */
  #block(statement: () => void): void {
    this.#tokens.expect('{');
    while (!this.#tokens.skip('}')) if (!this.#tokens.skip(';')) statement();
  }

  /** Reads the rest of an `option` statement into the options of `owner`, whose type is `schema`. */
  #option(owner: { options?: Options | undefined }, schema: DescMessage): void {
    owner.options ??= this.#runtime.create(schema) as Options;
    owner.options.uninterpretedOption.push(this.#end(parseOption(this.#tokens, this.#layout)));
  }

  #import(file: FileDescriptorProto): void {
    const position = file.dependency.length;
    if (this.#tokens.skip('public')) file.publicDependency.push(position);
    else if (this.#tokens.skip('weak')) file.weakDependency.push(position);
    file.dependency.push(this.#end(this.#tokens.string().toString()));
  }

  #message(name = this.#tokens.word()): DescriptorProto {
    const { create, DescriptorProtoSchema, MessageOptionsSchema } = this.#runtime;
    const tokens = this.#tokens;
    checkDepth(++this.#depth);
    const message = create(DescriptorProtoSchema, { name });
    const mapEntries: DescriptorProto[] = [];
    const scope = { fields: message.field, messages: message.nestedType, mapEntries };

    this.#block(() => {
      if (tokens.skip('message')) message.nestedType.push(this.#message());
      else if (tokens.skip('enum')) message.enumType.push(this.#enum());
      else if (tokens.skip('extend')) this.#extend(message.extension, message.nestedType);
      else if (tokens.skip('oneof')) this.#oneof(message, scope);
      else if (tokens.skip('extensions')) this.#extensionRanges(message);
      else if (tokens.skip('reserved')) this.#reserved(message, END_OF_FIELDS - 1, 1);
      else if (tokens.skip('option')) this.#option(message, MessageOptionsSchema);
      else this.#field(scope);
    });

    for (const entry of mapEntries) message.nestedType.push(entry);
    this.#addOptionalOneofs(message);
    this.#depth--;
    return message;
  }

  /** `optional` in proto3 is stored as a oneof with one field. */
  #addOptionalOneofs(message: DescriptorProto): void {
    if (!message.field.some(({ proto3Optional }) => proto3Optional)) return;
    const { create, OneofDescriptorProtoSchema } = this.#runtime;
    const names = new Set([...message.field, ...message.oneofDecl].map(({ name }) => name));
    const chosen = new Map<string, string>();
    for (const field of message.field) {
      if (!field.proto3Optional) continue;
      let name = chosen.get(field.name) ?? `_${field.name}`;
      while (names.has(name)) name = `X${name}`;
      chosen.set(field.name, name);
      field.oneofIndex = message.oneofDecl.length;
      message.oneofDecl.push(create(OneofDescriptorProtoSchema, { name }));
    }
  }

  #oneof(message: DescriptorProto, scope: FieldScope): void {
    const { create, OneofDescriptorProtoSchema, OneofOptionsSchema } = this.#runtime;
    const tokens = this.#tokens;
    const oneof = create(OneofDescriptorProtoSchema, { name: tokens.word() });
    const { fields, messages } = scope;
    const oneofIndex = message.oneofDecl.push(oneof) - 1;
    this.#block(() => {
      if (tokens.skip('option')) this.#option(oneof, OneofOptionsSchema);
      else this.#field({ fields, messages, oneofIndex });
    });
  }

  #extend(fields: FieldDescriptorProto[], messages: DescriptorProto[]): void {
    const extendee = this.#tokens.path();
    this.#block(() => this.#field({ fields, messages, extendee }));
  }

  #field(scope: FieldScope): void {
    const { create, FieldDescriptorProtoSchema, FieldDescriptorProto_Label: Label } = this.#runtime;
    const { FieldDescriptorProto_Type: Type } = this.#runtime;
    const { fields, messages, mapEntries, extendee, oneofIndex } = scope;
    const tokens = this.#tokens;
    const labels = { optional: Label.OPTIONAL, required: Label.REQUIRED, repeated: Label.REPEATED };
    const written = Object.hasOwn(labels, tokens.next) ? (tokens.take() as keyof typeof labels) : undefined;
    if (written !== undefined && oneofIndex !== undefined) tokens.fail('a field without label');

    const typeName = tokens.path();
    const field = create(FieldDescriptorProtoSchema, { label: labels[written ?? 'optional'] });
    if (extendee !== undefined) field.extendee = extendee;
    if (oneofIndex !== undefined) field.oneofIndex = oneofIndex;
    if (written === 'optional' && this.#isProto3 && extendee === undefined) field.proto3Optional = true;

    if (typeName === 'map' && mapEntries !== undefined && tokens.next === '<') {
      if (written !== undefined) tokens.fail('a map without label');
      this.#mapField(field, mapEntries);
    } else {
      const type = fieldTypeOf(typeName);
      if (type !== undefined && typeName !== 'group') field.type = type;
      else field.typeName = typeName;
      field.name = tokens.word();
    }

    tokens.expect('=');
    field.number = tokens.integer();
    if (field.number < 1 || field.number >= END_OF_FIELDS)
      throw new SchemaError(`Field ${field.name} has the invalid number ${field.number}`);

    this.#fieldOptions(field);
    if (typeName === 'group') {
      field.type = Type.GROUP;
      field.typeName = field.name;
      messages.push(this.#message(field.name));
      field.name = field.name.toLowerCase();
    } else tokens.expect(';');

    fields.push(field);
  }

  #mapField(field: FieldDescriptorProto, mapEntries: DescriptorProto[]): void {
    const {
      create,
      DescriptorProtoSchema,
      FieldDescriptorProto_Label: Label,
      FieldDescriptorProtoSchema,
    } = this.#runtime;
    const tokens = this.#tokens;
    tokens.expect('<');
    const keyName = tokens.word();
    if (!MAP_KEYS.has(keyName)) throw new SchemaError(`Invalid type of map keys: ${keyName}`);

    tokens.expect(',');
    const valueName = tokens.path();
    tokens.expect('>');
    field.name = tokens.word();
    field.label = Label.REPEATED;
    field.typeName = `${camelCase(`_${field.name}`)}Entry`;

    const entryField = (name: string, number: number, typeName: string): FieldDescriptorProto => {
      const type = fieldTypeOf(typeName);
      const typed = type === undefined ? { typeName } : { type };
      return create(FieldDescriptorProtoSchema, { name, number, label: Label.OPTIONAL, ...typed });
    };

    const entry = create(DescriptorProtoSchema, {
      name: field.typeName,
      field: [entryField('key', 1, keyName), entryField('value', 2, valueName)],
      options: { mapEntry: true },
    });
    mapEntries.push(entry);
  }

  #fieldOptions(field: FieldDescriptorProto): void {
    const { create, FieldOptionsSchema } = this.#runtime;
    for (const option of this.#compactOptions()) {
      const [first, ...rest] = option.name;
      const name = first?.isExtension === false && rest.length === 0 ? first.namePart : undefined;
      if (name === 'json_name') field.jsonName = new TextDecoder().decode(option.stringValue);
      else if (name === 'default') field.defaultValue = this.#defaultOf(field, option);
      else {
        field.options ??= create(FieldOptionsSchema);
        field.options.uninterpretedOption.push(option);
      }
    }
  }

  #defaultOf(field: FieldDescriptorProto, option: UninterpretedOption): string {
    const { FieldDescriptorProto_Type: Type } = this.#runtime;
    if (field.typeName !== '') return option.identifierValue || new TextDecoder().decode(option.stringValue);
    const number = this.#layout.numbers.get(option);
    if (number !== undefined) this.#layout.numbers.set(field, number);
    if (field.type === Type.STRING) return new TextDecoder().decode(option.stringValue);
    if (field.type === Type.BYTES) return escapeBytes(option.stringValue);
    // Confluent's registry also accepts a number or a boolean in quotes.
    return optionValueText(option).replace(/^"([\w.+-]+)"$/, '$1');
  }

  /** Consumes `[name = value, …]` if it comes next. */
  #compactOptions(): UninterpretedOption[] {
    const options: UninterpretedOption[] = [];
    if (!this.#tokens.skip('[')) return options;
    do options.push(parseOption(this.#tokens, this.#layout));
    while (this.#tokens.skip(','));
    this.#tokens.expect(']');
    return options;
  }

  #enum(): EnumDescriptorProto {
    const { create, EnumDescriptorProtoSchema, EnumOptionsSchema, EnumValueDescriptorProtoSchema } = this.#runtime;
    const tokens = this.#tokens;
    const type = create(EnumDescriptorProtoSchema, { name: tokens.word() });
    this.#block(() => {
      if (tokens.skip('option')) this.#option(type, EnumOptionsSchema);
      else if (tokens.skip('reserved')) this.#reserved(type, MAX_ENUM_NUMBER, 0);
      else {
        const name = tokens.word();
        tokens.expect('=');
        const value = create(EnumValueDescriptorProtoSchema, { name, number: tokens.integer() });
        const uninterpretedOption = this.#end(this.#compactOptions());
        if (uninterpretedOption.length > 0)
          value.options = create(this.#runtime.EnumValueOptionsSchema, { uninterpretedOption });
        type.value.push(value);
      }
    });
    return type;
  }

  /**
   * Consumes ranges such as `2, 4 to 6, 100 to max`, but not the semicolon after them. `beyond` is added to the end of
   * each range, so pass 1 for exclusive ends and 0 for inclusive ends.
   */
  #ranges(max: number, beyond: 0 | 1): Range[] {
    const tokens = this.#tokens;
    const ranges: Range[] = [];
    do {
      const start = tokens.integer();
      const hasEnd = tokens.skip('to');
      const last = hasEnd ? (tokens.skip('max') ? max : tokens.integer()) : start;
      ranges.push({ start, end: last + beyond });
    } while (tokens.skip(','));
    return ranges;
  }

  #extensionRanges(message: DescriptorProto): void {
    const { create, DescriptorProto_ExtensionRangeSchema: RangeSchema, ExtensionRangeOptionsSchema } = this.#runtime;
    const ranges = this.#ranges(END_OF_FIELDS - 1, 1);
    const start = this.#tokens.position;
    const uninterpretedOption = this.#compactOptions();
    this.#copiedLength += (ranges.length - 1) * (this.#tokens.position - start);
    if (this.#copiedLength > MAX_COPIED_LENGTH) throw new SchemaError('Too many extension ranges share their options');
    this.#tokens.expect(';');
    const statement = ranges.map((range) => {
      const extensionRange = create(RangeSchema, range);
      if (uninterpretedOption.length > 0)
        extensionRange.options = create(ExtensionRangeOptionsSchema, { uninterpretedOption });
      message.extensionRange.push(extensionRange);
      return extensionRange;
    });
    getOrInsert(this.#layout.extensions, message, () => []).push(statement);
  }

  #reserved(type: DescriptorProto | EnumDescriptorProto, max: number, beyond: 0 | 1): void {
    const { create, DescriptorProto_ReservedRangeSchema, EnumDescriptorProto_EnumReservedRangeSchema } = this.#runtime;
    const tokens = this.#tokens;
    const statement: (Range | string)[] = [];
    getOrInsert(this.#layout.reserved, type, () => []).push(statement);

    if (tokens.isString || tokens.isWord) {
      do {
        const name = tokens.isString ? tokens.string().toString() : tokens.word();
        type.reservedName.push(name);
        statement.push(name);
      } while (tokens.skip(','));
    } else {
      for (const range of this.#ranges(max, beyond)) {
        statement.push({ start: range.start, end: range.end + 1 - beyond });
        if ('field' in type) type.reservedRange.push(create(DescriptorProto_ReservedRangeSchema, range));
        else type.reservedRange.push(create(EnumDescriptorProto_EnumReservedRangeSchema, range));
      }
    }

    tokens.expect(';');
  }

  #service(): ServiceDescriptorProto {
    const { create, ServiceDescriptorProtoSchema, ServiceOptionsSchema } = this.#runtime;
    const tokens = this.#tokens;
    const service = create(ServiceDescriptorProtoSchema, { name: tokens.word() });
    this.#block(() => {
      if (tokens.skip('rpc')) service.method.push(this.#method());
      else {
        tokens.expect('option');
        this.#option(service, ServiceOptionsSchema);
      }
    });
    return service;
  }

  #method(): MethodDescriptorProto {
    const { create, MethodDescriptorProtoSchema, MethodOptionsSchema } = this.#runtime;
    const tokens = this.#tokens;
    const method = create(MethodDescriptorProtoSchema, { name: tokens.word() });
    tokens.expect('(');

    if (tokens.skip('stream')) method.clientStreaming = true;
    method.inputType = tokens.path();
    tokens.expect(')');
    tokens.expect('returns');
    tokens.expect('(');
    if (tokens.skip('stream')) method.serverStreaming = true;
    method.outputType = tokens.path();
    tokens.expect(')');
    if (tokens.skip(';')) return method;

    this.#block(() => {
      tokens.expect('option');
      this.#option(method, MethodOptionsSchema);
    });
    return method;
  }

  /** Consumes the semicolon that ends a statement, and returns `parsed`. */
  #end<T>(parsed: T): T {
    this.#tokens.expect(';');
    return parsed;
  }
}

/** Removes underscores and capitalizes the letters after them. */
export function camelCase(name: string): string {
  if (!name.includes('_')) return name;
  return name.replaceAll(/_+([^_]?)/g, (_, letter: string) => letter.toUpperCase());
}
