/**
 * Writes a descriptor as the text of a .proto file, in the layout of Confluent's Schema Registry, because the GUID of a
 * schema depends on its text.
 *
 * A file is written in this order: syntax, package, imports, options, messages, enums, extensions, services.
 * A message is written in this order: reserved, options, fields, oneofs, ranges, extensions, messages, enums.
 *
 * Invariant: the text declares messages in the order of the descriptor, because records refer to messages by position.
 * So a group is written at the position of its message, together with its oneof. A map's entry message is written out
 * explicitly if ordinary messages follow it, because the parser puts the entry messages of `map<…>` fields last.
 */
import type {
  DescriptorProto,
  EnumDescriptorProto,
  FieldDescriptorProto,
  FileDescriptorProto,
  OneofDescriptorProto,
  ServiceDescriptorProto,
} from '@bufbuild/protobuf/wkt';
import type { Steps } from '@skarab/base';
import { SchemaError } from '../schema.ts';
import { type OptionStyle, type Options, OptionTexts, sortedOptions } from './option-texts.ts';
import type { ProtoLayout, Range } from './proto-layout.ts';
import { type LinkedProto, OPTIONS_PER_TURN } from './proto-linker.ts';
import { camelCase } from './proto-parser.ts';
import { quote } from './proto-tokens.ts';
import { protobufRuntime, type Runtime } from './runtime.ts';
import { scalarNameOf } from './scalar-types.ts';

/** `isNormalized` sorts everything whose order has no meaning: imports, options, fields and ranges. */
export interface ProtoTextOptions extends OptionStyle {
  /** Omits custom options and declarations of extensions. */
  readonly withoutExtensions?: boolean;
}

/** The fields and messages that a message or a file declares. */
interface Members {
  readonly fields: readonly FieldDescriptorProto[];
  readonly extensions: readonly FieldDescriptorProto[];
  readonly messages: readonly DescriptorProto[];
  readonly oneofs: readonly OneofDescriptorProto[];
  /** The fields, grouped by the index of their oneof. Fields outside a oneof have the key undefined. */
  readonly byOneof: ReadonlyMap<number | undefined, readonly FieldDescriptorProto[]>;
  /** The prefix of the members' full names, which ends with a dot: `.com.acme.Order.` */
  readonly scope: string;
  /** Maps each field that is written as `map<…>` to its entry message. */
  readonly mapEntries: ReadonlyMap<FieldDescriptorProto, DescriptorProto>;
  readonly groups: ReadonlyMap<FieldDescriptorProto, DescriptorProto>;
}

/** The exclusive upper limits of field numbers and of enum numbers. */
const FIELDS_END = 2 ** 29;
const ENUM_END = 2 ** 31;
/** Limits the output, because indentation can make a schema fifty times as long. */
const MAX_BLOCK_LENGTH = 5_000_000;

export function formatProto(file: FileDescriptorProto, options: ProtoTextOptions = {}): string {
  return new ProtoWriter(file, options).text();
}

/**
 * Returns the normalized text. It yields while it formats options, because decoding each interpreted option is slow.
 */
export function* formatNormalized({ file, registry, options }: LinkedProto): Steps<string> {
  const writer = new ProtoWriter(file, { registry, isNormalized: true });
  yield* writer.prepare(options);
  return writer.text();
}

class ProtoWriter {
  readonly #runtime: Runtime = protobufRuntime();
  readonly #file: FileDescriptorProto;
  readonly #texts: OptionTexts;
  readonly #layout: ProtoLayout | undefined;
  readonly #isNormalized: boolean;
  readonly #withoutExtensions: boolean;

  constructor(file: FileDescriptorProto, options: ProtoTextOptions) {
    this.#file = file;
    this.#texts = new OptionTexts(file.package, options);
    this.#layout = options.layout;
    this.#isNormalized = options.isNormalized ?? false;
    this.#withoutExtensions = options.withoutExtensions ?? false;
  }

  *prepare(declared: readonly Options[]): Steps<void> {
    for (const [i, options] of declared.entries()) {
      if (i % OPTIONS_PER_TURN === 0) yield;
      this.#texts.prepare(options);
    }
    yield;
  }

  text(): string {
    const file = this.#file;
    const members = this.#membersOf(
      { field: [], extension: file.extension, nestedType: file.messageType, oneofDecl: [] },
      file.package === '' ? '.' : `.${file.package}.`,
    );
    const sections = [
      this.#imports(),
      this.#options(file.options),
      [...this.#messages(members).flat(), ...file.enumType.flatMap((type) => this.#enum(type))],
      this.#extensions(members).flat(),
      file.service.flatMap((service) => this.#service(service)),
    ];
    const head = [...this.#syntax(), ...(file.package === '' ? [] : [`package ${file.package};`])];
    // An empty line precedes each section, also at the start of the text.
    const lines = [...head, ...sections.flatMap((section) => (section.length === 0 ? [] : ['', ...section]))];
    return `${(lines.length === 0 ? ['syntax = "proto2";'] : lines).join('\n')}\n`;
  }

  #syntax(): string[] {
    const { syntax, edition } = this.#file;
    if (syntax === 'editions') return [`edition = "${this.#runtime.Edition[edition].replace('EDITION_', '')}";`];
    const isWritten = this.#isNormalized ? syntax === 'proto3' : syntax !== '' || this.#layout?.hasSyntax;
    return isWritten ? [`syntax = "${syntax || 'proto2'}";`] : [];
  }

  #imports(): string[] {
    const { dependency, publicDependency, weakDependency } = this.#file;
    const kindOf = (index: number): string =>
      publicDependency.includes(index) ? 'public ' : weakDependency.includes(index) ? 'weak ' : '';
    const byKind = Map.groupBy(dependency.keys(), kindOf);
    return ['', 'public ', 'weak '].flatMap((kind) =>
      this.#sorted((byKind.get(kind) ?? []).map((index) => `import ${kind}${quote(dependency[index]!)};`)),
    );
  }

  #options(options: Options | undefined): string[] {
    return this.#sortedOptions(this.#optionTexts(options)).map((text) => `option ${text};`);
  }

  #optionTexts(options: Options | undefined): string[] {
    const texts = this.#texts.of(options);
    return this.#withoutExtensions ? texts.filter((text) => !text.startsWith('(')) : texts;
  }

  #sortedOptions(texts: string[]): string[] {
    return this.#isNormalized ? sortedOptions(texts) : texts;
  }

  #sorted(texts: string[]): string[] {
    return this.#isNormalized ? texts.sort() : texts;
  }

  #membersOf(
    message: Pick<DescriptorProto, 'field' | 'extension' | 'nestedType' | 'oneofDecl'>,
    scope: string,
  ): Members {
    const { field: fields, extension: extensions, nestedType: messages, oneofDecl: oneofs } = message;
    return {
      fields,
      extensions,
      messages,
      oneofs,
      scope,
      byOneof: Map.groupBy(fields, (field) => this.#oneofOf(field)),
      mapEntries: this.#mapEntriesOf(fields, messages, scope),
      groups: this.#groupsOf([...extensions, ...fields], messages),
    };
  }

  #groupsOf(
    fields: readonly FieldDescriptorProto[],
    messages: readonly DescriptorProto[],
  ): Map<FieldDescriptorProto, DescriptorProto> {
    const groups = fields.filter((field) => this.#isGroup(field));
    const byName = new Map(groups.length === 0 ? [] : messages.map((message) => [message.name, message]));
    return new Map(
      groups.map((field) => {
        const message = byName.get(lastName(field.typeName));
        if (message === undefined) throw new SchemaError(`The message of group ${field.name} is missing`);
        return [field, message];
      }),
    );
  }

  /**
   * Finds the fields that can be written as `map<…>`. Their entry messages must be last among the nested messages,
   * because the parser will put them there.
   */
  #mapEntriesOf(
    fields: readonly FieldDescriptorProto[],
    messages: readonly DescriptorProto[],
    scope: string,
  ): Map<FieldDescriptorProto, DescriptorProto> {
    const byEntry = new Map<string, FieldDescriptorProto>();
    for (const field of fields) {
      if (field.label !== this.#runtime.FieldDescriptorProto_Label.REPEATED || !field.typeName.endsWith('Entry'))
        continue;
      const name = `${camelCase(`_${field.name}`)}Entry`;
      if (field.typeName === name || field.typeName === `${scope}${name}`) byEntry.set(name, field);
    }

    const entries = new Map<FieldDescriptorProto, DescriptorProto>();
    for (const message of messages.toReversed()) {
      const field = message.options?.mapEntry === true ? byEntry.get(message.name) : undefined;
      if (field === undefined) break;
      entries.set(field, message);
      byEntry.delete(message.name);
    }

    return entries;
  }

  /**
   * Returns the lines that declare each message. A proto2 group's message is written as the group field, inside its
   * oneof or `extend` block.
   */
  #messages(members: Members): string[][] {
    const { messages, scope, mapEntries } = members;
    const groups = new Map([...members.groups].map(([field, message]) => [message, field]));
    const oneofs = new Set<number>();
    return messages.slice(0, messages.length - mapEntries.size).flatMap((message) => {
      const group = groups.get(message);
      if (group === undefined)
        return [block(`message ${message.name}`, this.#members(message, `${scope}${message.name}.`))];
      if (group.extendee !== '') return [block(`extend ${group.extendee}`, this.#field(group, members))];
      const oneofIndex = this.#oneofOf(group);
      if (oneofIndex === undefined) return [this.#field(group, members)];
      if (oneofs.has(oneofIndex)) return [];
      oneofs.add(oneofIndex);
      return [this.#oneof(oneofIndex, members)];
    });
  }

  #members(message: DescriptorProto, scope: string): string[] {
    const { enumType } = message;
    const members = this.#membersOf(message, scope);
    return paragraphs(
      this.#reserved(message, message.reservedRange, FIELDS_END),
      this.#options(message.options),
      this.#fields(members),
      this.#oneofs(members),
      this.#extensionRanges(message),
      this.#extensions(members).flat(),
      [...this.#messages(members).flat(), ...enumType.flatMap((type) => this.#enum(type))],
    );
  }

  /** Skips groups, which `#messages` writes. */
  #fields(members: Members): string[] {
    const fields = (members.byOneof.get(undefined) ?? []).filter((field) => !this.#isGroup(field));
    return this.#byNumber(fields).flatMap((field) => this.#field(field, members));
  }

  /** Skips oneofs that contain a group, which `#messages` writes. */
  #oneofs(members: Members): string[] {
    const written = new Set([undefined, ...[...members.groups.keys()].map((group) => this.#oneofOf(group))]);
    const indexes = new Set(this.#byNumber(members.fields).map((field) => this.#oneofOf(field)));
    return [...indexes.difference(written)].flatMap((index) => this.#oneof(index!, members));
  }

  #oneof(index: number, members: Members): string[] {
    const { name, options } = members.oneofs[index]!;
    const fields = members.byOneof.get(index)!;
    // Do not sort the fields if one of them is a group, because the messages of groups must keep their order.
    const ordered = fields.some((field) => this.#isGroup(field)) ? fields : this.#byNumber(fields);
    const lines = ordered.flatMap((field) => this.#field(field, members));
    return block(`oneof ${name}`, paragraphs(this.#options(options), lines));
  }

  #byNumber(fields: readonly FieldDescriptorProto[]): readonly FieldDescriptorProto[] {
    return this.#isNormalized ? fields.toSorted((a, b) => a.number - b.number) : fields;
  }

  /**
   * Returns the index of the field's oneof. An `optional` field of proto3 has none in the text, although the descriptor
   * gives it a oneof.
   */
  #oneofOf(field: FieldDescriptorProto): number | undefined {
    const { isFieldSet, FieldDescriptorProtoSchema } = this.#runtime;
    const isMember = !field.proto3Optional && isFieldSet(field, FieldDescriptorProtoSchema.field.oneofIndex);
    return isMember ? field.oneofIndex : undefined;
  }

  #isGroup({ type }: FieldDescriptorProto): boolean {
    return type === this.#runtime.FieldDescriptorProto_Type.GROUP;
  }

  #field(field: FieldDescriptorProto, { groups, scope, mapEntries }: Members): string[] {
    const end = ` = ${field.number}${this.#compactOptions(this.#fieldOptions(field))}`;
    const group = groups.get(field);
    if (group !== undefined)
      return block(`${this.#label(field)}group ${group.name}${end}`, this.#members(group, `${scope}${group.name}.`));
    const entry = mapEntries.get(field);
    const type = entry === undefined ? `${this.#label(field)}${typeNameOf(field)}` : mapTypeOf(entry);
    return [`${type} ${field.name}${end};`];
  }

  #label(field: FieldDescriptorProto): string {
    const { label, proto3Optional } = field;
    const { FieldDescriptorProto_Label: Label } = this.#runtime;
    if (label === Label.REPEATED) return 'repeated ';
    if (proto3Optional) return 'optional ';
    if (this.#file.syntax !== '' && this.#file.syntax !== 'proto2') return '';
    if (label === Label.REQUIRED) return 'required ';
    return this.#oneofOf(field) === undefined ? 'optional ' : '';
  }

  #fieldOptions(field: FieldDescriptorProto): string[] {
    const { isFieldSet, FieldDescriptorProtoSchema, FieldDescriptorProto_Type: Type } = this.#runtime;
    const { type, defaultValue, jsonName, options } = field;
    const texts = this.#optionTexts(options);
    if (isFieldSet(field, FieldDescriptorProtoSchema.field.defaultValue)) {
      // The descriptor already stores the default of a bytes field escaped.
      const quoted = type === Type.STRING ? quote(defaultValue) : `"${defaultValue}"`;
      const isQuoted = type === Type.STRING || type === Type.BYTES;
      // Reformat float defaults, because protoc writes 1e-7 as 1e-07. Words such as `inf` are left unchanged.
      const isFloat = (type === Type.FLOAT || type === Type.DOUBLE) && Number.isFinite(Number(defaultValue));
      const unquoted = this.#layout?.numbers.get(field) ?? (isFloat ? Number(defaultValue) : defaultValue);
      texts.push(`default = ${isQuoted ? quoted : unquoted}`);
    }
    if (jsonName !== '') texts.push(`json_name = ${quote(jsonName)}`);
    return texts;
  }

  #compactOptions(texts: string[]): string {
    if (texts.length < 2) return texts.length === 0 ? '' : ` [${texts[0]}]`;
    return ` [\n${indented(this.#sortedOptions(texts).join(',\n'))}\n]`;
  }

  #enum(type: EnumDescriptorProto): string[] {
    const { name, options, value, reservedRange } = type;
    // The reserved ranges of an enum include their end, unlike the ranges of a message.
    const ranges = reservedRange.map(({ start, end }) => ({ start, end: end + 1 }));
    // The first value is the implicit default of a field, so it must stay first. Only the enums of proto3 are sorted.
    const isSorted = this.#isNormalized && this.#file.syntax === 'proto3' && value[0]?.number === 0;
    const symbols = isSorted ? [value[0]!, ...value.slice(1).toSorted((a, b) => a.number - b.number)] : value;
    return block(`enum ${name}`, [
      ...this.#reserved(type, ranges, ENUM_END),
      ...this.#options(options),
      ...symbols.map(
        (symbol) => `${symbol.name} = ${symbol.number}${this.#compactOptions(this.#optionTexts(symbol.options))};`,
      ),
    ]);
  }

  #reserved(type: DescriptorProto | EnumDescriptorProto, ranges: readonly Range[], max: number): string[] {
    const items = [...this.#ordered(ranges), ...this.#sorted([...type.reservedName])];
    const statements = this.#layout?.reserved.get(type) ?? items.map((item) => [item]);
    const textOf = (item: Range | string): string =>
      typeof item !== 'string' ? rangeText(item, max) : this.#file.syntax === 'editions' ? item : quote(item);
    return statements.map((statement) => `reserved ${statement.map(textOf).join(', ')};`);
  }

  #extensionRanges(message: DescriptorProto): string[] {
    if (this.#withoutExtensions) return [];
    const statements =
      this.#layout?.extensions.get(message) ?? this.#ordered(message.extensionRange).map((one) => [one]);
    return statements.map((ranges) => {
      const options = this.#compactOptions(this.#optionTexts(ranges[0]?.options));
      return `extensions ${ranges.map((range) => rangeText(range, FIELDS_END)).join(', ')}${options};`;
    });
  }

  #ordered<T extends Range>(ranges: readonly T[]): readonly T[] {
    return this.#isNormalized ? ranges.toSorted((a, b) => a.start - b.start) : ranges;
  }

  /** Skips groups, which `#messages` writes. */
  #extensions(members: Members): string[][] {
    if (this.#withoutExtensions) return [];
    const fields = members.extensions.filter((field) => !this.#isGroup(field));
    const byExtendee = Map.groupBy(fields, ({ extendee }) => extendee);
    return [...byExtendee].map(([extendee, own]) =>
      block(
        `extend ${extendee}`,
        own.flatMap((field) => this.#field(field, members)),
      ),
    );
  }

  #service({ name, options, method }: ServiceDescriptorProto): string[] {
    const methods = method.flatMap((rpc) => {
      const input = `${rpc.clientStreaming ? 'stream ' : ''}${rpc.inputType}`;
      const output = `${rpc.serverStreaming ? 'stream ' : ''}${rpc.outputType}`;
      const signature = `rpc ${rpc.name} (${input}) returns (${output})`;
      const own = this.#options(rpc.options);
      return own.length === 0 ? [`${signature};`] : [`${block(signature, own)[0]};`];
    });
    return block(`service ${name}`, paragraphs(this.#options(options), methods));
  }
}

function block(head: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [`${head} {}`] : [[`${head} {`, ...lines.map(indented), '}'].join('\n')];
}

/** Indents every line, including the empty lines within a block. An empty string stays empty. */
function indented(text: string): string {
  if (text.length > MAX_BLOCK_LENGTH) throw new SchemaError(`The text is longer than ${MAX_BLOCK_LENGTH} characters`);
  return text && `  ${text.replaceAll('\n', '\n  ')}`;
}

/** Joins the sections that are not empty, with an empty line between them. */
function paragraphs(...sections: readonly string[][]): string[] {
  return sections.filter((lines) => lines.length > 0).flatMap((lines, index) => (index === 0 ? lines : ['', ...lines]));
}

const typeNameOf = ({ type, typeName }: FieldDescriptorProto): string => typeName || scalarNameOf(type);

const mapTypeOf = ({ field }: DescriptorProto): string => `map<${field.map(typeNameOf).join(', ')}>`;

const lastName = (typeName: string): string => typeName.slice(typeName.lastIndexOf('.') + 1);

function rangeText({ start, end }: Range, max: number): string {
  return end === start + 1 ? String(start) : `${start} to ${end === max ? 'max' : end - 1}`;
}
