import type { Buffer } from 'node:buffer';

/** The nesting at which a decoder gives up, so that a crafted record cannot exhaust the stack. */
export const MAX_DEPTH = 32;

export class ByteReader {
  readonly #bytes: Buffer;
  #position = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  get isAtEnd(): boolean {
    return this.#position === this.#bytes.length;
  }

  /** @throws RangeError */
  take(size: number): Buffer {
    if (size > this.#bytes.length - this.#position) throw new RangeError('it ends too early');
    this.#position += size;
    return this.#bytes.subarray(this.#position - size, this.#position);
  }

  /** @throws RangeError */
  byte(): number {
    if (this.isAtEnd) throw new RangeError('it ends too early');
    return this.#bytes[this.#position++]!;
  }
}

/** Returns the shortest digits that are read as the same 32-bit float. */
export function floatText(value: number): string {
  for (let digits = 1; digits < 9; digits++) {
    const short = Number(value.toPrecision(digits));
    if (Math.fround(short) === value) return String(short);
  }
  return String(value);
}
