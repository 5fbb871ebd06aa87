/** Collects the bytes of one Avro value, in a buffer that is reused for the next value. */
import { Buffer } from 'node:buffer';

const MAX_INT = 0x7fffffff;
/** The largest magnitude that stays exact as a number when zigzag encoding doubles it. */
const MAX_DOUBLED = 2 ** 52;

export class AvroOutput {
  #buffer = Buffer.allocUnsafe(1024);
  #at = 0;

  /** Starts a new value after `prefix`. */
  start(prefix: Uint8Array): void {
    this.#at = 0;
    this.bytes(prefix);
  }

  /** Returns a copy of the prefix and the value. */
  finish(): Buffer {
    const copy = Buffer.allocUnsafe(this.#at);
    this.#buffer.copy(copy, 0, 0, this.#at);
    return copy;
  }

  byte(value: number): void {
    this.#reserve(1);
    this.#buffer[this.#at++] = value;
  }

  /** Writes an int or a long as a variable-length number. */
  long(value: number | bigint): void {
    this.#reserve(10);
    if (typeof value === 'bigint') this.#bigLong(value);
    else if (value >= -MAX_INT && value <= MAX_INT) this.#int(value);
    else if (value >= -MAX_DOUBLED && value <= MAX_DOUBLED) this.#safeLong(value < 0 ? -2 * value - 1 : 2 * value);
    else this.#bigLong(BigInt(value));
  }

  float(value: number): void {
    this.#reserve(4);
    this.#at = this.#buffer.writeFloatLE(value, this.#at);
  }

  double(value: number): void {
    this.#reserve(8);
    this.#at = this.#buffer.writeDoubleLE(value, this.#at);
  }

  bytes(value: Uint8Array): void {
    this.#reserve(value.length);
    this.#buffer.set(value, this.#at);
    this.#at += value.length;
  }

  /** Writes a string as its length in bytes, followed by its UTF-8. */
  text(value: string): void {
    const size = Buffer.byteLength(value);
    this.long(size);
    this.#reserve(size);
    this.#at += this.#buffer.write(value, this.#at);
  }

  #int(value: number): void {
    let rest = ((value << 1) ^ (value >> 31)) >>> 0;
    while (rest > 0x7f) {
      this.#buffer[this.#at++] = (rest & 0x7f) | 0x80;
      rest >>>= 7;
    }
    this.#buffer[this.#at++] = rest;
  }

  #safeLong(zigzag: number): void {
    let rest = zigzag;
    while (rest > 0x7f) {
      this.#buffer[this.#at++] = (rest % 128) | 0x80;
      rest = Math.floor(rest / 128);
    }
    this.#buffer[this.#at++] = rest;
  }

  #bigLong(value: bigint): void {
    let rest = BigInt.asUintN(64, (value << 1n) ^ (value >> 63n));
    while (rest > 0x7fn) {
      this.#buffer[this.#at++] = Number(rest & 0x7fn) | 0x80;
      rest >>= 7n;
    }
    this.#buffer[this.#at++] = Number(rest);
  }

  #reserve(size: number): void {
    if (this.#at + size <= this.#buffer.length) return;
    const larger = Buffer.allocUnsafe(Math.max(2 * this.#buffer.length, this.#at + size));
    this.#buffer.copy(larger, 0, 0, this.#at);
    this.#buffer = larger;
  }
}
