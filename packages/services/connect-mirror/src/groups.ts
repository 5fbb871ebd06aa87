/** Reads and commits the offsets of consumer groups, streams groups and share groups in the same way. */
import { type KafkaError, partitionName } from '@skarab/base';
import type { Admin } from '@skarab/client';
import type { PartitionOffset } from '@skarab/connector';
import { collectResults, fetchOffsets } from './clients.ts';

export interface Group {
  readonly groupId: string;
  /** The offset of a share group is its start offset. Records after it are delivered again, even if acknowledged. */
  readonly isShareGroup: boolean;
}

export interface GroupOffset extends PartitionOffset {
  readonly metadata: string;
}

export interface GroupOffsets extends Group {
  readonly offsets: readonly GroupOffset[];
}

const READERS = ['', 'consumer', 'streams', 'share'];

/** Whether a group in this state may have members. */
export const isActiveState = (state: string): boolean => !/^(empty|dead)$/i.test(state);

/** Lists the groups that read topics, unlike those of Connect workers. */
export async function listGroups(
  admin: Admin,
  signal: AbortSignal,
): Promise<(Group & { readonly isActive: boolean })[]> {
  return (await admin.listGroups({ signal }))
    .filter(({ protocolType }) => READERS.includes(protocolType))
    .map(({ groupId, protocolType, state }) => ({
      groupId,
      isShareGroup: protocolType === 'share',
      isActive: isActiveState(state),
    }));
}

/** Returns the offsets of the groups that can be read, and passes the errors of the others to `onError`. */
export async function fetchGroupOffsets(
  admin: Admin,
  groups: readonly Group[],
  signal: AbortSignal,
  onError: (error: KafkaError) => void,
): Promise<GroupOffsets[]> {
  const idsOf = (isShare: boolean): string[] =>
    groups.filter(({ isShareGroup }) => isShareGroup === isShare).map(({ groupId }) => groupId);
  const consumers = await collectResults(admin.listGroupOffsets(idsOf(false), { signal }), onError);
  const listShares = async () =>
    idsOf(true).length === 0 ? [] : collectResults(admin.listShareGroupOffsets(idsOf(true), { signal }), onError);

  // The stored start offset of a share group trails its acknowledgements. Without a lag, the group has finished all
  // records up to an end offset that was read before that lag.
  let shares = await listShares();
  const drained = shares.flatMap(({ offsets }) => offsets.filter(({ lag }) => lag === 0));
  const ends = await fetchOffsets(admin, 'latest', drained, { signal, isolationLevel: 'read_committed' });
  if (ends.size > 0) shares = await listShares();

  const found = [
    ...consumers.map(({ groupId, offsets }) => ({ groupId, isShareGroup: false, offsets })),
    ...shares.map(({ groupId, offsets }) => ({
      groupId,
      isShareGroup: true,
      offsets: offsets.map(({ topic, partition, startOffset, lag }) => ({
        topic,
        partition,
        offset: Math.max(
          startOffset ?? -1,
          (lag === 0 ? ends.get(partitionName({ topic, partition })) : undefined) ?? -1,
        ),
        metadata: '',
      })),
    })),
  ];
  return found.map((group) => ({ ...group, offsets: group.offsets.filter(({ offset }) => offset >= 0) }));
}

/** @throws the errors of Kafka, such as UNKNOWN_MEMBER_ID or NON_EMPTY_GROUP if the group has members. */
export function commitGroupOffsets(admin: Admin, group: GroupOffsets, signal: AbortSignal): Promise<void> {
  // Leave out the leader epoch, which belongs to the other cluster.
  const offsets = group.offsets.map(({ topic, partition, offset, metadata }) => ({
    topic,
    partition,
    offset,
    metadata,
  }));
  return group.isShareGroup
    ? admin.alterShareGroupOffsets(group.groupId, offsets, { signal })
    : admin.alterGroupOffsets(group.groupId, offsets, { signal });
}
