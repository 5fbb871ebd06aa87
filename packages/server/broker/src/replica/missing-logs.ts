/**
 * Detects replicas whose log is missing or has lost records, so that the broker does not treat such a log as complete.
 *
 * Suppose that a broker has `orders-0` on its second disk, and starts while that disk is not mounted. A start script
 * formats the mount point, or the operator removes it from `log.dirs`. The metadata still names the ID of the old
 * directory. If another replica has the records, the broker can safely create an empty log, which catches up. If no
 * other replica has them, the empty log would become the leader at offset 0, and assign the offsets of the missing
 * records again.
 */
import type { Uuid } from '@skarab/base';
import type { LogManager } from '@skarab/log';
import {
  isReservedDirectory,
  LOST_DIRECTORY,
  type LocalReplica,
  type PartitionRegistration,
  type TopicsImage,
} from '@skarab/metadata';

type Logs = Pick<LogManager, 'get' | 'directories'>;

/** Returns the ID of the directory that holds a broker's replica, or undefined if the metadata does not know it. */
export function assignedDirectory({ directories, replicas }: PartitionRegistration, nodeId: number): Uuid | undefined {
  const id = directories[replicas.indexOf(nodeId)];
  return id === undefined || isReservedDirectory(id) ? undefined : id;
}

/**
 * Returns true if the controller could elect an incomplete replica of this broker. That happens if the controller
 * considers the replica complete, but its log is missing or has a gap.
 */
export function lacksCommittedLog({ byId }: TopicsImage, logs: Logs, nodeId: number): boolean {
  for (const { name: topic, partitions } of byId.values()) {
    for (const [partition, { isr, elr }] of partitions.entries()) {
      const isEligible = isr.includes(nodeId) || elr.includes(nodeId);
      if (isEligible && logs.get({ topic, partition })?.hasMissingRecords !== false) return true;
    }
  }
  return false;
}

/** A replica whose log lost committed records after a clean shutdown, while the broker was not running. */
export interface ShortenedReplica {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partition: number;
  /** The offset after the last committed record that the replica had before the shutdown. */
  readonly committedOffset: number;
  /** Null if the whole log is missing. */
  readonly logEndOffset: number | null;
}

/**
 * Returns the replicas that have lost committed records since the last shutdown. Compares the logs that have just been
 * loaded with their checkpoints.
 */
export function findShortenedReplicas({ byId }: TopicsImage, logs: Logs, nodeId: number): ShortenedReplica[] {
  const committedOffsetOf = logs.directories.takeCommittedOffsets();
  const found: ShortenedReplica[] = [];
  for (const { name: topic, id: topicId, partitions } of byId.values()) {
    for (const [partition, { replicas }] of partitions.entries()) {
      if (!replicas.includes(nodeId)) continue;
      const committedOffset = committedOffsetOf({ topic, partition });
      const logEndOffset = logs.get({ topic, partition })?.logEndOffset ?? null;
      if ((logEndOffset ?? 0) < committedOffset)
        found.push({ topic, topicId, partition, committedOffset, logEndOffset });
    }
  }
  return found;
}

/** True if the controller knows of no other replica that has all committed records. */
function isLastCopy({ isr, elr }: PartitionRegistration, nodeId: number): boolean {
  return [...isr, ...elr].every((id) => id === nodeId);
}

/**
 * Returns true if a replica has lost records and would still be elected, although other replicas may have more records.
 * The loss may have been detected at this start of the broker or at an earlier start. Returns false for a partition's
 * only replica, because there is no other replica to wait for.
 */
export function isDamagedLastCopy(replica: LocalReplica, logs: Logs, nodeId: number, isShortened: boolean): boolean {
  const { replicas, directories } = replica.registration;
  if (replicas.length === 1 || !isLastCopy(replica.registration, nodeId)) return false;
  return isShortened || (directories[replicas.indexOf(nodeId)] === LOST_DIRECTORY && logs.get(replica) === undefined);
}

/**
 * True if the log of a replica has a gap that another replica or remote storage may fill. Normal fetching from the
 * leader does not repair such a gap.
 */
export function hasGapThatOthersMayFill(replica: LocalReplica, logs: Logs): boolean {
  const log = logs.get(replica);
  if (log?.hasMissingRecords !== true) return false;
  return replica.registration.replicas.length > 1 || (log.config.isTiered && log.tier.hasLocalGap());
}

/**
 * True if the only complete copy of a partition is on a disk that is missing. That is the case if all of these hold:
 * - This broker has no log for the replica.
 * - The replica's assigned directory is not one of the broker's log directories.
 * - No other replica is complete.
 */
export function isLastCopyOnMissingDisk(replica: LocalReplica, logs: Logs, nodeId: number): boolean {
  const { registration } = replica;
  const assigned = assignedDirectory(registration, nodeId);
  if (assigned === undefined || logs.directories.find(assigned) !== undefined || logs.get(replica) !== undefined)
    return false;
  // If a log directory is offline, it may be the one that holds the replica, so the disk does not count as missing.
  // This is safe, because the broker creates no empty log while that is possible.
  if (logs.directories.firstOffline() !== undefined) return false;
  return isLastCopy(registration, nodeId);
}
