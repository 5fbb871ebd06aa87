/**
 * The plan is a write-ahead record of a partition's latest files. It makes the sink exactly-once.
 *
 * Uploading files and committing offsets are not atomic. After a crash, the next task reads records that may already be
 * in the bucket. If it closed its files at other offsets, as rotation by time or memory would, those records would be
 * stored twice.
 *
 * So a task first stores a plan with the names and the offset range of its files, and then uploads them. It replaces
 * the plan only when all of them exist. For example:
 *
 * 1. A task closes two files for the offsets 100 to 149: `a/t+0+100` and `b/t+0+103`. It stores the plan
 *    `{ fromOffset: 100, nextOffset: 150, files: [a, b] }`.
 * 2. It uploads file a, and crashes. The committed offset is still 100.
 * 3. The next task finds the plan, and sees that file b is missing. It reads the offsets 100 to 149 again, skips the
 *    records of file a, and rebuilds file b with the same name and records.
 * 4. It continues with new files from offset 150.
 *
 * A late upload by the old task only overwrites a file with an identical one. A late plan from the old task is
 * rejected, because plans are replaced with conditional writes.
 */

import { Buffer } from 'node:buffer';
import { FORMATS, parseVersioned } from '@skarab/base';

export interface Plan {
  /** The ID of the topic, and the leader epoch of the last record. They tell which log the offsets belong to. */
  readonly topicId?: string | undefined;
  readonly leaderEpoch?: number | undefined;
  /**
   * How often the partition's offsets have been used again, after the topic was recreated or truncated. From 1 on, it
   * is part of the file names, so that no file replaces an older one with other records.
   */
  readonly generation?: number | undefined;
  /** The records from this offset up to `fromOffset` are already in the files of earlier plans. */
  readonly startOffset: number;
  /** The offset of the first record in the files. */
  readonly fromOffset: number;
  /** The offset after the last record in the files. */
  readonly nextOffset: number;
  /**
   * The highest timestamp of all records since `startOffset`, or -1. A record in that range with a higher timestamp
   * shows that the topic was recreated.
   */
  readonly maxTimestamp: number;
  readonly files: readonly PlannedFile[];
}

/** The file for one directory. It consists of up to three objects: values, keys and headers. */
export interface PlannedFile {
  readonly directory: string;
  /** The common prefix of the file's object keys, without the extension. */
  readonly stem: string;
  /** The full keys of the file's objects. */
  readonly keys: readonly string[];
}

/** A stored plan that a task read when it was assigned the partition. */
export interface RecoveredPlan {
  readonly plan: Plan;
  /** The plan's files that have at least one object missing from the bucket. */
  readonly missing: readonly PlannedFile[];
}

/**
 * Serializes a plan. An offset reset stores `undefined` instead of deleting the object, so the sink needs no delete
 * permission.
 */
export function encodePlan(plan: Plan | undefined): Buffer {
  return Buffer.from(JSON.stringify({ version: FORMATS['s3-plan'].version, plan }));
}

/**
 * Parses a stored plan, or returns undefined after a reset.
 *
 * @throws SyntaxError if it is malformed.
 * @throws NewerFormatError
 */
export function decodePlan(bytes: Uint8Array, key: string): Plan | undefined {
  const { version, plan } = parseVersioned<{ version?: number; plan?: Plan }>(
    's3-plan',
    Buffer.from(bytes).toString(),
    key,
  );
  if (version !== 1) throw new SyntaxError(`the version ${version} is unknown`);
  return plan;
}
