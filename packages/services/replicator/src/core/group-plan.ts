/**
 * Decides at which offsets each group continues in the target of a failover. No offset passes a record that the group
 * has not read.
 *
 * A source offset is translated by the flow's map. If the source has its records from the target, the opposite flow's
 * map translates it back. Both results are lower bounds, so the higher one counts. For example, a group that failed
 * over at offset 60 of 100 and has read nothing since returns to 60 by the opposite map alone.
 */
import { partitionName } from '@skarab/base';
import { type GroupOffset, type GroupOffsets, isValid, replaces } from '@skarab/connect-mirror/flow';
import { type FlowSnapshot, type GroupSnapshot, listSome, type PartitionSnapshot } from './flow-snapshot.ts';

export interface PlannedOffset extends GroupOffset {
  /** The group's present offset in the target, or null. */
  readonly previous: number | null;
}

export interface GroupPlan extends GroupOffsets {
  /** All offsets that the group will have in the target, for the topics that it reads in the source. */
  readonly offsets: readonly PlannedOffset[];
  /**
   * - `ready`: it has no members, and its offsets can be translated.
   * - `active`: the same, but it has members in the source.
   * - `ahead`: it has read records that are not replicated yet, and would read them again.
   * - `untranslated`: an offset has no translation, so the group would start at the beginning of that partition.
   * - `skips`: the copy lacks records at its start that the group has not read, and that the source still has.
   * - `moved`: it has members in the target, and is left alone.
   * - `checkpoint`: the source does not respond, so the group continues at its last checkpoints.
   */
  readonly state: 'ready' | 'active' | 'ahead' | 'untranslated' | 'skips' | 'moved' | 'checkpoint';
}

type Lookup = ReadonlyMap<string, PartitionSnapshot>;

/** Returns a plan for each group that reads a replicated topic. `opposite` is the flow in the other direction. */
export function planGroups(snapshot: FlowSnapshot, opposite: readonly PartitionSnapshot[] = []): GroupPlan[] {
  const inTarget = new Map(snapshot.targetGroups.map((group) => [group.groupId, group]));
  const forward = new Map(snapshot.partitions.map((one) => [partitionName(one), one]));
  const backward = new Map(opposite.map((one) => [partitionName(one.remote), one]));
  const plans =
    snapshot.sourceError === undefined
      ? snapshot.sourceGroups.map((group) =>
          planFromSource(snapshot, group, inTarget.get(group.groupId), forward, backward),
        )
      : snapshot.checkpoints.groups.map((groupId) => planFromCheckpoints(snapshot, groupId, inTarget.get(groupId)));

  return plans
    .filter(({ offsets }) => offsets.length > 0)
    .map((plan): GroupPlan => (inTarget.get(plan.groupId)?.isActive ? { ...plan, state: 'moved' } : plan))
    .sort((a, b) => a.groupId.localeCompare(b.groupId));
}

const offsetsOf = (group: GroupSnapshot | undefined) =>
  new Map(group?.offsets.map((one) => [partitionName(one), one.offset]));

/**
 * Translates an offset of a copy into one of its original, where the group has the offset `original`. The records that
 * MirrorMaker has replicated have no runs. Among them, `original` is still valid unless the group was rewound since.
 */
function translateBack({ ids, map }: PartitionSnapshot, offset: number, original: number | null): number | undefined {
  const byRuns = ids && map.runsOf(ids)?.translateBack(offset);
  if (byRuns !== undefined || ids === undefined || original === null) return byRuns;
  return (map.translate(ids, original) ?? Number.POSITIVE_INFINITY) <= offset ? original : undefined;
}

function planFromSource(
  { state, checkpoints }: FlowSnapshot,
  { groupId, isShareGroup, isActive, offsets: committed }: GroupSnapshot,
  inTarget: GroupSnapshot | undefined,
  forward: Lookup,
  backward: Lookup,
): GroupPlan {
  const present = offsetsOf(inTarget);
  let isAhead = false;
  let isUntranslated = false;
  let isSkipping = false;

  const offsets = committed.flatMap((one): PlannedOffset[] => {
    const copied = forward.get(partitionName(one));
    const returned = backward.get(partitionName(one));
    const place = copied?.remote ?? returned;
    const log = copied === undefined ? returned?.source : copied.target;
    if (place === undefined) return [];

    const previous = present.get(partitionName(place)) ?? null;
    const byMap = copied?.ids && copied.map.translate(copied.ids, one.offset);
    const byOpposite = returned && translateBack(returned, one.offset, previous);
    isUntranslated ||= byMap === undefined && byOpposite === undefined && (log === undefined || log.start < log.end);
    isAhead ||= copied?.lag !== 0 && one.offset > (copied?.position ?? one.offset);
    if (log === undefined) return [];
    const firstKept = copied?.ids && copied.map.runsOf(copied.ids)?.translateBack(log.start);
    isSkipping ||=
      (byMap ?? -1) < log.start && (firstKept ?? 0) > Math.max(one.offset, copied?.source?.start ?? Infinity);
    let offset = Math.min(Math.max(byMap ?? 0, byOpposite ?? 0, log.start), log.end);

    // The group has read the original topic itself, up to its offset there.
    if (copied === undefined && byOpposite === undefined) offset = Math.max(offset, Math.min(previous ?? 0, log.end));

    // Records that stayed behind at the last failover lie before those that came back, and the group has not read them.
    const [from, to] = state.stranded?.[partitionName(place)] ?? [];
    if (from !== undefined && previous !== to)
      offset = Math.min(offset, previous !== null && previous > from && previous < to! ? previous : from);

    // A group that has moved earlier keeps its progress, unless it has read on in the source since.
    const checkpoint = checkpoints.get(groupId, place);
    const hasMoved =
      checkpoint?.upstreamOffset === one.offset &&
      checkpoint.origin?.targetId === log.topicId &&
      previous !== null &&
      previous > checkpoint.downstreamOffset &&
      !replaces(checkpoint, previous);
    if (hasMoved && from === undefined) offset = Math.max(offset, previous);
    return [{ topic: place.topic, partition: place.partition, offset, previous, metadata: one.metadata }];
  });

  const settled = isActive ? 'active' : 'ready';
  const repeating = isUntranslated ? 'untranslated' : isAhead ? 'ahead' : undefined;
  return { groupId, isShareGroup, offsets, state: isSkipping ? 'skips' : (repeating ?? settled) };
}

/** Returns a sentence for the groups that would skip records in a failover, or nothing if none would. */
export function skipProblems(groups: readonly GroupPlan[]): string[] {
  const names = groups.filter(({ state }) => state === 'skips').map(({ groupId }) => groupId);
  if (names.length === 0) return [];
  return [
    `These groups would skip records that their copies lack: ${listSome(names)}. Let them catch up, or run skarab replicate recopy for their topics.`,
  ];
}

function planFromCheckpoints(
  { partitions, checkpoints }: FlowSnapshot,
  groupId: string,
  inTarget: GroupSnapshot | undefined,
): GroupPlan {
  const present = offsetsOf(inTarget);
  const logs = new Map(
    partitions.flatMap(({ remote, target }) =>
      target ? [[partitionName(remote), { topicId: target.topicId, endOffset: target.end }] as const] : [],
    ),
  );
  const valid = checkpoints.of(groupId).filter((checkpoint) => isValid(checkpoint, logs));

  const offsets = valid.map((checkpoint) => {
    const { topic, partition, downstreamOffset, metadata } = checkpoint;
    const previous = present.get(partitionName(checkpoint));
    return {
      topic,
      partition,
      offset: replaces(checkpoint, previous) ? downstreamOffset : previous!,
      previous: previous ?? null,
      metadata,
    };
  });
  return { groupId, isShareGroup: valid[0]?.origin?.isShareGroup === true, offsets, state: 'checkpoint' };
}
