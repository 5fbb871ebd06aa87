/** Decides how a group is doing. The list, the group's page and the health check all show this one verdict. */
import type { GroupStatus, Progress, TimeLag } from '../../api/groups.ts';
import { Unknown } from '../reading.ts';
import { type GroupTrack, hasMembers, lagOf } from './group-track.ts';
import { type Age, ageOf, isPrecise, lostIn, mayBeMarker, type PositionTrack } from './position-track.ts';

/** A lag that changes by less than this share of the consumed records counts as steady. */
const STEADY = 0.05;
/** A single rebalance waits for a member that was killed until its session ends, which takes 45 seconds by default. */
const MIN_REBALANCE_MS = 60_000;

/** The changes per second in the last minute. They are undefined until there are enough samples. */
export interface GroupRates {
  readonly consumed: number | undefined;
  readonly lag: number | undefined;
}

export interface Judgement {
  readonly status: Omit<GroupStatus, 'lagHistory'>;
  /** The worst partition of a group that is too far behind. `count` is the number of partitions like it. */
  readonly late:
    | {
        readonly position: PositionTrack;
        readonly ageMs: number;
        readonly stuckMs: number | undefined;
        readonly count: number;
      }
    | undefined;
  /** The partitions in which the group is stuck. */
  readonly stuck: readonly { readonly position: PositionTrack; readonly stuckMs: number | undefined }[];
  /** Why the group may be further behind than it seems. */
  readonly unknown: Unknown | undefined;
  /** How long the group has been rebalancing, if that is too long. */
  readonly rebalancingMs: number | undefined;
}

const MAYBE_MARKER = new Unknown(
  'one old offset is unread, and the console has not been able to read whether it is a record or a transaction marker',
);
const UNKNOWN_AGE = new Unknown('it has unread records, whose age has not been measured yet');

export function timeLagOf(age: Age, warningMs: number): TimeLag {
  if (isPrecise(age)) return { lagMs: age.minMs };
  if (age.minMs > warningMs) return { lagMs: age.minMs, lagBound: 'at-least' };
  return age.maxMs <= warningMs ? { lagMs: age.maxMs, lagBound: 'at-most' } : { lagMs: undefined };
}

/**
 * Returns for how long the group has not moved in a partition with unread records, if that is too long. Members that
 * have just started, as those of a batch job, are not to blame for the time before.
 */
function stuckMsOf(position: PositionTrack, warningMs: number): number | undefined {
  const { timeMs, stalledSinceMs = timeMs, isEmpty, emptyMs } = position;
  const stuckMs = timeMs - stalledSinceMs - (isEmpty ? 0 : emptyMs);
  return stuckMs > warningMs ? stuckMs : undefined;
}

function trendOf({ consumed, lag }: GroupRates): Progress {
  if (consumed === undefined || lag === undefined || Math.abs(lag) <= STEADY * consumed) return 'behind';
  return lag < 0 ? 'catching-up' : 'falling-behind';
}

export function judgeGroup(group: GroupTrack, rates: GroupRates, warningMs: number): Judgement {
  const { positions, gap, timeMs, movedMs = Number.NEGATIVE_INFINITY, rebalancingSinceMs = timeMs } = group;
  // Consumers that assign partitions to themselves commit offsets without being members.
  const isRunning = hasMembers(group.state) || timeMs - movedMs <= warningMs;
  // Kafka keeps a group's offsets for a week after it has unsubscribed from their topic.
  const aged = positions
    .filter(({ topic }) => !group.abandoned?.includes(topic))
    .map((position) => ({
      position,
      age: ageOf(position),
      stuckMs: isRunning ? stuckMsOf(position, warningMs) : undefined,
    }));

  const overdue = aged.filter(({ age }) => age.minMs > warningMs).sort((a, b) => b.age.minMs - a.age.minMs);
  // A consumer processes what it has fetched one partition after another. While it makes progress on an old backlog in
  // one, its others stand still because it is slow.
  const moving = overdue.filter(({ position, stuckMs }) => position.committed !== undefined && stuckMs === undefined);
  const busy = new Set(moving.flatMap(({ position }) => position.owner ?? []));
  const stuck = overdue.filter(({ position, stuckMs }) => stuckMs !== undefined && !busy.has(position.owner ?? ''));
  const alike = stuck.length > 0 ? stuck : overdue;
  const late = alike[0] && {
    position: alike[0].position,
    stuckMs: stuck[0]?.stuckMs,
    ageMs: overdue[0]!.age.minMs,
    count: alike.length,
  };
  const undecided = late === undefined ? aged.find(({ age }) => age.maxMs > warningMs) : undefined;
  const unknown = gap ?? (undecided && (mayBeMarker(undecided.position) ? MAYBE_MARKER : UNKNOWN_AGE));

  const isIdle = positions.length === 0 && gap === undefined;
  const lag = isIdle ? undefined : lagOf(group);
  const decide = (): Progress | undefined => {
    if (stuck.length > 0) return 'stuck';
    if (late !== undefined) return isRunning ? trendOf(rates) : 'stopped';
    if (unknown !== undefined) return 'unknown';
    return isIdle ? undefined : lag === 0 ? 'up-to-date' : 'keeping-up';
  };

  const progress = decide();
  const oldest = (bound: keyof Age): number => aged.reduce((most, { age }) => Math.max(most, age[bound]), 0);
  const age = { minMs: oldest('minMs'), maxMs: lag === undefined ? Number.POSITIVE_INFINITY : oldest('maxMs') };
  return {
    status: {
      progress,
      lag,
      ...timeLagOf(age, warningMs),
      recordsPerSecond: lag === undefined ? undefined : rates.consumed,
      catchUpMs: progress === 'catching-up' && lag !== undefined ? (1000 * lag) / -rates.lag! : undefined,
      stuckMs: late?.stuckMs,
      lostCount: aged.reduce((sum, { position }) => sum + lostIn(position), 0) || undefined,
      isUnassigned: group.isUnassigned || undefined,
      untrackedCount: group.untracked?.length || undefined,
      unknownReason: unknown?.reason,
    },
    late,
    stuck,
    unknown,
    rebalancingMs:
      timeMs - rebalancingSinceMs > Math.max(warningMs, MIN_REBALANCE_MS) ? timeMs - rebalancingSinceMs : undefined,
  };
}
