/**
 * Checks that a Protobuf message will not take too much memory when it is decoded. The Protobuf library has no such
 * limit.
 */
import type { DescEnum, DescField, DescMessage, Registry } from '@bufbuild/protobuf';
import {
  addDecodedItems,
  addDecodedSize,
  CorruptDataError,
  decodedSizeOf,
  getOrInsert,
  withDecodingBudget,
} from '@skarab/base';

const VARINT = 0;
const FIXED_64 = 1;
const LENGTH_DELIMITED = 2;
const START_GROUP = 3;
const END_GROUP = 4;

type FieldType =
  | DescMessage
  | DescEnum
  | { readonly kind: 'entry'; readonly value: DescMessage | DescEnum }
  | typeof PACKED
  | undefined;

/**
 * A packed list of numbers. Its item count is estimated from its size, assuming that most numbers take at least two
 * bytes.
 */
const PACKED = { kind: 'packed' } as const;
/** The scalar types string and bytes, whose lists are never packed. */
const TEXT_TYPES: readonly number[] = [9, 12];

const fieldsByNumber = new WeakMap<DescMessage, Map<number, DescField>>();
const sizes = new WeakMap<DescMessage | DescEnum, number>();

/**
 * Checks the decoded size of a message. `types` has the messages that a `google.protobuf.Any` may contain. Malformed
 * bytes are ignored here, because the library reports them when it decodes the message.
 *
 * @throws CorruptDataError if the decoded message would be far larger than its encoding.
 */
export function checkDecodedSize(message: DescMessage, bytes: Uint8Array, types?: Registry): void {
  withDecodingBudget(bytes.length, () => new Scan(bytes, types).message(message, bytes.length));
}

function sizeOf(type: DescMessage | DescEnum): number {
  return getOrInsert(sizes, type, () => {
    if (type.kind === 'enum') return type.values.reduce((most, { name }) => Math.max(most, name.length), 0);
    // An unset enum field is decoded as the name of the enum's first value, so count these names too.
    const defaults = type.fields.reduce((sum, field) => sum + (field.enum?.values[0]?.name.length ?? 0), 0);
    const names = type.fields.map(({ name, jsonName }) => ({ name: jsonName.length > name.length ? jsonName : name }));
    return decodedSizeOf(names) + defaults;
  });
}

class Scan {
  readonly #bytes: Uint8Array;
  readonly #types: Registry | undefined;
  #at = 0;

  constructor(bytes: Uint8Array, types: Registry | undefined) {
    this.#bytes = bytes;
    this.#types = types;
  }

  /** Scans up to the position `end`, or to the end of a group. `typeOf` returns what a field contains. */
  #fields(end: number, typeOf: (number: number) => FieldType): void {
    while (this.#at < end) {
      const tag = this.#varint();
      const type = typeOf(Math.floor(tag / 8));
      const wireType = tag % 8;
      if (wireType === END_GROUP) return;
      addDecodedItems(1);
      if (wireType === VARINT) {
        this.#varint();
        if (type?.kind === 'enum') addDecodedSize(sizeOf(type));
      } else if (wireType === START_GROUP) this.#content(type, end);
      else if (wireType === LENGTH_DELIMITED) {
        const next = Math.min(this.#varint() + this.#at, end);
        if (type !== undefined) this.#content(type, next);
        this.#at = next;
      } else this.#at += wireType === FIXED_64 ? 8 : 4;
    }
  }

  #content(type: FieldType, end: number): void {
    if (type === undefined) this.#fields(end, () => undefined);
    else if (type.kind === 'message') this.message(type, end);
    else if (type.kind === 'entry') this.#fields(end, (number) => (number === 2 ? type.value : undefined));
    else if (type.kind === 'packed') addDecodedItems((end - this.#at) / 2);
    else addDecodedSize((end - this.#at) * sizeOf(type));
  }

  message(message: DescMessage, end: number): void {
    addDecodedSize(sizeOf(message));
    if (message.typeName === 'google.protobuf.Any') this.#any(end);
    else this.#fields(end, (number) => this.#typeOf(message, number));
  }

  #typeOf(message: DescMessage, number: number): FieldType {
    const fields = getOrInsert(fieldsByNumber, message, () => new Map(message.fields.map((one) => [one.number, one])));
    const field = fields.get(number) ?? this.#types?.getExtensionFor(message, number);
    if (field?.fieldKind === 'list' && field.scalar !== undefined && !TEXT_TYPES.includes(field.scalar)) return PACKED;
    const type = field?.message ?? field?.enum;
    if (field?.fieldKind !== 'map' || type === undefined) return type;
    // A map entry without a value is decoded with an empty value, which takes memory too.
    addDecodedSize(sizeOf(type));
    return { kind: 'entry', value: type };
  }

  /** Scans a `google.protobuf.Any`. Its type URL may follow its value, and the last occurrence of each field counts. */
  #any(end: number): void {
    const parts = new Map<number, Uint8Array>();
    while (this.#at < end) {
      const tag = this.#varint();
      if (tag % 8 !== LENGTH_DELIMITED)
        throw new CorruptDataError('An Any has a field that is neither a string nor bytes');
      const size = this.#varint();
      parts.set(Math.floor(tag / 8), this.#bytes.subarray(this.#at, this.#at + size));
      this.#at += size;
    }
    const name = new TextDecoder().decode(parts.get(1));
    const [type, value = new Uint8Array()] = [
      this.#types?.getMessage(name.slice(name.lastIndexOf('/') + 1)),
      parts.get(2),
    ];
    if (type !== undefined) checkDecodedSize(type, value, this.#types);
  }

  /** Reads a tag or a length, which has at most 32 bits. */
  #varint(): number {
    let value = 0;
    for (let shift = 0; ; shift += 7) {
      const byte = this.#bytes[this.#at++] ?? 0;
      if (shift < 32) value |= (byte & 0x7f) << shift;
      if (byte < 0x80) return value >>> 0;
    }
  }
}
