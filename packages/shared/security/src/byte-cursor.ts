import { CorruptDataError } from '@skarab/base';

/**
 * Reads the big-endian fields of a file in order.
 *
 * @throws CorruptDataError with `incompleteText` if the file ends too early.
 */
export class ByteCursor {
  readonly #bytes: Buffer;
  readonly #incompleteText: string;
  #position: number;

  constructor(bytes: Buffer, position: number, incompleteText: string) {
    this.#bytes = bytes;
    this.#position = position;
    this.#incompleteText = incompleteText;
  }

  get isAtEnd(): boolean {
    return this.#position >= this.#bytes.length;
  }

  take(size: number): Buffer {
    const position = this.#position;
    this.#position += size;
    if (this.#position > this.#bytes.length) throw new CorruptDataError(this.#incompleteText, { position });
    return this.#bytes.subarray(position, this.#position);
  }

  unsigned(size: 2 | 4): number {
    return this.take(size).readUIntBE(0, size);
  }

  /** Reads a length-prefixed field, whose length prefix has `prefixSize` bytes. */
  counted(prefixSize: 2 | 4): Buffer {
    return this.take(this.unsigned(prefixSize));
  }
}
