/**
 * Converts a consumer group to a classic group once no member uses the consumer protocol. That happens when the last
 * such member leaves, or when a classic member with the same instance ID replaces it.
 *
 * The classic group takes effect immediately, because its members may have to rejoin. Its record is only a checkpoint
 * of that state. If the write fails, the consumer group is restored. Source: GroupMetadataManager
 * (validateOnlineDowngrade…, convertToClassicGroup), ClassicGroup.fromConsumerGroup.
 */
import { assert } from '@skarab/base';
import { inHashOrder } from '@skarab/base/java';
import { ErrorCode } from '@skarab/protocol';
import { checkpointed, type Decision, type Rejection, rejected } from '../../runtime/decision.ts';
import { ClassicGroup } from '../classic/classic-group.ts';
import { ClassicMember } from '../classic/classic-member.ts';
import { prepareRebalance, type RebalanceDependencies } from '../classic/rebalance.ts';
import { renewSession } from '../classic/session.ts';
import { CONSUMER_PROTOCOL_TYPE } from '../classic/subscribed-topics.ts';
import { consumerGroupTombstones } from '../records/consumer-group-records.ts';
import type { GroupRecord } from '../records/group-record.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { NO_PARTITIONS } from './assignment.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import type { ConsumerMember } from './consumer-member.ts';
import { embeddedVersion, writeAssignment } from './embedded-protocol.ts';
import { isDowngradeEnabled } from './migration-policy.ts';

/** The shard dependencies that the conversion to a classic group needs. */
export type DowngradeDependencies = RebalanceDependencies & Pick<ShardDependencies, 'topics'>;
/** Whether the group would become a classic group if the given members left. */
export function canDowngradeWithout(
  { config }: Pick<ShardDependencies, 'config'>,
  group: ConsumerGroup,
  leaving: readonly ConsumerMember[],
): boolean {
  const remaining = group.members.size - leaving.length;
  const leavingClassicCount = leaving.filter(({ classic }) => classic !== null).length;
  if (group.classicMemberCount - leavingClassicCount !== remaining || remaining <= 0) return false;
  return isDowngradeEnabled(config.consumerMigrationPolicy) && remaining <= config.maxSize;
}

/** Whether the group would become a classic group if a classic member replaced the given static member. */
export function canDowngradeReplacing(
  { config }: Pick<ShardDependencies, 'config'>,
  group: ConsumerGroup,
  replaced: ConsumerMember,
): boolean {
  const { size } = group.members;
  if (replaced.classic !== null || group.classicMemberCount !== size - 1) return false;
  return isDowngradeEnabled(config.consumerMigrationPolicy) && size <= config.maxSize;
}

/** Removes the leaving members and converts the group to a classic group. The remaining members must rejoin. */
export function downgradeWithout<R>(
  deps: DowngradeDependencies,
  group: ConsumerGroup,
  leaving: readonly ConsumerMember[],
  response: R,
  nowMs: number,
): Decision<R, GroupRecord> {
  const gone = new Set(leaving.map(({ memberId }) => memberId));
  const members = group.orderedMembers().filter(({ memberId }) => !gone.has(memberId));
  const classic = convert(deps, group, members, (memberId) => memberId, nowMs);
  // The conversion cannot fail, because the metadata of classic members was validated when they joined.
  assert(classic instanceof ClassicGroup, `group ${group.groupId} cannot become a classic group`);
  const records = [...group.tombstones(), classic.toRecord()];
  const reason = `Downgrade group ${group.groupId} from consumer to classic for member leaving.`;
  replaceGroup(deps, classic, reason, nowMs);
  return checkpointed(records, response, null);
}

/**
 * Converts the group to a classic group, because a classic member replaces the last static member that uses the
 * consumer protocol. Adds the records of the conversion to `records`. If `isStale` is true, the target assignment is
 * outdated and all members must rejoin.
 */
export function downgradeReplacing(
  deps: DowngradeDependencies,
  group: ConsumerGroup,
  replaced: ConsumerMember,
  joining: ConsumerMember,
  isStale: boolean,
  records: GroupRecord[],
  nowMs: number,
): Rejection | null {
  const { groupId } = group;
  const newIdOf = (memberId: string): string => (memberId === replaced.memberId ? joining.memberId : memberId);
  const members = group.orderedMembers().filter(({ memberId }) => memberId !== replaced.memberId);
  const targetOwner = (memberId: string): string => (memberId === joining.memberId ? replaced.memberId : memberId);
  const classic = convert(deps, group, [...members, joining], targetOwner, nowMs);
  if (!(classic instanceof ClassicGroup)) return classic;
  const ids = [...group.members.keys()].map(newIdOf);
  records.push(...consumerGroupTombstones(groupId, ids, [...group.resolvedRegexes.keys()]), classic.toRecord());
  const reason = `Downgrade group ${groupId} from consumer to classic with stale assignment.`;
  replaceGroup(deps, classic, isStale ? reason : null, nowMs);
  return null;
}

function convert(
  { topics }: Pick<ShardDependencies, 'topics'>,
  group: ConsumerGroup,
  members: readonly ConsumerMember[],
  targetOwner: (memberId: string) => string,
  nowMs: number,
): ClassicGroup | Rejection {
  const { groupId } = group;
  const classic = ClassicGroup.ofMembers(
    groupId,
    { generationId: group.groupEpoch, protocolType: CONSUMER_PROTOCOL_TYPE, currentStateTimestampMs: nowMs },
    members.map(classicMemberOf),
  );

  for (const member of classic.members.values()) {
    const version = embeddedVersion(member.metadata(classic.protocolName ?? ''));
    if (version === null)
      return rejected(ErrorCode.GROUP_ID_NOT_FOUND, `Cannot downgrade the classic group ${groupId}: no version.`);
    const target = group.targets.get(targetOwner(member.memberId)) ?? NO_PARTITIONS;
    member.assignment = writeAssignment(target, topics.image, version);
  }

  return classic;
}

function classicMemberOf(member: ConsumerMember): ClassicMember {
  const { memberId, instanceId, clientId, clientHost, rebalanceTimeoutMs, classic } = member;
  assert(classic !== null, `member ${memberId} does not use the classic protocol`);
  const identity = {
    memberId,
    groupInstanceId: instanceId,
    clientId,
    clientHost,
    protocolType: CONSUMER_PROTOCOL_TYPE,
  };
  return new ClassicMember(identity, rebalanceTimeoutMs, classic.sessionTimeoutMs, classic.supportedProtocols);
}

function replaceGroup(
  deps: RebalanceDependencies,
  classic: ClassicGroup,
  rebalanceReason: string | null,
  nowMs: number,
): void {
  deps.registry.put(classic);
  for (const memberId of inHashOrder([...classic.members.keys()]))
    renewSession(deps, classic, classic.member(memberId), nowMs);
  if (rebalanceReason !== null) prepareRebalance(deps, classic, rebalanceReason, nowMs);
  deps.logger.info({ groupId: classic.groupId }, 'converted the consumer group to a classic group');
}
