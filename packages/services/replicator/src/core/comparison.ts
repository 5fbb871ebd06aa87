/** Compares a source partition with its remote partition, in a single pass and in constant memory. */
import { Buffer } from 'node:buffer';
import { crc32c, type DecodedRecord } from '@skarab/records';

/**
 * The result of comparing a remote partition with its source.
 *
 * - `equal`: both have the same records in the same order.
 * - `extra`: the remote partition has all records in order, and some of them twice, as after a crash.
 * - `compacted`: a side is compacted, and each key has the same latest value on both.
 * - `behind`: the remote partition has the records up to some offset, and nothing after them.
 * - `different`: the remote partition lacks a record that will not arrive, or has one that the source does not have.
 * - `missing`: the remote partition does not exist, or has no leader.
 * - `unknown`: not all records could be compared.
 */
export type Verdict = 'equal' | 'extra' | 'compacted' | 'behind' | 'different' | 'missing' | 'unknown';

/** The number and checksum of the records that were compared on one side. */
export interface SideReport {
  readonly count: number;
  /**
   * The checksum, as eight hexadecimal digits. It depends on keys, values, headers and their order, but not on offsets,
   * batches or compression.
   */
  readonly checksum: string;
}

export interface PartitionReport {
  readonly verdict: Verdict;
  readonly source: SideReport;
  readonly target: SideReport;
  /** The offset of the first source record that is missing from the remote partition, or null. */
  readonly firstMissingOffset: number | null;
  /** The offset of the first remote record that the source does not have, or null. */
  readonly firstForeignOffset: number | null;
  /** The number of remote records that precede the source's oldest remaining record. They are not compared. */
  readonly olderCount: number;
}

/**
 * The parts of a record that are compared: a hash of its key, value and headers, and its timestamp. The timestamp is
 * undefined if the target broker assigned it, or if the record has none.
 */
export interface Fingerprint {
  readonly offset: number;
  readonly hash: number;
  readonly timestamp: number | undefined;
}

const scratch = Buffer.alloc(12);

function mixed(hash: number, next: number, size: number): number {
  scratch.writeUInt32BE(hash, 0);
  scratch.writeUInt32BE(next, 4);
  scratch.writeInt32BE(size, 8);
  return crc32c(scratch);
}

const withField = (hash: number, field: Uint8Array | null): number =>
  field === null ? mixed(hash, 0, -1) : mixed(hash, crc32c(field), field.length);

export function computeFingerprint(
  { offset, timestamp, key, value, headers }: DecodedRecord,
  hasTime: boolean,
): Fingerprint {
  let hash = withField(withField(0, key), value);
  for (const header of headers) hash = withField(withField(hash, Buffer.from(header.key)), header.value);
  return { offset, hash, timestamp: hasTime && timestamp >= 0 ? timestamp : undefined };
}

class RunningChecksum {
  count = 0;
  #checksum = 0;

  add({ hash }: Fingerprint): void {
    this.count++;
    this.#checksum = mixed(this.#checksum, hash, 0);
  }

  report(): SideReport {
    return { count: this.count, checksum: this.#checksum.toString(16).padStart(8, '0') };
  }
}

const MAX_SEEN_BYTES = 16 * 1024 * 1024;

export class Comparison {
  readonly #source = new RunningChecksum();
  readonly #target = new RunningChecksum();
  /**
   * Whether the current remote records may be older than the source's log start offset. It is true if the source has
   * deleted records, until the first remote record matches a source record.
   */
  #mayBeOlder: boolean;
  #olderCount = 0;
  #unmatchedCount = 0;
  /**
   * Whether the last remote record is newer than the source record that the comparison is looking for. If so, the
   * remote partition has skipped that source record, and is not merely behind.
   */
  #endsLater = false;
  #firstMissingOffset: number | null = null;
  #firstForeignOffset: number | null = null;
  /**
   * One bit for the hash of each matched record, which tells a duplicate from a record of another origin. A collision
   * can make such a record count as a duplicate, but never makes a copy equal.
   */
  readonly #seen: Uint8Array;

  /** `sourceOffsets` is an upper bound on the number of source records. */
  constructor(hasSourceDeleted: boolean, sourceOffsets = 0) {
    this.#seen = new Uint8Array(Math.min(Math.max(8 * sourceOffsets, 1 << 16), MAX_SEEN_BYTES));
    this.#mayBeOlder = hasSourceDeleted;
  }

  /**
   * Compares the current record of each side; undefined means that the side has ended. The caller always advances the
   * remote side, and advances the source only if this returns true.
   */
  step(source: Fingerprint | undefined, target: Fingerprint | undefined): boolean {
    const isMatch = source !== undefined && target !== undefined && areEqual(source, target);
    this.#mayBeOlder &&= !isMatch;
    if (target === undefined) this.#firstMissingOffset ??= source?.offset ?? null;
    else if (this.#mayBeOlder) this.#olderCount++;
    else {
      this.#target.add(target);
      const byte = (target.hash >>> 3) % this.#seen.length;
      const bit = 1 << (target.hash & 7);
      if (isMatch) this.#seen[byte]! |= bit;
      else if ((this.#seen[byte]! & bit) === 0) this.#firstForeignOffset ??= target.offset;
      this.#unmatchedCount = isMatch ? 0 : this.#unmatchedCount + 1;
    }
    if (target !== undefined)
      this.#endsLater = (target.timestamp ?? -1) > (source?.timestamp ?? Number.POSITIVE_INFINITY);
    if (source === undefined || (target !== undefined && !isMatch)) return false;
    this.#source.add(source);
    return true;
  }

  report(): PartitionReport {
    const source = this.#source.report();
    const target = this.#target.report();
    const whole = target.count === source.count ? 'equal' : 'extra';
    const complete = this.#firstForeignOffset === null ? whole : 'different';
    const endsEarly = this.#mayBeOlder ? !this.#endsLater : this.#unmatchedCount === 0;
    const incomplete = endsEarly && this.#firstForeignOffset === null ? 'behind' : 'different';
    const verdict = this.#firstMissingOffset === null ? complete : incomplete;
    // After a missing record, no later one matches, so only the first of the two offsets is meaningful.
    const firstForeignOffset = this.#firstMissingOffset === null ? this.#firstForeignOffset : null;
    return {
      verdict,
      source,
      target,
      firstMissingOffset: this.#firstMissingOffset,
      firstForeignOffset,
      olderCount: this.#olderCount,
    };
  }
}

const areEqual = (a: Fingerprint, b: Fingerprint): boolean =>
  a.hash === b.hash && (a.timestamp === undefined || b.timestamp === undefined || a.timestamp === b.timestamp);
