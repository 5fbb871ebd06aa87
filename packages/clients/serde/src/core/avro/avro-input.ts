/**
 * Reads the primitives of Avro's binary encoding.
 *
 * @throws CorruptDataError at the end of the bytes.
 */
import { Buffer } from 'node:buffer';
import { addDecodedItems, CorruptDataError } from '@skarab/base';

/** Seven varint bytes (49 bits) always fit into a JavaScript number exactly. */
const MAX_FACTOR = 2 ** 49;

/**
 * The maximum number of items that are encoded in zero bytes, such as nulls. Without a limit, a tiny record could
 * declare enough items to exhaust the memory.
 */
const MAX_EMPTY_ITEMS = 100_000;

const NOTHING = Buffer.alloc(0);

export class AvroInput {
  #buffer: Buffer = NOTHING;
  #at = 0;
  /** The number of items read so far, in all arrays and maps. */
  #items = 0;

  /** Starts to read `bytes`, which are not copied. */
  start(bytes: Uint8Array, at: number): void {
    this.#buffer = Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    this.#at = at;
    this.#items = 0;
  }

  /** Drops the reference to the bytes, so that a large response that contains them can be freed. */
  end(): void {
    this.#buffer = NOTHING;
  }

  get isAtEnd(): boolean {
    return this.#remaining === 0;
  }

  get #remaining(): number {
    return this.#buffer.length - this.#at;
  }

  /** Reads the number of items in the next block of an array or map. Returns 0 at the end of the array or map. */
  blockLength(): number {
    const written = this.int();
    // A negative length is followed by the size in bytes.
    if (written < 0) this.long();
    const length = Math.abs(written);
    this.#items += length;
    // Every non-empty item takes at least one byte, so a larger count is corrupt or malicious.
    if (this.#items > this.#buffer.length + MAX_EMPTY_ITEMS)
      throw new CorruptDataError(`The record has ${this.#items} items, more than its bytes allow`);
    addDecodedItems(length);
    return length;
  }

  byte(): number {
    return this.#buffer[this.#advance(1)]!;
  }

  int(): number {
    return Number(this.long());
  }

  /** Reads a long. Returns a bigint if a number would lose precision. */
  long(): number | bigint {
    const buffer = this.#buffer;
    let at = this.#at;
    let zigzag = 0;
    for (let factor = 1; factor < MAX_FACTOR; factor *= 128) {
      const byte = buffer[at++];
      if (byte === undefined) break;
      zigzag += (byte & 0x7f) * factor;
      if (byte > 0x7f) continue;
      this.#at = at;
      return zigzag % 2 === 0 ? zigzag / 2 : -(zigzag + 1) / 2;
    }
    return this.#bigLong();
  }

  #bigLong(): number | bigint {
    let zigzag = 0n;
    let byte: number;
    let shift = 0n;
    do {
      if (shift > 63n) throw new CorruptDataError('A number has more than 64 bits');
      byte = this.byte();
      zigzag |= BigInt(byte & 0x7f) << shift;
      shift += 7n;
    } while (byte > 0x7f);
    const value = BigInt.asIntN(64, (zigzag >> 1n) ^ -(zigzag & 1n));
    const isSafe = value >= Number.MIN_SAFE_INTEGER && value <= Number.MAX_SAFE_INTEGER;
    return isSafe ? Number(value) : value;
  }

  float(): number {
    return this.#buffer.readFloatLE(this.#advance(4));
  }

  double(): number {
    return this.#buffer.readDoubleLE(this.#advance(8));
  }

  /** Returns a copy of the next `size` bytes, so that the value does not keep the whole record in memory. */
  bytes(size: number): Buffer {
    const start = this.#advance(size);
    return Buffer.from(this.#buffer.subarray(start, start + size));
  }

  text(size: number): string {
    const start = this.#advance(size);
    return this.#buffer.toString('utf8', start, start + size);
  }

  /** Moves past the next `size` bytes, and returns the position where they start. */
  #advance(size: number): number {
    const start = this.#at;
    if (!(size >= 0 && size <= this.#remaining)) throw new CorruptDataError('The value ends before its schema does');
    this.#at = start + size;
    return start;
  }
}
