/**
 * Reads the protocol's big-endian primitives from a frame or other bytes.
 *
 * Every length is checked against the remaining bytes before anything is allocated, so that memory use is limited by
 * the size of the frame. Byte values are views of the frame, not copies.
 *
 * @throws ProtocolError, never RangeError.
 */
import type { Uuid } from '@skarab/base';
import { ProtocolError } from './errors.ts';
import { type Memory, memoryOf } from './memory.ts';
import { readText, readUuid } from './text.ts';
import { EMPTY_BYTES, type TaggedField } from './values.ts';

/** The maximum size of a string in bytes. */
const MAX_STRING_SIZE = 0x7fff;
/** The default maximum number of elements in all arrays together. (Kafka 4.4 has this limit per array.) */
const MAX_ELEMENTS = 1_000_000;
/** A string of this many bytes counts as long, because valid names are shorter. See `limitLongStrings`. */
const LONG_STRING = 512;
/** The default limit on array elements in a request that contains a long string. */
const MAX_ELEMENTS_WITH_LONG_STRING = 5000;
/**
 * From this length on, V8 hashes a string by its length alone. A map with thousands of such keys takes seconds to fill,
 * because each new key is compared with all other keys of the same length.
 */
const UNHASHED_STRING = 0x4000;
/** How much a string of at least `UNHASHED_STRING` bytes is charged against the element limit. */
const UNHASHED_STRING_COST = 100;
/** The maximum number of tagged fields in a struct. Source: Kafka 4.4. */
const MAX_TAGGED_FIELDS = 10_000;

export class Reader {
  /** Internal positions refer to the whole `ArrayBuffer`. `#base` is the start of the reader's own bytes. */
  readonly #memory: Memory;
  readonly #view: DataView;
  readonly #base: number;
  readonly #end: number;
  #position: number;
  /** The number of array elements that may still be read before the limit is exceeded. */
  #elementsLeft: number;
  /** The cost that is subtracted from `#elementsLeft` when the first long string is read. */
  #longStringCost = 0;
  #unhashedStringCost = 0;

  /** Reads `bytes` from `start` on. `maxElements` limits the elements of all arrays together. */
  constructor(bytes: Uint8Array, start = 0, maxElements = MAX_ELEMENTS) {
    this.#memory = memoryOf(bytes.buffer);
    this.#view = this.#memory.view;
    this.#base = bytes.byteOffset;
    this.#end = bytes.byteOffset + bytes.byteLength;
    this.#position = bytes.byteOffset + start;
    this.#elementsLeft = maxElements;
  }

  /**
   * Lowers the limit on array elements if the request contains a long string. Call it for bytes that come from a
   * client. Request handlers copy and compare names for each element. That is cheap for valid names, but would block
   * the event loop for seconds with long names.
   */
  limitLongStrings(maxElements = MAX_ELEMENTS_WITH_LONG_STRING): void {
    this.#longStringCost = Math.max(0, this.#elementsLeft - maxElements);
    this.#unhashedStringCost = UNHASHED_STRING_COST;
  }

  /** The next position to read, relative to the reader's bytes. */
  get position(): number {
    return this.#position - this.#base;
  }

  set position(position: number) {
    this.#position = this.#base + position;
  }

  /** The position after the last byte. */
  get end(): number {
    return this.#end - this.#base;
  }

  get remaining(): number {
    return this.#end - this.#position;
  }

  /** Advances by `size` bytes and returns their position in memory. */
  #take(size: number): number {
    const position = this.#position;
    if (size > this.#end - position) throw this.#error(`needs ${size} bytes, has ${this.#end - position}`);
    this.#position = position + size;
    return position;
  }

  #error(message: string): ProtocolError {
    return new ProtocolError(message, this.position);
  }

  bool(): boolean {
    return this.#view.getUint8(this.#take(1)) !== 0;
  }

  int8(): number {
    return this.#view.getInt8(this.#take(1));
  }

  int16(): number {
    return this.#view.getInt16(this.#take(2));
  }

  uint16(): number {
    return this.#view.getUint16(this.#take(2));
  }

  int32(): number {
    return this.#view.getInt32(this.#take(4));
  }

  uint32(): number {
    return this.#view.getUint32(this.#take(4));
  }

  int64(): bigint {
    const position = this.#take(8);
    const view = this.#view;
    // Avoid the cost of creating a bigint for the two most common values.
    const high = view.getInt32(position);
    if (high === 0 && view.getInt32(position + 4) === 0) return 0n;
    if (high === -1 && view.getInt32(position + 4) === -1) return -1n;
    return view.getBigInt64(position);
  }

  float64(): number {
    return this.#view.getFloat64(this.#take(8));
  }

  uuid(): Uuid {
    return readUuid(this.#memory, this.#take(16));
  }

  /** Reads an unsigned varint of at most 31 bits; the protocol does not need longer ones. */
  unsignedVarint(): number {
    const view = this.#view;
    const end = this.#end;
    let position = this.#position;
    let value = 0;
    for (let shift = 0; shift < 35; shift += 7) {
      if (position >= end) throw this.#error('needs a varint, has no more bytes');
      const byte = view.getUint8(position++);
      value |= (byte & 0x7f) << shift;
      if (byte < 0x80) {
        if (value < 0 || (shift === 28 && byte > 7)) throw this.#error('varint is too big');
        this.#position = position;
        return value;
      }
    }
    throw this.#error('varint is too long');
  }

  string(flexible: boolean): string {
    const size = flexible ? this.unsignedVarint() - 1 : this.int16();
    if (size < 0) throw this.#error('unexpected null string');
    return this.#text(size);
  }

  nullableString(flexible: boolean): string | null {
    const size = flexible ? this.unsignedVarint() - 1 : this.int16();
    return size < 0 ? null : this.#text(size);
  }

  #text(size: number): string {
    if (size > LONG_STRING) this.#checkLongString(size);
    const start = this.#take(size);
    return readText(this.#memory.bytes, start, size);
  }

  #checkLongString(size: number): void {
    if (size > MAX_STRING_SIZE) throw this.#error(`string of ${size} bytes`);
    this.#elementsLeft -= this.#longStringCost + (size >= UNHASHED_STRING ? this.#unhashedStringCost : 0);
    this.#longStringCost = 0;
    if (this.#elementsLeft < 0)
      throw this.#error(`string of ${size} bytes beside too many others or too many elements`);
  }

  /** Reads a bytes or records field and returns a view. */
  bytes(flexible: boolean): Uint8Array {
    const size = flexible ? this.unsignedVarint() - 1 : this.int32();
    if (size < 0) throw this.#error('unexpected null bytes');
    return this.rawBytes(size);
  }

  nullableBytes(flexible: boolean): Uint8Array | null {
    const size = flexible ? this.unsignedVarint() - 1 : this.int32();
    return size < 0 ? null : this.rawBytes(size);
  }

  /** Returns a view of the next `size` bytes. */
  rawBytes(size: number): Uint8Array {
    if (size === 0) return EMPTY_BYTES;
    const start = this.#take(size);
    return new Uint8Array(this.#view.buffer, start, size);
  }

  /** Reads the length of an array whose elements take at least `minSize` bytes each. */
  arrayLength(flexible: boolean, minSize: number): number {
    const length = this.nullableArrayLength(flexible, minSize);
    if (length < 0) throw this.#error('unexpected null array');
    return length;
  }

  /** Like `arrayLength`, but returns -1 for null. */
  nullableArrayLength(flexible: boolean, minSize: number): number {
    const length = flexible ? this.unsignedVarint() - 1 : this.int32();
    if (length < 0) return -1;
    if (length > this.#elementsLeft || length * minSize > this.#end - this.#position) {
      const bytes = this.#end - this.#position;
      throw this.#error(`array of ${length} elements, has ${bytes} bytes and room for ${this.#elementsLeft}`);
    }
    this.#elementsLeft -= length;
    return length;
  }

  int8Array(flexible: boolean): number[] {
    const length = this.arrayLength(flexible, 1);
    const items = new Array<number>(length);
    let at = this.#take(length);
    for (let i = 0; i < length; i++, at += 1) items[i] = this.#view.getInt8(at);
    return items;
  }

  int16Array(flexible: boolean): number[] {
    const length = this.arrayLength(flexible, 2);
    const items = new Array<number>(length);
    let at = this.#take(length * 2);
    for (let i = 0; i < length; i++, at += 2) items[i] = this.#view.getInt16(at);
    return items;
  }

  int32Array(flexible: boolean): number[] {
    return this.#int32s(this.arrayLength(flexible, 4));
  }

  nullableInt32Array(flexible: boolean): number[] | null {
    const length = this.nullableArrayLength(flexible, 4);
    return length < 0 ? null : this.#int32s(length);
  }

  #int32s(length: number): number[] {
    const items = new Array<number>(length);
    let at = this.#take(length * 4);
    for (let i = 0; i < length; i++, at += 4) items[i] = this.#view.getInt32(at);
    return items;
  }

  int64Array(flexible: boolean): bigint[] {
    const length = this.arrayLength(flexible, 8);
    const items = new Array<bigint>(length);
    let at = this.#take(length * 8);
    for (let i = 0; i < length; i++, at += 8) items[i] = this.#view.getBigInt64(at);
    return items;
  }

  uuidArray(flexible: boolean): Uuid[] {
    return this.#uuids(this.arrayLength(flexible, 16));
  }

  nullableUuidArray(flexible: boolean): Uuid[] | null {
    const length = this.nullableArrayLength(flexible, 16);
    return length < 0 ? null : this.#uuids(length);
  }

  #uuids(length: number): Uuid[] {
    const items = new Array<Uuid>(length);
    let at = this.#take(length * 16);
    for (let i = 0; i < length; i++, at += 16) items[i] = readUuid(this.#memory, at);
    return items;
  }

  stringArray(flexible: boolean): string[] {
    return this.#strings(this.arrayLength(flexible, 1), flexible);
  }

  nullableStringArray(flexible: boolean): string[] | null {
    const length = this.nullableArrayLength(flexible, 1);
    return length < 0 ? null : this.#strings(length, flexible);
  }

  #strings(length: number, flexible: boolean): string[] {
    const items = new Array<string>(length);
    for (let i = 0; i < length; i++) items[i] = this.string(flexible);
    return items;
  }

  /** Reads the number of tagged fields; each takes at least two bytes. */
  taggedFieldCount(): number {
    const count = this.unsignedVarint();
    if (count > MAX_TAGGED_FIELDS || count * 2 > this.#end - this.#position) {
      throw this.#error(`${count} tagged fields, has ${this.#end - this.#position} bytes`);
    }
    return count;
  }

  /** Reads the size of a tagged field and returns its end position. */
  taggedFieldEnd(): number {
    const size = this.unsignedVarint();
    if (size > this.#end - this.#position) {
      throw this.#error(`tagged field of ${size} bytes, has ${this.#end - this.#position}`);
    }
    return this.position + size;
  }

  /** @throws ProtocolError if the value does not end at the end of its tagged field. */
  endTaggedField(end: number): void {
    if (this.position !== end) throw this.#error(`value does not end at ${end}, the end of its tagged field`);
  }

  /**
   * Adds an unknown tagged field to `found`.
   *
   * @throws ProtocolError if the tags are out of order, because such fields could not be encoded again.
   */
  unknownTaggedField(found: TaggedField[] | undefined, tag: number, end: number): TaggedField[] {
    const field = { tag, data: this.rawBytes(end - this.position) };
    if (found === undefined) return [field];
    const previous = found[found.length - 1]!.tag;
    if (tag <= previous) throw this.#error(`tag ${tag} after tag ${previous}`);
    found.push(field);
    return found;
  }

  /** Reads the tagged fields of a struct whose schema defines none. Returns undefined if there are no tagged fields. */
  unknownTaggedFields(): TaggedField[] | undefined {
    const count = this.taggedFieldCount();
    let found: TaggedField[] | undefined;
    for (let i = 0; i < count; i++) {
      const tag = this.unsignedVarint();
      found = this.unknownTaggedField(found, tag, this.taggedFieldEnd());
    }
    return found;
  }

  /** @throws ProtocolError if bytes remain. */
  expectEnd(): void {
    if (this.position !== this.end) throw this.#error(`${this.#end - this.#position} unexpected bytes at the end`);
  }
}
