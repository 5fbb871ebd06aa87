/**
 * Recognizes replicas whose log is missing, so that a broker does not take the absence of a log for an empty one.
 *
 * Suppose that a broker has `orders-0` on its second disk, and starts while that disk is not mounted. A start script
 * formats the mount point, or the operator removes it from `log.dirs`. The metadata still names the ID of the old
 * directory. If another replica has the records, an empty log is right: it catches up. Otherwise it would become the
 * leader at offset 0, and hand out the offsets of the missing records again.
 */
import type { Uuid } from '@skarab/base';
import type { LogManager } from '@skarab/log';
import { isReservedDirectory, type LocalReplica, type PartitionRegistration, type TopicsImage } from '@skarab/metadata';

type Logs = Pick<LogManager, 'get' | 'directories'>;

/** Returns the ID of the directory that holds a broker's replica, or undefined if the metadata does not know it. */
export function assignedDirectory({ directories, replicas }: PartitionRegistration, nodeId: number): Uuid | undefined {
  const id = directories[replicas.indexOf(nodeId)];
  return id === undefined || isReservedDirectory(id) ? undefined : id;
}

/** True if the broker has no log for a replica that the controller could elect without a loss of records. */
export function lacksCommittedLog({ byId }: TopicsImage, logs: Logs, nodeId: number): boolean {
  for (const { name: topic, partitions } of byId.values()) {
    for (const [partition, { isr, elr }] of partitions.entries())
      if ((isr.includes(nodeId) || elr.includes(nodeId)) && logs.get({ topic, partition }) === undefined) return true;
  }
  return false;
}

/** True if a replica has no log, its directory is not among those of the broker, and no other replica is complete. */
export function isLastCopyOnMissingDisk(replica: LocalReplica, logs: Logs, nodeId: number): boolean {
  const { registration } = replica;
  const assigned = assignedDirectory(registration, nodeId);
  if (assigned === undefined || logs.directories.find(assigned) !== undefined || logs.get(replica) !== undefined)
    return false;
  // An offline directory may be the assigned one. No log is created in that case anyway.
  if (logs.directories.firstOffline() !== undefined) return false;
  return [...registration.isr, ...registration.elr].every((id) => id === nodeId);
}
