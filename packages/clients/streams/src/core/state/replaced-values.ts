import { getOrInsert } from '@skarab/base';
import type { ByteKey } from './byte-store.ts';

interface Replacement {
  readonly id: ByteKey;
  readonly timestamp: number;
  readonly before: Uint8Array | undefined;
}

const MAX_SIZE = 16 * 1024 * 1024;
const ENTRY_SIZE = 150;
const sizeOf = ({ id, before }: Replacement): number => ENTRY_SIZE + id.length + (before?.length ?? 0);

/**
 * The values that a table has replaced ahead of the watermark.
 *
 * Behind a repartition, a record of 10:30 from a fast task can come before one of 10:05 from a slow task. The table has
 * then been read up to 10:30, and the second record needs the value that was valid before. These values are kept only
 * in memory, so a table that must join exactly across restarts needs a `history`.
 */
export class ReplacedValues {
  readonly #byKey = new Map<ByteKey, Replacement[]>();
  #inOrder: Replacement[] = [];
  #first = 0;
  #size = 0;

  add(id: ByteKey, timestamp: number, before: Uint8Array | undefined): void {
    const replacement = { id, timestamp, before };
    getOrInsert(this.#byKey, id, () => []).push(replacement);
    this.#inOrder.push(replacement);
    this.#size += sizeOf(replacement);
  }

  /** Returns the first update of the key that is later than `timeMs`, if there is one. */
  findAfter(id: ByteKey, timeMs: number): Replacement | undefined {
    return this.#byKey.get(id)?.find(({ timestamp }) => timestamp > timeMs);
  }

  /** Forgets the values that were replaced up to `timeMs`, and the oldest ones if there are too many. */
  expire(timeMs: number): void {
    for (; this.#first < this.#inOrder.length; this.#first++) {
      const oldest = this.#inOrder[this.#first]!;
      if (oldest.timestamp > timeMs && this.#size <= MAX_SIZE) break;
      const ofKey = this.#byKey.get(oldest.id)!;
      if (ofKey.length === 1) this.#byKey.delete(oldest.id);
      else ofKey.shift();
      this.#size -= sizeOf(oldest);
    }

    if (this.#first === 0 || 2 * this.#first < this.#inOrder.length) return;
    this.#inOrder = this.#inOrder.slice(this.#first);
    this.#first = 0;
  }
}
