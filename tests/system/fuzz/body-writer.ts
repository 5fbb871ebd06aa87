/**
 * Encodes the body of a request from its layout. Unlike Skarab's encoders, it accepts invalid values, such as null in a
 * non-nullable field.
 *
 * Fields that the message lacks are omitted if they are tagged, and zero or empty otherwise.
 */
import { Buffer } from 'node:buffer';
import { apiInfo, type TaggedField, Writer } from '@skarab/protocol';
import { type FieldLayout, has, type RequestLayout } from './layout.ts';

type Fields = Readonly<Record<string, unknown>>;

export function encodeBody(writer: Writer, layout: RequestLayout, message: Fields, version: number): void {
  const from = apiInfo(layout.apiKey)?.flexibleVersions?.min ?? Number.POSITIVE_INFINITY;
  new BodyWriter(writer, layout, version, version >= from).struct('', message);
}

class BodyWriter {
  readonly #writer: Writer;
  readonly #layout: RequestLayout;
  readonly #version: number;
  readonly #isFlexible: boolean;

  constructor(writer: Writer, layout: RequestLayout, version: number, isFlexible: boolean) {
    this.#writer = writer;
    this.#layout = layout;
    this.#version = version;
    this.#isFlexible = isFlexible;
  }

  struct(name: string, message: Fields): void {
    const fields = (this.#layout.structs.get(name) ?? []).filter(({ versions }) => has(versions, this.#version));
    const isTagged = (field: FieldLayout): boolean => has(field.tagged, this.#version);
    for (const field of fields) if (!isTagged(field)) this.#field(field, message[field.name]);
    if (!this.#isFlexible) return;
    const unknown = (message['unknownTaggedFields'] ?? []) as readonly TaggedField[];
    const tagged = fields.filter((field) => isTagged(field) && message[field.name] !== undefined);
    const all = [
      ...tagged.map((field) => ({ tag: field.tag, data: this.#alone(field, message[field.name]) })),
      ...unknown,
    ];
    this.#writer.unsignedVarint(all.length);
    for (const { tag, data } of all.sort((a, b) => a.tag - b.tag)) {
      this.#writer.unsignedVarint(tag);
      this.#writer.unsignedVarint(data.length);
      this.#writer.rawBytes(data);
    }
  }

  #alone(field: FieldLayout, value: unknown): Uint8Array {
    const writer = new Writer();
    new BodyWriter(writer, this.#layout, this.#version, this.#isFlexible).#field(field, value);
    return writer.toBytes();
  }

  #field(field: FieldLayout, value: unknown): void {
    if (!field.isArray) {
      this.#value(field, value);
      return;
    }
    if (value === null) {
      this.#writer.nullLength(this.#isFlexible);
      return;
    }
    const items = (value ?? []) as readonly unknown[];
    this.#writer.arrayLength(items.length, this.#isFlexible);
    for (const item of items) this.#value({ ...field, nullable: undefined }, item);
  }

  #value({ type, nullable }: FieldLayout, value: unknown): void {
    const writer = this.#writer;
    if (this.#layout.structs.has(type)) {
      if (has(nullable, this.#version)) writer.int8(value === null ? -1 : 1);
      if (value !== null) this.struct(type, (value ?? {}) as Fields);
      return;
    }

    switch (type) {
      case 'bool':
        writer.bool(value === true);
        return;
      case 'int64':
        writer.int64((value ?? 0n) as bigint);
        return;
      case 'float64':
        writer.float64((value ?? 0) as number);
        return;
      case 'uuid':
        writer.uuid((value ?? 'AAAAAAAAAAAAAAAAAAAAAA') as string);
        return;
      case 'string':
        this.#bytes(value === null ? null : Buffer.from((value ?? '') as string), 2);
        return;
      case 'bytes':
      case 'records':
        this.#bytes(value === undefined ? Buffer.alloc(0) : (value as Uint8Array | null), 4);
        return;
      default:
        writer[type as 'int8' | 'int16' | 'uint16' | 'int32']((value ?? 0) as number);
    }
  }

  #bytes(bytes: Uint8Array | null, lengthBytes: 2 | 4): void {
    const writer = this.#writer;
    const length = bytes?.length ?? -1;
    if (this.#isFlexible) writer.unsignedVarint(length + 1);
    else if (lengthBytes === 4) writer.int32(length);
    else writer.int16(Math.min(length, 0x7fff));
    if (bytes !== null) writer.rawBytes(this.#isFlexible || lengthBytes === 4 ? bytes : bytes.subarray(0, 0x7fff));
  }
}
