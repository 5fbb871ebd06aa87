/**
 * Decides whether a reader's Protobuf schema can read every message that a writer's schema allows.
 *
 * Fields are compared by number, because the wire format has no names. Reserved numbers are ignored: to find out
 * whether an older writer used a number, compare with that writer.
 *
 * Source: "Updating A Message Type" in the Protobuf language guide. As in Confluent's Schema Registry, it is also
 * incompatible to change the package, or to remove a message, a required field or a field of a oneof.
 */
import type { DescEnum, DescMessage } from '@bufbuild/protobuf';
import type { DescriptorProto } from '@bufbuild/protobuf/wkt';
import { within } from '../protobuf/proto-linker.ts';
import type { ProtobufSchema } from '../protobuf/protobuf-schema.ts';
import type { Incompatibility, SideNames } from './incompatibility.ts';
import { localNameOf, type ProtobufField, protobufFieldOf, wireGroupOf } from './protobuf-field.ts';

const NAMED_KINDS = ['enum', 'message', 'group'];

export class ProtobufCompatibility {
  readonly #names: SideNames;
  readonly #found: Incompatibility[] = [];
  /** Pairs of messages to compare, by their names. */
  readonly #pairs = new Map<string, readonly [reader: DescMessage, writer: DescMessage]>();

  constructor(names: SideNames) {
    this.#names = names;
  }

  /** Paths consist of message names and a field number: `#/Order/Item/2`. */
  compare(reader: ProtobufSchema, writer: ProtobufSchema): readonly Incompatibility[] {
    if (reader.file.package !== writer.file.package) {
      const { reader: own, writer: other } = this.#names;
      const message = `The package at '#/' in the ${own} schema does not match the package in the ${other} schema`;
      this.#found.push({ type: 'PACKAGE_CHANGED', path: '#/', message });
    }
    this.#pairDeclared(reader, writer, writer.file.messageType, '');
    // `#pairs` grows during the iteration, because comparing two messages can add further pairs.
    for (const [own, other] of this.#pairs.values()) this.#compareMessages(own, other);
    return this.#found;
  }

  /**
   * Pairs every message that the writer declares with the reader's counterpart, because a record may use any message in
   * the file.
   */
  #pairDeclared(reader: ProtobufSchema, writer: ProtobufSchema, declared: readonly DescriptorProto[], scope: string) {
    for (const { name, options, nestedType } of declared) {
      if (options?.mapEntry) continue;
      const localName = scope + name;
      const message = writer.message(within(writer.file.package, localName));
      // A message that moved to an imported file keeps its full name.
      const own = reader.findMessage(within(reader.file.package, localName)) ?? reader.findMessage(message.typeName);
      if (own === undefined) this.#report('MESSAGE_REMOVED', pathOf(message), 'MESSAGE type');
      else this.#pair(own, message);
      this.#pairDeclared(reader, writer, nestedType, `${localName}.`);
    }
  }

  #pair(reader: DescMessage, writer: DescMessage): void {
    this.#pairs.set(`${reader.typeName} ${writer.typeName}`, [reader, writer]);
  }

  #compareMessages(reader: DescMessage, writer: DescMessage): void {
    const path = pathOf(reader);
    this.#compareFields(reader.fields.map(protobufFieldOf), writer.fields.map(protobufFieldOf), path);
    const fields = new Map(reader.fields.map((field) => [field.number, field]));
    const kept = new Set(
      writer.oneofs.filter((oneof) => oneof.fields.some(({ number }) => fields.get(number)?.oneof !== undefined)),
    );
    for (const field of writer.fields)
      if (!fields.has(field.number) && field.oneof !== undefined && kept.has(field.oneof))
        this.#report('ONEOF_FIELD_REMOVED', `${path}/${field.oneof.name}/${field.number}`, 'oneof field');
    this.#compareOneofs(reader, writer, path);
  }

  /**
   * Compares the oneofs of two messages. A reader keeps only the last field of a oneof, so the writer must not be able
   * to set two fields that are in the same oneof of the reader.
   */
  #compareOneofs(reader: DescMessage, writer: DescMessage, path: string): void {
    const fields = new Map(writer.fields.map((field) => [field.number, field]));
    for (const { name, fields: choices } of reader.oneofs) {
      const written = choices.map(({ number }) => fields.get(number)).filter((field) => field !== undefined);
      if (new Set(written.map((field) => field.oneof ?? field)).size < 2) continue;
      const place = `${path}/${name}`;
      const { reader: own, writer: other } = this.#names;
      const message = `Multiple fields in the oneof at path '${place}' in the ${own} schema are outside a oneof in the ${other} schema`;
      this.#found.push({ type: 'MULTIPLE_FIELDS_MOVED_TO_ONEOF', path: place, message });
    }
  }

  #compareFields(reader: readonly ProtobufField[], writer: readonly ProtobufField[], path: string): void {
    const written = new Map(writer.map((field) => [field.number, field]));
    const known = new Set(reader.map(({ number }) => number));
    for (const field of reader) {
      const place = `${path}/${field.number}`;
      const source = written.get(field.number);
      if (source !== undefined) this.#compareField(field, source, place);
      if (field.isRequired && !source?.isRequired) {
        const { reader: own, writer: other } = this.#names;
        const message = `The field at path '${place}' is required in the ${own} schema but not in the ${other} schema`;
        this.#found.push({ type: 'REQUIRED_FIELD_ADDED', path: place, message });
      }
    }
    for (const { number, isRequired } of writer)
      if (isRequired && !known.has(number))
        this.#report('REQUIRED_FIELD_REMOVED', `${path}/${number}`, 'required field');
  }

  #compareField(reader: ProtobufField, writer: ProtobufField, path: string): void {
    const { reader: own, writer: other } = this.#names;
    if (!isReadable(reader.kind, writer.kind)) {
      const isNamed = NAMED_KINDS.includes(reader.kind) || NAMED_KINDS.includes(writer.kind);
      const type = isNamed ? 'FIELD_KIND_CHANGED' : 'FIELD_SCALAR_KIND_CHANGED';
      const message = isNamed
        ? `The type of a field at path '${path}' in the ${own} schema does not match the ${other} schema`
        : `The kind of a SCALAR field at path '${path}' in the ${own} schema does not match its kind in the ${other} schema`;
      this.#found.push({ type, path, message });
      return;
    }
    if (writer.isPacked && !reader.isRepeated) {
      const message = `The field at path '${path}' is repeated and packed in the ${other} schema but not repeated in the ${own} schema`;
      this.#found.push({ type: 'FIELD_NUMERIC_LABEL_CHANGED', path, message });
    }
    if (reader.type !== undefined && writer.type !== undefined) this.#compareTypes(reader.type, writer.type, path);
    else if (reader.kind === 'message') this.#compareFields(fieldsOf(reader), fieldsOf(writer), path);
  }

  #compareTypes(reader: DescMessage | DescEnum, writer: DescMessage | DescEnum, path: string): void {
    if (localNameOf(reader) !== localNameOf(writer)) {
      const { reader: own, writer: other } = this.#names;
      const message = `The type of a ${reader.kind.toUpperCase()} field at path '${path}' in the ${own} schema does not match its type in the ${other} schema`;
      this.#found.push({ type: 'FIELD_NAMED_TYPE_CHANGED', path, message });
    } else if (reader.kind === 'message' && writer.kind === 'message') this.#pair(reader, writer);
  }

  #report(type: string, path: string, what: string): void {
    const { reader: own, writer: other } = this.#names;
    const message = `The ${own} schema is missing a ${what} at path '${path}' in the ${other} schema`;
    this.#found.push({ type, path, message });
  }
}

function isReadable(reader: string, writer: string): boolean {
  if (wireGroupOf(reader) === wireGroupOf(writer)) return true;
  return reader === 'bytes' && writer === 'message';
}

function fieldsOf({ entry, type }: ProtobufField): readonly ProtobufField[] {
  return entry ?? (type?.kind === 'message' ? type.fields.map(protobufFieldOf) : []);
}

function pathOf(message: DescMessage): string {
  return `#/${localNameOf(message).replaceAll('.', '/')}`;
}
