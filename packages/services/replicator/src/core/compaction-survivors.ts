/**
 * Finds the records of a partition that compaction must keep. These are the latest record of each key, except for
 * tombstones that may have expired.
 */
import { Buffer } from 'node:buffer';
import type { DecodedRecord } from '@skarab/records';

const MAX_BYTES = 64 * 1024 * 1024;
/** The estimated memory of a map entry in bytes, without its key. */
const ENTRY_BYTES = 64;

const textOf = (key: Uint8Array): string => Buffer.from(key).toString('latin1');

export class CompactionSurvivors {
  readonly #latestOffsets = new Map<string, number>();
  readonly #expiredBeforeMs: number;
  #bytes = 0;

  /** Tombstones with a timestamp before `expiredBeforeMs` may already have been removed by compaction. */
  constructor(expiredBeforeMs: number) {
    this.#expiredBeforeMs = expiredBeforeMs;
  }

  /** Adds the partition's next record. Returns false once the keys exceed the memory limit. */
  add({ key, offset }: DecodedRecord): boolean {
    const { size } = this.#latestOffsets;
    if (key !== null && this.#latestOffsets.set(textOf(key), offset).size > size)
      this.#bytes += key.length + ENTRY_BYTES;
    return this.#bytes <= MAX_BYTES;
  }

  has({ key, value, offset, timestamp }: DecodedRecord): boolean {
    const mayHaveExpired = value === null && timestamp < this.#expiredBeforeMs;
    return !mayHaveExpired && (key === null || this.#latestOffsets.get(textOf(key)) === offset);
  }
}
