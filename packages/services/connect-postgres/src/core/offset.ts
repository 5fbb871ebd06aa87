/**
 * The stored offset, in Debezium's format.
 *
 * Only commits are in order in the stream. So an offset names the end of the last complete transaction (`lsn_commit`), and a place within the next one: its id
 * (`txId`), the position of a change (`lsn`), and how many changes had that position (`lsn_events_processed`).
 */
import { PermanentError, type SourceKey } from '@skarab/connector';
import type { Lsn } from './lsn.ts';

/** A place within a transaction. */
export interface ResumePoint {
  readonly xid: number;
  readonly lsn: Lsn;
  /** The number of the change among those at `lsn`, from 1. It is 0 for a logical message, and -1 for the start of the transaction. */
  readonly count: number;
  /** Whether all records of this change are in Kafka. Debezium's offset only proves that for the first. */
  readonly isComplete: boolean;
  /** The position of a later change of which only the first `partialRecords` records are in Kafka. A delete has two records, and a new key has three. */
  readonly partialLsn: Lsn | undefined;
  readonly partialRecords: number;
}

export interface StoredOffset {
  /** Where the stream continues. */
  readonly lsn: Lsn;
  /** Whether `lsn` is the end of a transaction. Debezium's first offsets only have a position somewhere before it. */
  readonly isExact: boolean;
  readonly resume: ResumePoint | undefined;
  readonly isSnapshotInterrupted: boolean;
}

const IN_TRANSACTION = ['BEGIN', 'INSERT', 'UPDATE', 'DELETE', 'TRUNCATE', 'MESSAGE'];

/** The fields of an offset whose first snapshot has not ended. Both implementations then start it again. */
export const SNAPSHOT_RUNNING = {
  snapshot: 'INITIAL',
  snapshot_completed: false,
  last_snapshot_record: false,
} as const;

function integerOf(offset: SourceKey, name: string): bigint | undefined {
  const value = offset[name];
  if (value == null) return undefined;
  if ((typeof value === 'bigint' || Number.isInteger(value)) && (value as number) >= 0) return BigInt(value);
  throw new PermanentError(`The field ${name} of the offset must be a whole number that is not negative`);
}

/** Errors: `PermanentError` if the offset is malformed. */
export function readOffset(offset: SourceKey): StoredOffset {
  const commit = integerOf(offset, 'lsn_commit');
  const lsn = commit ?? integerOf(offset, 'lsn_proc') ?? integerOf(offset, 'lsn');
  if (lsn === undefined) throw new PermanentError('The offset must have the field lsn');
  const isSnapshot = Boolean(offset['snapshot']) && offset['snapshot'] !== 'BLOCKING';
  return {
    lsn,
    isExact: commit !== undefined,
    resume: resumePointOf(offset),
    isSnapshotInterrupted:
      isSnapshot && offset['snapshot_completed'] !== true && offset['last_snapshot_record'] !== true,
  };
}

function resumePointOf(offset: SourceKey): ResumePoint | undefined {
  const [xid, lsn, type] = [integerOf(offset, 'txId'), integerOf(offset, 'lsn'), String(offset['messageType'])];
  if (xid === undefined || lsn === undefined || !IN_TRANSACTION.includes(type)) return undefined;
  const fixedCount = { BEGIN: -1, MESSAGE: 0, TRUNCATE: 1 }[type];
  return {
    xid: Number(xid),
    lsn: type === 'BEGIN' ? 0n : lsn,
    count: fixedCount ?? Number(integerOf(offset, 'lsn_events_processed') ?? 1),
    isComplete: offset['change_complete'] === true,
    partialLsn: integerOf(offset, 'partial_lsn'),
    partialRecords: Number(integerOf(offset, 'partial_records') ?? 0),
  };
}

/** Returns a number if that is exact, as offsets have it when they are read. */
export function compact(value: bigint): number | bigint {
  return value <= 9_007_199_254_740_991n ? Number(value) : value;
}

/** Returns how many of the `length` records of a change were in Kafka at `resume`, which is in the same transaction. Within one, positions never decrease. */
export function recordsSent(resume: ResumePoint, lsn: Lsn, count: number, length: number): number {
  if (lsn < resume.lsn || (lsn === resume.lsn && count < resume.count)) return length;
  if (lsn === resume.lsn && count === resume.count) return resume.isComplete ? length : 1;
  return lsn === resume.partialLsn ? Math.min(resume.partialRecords, length - 1) : 0;
}
