/** Splits bytes into lines, which end with LF, CR or CRLF. */
import { Buffer } from 'node:buffer';
import { PermanentError } from '@skarab/connector';

const LF = 0x0a;
const CR = 0x0d;
/**
 * The maximum size of a line, so that a file without line breaks cannot exhaust memory. It is far above the brokers'
 * default limit on record size.
 */
const MAX_LINE_SIZE = 64 * 1024 * 1024;

export interface Line {
  readonly text: string;
  /** The byte position just after the line terminator. */
  readonly position: number;
}

/** Splits the chunks of a stream into lines. A line is returned once its line break has arrived. */
export class LineSplitter {
  /** The byte position after the last chunk. */
  position: number;
  /** The bytes of the current line that came in earlier chunks. */
  #rest: Buffer[] = [];
  #restSize = 0;
  /** Whether the last chunk ended with CR. An LF at the start of the next chunk then belongs to the same line break. */
  #endsWithCr = false;

  constructor(position: number) {
    this.position = position;
  }

  /**
   * Returns the lines that `chunk` completes.
   *
   * @throws PermanentError if a line is longer than 64 MiB.
   */
  split(chunk: Buffer): Line[] {
    const lines: Line[] = [];
    let start = 0;
    if (this.#endsWithCr) {
      start = chunk[0] === LF ? 1 : 0;
      lines.push(this.#line(chunk, 0, 0, start));
    }

    this.#endsWithCr = chunk.at(-1) === CR;
    const end = this.#endsWithCr ? chunk.length - 1 : chunk.length;
    for (let index = start; index < end; index++) {
      if (chunk[index] !== LF && chunk[index] !== CR) continue;
      const next = chunk[index] === CR && chunk[index + 1] === LF ? index + 2 : index + 1;
      lines.push(this.#line(chunk, start, index, next));
      start = next;
      index = next - 1;
    }

    if (start < end) this.#keep(chunk.subarray(start, end));
    this.position += chunk.length;
    return lines;
  }

  #keep(part: Buffer): void {
    this.#restSize += part.length;
    if (this.#restSize > MAX_LINE_SIZE)
      throw new PermanentError(
        `The line at position ${this.position} is longer than 64 MiB. Check that the file contains text.`,
      );
    this.#rest.push(Buffer.from(part));
  }

  #line(chunk: Buffer, start: number, end: number, next: number): Line {
    const position = this.position + next;
    if (this.#restSize === 0) return { text: chunk.toString('utf8', start, end), position };
    const text = Buffer.concat([...this.#rest, chunk.subarray(start, end)]).toString();
    this.#rest = [];
    this.#restSize = 0;
    return { text, position };
  }
}
