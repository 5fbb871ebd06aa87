/** Compares a source partition with its remote partition, in a single pass and in constant memory. */
import { Buffer } from 'node:buffer';
import { crc32c, type DecodedRecord } from '@skarab/records';

/**
 * The result of comparing a remote partition with its source.
 *
 * - `equal`: both have the same records in the same order.
 * - `extra`: the remote partition has all records in order, plus others, such as duplicates after a crash.
 * - `compacted`: the remote partition is compacted, and has the latest record of each key.
 * - `behind`: the remote partition has the records up to some offset, and nothing after them.
 * - `different`: the remote partition lacks a record, and has other records in its place.
 * - `missing`: the remote partition does not exist.
 */
export type Verdict = 'equal' | 'extra' | 'compacted' | 'behind' | 'different' | 'missing';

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
  readonly #isCompacted: boolean;

  /** With `isCompacted`, the caller passes only those source records that survive compaction. */
  constructor(hasSourceDeleted: boolean, isCompacted = false) {
    this.#isCompacted = isCompacted;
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
      this.#unmatchedCount = isMatch ? 0 : this.#unmatchedCount + 1;
    }
    if (target !== undefined)
      this.#endsLater = (target.timestamp ?? -1) > (source?.timestamp ?? Number.POSITIVE_INFINITY);
    if (source === undefined || (target !== undefined && !isMatch)) return false;
    this.#source.add(source);
    return true;
  }

  report(): PartitionReport {
    const [source, target] = [this.#source.report(), this.#target.report()];
    const whole = target.count === source.count ? 'equal' : 'extra';
    const complete = this.#isCompacted ? 'compacted' : whole;
    const endsEarly = this.#mayBeOlder || this.#isCompacted ? !this.#endsLater : this.#unmatchedCount === 0;
    const incomplete = endsEarly ? 'behind' : 'different';
    const verdict = this.#firstMissingOffset === null ? complete : incomplete;
    return { verdict, source, target, firstMissingOffset: this.#firstMissingOffset, olderCount: this.#olderCount };
  }
}

const areEqual = (a: Fingerprint, b: Fingerprint): boolean =>
  a.hash === b.hash && (a.timestamp === undefined || b.timestamp === undefined || a.timestamp === b.timestamp);
