/**
 * The plan of a partition's latest files. It is stored in the bucket before the files are, and replaced only when all of them are there.
 *
 * Whoever finds a plan with missing files makes the same files again, with the same names and records. So a file may be closed for any reason, also by the
 * clock, and a late upload of a former owner only replaces a file with an equal one.
 */
import { Buffer } from 'node:buffer';

export interface Plan {
  /** The records from here to `fromOffset` are in the files of earlier plans. */
  readonly startOffset: number;
  /** The offset of the first record in the files. */
  readonly fromOffset: number;
  /** The offset after the last record in the files. */
  readonly nextOffset: number;
  /** The highest timestamp of all records since `startOffset`, or -1. A later timestamp at one of their offsets shows that the topic is a new one. */
  readonly maxTimestamp: number;
  readonly files: readonly PlannedFile[];
}

/** The records of one directory. */
export interface PlannedFile {
  readonly directory: string;
  /** The name of the objects, without their extensions. */
  readonly stem: string;
  /** The objects with the values, keys and headers. */
  readonly keys: readonly string[];
}

/** A plan that a task has found when it took up the partition. */
export interface FoundPlan {
  readonly plan: Plan;
  /** Its files of which an object is missing. */
  readonly missing: readonly PlannedFile[];
}

/** Encodes a plan, or the absence of one. A reset stores the latter, so that the sink needs no right to delete. */
export function encodePlan(plan: Plan | undefined): Buffer {
  return Buffer.from(JSON.stringify({ version: 1, plan }));
}

/** Errors: `SyntaxError` if the bytes are not a plan of this version. */
export function decodePlan(bytes: Uint8Array): Plan | undefined {
  const { version, plan } = JSON.parse(Buffer.from(bytes).toString()) as { version?: number; plan?: Plan };
  if (version !== 1) throw new SyntaxError(`the version ${version} is unknown`);
  return plan;
}
