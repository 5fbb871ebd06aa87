/**
 * Collects the bytes of a file in chunks, so that the file is never copied as a whole. Rows are copied into the chunks,
 * so they do not keep fetch responses in memory.
 */
import { Buffer } from 'node:buffer';

// Chunks start small and grow, because a task may have thousands of files with only a few records each.
const FIRST_CHUNK_SIZE = 512;
const MAX_CHUNK_SIZE = 1 << 17;

/** The bytes of consecutive rows. A row never spans two chunks. */
export interface Chunk {
  readonly bytes: Buffer;
  readonly rowCount: number;
}

export class Chunks {
  /** The memory used by all chunks, in bytes. */
  size = 0;
  readonly #full: Chunk[] = [];
  #last = Buffer.alloc(0);
  #used = 0;
  #rowCount = 0;
  readonly #firstSize: number;

  constructor(firstSize = FIRST_CHUNK_SIZE) {
    this.#firstSize = firstSize;
  }

  /** Appends a row, followed by the optional separator `end`. Both go into the same chunk. */
  append(row: string | Uint8Array, end?: Uint8Array): void {
    const size = (typeof row === 'string' ? Buffer.byteLength(row) : row.length) + (end?.length ?? 0);
    if (this.#used + size > this.#last.length) this.#begin(size);
    if (typeof row === 'string') this.#last.write(row, this.#used);
    else this.#last.set(row, this.#used);
    this.#used += size;
    if (end !== undefined) this.#last.set(end, this.#used - end.length);
    this.#rowCount++;
  }

  /** Returns all chunks. Nothing may be appended afterwards. */
  finish(): Chunk[] {
    this.#keepLast();
    return this.#full;
  }

  #begin(size: number): void {
    if (this.#rowCount > 0) this.#keepLast();
    this.#last = Buffer.allocUnsafeSlow(Math.max(size, Math.min(this.size + this.#firstSize, MAX_CHUNK_SIZE)));
    this.size += this.#last.length;
  }

  #keepLast(): void {
    this.#full.push({ bytes: this.#last.subarray(0, this.#used), rowCount: this.#rowCount });
    this.#used = 0;
    this.#rowCount = 0;
  }
}
