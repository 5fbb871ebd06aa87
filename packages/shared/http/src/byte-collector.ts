import { Buffer } from 'node:buffer';

/**
 * Pieces smaller than this are copied into one buffer, because each piece costs a few hundred bytes as an object and
 * may keep a larger buffer alive.
 */
const MIN_KEPT_BYTES = 4096;
const MAX_LOOSE_PIECES = 64;

/** Collects bytes with little memory overhead, however small the pieces in which they arrive. */
export class ByteCollector {
  #pieces: Uint8Array[] = [];
  /** The number of small pieces at the end of `#pieces` that may still be joined. */
  #looseCount = 0;
  #looseBytes = 0;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  add(piece: Uint8Array): void {
    this.#pieces.push(piece);
    this.#size += piece.length;
    this.#looseCount++;
    this.#looseBytes += piece.length;
    const isComplete = this.#looseBytes >= MIN_KEPT_BYTES;
    if (this.#looseCount > (isComplete ? 1 : MAX_LOOSE_PIECES)) {
      this.#pieces.push(Buffer.concat(this.#pieces.splice(-this.#looseCount)));
      this.#looseCount = 1;
    }
    if (isComplete) this.#endPiece();
  }

  /** Returns all collected bytes and empties the collector. */
  take(): Uint8Array {
    const pieces = this.#pieces;
    this.clear();
    return pieces.length === 1 ? pieces[0]! : Buffer.concat(pieces);
  }

  clear(): void {
    this.#pieces = [];
    this.#size = 0;
    this.#endPiece();
  }

  #endPiece(): void {
    this.#looseCount = 0;
    this.#looseBytes = 0;
  }
}
