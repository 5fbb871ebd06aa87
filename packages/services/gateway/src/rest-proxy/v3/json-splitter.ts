/** Splits a byte stream of concatenated JSON objects into one string for each object. */
import { Buffer } from 'node:buffer';
import { ByteCollector } from '@skarab/http';
import { RestError } from '../../requests/rest-error.ts';

const OPEN = 0x7b;
const CLOSE = 0x7d;
const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const WHITESPACE: ReadonlySet<number> = new Set([0x20, 0x09, 0x0a, 0x0d]);

export class JsonSplitter {
  readonly #maxBytes: number;
  /** The bytes received so far of an incomplete object. */
  readonly #pieces = new ByteCollector();
  #depth = 0;
  #isInString = false;
  #isEscaped = false;

  /** `maxBytes` is the largest size of an object. */
  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** Whether the stream may end here, because no object is incomplete. */
  get isComplete(): boolean {
    return this.#depth === 0;
  }

  /**
   * Yields the text of each object that ends in this chunk.
   *
   * @throws RestError 400 if a value is not an object.
   * @throws RestError 413 if an object is too large.
   */
  *split(chunk: Uint8Array): Generator<string> {
    let start = 0;
    for (let at = 0; at < chunk.length; at++) {
      const byte = chunk[at]!;
      if (this.#isInString) this.#readText(byte);
      else if (byte === OPEN) {
        if (this.#depth++ === 0) start = at;
      } else if (this.#depth === 0) {
        if (!WHITESPACE.has(byte)) throw new RestError(400, 'The request body must consist of JSON objects');
      } else if (byte === QUOTE) this.#isInString = true;
      else if (byte === CLOSE && --this.#depth === 0) {
        this.#keep(chunk.subarray(start, at + 1));
        const { buffer, byteOffset, length } = this.#pieces.take();
        yield Buffer.from(buffer, byteOffset, length).toString();
      }
    }
    if (this.#depth > 0) this.#keep(chunk.subarray(start));
  }

  #readText(byte: number): void {
    if (this.#isEscaped) this.#isEscaped = false;
    else if (byte === BACKSLASH) this.#isEscaped = true;
    else if (byte === QUOTE) this.#isInString = false;
  }

  #keep(piece: Uint8Array): void {
    if (this.#pieces.size + piece.length > this.#maxBytes)
      throw new RestError(
        413,
        'The request included a message larger than the maximum message size the server can accept.',
      );
    this.#pieces.add(piece);
  }
}
