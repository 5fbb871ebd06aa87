/**
 * The Kafka offsets that a table contains. They make the sink exactly-once without a coordinator.
 *
 * A commit adds a snapshot and sets the offsets in one atomic step, and only if the offsets are still those from which
 * its batch began. For example:
 *
 * 1. Task A finds the offset 100, writes the records up to 149 to a file, and freezes.
 * 2. Task B gets the partition, finds 100 too, and commits the records up to 199.
 * 3. A wakes up, and finds 200 instead of 100. It drops its batch.
 *
 * They are a table property, because another engine may expire all snapshots of the sink. A catalog cannot make a
 * commit depend on a property, so the offsets change only together with the snapshot of their branch.
 */
import { FORMATS, parseVersioned, partitionName } from '@skarab/base';
import type { RecordOrigin, SinkOffsetChange, TopicPartition } from '@skarab/connector';
import { ancestorsOf, headOf, type Snapshot, type TableMetadata } from './metadata.ts';

/** The records of one partition that a table contains. */
export interface Position extends TopicPartition {
  /** The topic ID, or the cluster ID if the brokers have no topic IDs. A recreated topic gets new positions. */
  readonly logId: string;
  firstOffset: number;
  nextOffset: number;
  /** The leader epoch of the last record. */
  leaderEpoch: number | undefined;
  maxTimestamp: number;
  /** The highest `source.lsn` so far. A change below it may be one that the source has sent again. */
  sourceLsn?: string;
}

export interface StoredOffsets {
  /** The sequence number of the snapshot that was committed with these offsets. */
  readonly sequenceNumber: number;
  readonly commitCount: number;
  /** Whether the branch had no rows before the first commit. Otherwise, it may have records beyond these positions. */
  readonly beganEmpty?: boolean;
  /** The most recently moved position comes last. */
  readonly positions: readonly Position[];
}

/** The number of logs whose positions are kept for a partition, for a zombie task or a failback. */
const MAX_LOGS = 4;

export const offsetsProperty = (connector: string, branch: string): string =>
  `skarab.connect.offsets.${encodeURIComponent(connector)}/${branch}`;

export const logKey = (one: TopicPartition & { readonly logId: string }): string =>
  `${partitionName(one)} ${one.logId}`;

/** @throws NewerFormatError */
export function readOffsets({ properties, location }: TableMetadata, property: string): StoredOffsets {
  const json = properties[property];
  if (json === undefined) return { sequenceNumber: 0, commitCount: 0, positions: [] };
  return parseVersioned('iceberg-offsets', json, `the property ${property} of ${location}`);
}

export const positionsByLog = ({ positions }: StoredOffsets) => new Map(positions.map((one) => [logKey(one), one]));

export const beganEmpty = (stored: StoredOffsets, head: Snapshot | undefined): boolean =>
  stored.beganEmpty ?? (head === undefined || head.summary?.['total-records'] === '0');

export function encodeOffsets(
  stored: StoredOffsets,
  moved: readonly Position[],
  sequenceNumber: number,
  parent: Snapshot | undefined,
): string {
  const keys = new Set(moved.map(logKey));
  const all = [...stored.positions.filter((one) => !keys.has(logKey(one))), ...moved];
  const logs = Map.groupBy(all, partitionName);
  const positions = all.filter((one) => logs.get(partitionName(one))!.includes(one, -MAX_LOGS));
  const { version } = FORMATS['iceberg-offsets'];
  return JSON.stringify({
    version,
    sequenceNumber,
    commitCount: stored.commitCount + 1,
    beganEmpty: beganEmpty(stored, parent),
    positions,
  });
}

/**
 * Applies a user's changes, or returns undefined if none concerns the table. A position never moves forward, because
 * the group's offset skips those records. No changes at all are the reset of a group without offsets.
 */
export function alterPositions(stored: StoredOffsets, changes: readonly SinkOffsetChange[]): StoredOffsets | undefined {
  const offsets = new Map(changes.map((change) => [partitionName(change), change.offset]));
  const offsetOf = (position: Position) => (changes.length === 0 ? null : offsets.get(partitionName(position)));
  if (stored.positions.every((position) => offsetOf(position) === undefined)) return undefined;
  const kept = stored.positions.filter((position) => offsetOf(position) !== null);
  return {
    ...stored,
    positions: kept.map((one) => ({ ...one, nextOffset: Math.min(one.nextOffset, offsetOf(one) ?? one.nextOffset) })),
  };
}

/**
 * Whether a table already has a record. A log that was truncated or restored uses old offsets for new records. Those
 * have a newer leader epoch or timestamp than any record in the table.
 */
export function covers(position: Position, { offset, leaderEpoch = -1, timestamp = -1 }: RecordOrigin): boolean {
  if (offset >= position.nextOffset || leaderEpoch > (position.leaderEpoch ?? Number.POSITIVE_INFINITY)) return false;
  return offset < position.firstOffset || timestamp <= position.maxTimestamp;
}

export function advance(position: Position, { offset, leaderEpoch, timestamp = -1 }: RecordOrigin): void {
  position.firstOffset = Math.min(position.firstOffset, offset);
  position.nextOffset = offset + 1;
  position.leaderEpoch = leaderEpoch;
  position.maxTimestamp = Math.max(position.maxTimestamp, timestamp);
}

/** Whether a branch has provably lost the sink's last commit, as after a rollback or `CREATE OR REPLACE TABLE`. */
export function isRolledBack(table: TableMetadata, branch: string, { sequenceNumber }: StoredOffsets): boolean {
  if (sequenceNumber === 0) return false;
  let oldest = headOf(table, branch);
  for (oldest of ancestorsOf(table, oldest?.['snapshot-id'])) {
    const number = oldest['sequence-number'] ?? 0;
    if (number <= sequenceNumber) return number < sequenceNumber;
  }
  if (oldest === undefined) return true;
  // Some engines remove the ID of a parent that has expired, so the totals must also show a first snapshot.
  const { operation, 'total-records': total, 'added-records': added = '0' } = oldest.summary ?? {};
  return oldest['parent-snapshot-id'] == null && operation !== 'replace' && total === added;
}
