/**
 * Batches that have their offsets and will be written to the active segment together.
 *
 * Keeps the batches' buffers from being reused until the write, because the request that contained a batch may be
 * completed before the batch is written.
 *
 * ```
 *  [ being written in the background │ staged since ]     begin ─► takeWritten
 * ```
 */
import { holdMemory, releaseMemory } from '@skarab/base';

/**
 * The properties of a batch that are needed to update the segment's indexes and the leader epochs after the batch is
 * written.
 */
export interface StagedBatch {
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly maxTimestamp: number;
  readonly sizeInBytes: number;
  readonly leaderEpoch: number;
}

const NOTHING = { chunkCount: 0, batchCount: 0, sizeInBytes: 0 };

export class StagedBatches {
  #chunks: Uint8Array[] = [];
  #batches: StagedBatch[] = [];
  sizeInBytes = 0;
  /** How many of the first chunks and batches are being written in the background. */
  #begun = NOTHING;

  get isEmpty(): boolean {
    return this.sizeInBytes === 0;
  }

  get chunks(): readonly Uint8Array[] {
    return this.#chunks;
  }

  get batches(): readonly StagedBatch[] {
    return this.#batches;
  }

  /**
   * Adds a batch. If its bytes directly follow the previous batch in the same buffer, the two are merged into one
   * chunk.
   */
  add(bytes: Uint8Array, batch: StagedBatch): void {
    const last = this.#chunks.length > this.#begun.chunkCount ? this.#chunks.at(-1) : undefined;
    if (last?.buffer === bytes.buffer && last.byteOffset + last.length === bytes.byteOffset) {
      this.#chunks[this.#chunks.length - 1] = new Uint8Array(last.buffer, last.byteOffset, last.length + bytes.length);
    } else {
      holdMemory(bytes);
      this.#chunks.push(bytes);
    }
    this.#batches.push(batch);
    this.sizeInBytes += bytes.length;
  }

  /** Begins a background write: returns the chunks of all staged batches. Call `takeWritten` once they are written. */
  begin(): readonly Uint8Array[] {
    const { chunks, batches, sizeInBytes } = this;
    this.#begun = { chunkCount: chunks.length, batchCount: batches.length, sizeInBytes };
    return chunks.slice();
  }

  /** Removes and returns the batches that were staged when `begin` was last called. */
  takeWritten(): readonly StagedBatch[] {
    const { chunkCount, batchCount, sizeInBytes } = this.#begun;
    this.#begun = NOTHING;
    for (const chunk of this.#chunks.splice(0, chunkCount)) releaseMemory(chunk);
    this.sizeInBytes -= sizeInBytes;
    return this.#batches.splice(0, batchCount);
  }

  clear(): void {
    for (const chunk of this.#chunks) releaseMemory(chunk);
    this.#chunks = [];
    this.#batches = [];
    this.sizeInBytes = 0;
    this.#begun = NOTHING;
  }
}
