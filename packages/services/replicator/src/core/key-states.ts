/**
 * Compares what a consumer builds from a compacted partition and from its copy: the latest value of each key. Both
 * sides compact at different times, so their records need not be the same.
 */
import { Buffer } from 'node:buffer';
import { crc32c, type DecodedRecord } from '@skarab/records';
import { computeFingerprint } from './comparison.ts';

/** The estimated memory of a map entry in bytes, without its key. */
const ENTRY_BYTES = 160;
export const MAX_KEY_BYTES = 64 * 1024 * 1024;

interface Latest {
  readonly offset: number;
  readonly timestamp: number;
  /** Undefined for a tombstone. */
  readonly hash: number | undefined;
}

export interface KeyDifference {
  /** The offset of the key's latest record in the source, or null if the source has no record of it. */
  readonly sourceOffset: number | null;
  readonly targetOffset: number | null;
  readonly sourceTimestamp: number;
}

/**
 * The keys of one share of the key space. A partition whose keys do not fit into memory is read once for each share.
 */
export class KeyStates {
  readonly #keys = new Map<string, { source?: Latest; target?: Latest }>();
  readonly #share: number;
  readonly #shares: number;
  #bytes = 0;

  constructor(share: number, shares: number) {
    this.#share = share;
    this.#shares = shares;
  }

  /** The estimated memory in use. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Adds the next record of one side. A record without a key counts by its content, because compaction keeps it. */
  add(side: 'source' | 'target', record: DecodedRecord): void {
    const { key, value, offset, timestamp } = record;
    if ((key === null ? 0 : crc32c(key) % this.#shares) !== this.#share) return;
    const { hash } = computeFingerprint(record, false);
    const name = key === null ? `-${hash}` : `+${Buffer.from(key).toString('latin1')}`;

    let sides = this.#keys.get(name);
    if (sides === undefined) {
      sides = {};
      this.#keys.set(name, sides);
      this.#bytes += name.length + ENTRY_BYTES;
    }
    sides[side] = { offset, timestamp, hash: value === null && key !== null ? undefined : hash };
  }

  /** Yields the keys whose values differ. A key of the copy may be older than `sourceStartMs` without counting. */
  *differences(sourceStartMs: number): Generator<KeyDifference> {
    for (const { source, target } of this.#keys.values()) {
      if (source?.hash === target?.hash || (source === undefined && target!.timestamp <= sourceStartMs)) continue;
      yield {
        sourceOffset: source?.offset ?? null,
        targetOffset: target?.offset ?? null,
        sourceTimestamp: source?.timestamp ?? -1,
      };
    }
  }

  /** Returns the lowest offset in the copy of a value that is at or after this offset in the source, or Infinity. */
  firstCopyFrom(sourceOffset: number): number {
    let lowest = Number.POSITIVE_INFINITY;
    for (const { source, target } of this.#keys.values())
      if (source !== undefined && source.offset >= sourceOffset && target !== undefined && source.hash === target.hash)
        lowest = Math.min(lowest, target.offset);
    return lowest;
  }
}
