/**
 * Buffers rows in V8's serialization format. They then need a fraction of the memory, their size is known, and they do
 * not keep the records that they came from alive.
 */
import { deserialize, serialize } from 'node:v8';

/**
 * The limits of a block. The first block has one row, and each next block has twice as many. The size of the rows that
 * are not serialized yet can then be estimated from the previous block.
 */
const [MAX_BLOCK_ROWS, MAX_BLOCK_SIZE] = [128, 1 << 17];

export const rowsOf = (block: Uint8Array): unknown[][] => deserialize(block);

export class RowBlocks {
  readonly #blocks: Uint8Array[] = [];
  #rows: unknown[][] = [];
  #size = 0;
  #rowSize = 0;

  /** The memory of the rows, in bytes. */
  get size(): number {
    return this.#size + this.#rows.length * this.#rowSize;
  }

  /** Returns the row's address, for `at`. Addresses increase. */
  append(row: unknown[]): number {
    const address = this.#blocks.length * MAX_BLOCK_ROWS + this.#rows.length;
    const maxRows = Math.min(2 ** this.#blocks.length, MAX_BLOCK_ROWS, MAX_BLOCK_SIZE / this.#rowSize);
    if (this.#rows.push(row) >= maxRows) this.seal();
    return address;
  }

  at(address: number): unknown[] {
    const block = this.#blocks[Math.floor(address / MAX_BLOCK_ROWS)];
    return (block === undefined ? this.#rows : rowsOf(block))[address % MAX_BLOCK_ROWS]!;
  }

  *entries(): Generator<[address: number, row: unknown[]]> {
    for (const [number, block] of this.seal().entries())
      for (const [index, row] of rowsOf(block).entries()) yield [number * MAX_BLOCK_ROWS + index, row];
  }

  /** Serializes the remaining rows, and returns all blocks. */
  seal(): Uint8Array[] {
    if (this.#rows.length === 0) return this.#blocks;
    const block = serialize(this.#rows);
    this.#blocks.push(block);
    this.#size += block.length;
    this.#rowSize = block.length / this.#rows.length;
    this.#rows = [];
    return this.#blocks;
  }
}
