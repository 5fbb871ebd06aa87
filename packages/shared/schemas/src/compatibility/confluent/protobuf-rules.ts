/**
 * Decides whether Confluent's registry accepts a change of a Protobuf schema. Confluent's rules have these special
 * cases:
 * - All enums are treated as numbers.
 * - Groups are skipped.
 * - Labels are compared only if the text gives both fields a label.
 * - The fields of a oneof are compared only with a oneof of the same name.
 *
 * Source: the behaviour of Confluent's Schema Registry 8.3.1.
 */
import type { DescField, DescMessage, DescOneof } from '@bufbuild/protobuf';
import type { ProtobufSchema } from '../../protobuf/protobuf-schema.ts';
import { localNameOf, type ProtobufField, protobufFieldOf, wireGroupOf } from '../protobuf-field.ts';

export class ConfluentProtobufRules {
  /** The pairs of messages to compare, keyed by the name of the writer's message. */
  readonly #pairs = new Map<string, readonly [reader: DescMessage, writer: DescMessage]>();

  /** @throws SchemaError if a type is missing. */
  accepts(reader: ProtobufSchema, writer: ProtobufSchema): boolean {
    if (reader.file.package !== writer.file.package) return false;
    const messagesOf = (schema: ProtobufSchema): DescMessage[] =>
      schema.file.messageType.map((_, index) => schema.message(schema.messageName([index])));
    // `#pairs` grows during the iteration, because comparing two messages can add further pairs.
    return (
      this.#keepsMessages(messagesOf(reader), messagesOf(writer)) &&
      this.#pairs.values().every(([own, other]) => this.#acceptsMessage(own, other))
    );
  }

  #keepsMessages(messages: readonly DescMessage[], written: readonly DescMessage[]): boolean {
    const byName = new Map(messages.map((message) => [message.name, message]));
    return written.every((old) => {
      const own = byName.get(old.name);
      if (own !== undefined) this.#pairs.set(old.typeName, [own, old]);
      return own !== undefined;
    });
  }

  #acceptsMessage(reader: DescMessage, writer: DescMessage): boolean {
    const fields = byNumber(reader.fields);
    const written = byNumber(writer.fields);
    const oneofs = new Map(reader.oneofs.map((oneof) => [oneof.name, oneof]));
    const acceptsWritten = (old: DescField): boolean => {
      const own = fields.get(old.number);
      if (old.oneof === undefined)
        return own === undefined ? !isRequired(old) : own.oneof !== undefined || this.#acceptsField(own, old);
      const oneof = oneofs.get(old.oneof.name);
      return oneof === undefined || (own?.oneof === oneof && this.#acceptsField(own, old));
    };
    const isNew = ({ number }: DescField): boolean => !written.has(number) || written.get(number)!.oneof !== undefined;
    return (
      written.values().every(acceptsWritten) &&
      !fields.values().some((field) => isRequired(field) && isNew(field)) &&
      reader.oneofs.every((oneof) => acceptsOneof(oneof, written)) &&
      this.#keepsMessages(declaredIn(reader), declaredIn(writer))
    );
  }

  #acceptsField(reader: DescField, writer: DescField): boolean {
    const own = protobufFieldOf(reader);
    const old = protobufFieldOf(writer);
    const labels = [labelOf(reader), labelOf(writer)];
    const isNumber = !['message', 'group', 'string', 'bytes'].includes(own.kind);
    if (isNumber && !labels.includes(undefined) && labels[0] !== labels[1]) return false;
    return this.#acceptsType(own, old);
  }

  #acceptsType(reader: ProtobufField, writer: ProtobufField): boolean {
    if (reader.entry !== undefined || writer.entry !== undefined)
      return (
        writer.entry?.every(
          (old, index) => reader.entry !== undefined && this.#acceptsType(reader.entry[index]!, old),
        ) ?? false
      );
    const own = reader.type;
    const old = writer.type;
    if (own?.kind !== 'message' || old?.kind !== 'message')
      return wireGroupOf(reader.kind) === wireGroupOf(writer.kind);
    if (!this.#pairs.has(old.typeName)) this.#pairs.set(old.typeName, [own, old]);
    return localNameOf(own) === localNameOf(old);
  }
}

/** An existing field may move into a oneof only if the oneof contains no other field that the writer knows. */
function acceptsOneof({ fields }: DescOneof, written: ReadonlyMap<number, DescField>): boolean {
  const known = fields.flatMap(({ number }) => written.get(number) ?? []);
  return known.length < 2 || known.every(({ oneof }) => oneof !== undefined);
}

function byNumber(fields: readonly DescField[]): ReadonlyMap<number, DescField> {
  return new Map(fields.filter((field) => !isGroup(field)).map((field) => [field.number, field]));
}

/** Returns the nested messages, except the messages that groups define. */
function declaredIn({ fields, nestedMessages }: DescMessage): readonly DescMessage[] {
  const groups = new Set(fields.filter(isGroup).map(({ message }) => message));
  return nestedMessages.filter((message) => !groups.has(message));
}

function isGroup(field: DescField): boolean {
  return field.parent.file.proto.syntax !== 'editions' && protobufFieldOf(field).kind === 'group';
}

function isRequired(field: DescField): boolean {
  return protobufFieldOf(field).isRequired;
}

/** Returns the field's label as the .proto text spells it, or undefined if the text has none. */
function labelOf(field: DescField): string | undefined {
  if (field.fieldKind === 'list') return 'repeated';
  const { syntax } = field.parent.file.proto;
  if (field.oneof !== undefined || syntax === 'editions') return undefined;
  if (syntax === 'proto3') return field.proto.proto3Optional ? 'optional' : undefined;
  return isRequired(field) ? 'required' : 'optional';
}
