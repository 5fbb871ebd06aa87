/**
 * Buffers rows in V8's serialization format. They then need a fraction of the memory, their size is known, and they do
 * not keep the records that they came from alive. A block holds columns, because V8 is much faster with a few dense
 * arrays than with many short ones.
 */
import { deserialize, serialize } from 'node:v8';

/**
 * The limits of a block. The first block has one row, and each next block has twice as many. The size of the rows that
 * are not serialized yet can then be estimated from the previous block.
 */
const MAX_BLOCK_ROWS = 128;
const MAX_BLOCK_SIZE = 1 << 17;

export const columnsOf = (block: Uint8Array): unknown[][] => deserialize(block);

const rowAt = (columns: readonly unknown[][], index: number): unknown[] => columns.map((column) => column[index]);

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
    const index = address % MAX_BLOCK_ROWS;
    return block === undefined ? this.#rows[index]! : rowAt(columnsOf(block), index);
  }

  *entries(): Generator<[address: number, row: unknown[]]> {
    for (const [number, block] of this.seal().entries()) {
      const columns = columnsOf(block);
      for (const index of columns[0]!.keys()) yield [number * MAX_BLOCK_ROWS + index, rowAt(columns, index)];
    }
  }

  /** Serializes the remaining rows, and returns all blocks. */
  seal(): Uint8Array[] {
    if (this.#rows.length === 0) return this.#blocks;
    const columns = this.#rows[0]!.map((): unknown[] => []);
    for (const row of this.#rows) for (let i = 0; i < columns.length; i++) columns[i]!.push(row[i]);
    const block = serialize(columns);
    this.#blocks.push(block);
    this.#size += block.length;
    this.#rowSize = block.length / this.#rows.length;
    this.#rows = [];
    return this.#blocks;
  }
}
