/** The extensions of ElectLeaders and AlterReplicaLogDirs that carry out a repair. */
import type { ElectLeadersRequest } from '../index.ts';
import { repairFieldOf, type Tagged, withRepairField } from './repair-field.ts';
import type { ReplicaReport } from './repair-report.ts';

/**
 * An unclean election of a named replica. It has its own election type, so that a JVM controller rejects the request
 * instead of electing any replica.
 */
export const DESIGNATED_ELECTION = 0x53;

export interface Designation {
  readonly leader: number;
  /** The election fails if the partition has had a leader since this epoch, because its logs may have changed. */
  readonly leaderEpoch: number;
}

const TIMEOUT_MS = 30_000;

export function designatedElections(leaders: readonly ReplicaReport[]): ElectLeadersRequest {
  const topicPartitions = leaders.map(({ topic, partition, brokerId, leaderEpoch }) => {
    const view = new DataView(new ArrayBuffer(8));
    view.setInt32(0, brokerId);
    view.setInt32(4, leaderEpoch);
    return { topic, partitions: [partition], ...withRepairField(new Uint8Array(view.buffer)) };
  });
  return { electionType: DESIGNATED_ELECTION, topicPartitions, timeoutMs: TIMEOUT_MS };
}

/** Returns undefined if the field is absent or malformed. */
export function designationOf(topicPartitions: Tagged): Designation | undefined {
  const data = repairFieldOf(topicPartitions);
  if (data?.length !== 8) return undefined;
  const view = new DataView(data.buffer, data.byteOffset, data.length);
  return { leader: view.getInt32(0), leaderEpoch: view.getInt32(4) };
}

/** With this field, the only path in an AlterReplicaLogDirs request is a quarantined directory to delete. */
export const DISCARD_REQUEST = withRepairField();

export function asksToDiscard(request: Tagged): boolean {
  return repairFieldOf(request) !== undefined;
}
