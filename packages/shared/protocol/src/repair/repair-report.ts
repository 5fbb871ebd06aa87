/** An extension of DescribeLogDirs: a broker reports its damaged and leaderless replicas, and its quarantined files. */
import { FORMATS, parseVersioned, type TopicPartition } from '@skarab/base';
import { repairFieldOf, type Tagged, withRepairField } from './repair-field.ts';

export interface ReplicaReport extends TopicPartition {
  readonly brokerId: number;
  /** The partition's leader epoch in the broker's metadata. */
  readonly leaderEpoch: number;
  readonly minInsyncReplicas: number;
  /** True if the controller believes that this replica has all committed records. */
  readonly isEligible: boolean;
  readonly startOffset: number;
  readonly endOffset: number;
  /** The leader epoch of the last record; -1 if there is none. */
  readonly lastEpoch: number;
  /** The replica knows that the records below this offset were committed. */
  readonly committedOffset: number;
  /** The offsets that the replica has lost before its end. */
  readonly gaps: readonly (readonly [from: number, to: number])[];
  /** `lost` if records after `endOffset` are gone, and `unmounted` if the log is on a disk that may come back. */
  readonly end: 'intact' | 'lost' | 'unmounted';
}

/** A directory whose files are kept, but not served. */
export interface QuarantineReport extends TopicPartition {
  readonly path: string;
  readonly bytes: number;
  /** Milliseconds since the epoch. */
  readonly sinceMs: number;
  readonly reason: string;
}

export interface RepairReport {
  readonly replicas: readonly ReplicaReport[];
  readonly quarantined: readonly QuarantineReport[];
}

/** The fields of a DescribeLogDirs request for the report. */
export const REPAIR_REPORT_REQUEST = { topics: [], ...withRepairField() };

export function asksForRepairReport(request: Tagged): boolean {
  return repairFieldOf(request) !== undefined;
}

export function writeRepairReport(report: RepairReport): ReturnType<typeof withRepairField> {
  return withRepairField(
    new TextEncoder().encode(JSON.stringify({ version: FORMATS['repair-report'].version, ...report })),
  );
}

/**
 * Returns undefined if the response has no report, as that of a JVM broker.
 *
 * @throws NewerFormatError
 */
export function readRepairReport(response: Tagged): RepairReport | undefined {
  const data = repairFieldOf(response);
  return data && parseVersioned('repair-report', new TextDecoder().decode(data), 'the report of a broker');
}
