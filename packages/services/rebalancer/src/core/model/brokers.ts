/**
 * The brokers and disks of a cluster model, with the restrictions that the request places on them. Brokers and disks
 * are identified by their indexes in the model.
 */
import { racksOf } from '../cluster/racks.ts';
import type { BrokerState, DiskState } from '../cluster/snapshot.ts';

/** The restrictions that a request places on brokers, as sets of broker IDs. */
export interface BrokerRoles {
  readonly leaving: ReadonlySet<number>;
  readonly excluded: ReadonlySet<number>;
  /** The brokers that must not gain leaders. */
  readonly demoted: ReadonlySet<number>;
  /** If set, only these brokers may gain replicas. */
  readonly destinations: ReadonlySet<number> | undefined;
  readonly isDiskLeaving: (brokerId: number, path: string) => boolean;
}

export interface Disk {
  readonly index: number;
  readonly broker: number;
  readonly state: DiskState;
  readonly isLeaving: boolean;
  readonly canReceive: boolean;
  /** The total size of the replicas on the disk, in bytes. */
  load: number;
  /** The maximum `load`: the disk's usable capacity, minus the space that other files take. */
  limit: number;
}

export interface Broker {
  readonly index: number;
  readonly state: BrokerState;
  /** A number that identifies the rack. A broker whose rack is unknown counts as its own rack. */
  readonly rack: number;
  /** The name that `racksOf` gives the rack; undefined if it is unknown. */
  readonly rackName: string | undefined;
  readonly disks: readonly Disk[];
  /** Whether the broker is being removed, and so must lose all its replicas. */
  readonly isLeaving: boolean;
  /** Whether the broker is dead, unresponsive or excluded, so that its replicas must stay in place. */
  readonly isFrozen: boolean;
  /** Whether the broker takes part in balancing, because it is neither leaving nor frozen. */
  readonly isMember: boolean;
  readonly canReceive: boolean;
  readonly canLead: boolean;
}

/**
 * A placeholder broker. It holds the replicas that a higher replication factor adds, until the search has found real
 * brokers for them.
 */
const UNASSIGNED_BROKER: BrokerState = { id: -1, host: '', rack: null, isAlive: false, disks: [] };

/** Returns the model's brokers in the order of `states`, followed by the placeholder broker for unassigned replicas. */
export function buildBrokers(states: readonly BrokerState[], roles: BrokerRoles): Broker[] {
  const racks = new Map<string, number>();
  const rackNames = racksOf(states);
  let diskCount = 0;

  return [...states, UNASSIGNED_BROKER].map((state, index) => {
    const { id } = state;
    const rack = rackNames.get(id);
    if (rack !== undefined && !racks.has(rack)) racks.set(rack, index);
    const disks = state.disks.map((disk): Disk => {
      const isLeaving = roles.isDiskLeaving(id, disk.path);
      const canReceive = disk.isOnline && !disk.isCordoned && !isLeaving;
      return { index: diskCount++, broker: index, state: disk, isLeaving, canReceive, load: 0, limit: 0 };
    });
    const isLeaving = state === UNASSIGNED_BROKER || roles.leaving.has(id);
    const isFrozen = !isLeaving && (!state.isAlive || disks.length === 0 || roles.excluded.has(id));
    const isMember = !isLeaving && !isFrozen;

    return {
      index,
      state,
      rack: rack === undefined ? index : racks.get(rack)!,
      rackName: rack,
      disks,
      isLeaving,
      isFrozen,
      isMember,
      canReceive: isMember && disks.some(({ canReceive }) => canReceive) && (roles.destinations?.has(id) ?? true),
      canLead: isMember && !roles.demoted.has(id),
    };
  });
}

/** Returns the broker's disk with the most free space, among those that can receive replicas. */
export function diskWithMostFreeSpace({ disks }: Broker): Disk | undefined {
  let best: Disk | undefined;
  for (const disk of disks) {
    if (!disk.canReceive) continue;
    const gain = best === undefined ? 1 : disk.limit - disk.load - (best.limit - best.load);
    // A disk of unknown size has an infinite limit, so `gain` is NaN for two such disks. In that case, prefer the disk
    // with less load.
    if (gain > 0 || (Number.isNaN(gain) && disk.load < best!.load)) best = disk;
  }
  return best;
}
