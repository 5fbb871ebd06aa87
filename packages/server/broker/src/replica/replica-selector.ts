/**
 * Selects the replica that a consumer should read from: the leader, or a follower in the consumer's rack.
 *
 * Source: KIP-392, org.apache.kafka.common.replica.RackAwareReplicaSelector,
 * kafka.server.ReplicaManager.findPreferredReadReplica.
 */
import { ConfigError } from '@skarab/base';
import type { Partition } from './partition.ts';

/** A candidate replica. */
export interface ReplicaView {
  readonly brokerId: number;
  readonly rack: string | null;
  readonly logEndOffset: number;
  /** Time since the replica was last caught up. */
  readonly lagMs: number;
}

/** Selects the replica that a consumer in `rack` should read from. Returns undefined to select the leader. */
export type ReplicaSelector = (
  rack: string,
  leader: ReplicaView,
  followers: readonly ReplicaView[],
) => ReplicaView | undefined;

/**
 * Selects the leader if it is in the consumer's rack. Otherwise selects the most up-to-date follower in that rack, or
 * the leader if the rack has no follower.
 */
export const selectRackAware: ReplicaSelector = (rack, leader, followers) => {
  if (rack === '' || leader.rack === rack) return undefined;
  const inRack = followers.filter((replica) => replica.rack === rack);
  return inRack.sort((a, b) => b.logEndOffset - a.logEndOffset || a.lagMs - b.lagMs || b.brokerId - a.brokerId)[0];
};

const RACK_AWARE = 'org.apache.kafka.common.replica.RackAwareReplicaSelector';

/**
 * Returns the selector for a value of `replica.selector.class`, undefined if it is unset.
 *
 * @throws ConfigError for unsupported classes.
 */
export function createReplicaSelector(className: string | null): ReplicaSelector | undefined {
  if (className === null || className === '') return undefined;
  if (className === RACK_AWARE) return selectRackAware;
  throw new ConfigError('replica.selector.class', className, `only ${RACK_AWARE} is supported`);
}

/** The configured replica selector, and the functions that supply its inputs. */
interface ReplicaSelection {
  readonly select: ReplicaSelector;
  /**
   * Rack of a broker, null if it has none; undefined if the broker is fenced, unknown or lacks the consumer's listener.
   */
  readonly rackOf: (brokerId: number) => string | null | undefined;
  readonly nowMs: () => number;
}

/**
 * Returns the follower from which a consumer in `rack` should read `fetchOffset`; undefined if it should read from this
 * leader.
 */
export function preferredReadReplica(
  partition: Partition,
  { select, rackOf, nowMs }: ReplicaSelection,
  leaderId: number,
  rack: string,
  fetchOffset: number,
): number | undefined {
  const { leadership, log } = partition;
  if (leadership === undefined || leadership.isAlone) return undefined;

  const followers: ReplicaView[] = [];
  for (const { brokerId, logEndOffset, logStartOffset, lastCaughtUpMs } of leadership.followers) {
    const followerRack = rackOf(brokerId);
    const hasOffset = logEndOffset >= fetchOffset && logStartOffset <= fetchOffset;
    // Only ISR members qualify, because an out-of-sync follower may fall further behind, and its consumers would fall
    // behind with it.
    if (followerRack === undefined || !hasOffset || !leadership.isr.includes(brokerId)) continue;
    followers.push({ brokerId, rack: followerRack, logEndOffset, lagMs: nowMs() - lastCaughtUpMs });
  }

  const leader = { brokerId: leaderId, rack: rackOf(leaderId) ?? null, logEndOffset: log.logEndOffset, lagMs: 0 };
  return select(rack, leader, followers)?.brokerId;
}
