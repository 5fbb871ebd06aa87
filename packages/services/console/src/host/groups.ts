/** Reads the members and the committed offsets of classic, consumer, share and streams groups. */
import { partitionName } from '@skarab/base';
import type {
  DescribedGroup,
  DescribedMember,
  GroupListing,
  StreamsGroupDescription,
  StreamsTasks,
  TopicPartition,
} from '@skarab/client';
import type { GroupKind, GroupMember } from '../api/groups.ts';
import { ifKnown, type Reading, type Readings, Unknown } from '../core/reading.ts';
import type { ClusterView } from './cluster-view.ts';
import { readEach } from './console-error.ts';

export interface Member extends GroupMember {
  readonly partitions: readonly TopicPartition[];
}

export type Description = DescribedGroup & {
  readonly members: readonly Member[];
  readonly epoch?: number | null;
  readonly assignor?: string | null;
};

export interface Commit extends TopicPartition {
  readonly offset: number;
  /** Kafka reports it only for share groups. */
  readonly lag?: number | undefined;
}

export const kindOf = ({ type = 'Classic' }: GroupListing): GroupKind => type.toLowerCase() as GroupKind;

/**
 * Whether a group consumes topics. A classic group with another protocol type does not count, even if it commits
 * offsets. A schema registry's group is an example.
 */
export const isConsuming = (group: GroupListing): boolean =>
  kindOf(group) !== 'classic' || ['', 'consumer'].includes(group.protocolType);

const idOf = ({ groupId }: { readonly groupId: string }): string => groupId;

export async function readCommits(
  { admin }: ClusterView,
  groups: readonly GroupListing[],
): Promise<(group: GroupListing) => Reading<readonly Commit[]>> {
  const idsOf = (isShared: boolean) =>
    groups.filter((group) => isConsuming(group) && (kindOf(group) === 'share') === isShared).map(idOf);
  const [plain, shared] = await Promise.all([
    readEach(admin.listGroupOffsets(idsOf(false)), idOf),
    readEach(admin.listShareGroupOffsets(idsOf(true)), idOf),
  ]);

  return (group) => {
    if (!isConsuming(group)) return [];
    if (kindOf(group) !== 'share') {
      const found = plain(group.groupId);
      return found instanceof Unknown ? found : found.offsets;
    }
    const found = shared(group.groupId);
    if (found instanceof Unknown) return found;
    const failure = found.failures?.find(({ error }) => !error.code.startsWith('UNKNOWN_TOPIC'));
    if (failure !== undefined)
      return new Unknown(
        `cannot list its offset in ${partitionName(failure)}: ${failure.error.message}`,
        failure.error.code,
      );
    return found.offsets.flatMap(({ topic, partition, startOffset: offset, lag }) =>
      offset === null ? [] : [{ topic, partition, offset, lag: lag ?? undefined }],
    );
  };
}

/** Resolves with a function that says whether a group is a share group that is known to start at the end of a log. */
export async function readStartsAtEnd(
  { admin }: ClusterView,
  groups: readonly GroupListing[],
): Promise<(group: GroupListing) => boolean> {
  const queries = groups
    .filter((group) => kindOf(group) === 'share')
    .map(({ groupId: name }) => ({ type: 'GROUP' as const, name, configs: ['share.auto.offset.reset'] }));
  const found = await readEach(admin.describeConfigs(queries), ({ name }) => name);
  return ({ groupId }) => ifKnown(found(groupId))?.configs[0]?.value === 'latest';
}

function memberOf(
  { memberId, clientId, host }: DescribedMember,
  partitions: readonly TopicPartition[] = [],
  assignment: readonly string[] = partitionsText(partitions),
): Member {
  return { memberId, clientId, host, assignment, partitions };
}

function partitionsText(partitions: readonly TopicPartition[]): string[] {
  return [...Map.groupBy(partitions, ({ topic }) => topic)].map(([topic, those]) => {
    const numbers = those.map(({ partition }) => partition).sort((a, b) => a - b);
    return `${topic} ${numbers.join(', ')}`;
  });
}

const tasksText = (role: string, tasks: readonly StreamsTasks[]): string[] =>
  tasks.map(
    ({ subtopologyId, partitions }) =>
      `${role} ${partitions.map((partition) => `${subtopologyId}_${partition}`).join(', ')}`,
  );

function streamsMembers({ members, subtopologies }: StreamsGroupDescription): Member[] {
  const inputsOf = ({ subtopologyId, partitions }: StreamsTasks): TopicPartition[] =>
    subtopologies
      .filter((one) => one.subtopologyId === subtopologyId)
      .flatMap((one) => [...one.sourceTopics, ...one.repartitionSourceTopics.map(({ name }) => name)])
      .flatMap((topic) => partitions.map((partition) => ({ topic, partition })));
  return members.map((member) => {
    const { activeTasks, standbyTasks } = member.assignment;
    const tasks = [...tasksText('active', activeTasks), ...tasksText('standby', standbyTasks)];
    return memberOf(member, activeTasks.flatMap(inputsOf), tasks);
  });
}

/**
 * Describes each group with the Admin call for its type. The assignments of a classic group with another protocol, such
 * as Kafka Connect's, cannot be decoded and are left out.
 */
export async function readDescriptions(
  { admin }: ClusterView,
  groups: readonly GroupListing[],
): Promise<Readings<Description>> {
  const callOf = (group: GroupListing) =>
    kindOf(group) === 'classic' && isConsuming(group) ? 'consumer' : kindOf(group);
  const calls = new Map(groups.map((group) => [group.groupId, callOf(group)]));
  const describe = async <Group extends DescribedGroup>(
    call: GroupKind,
    send: (ids: string[]) => Promise<Group[]>,
    membersOf: (group: NoInfer<Group>) => Member[],
  ): Promise<Readings<Description>> => {
    const ids = groups.filter((group) => callOf(group) === call).map(idOf);
    const found = await readEach(send(ids), idOf);
    return (groupId) => {
      const group = found(groupId);
      return group instanceof Unknown ? group : { ...(group as DescribedGroup), members: membersOf(group) };
    };
  };

  const options = { includeAuthorizedOperations: true };
  const assigned = (group: { members: readonly (DescribedMember & { assignment: readonly TopicPartition[] })[] }) =>
    group.members.map((one) => memberOf(one, one.assignment));
  const [consumer, share, classic, streams] = await Promise.all([
    describe('consumer', (ids: string[]) => admin.describeConsumerGroups(ids, options), assigned),
    describe('share', (ids: string[]) => admin.describeShareGroups(ids, options), assigned),
    describe(
      'classic',
      (ids: string[]) => admin.describeClassicGroups(ids, options),
      ({ members }) => members.map((one) => memberOf(one)),
    ),
    describe('streams', (ids: string[]) => admin.describeStreamsGroups(ids, options), streamsMembers),
  ]);
  const byCall = { consumer, share, classic, streams };
  return (groupId) => byCall[calls.get(groupId) ?? 'consumer'](groupId);
}
