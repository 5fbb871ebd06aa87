/**
 * Finds the replicas whose log is missing or has lost records when the broker starts.
 *
 * Suppose that a broker has `orders-0` on its second disk, and starts while that disk is not mounted. A start script
 * formats the mount point. If the broker created an empty log and was elected, it would assign the offsets of the
 * missing records again, and its followers would truncate their copies.
 */
import { StorageError } from '@skarab/base';
import type { LogManager, PartitionLog } from '@skarab/log';
import {
  isReservedDirectory,
  LOST_DIRECTORY,
  type LocalReplica,
  type PartitionRegistration,
  replicaDirectory,
  type TopicsImage,
} from '@skarab/metadata';
import type { ReplicaReport } from '@skarab/protocol/repair';

/** What is left of a replica: its log, nothing, or perhaps everything on a disk that the broker does not have now. */
type Remains = PartitionLog | 'lost' | 'unmounted';

export interface DamagedReplica extends LocalReplica {
  readonly remains: Remains;
}

interface LoadedBroker {
  readonly nodeId: number;
  readonly logs: LogManager;
  /** See `NodeIdentity`. */
  readonly hasAllDisks: boolean;
}

export function findDamagedReplicas({ byId }: TopicsImage, broker: LoadedBroker): DamagedReplica[] {
  const committedOffsetOf = broker.logs.directories.takeCommittedOffsets();
  const found: DamagedReplica[] = [];
  for (const { name: topic, id: topicId, partitions } of byId.values()) {
    for (const [partition, registration] of partitions.entries()) {
      if (!registration.replicas.includes(broker.nodeId)) continue;
      const replica = { topic, topicId, partition, registration };
      const remains = broker.logs.get(replica) ?? findRemains(replica, committedOffsetOf(replica), broker);
      if (remains === undefined || (typeof remains === 'object' && remains.damage === null)) continue;
      found.push({ ...replica, remains });
    }
  }
  return found;
}

/** Returns undefined if the log may be in an offline log directory. The replica then stays offline with it. */
function findRemains(
  replica: LocalReplica,
  committedOffset: number,
  { nodeId, logs, hasAllDisks }: LoadedBroker,
): Remains | undefined {
  const directory = replicaDirectory(replica.registration, nodeId)!;
  const isMounted = logs.directories.find(directory) !== undefined;
  if (logs.directories.firstOffline() !== undefined && (!isMounted || logs.getFuture(replica) !== undefined))
    return undefined;
  if (!isMounted && !hasAllDisks && (directory === LOST_DIRECTORY || !isReservedDirectory(directory)))
    return 'unmounted';
  if (committedOffset === 0 || !isEligible(replica.registration, nodeId)) return 'lost';

  // The next checkpoint would forget how far the log had reached, so an empty log keeps that offset.
  try {
    const log = logs.getOrCreate(replica, { topicId: replica.topicId, directory, isNew: true });
    log.markAsLost(committedOffset);
    return log;
  } catch (error) {
    if (error instanceof StorageError) return undefined;
    throw error;
  }
}

/** True if the controller may elect this broker, because it believes that it has all committed records. */
export function isEligible({ isr, elr, lastKnownElr }: PartitionRegistration, nodeId: number): boolean {
  return [...isr, ...elr, ...lastKnownElr].includes(nodeId);
}

/** True if the controller would elect no other broker. */
export function isOnlyEligible(registration: PartitionRegistration, nodeId: number): boolean {
  return isEligible(registration, nodeId) && [...registration.isr, ...registration.elr].every((id) => id === nodeId);
}

/** True if the lost records may still exist on another replica, on another disk, or in remote storage. */
export function mayHaveCopies({ registration, remains }: DamagedReplica): boolean {
  if (registration.replicas.length > 1 || remains === 'unmounted') return true;
  // Reads before the first local segment go to remote storage, but reads in a later gap would skip its records.
  return (
    remains !== 'lost' &&
    remains.config.isTiered &&
    remains.damage!.gaps.some(([, to]) => to > remains.localStartOffset)
  );
}

export function describeRemains(
  remains: Remains,
): Pick<ReplicaReport, 'startOffset' | 'endOffset' | 'lastEpoch' | 'committedOffset' | 'gaps' | 'end'> {
  if (typeof remains === 'string')
    return { startOffset: 0, endOffset: 0, lastEpoch: -1, committedOffset: 0, gaps: [], end: remains };
  const { logStartOffset, logEndOffset, highWatermark, epochEntries, damage } = remains;
  return {
    startOffset: logStartOffset,
    endOffset: logEndOffset,
    lastEpoch: epochEntries.findLast(({ startOffset }) => startOffset < logEndOffset)?.epoch ?? -1,
    committedOffset: Math.max(highWatermark, damage?.durableOffset ?? 0),
    gaps: damage?.gaps ?? [],
    end: damage?.hasLostEnd === true ? 'lost' : 'intact',
  };
}
