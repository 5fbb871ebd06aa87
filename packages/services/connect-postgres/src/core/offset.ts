/**
 * The source offset, in Debezium's format. change-stream.ts explains it with an example.
 *
 * `lsn_commit` is the end of the last complete transaction. Three more fields give a position within the next
 * transaction:
 *
 * - `txId`: the transaction's ID.
 * - `lsn`: the LSN of a change.
 * - `lsn_events_processed`: the number of changes so far that have this LSN.
 */
import { checkVersion } from '@skarab/base';
import { PermanentError, type SourceKey } from '@skarab/connector';
import type { Lsn } from './lsn.ts';

/** The position up to which a partly delivered transaction is already in Kafka. */
export interface ResumePoint {
  readonly xid: number;
  readonly lsn: Lsn;
  /**
   * The 1-based index of the change among those with the same `lsn`. It is 0 for a logical decoding message, and -1 for
   * BEGIN.
   */
  readonly count: number;
  /**
   * Whether all records of this change are in Kafka. An offset written by Debezium guarantees only the first record.
   */
  readonly isComplete: boolean;
  /**
   * The LSN of a later change, of which only the first `partialRecords` records are in Kafka. A delete produces two
   * records, and a key change three.
   */
  readonly partialLsn: Lsn | undefined;
  readonly partialRecords: number;
}

/** The offset fields that say which WAL an LSN belongs to, and what the captured tables were. Debezium ignores them. */
export interface WalIdentity {
  readonly system_id: string;
  /** Null on a standby, whose timeline can change while it streams. */
  readonly timeline: number | null;
  /** The state of `TableWatch`. */
  readonly table_states: string | null;
}

export interface StoredOffset {
  /** The system identifier and the timeline of the database. An offset that Debezium has written has neither. */
  readonly systemId?: string;
  readonly timeline?: number;
  /** The end of the last transaction that the stream has had up to `lsn`, if that is known. */
  readonly lastCommit?: Lsn;
  /** The LSN at which streaming resumes. */
  readonly lsn: Lsn;
  /**
   * Whether `lsn` is exactly the end of a transaction. It is false for an offset that Debezium wrote before it saw its
   * first commit. Such an offset has no `lsn_commit`, only an earlier LSN.
   */
  readonly isExact: boolean;
  readonly resume: ResumePoint | undefined;
  readonly isSnapshotInterrupted: boolean;
}

const IN_TRANSACTION = ['BEGIN', 'INSERT', 'UPDATE', 'DELETE', 'TRUNCATE', 'MESSAGE'];

/**
 * The offset fields that mark an unfinished initial snapshot. Both this connector and Debezium recognize them after a
 * restart.
 */
export const SNAPSHOT_RUNNING = {
  snapshot: 'INITIAL',
  snapshot_completed: false,
  last_snapshot_record: false,
} as const;

function readInteger(offset: SourceKey, name: string): bigint | undefined {
  const value = offset[name];
  if (value == null) return undefined;
  if ((typeof value === 'bigint' || Number.isInteger(value)) && (value as number) >= 0) return BigInt(value);
  throw new PermanentError(`The field ${name} of the offset must be a whole number that is not negative`);
}

/**
 * Parses a stored source offset.
 *
 * @throws PermanentError if it is malformed.
 * @throws NewerFormatError
 */
export function readOffset(offset: SourceKey): StoredOffset {
  checkVersion('postgres-source-offset', offset['version'], 'the offset');
  const commit = readInteger(offset, 'lsn_commit');
  const lsn = commit ?? readInteger(offset, 'lsn_proc') ?? readInteger(offset, 'lsn');
  if (lsn === undefined) throw new PermanentError('The offset must have the field lsn');
  const isSnapshot = Boolean(offset['snapshot']) && offset['snapshot'] !== 'BLOCKING';
  const { system_id: systemId, timeline } = offset;
  const lastCommit = readInteger(offset, 'last_commit');
  return {
    ...(typeof systemId === 'string' && { systemId }),
    ...(typeof timeline === 'number' && { timeline }),
    ...(lastCommit !== undefined && { lastCommit }),
    lsn,
    isExact: commit !== undefined,
    resume: parseResumePoint(offset),
    isSnapshotInterrupted:
      isSnapshot && offset['snapshot_completed'] !== true && offset['last_snapshot_record'] !== true,
  };
}

function parseResumePoint(offset: SourceKey): ResumePoint | undefined {
  const xid = readInteger(offset, 'txId');
  const lsn = readInteger(offset, 'lsn');
  const type = String(offset['messageType']);
  if (xid === undefined || lsn === undefined || !IN_TRANSACTION.includes(type)) return undefined;
  const fixedCount = { BEGIN: -1, MESSAGE: 0, TRUNCATE: 1 }[type];
  return {
    xid: Number(xid),
    lsn: type === 'BEGIN' ? 0n : lsn,
    count: fixedCount ?? Number(readInteger(offset, 'lsn_events_processed') ?? 1),
    isComplete: offset['change_complete'] === true,
    partialLsn: readInteger(offset, 'partial_lsn'),
    partialRecords: Number(readInteger(offset, 'partial_records') ?? 0),
  };
}

/**
 * Converts a bigint to a number if that loses no precision. The result then has the same type as an offset field that
 * was stored as JSON and read back.
 */
export function compact(value: bigint): number | bigint {
  return value <= 9_007_199_254_740_991n ? Number(value) : value;
}

/**
 * Returns how many of a change's `length` records were delivered before the task stopped at `resume`. The change and
 * `resume` must be in the same transaction, because LSNs are ordered only within a transaction.
 */
export function recordsSent(resume: ResumePoint, lsn: Lsn, count: number, length: number): number {
  if (lsn < resume.lsn || (lsn === resume.lsn && count < resume.count)) return length;
  if (lsn === resume.lsn && count === resume.count) return resume.isComplete ? length : 1;
  return lsn === resume.partialLsn ? Math.min(resume.partialRecords, length - 1) : 0;
}
