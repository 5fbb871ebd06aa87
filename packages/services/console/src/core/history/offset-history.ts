/**
 * The recent offsets of the topics and groups that one user may see. It has at most `MAX_SAMPLES` numbers for each
 * topic, twice as many for each group, and one track for each partition of a group.
 */
import { ZERO_UUID } from '@skarab/base';
import type { Series } from '../../api/common.ts';
import type { GroupStatus } from '../../api/groups.ts';
import type { Total } from '../../api/health.ts';
import type { Throughput } from '../../api/topics.ts';
import { type Judgement, judgeGroup } from './group-status.ts';
import { type GroupTrack, lagOf } from './group-track.ts';
import { TimeTable } from './time-table.ts';

/** A rate that differs from its recent average by less than this factor counts as steady. */
const STEADY = 1.5;

interface Topic {
  readonly name: string;
  readonly topicId: string;
}

export interface TopicSample extends Topic {
  /** The sum of the end offsets, or undefined if one is unknown. */
  readonly appended: number | undefined;
  readonly isInternal: boolean;
}

/** A topic that is created again starts a new row, unless its brokers are too old to have topic IDs. */
const keyOf = ({ name, topicId }: Topic): string => (topicId === ZERO_UUID ? name : topicId);

export class OffsetHistory {
  /** The value of `lag.warning.ms`. */
  readonly warningMs: number;
  readonly #appended = new TimeTable();
  readonly #consumed = new TimeTable();
  readonly #lags = new TimeTable();
  readonly #totals = new TimeTable();
  #groups: ReadonlyMap<string, GroupTrack> = new Map();
  /** The number of offsets that the measured topics have gained since the first sample. */
  #gained = 0;

  constructor(warningMs: number) {
    this.warningMs = warningMs;
  }

  /** The groups of the latest sample. Each sample replaces the map, so a caller can keep it while it measures. */
  get groups(): ReadonlyMap<string, GroupTrack> {
    return this.#groups;
  }

  /** `groups` is undefined if they could not be listed. The known groups then keep their history. */
  add(timeMs: number, topics: readonly TopicSample[], groups: readonly GroupTrack[] | undefined): void {
    const counted = topics.filter(({ isInternal }) => !isInternal);
    for (const topic of counted) {
      const before = this.#appended.latest(keyOf(topic));
      if (topic.appended !== undefined && before !== undefined) this.#gained += Math.max(0, topic.appended - before);
    }
    const appended = counted.some((topic) => topic.appended !== undefined) ? this.#gained : undefined;
    const lags = groups?.flatMap((group) => (group.positions.length === 0 ? [] : (lagOf(group) ?? []))) ?? [];
    const lag = lags.length === 0 ? undefined : lags.reduce((sum, one) => sum + one);
    this.#totals.add(timeMs, Object.entries({ appended, lag }));
    this.#appended.add(
      timeMs,
      topics.map((topic) => [keyOf(topic), topic.appended]),
    );

    this.#groups = new Map(groups?.map((group) => [group.groupId, group]) ?? this.#groups);
    const column = (measure: (group: GroupTrack) => number | undefined) =>
      this.#groups.values().map((one) => [one.groupId, groups && !one.gap ? measure(one) : undefined] as const);
    this.#lags.add(timeMs, column(lagOf));
    this.#consumed.add(
      timeMs,
      column(({ consumed }) => consumed),
    );
  }

  /** The sums over the topics and groups that could be measured. A sum over none is undefined, and not 0. */
  totals(nowMs: number): Record<'throughput' | 'lag', Omit<Total, 'unknownCount'>> {
    const totals = this.#totals;
    return {
      throughput: { now: totals.slope('appended', nowMs), history: totals.rates('appended') },
      lag: { now: totals.latest('lag'), history: totals.values('lag') },
    };
  }

  rateOf(topic: Topic, nowMs: number): number | undefined {
    const slope = this.#appended.slope(keyOf(topic), nowMs);
    return slope && Math.max(0, slope);
  }

  throughputOf(topic: Topic, nowMs: number): Throughput {
    const recordsPerSecond = this.rateOf(topic, nowMs);
    const rateHistory = this.#appended.rates(keyOf(topic));
    const known = rateHistory.flatMap(([, rate]) => rate ?? []);
    if (recordsPerSecond === undefined || known.length === 0) return { recordsPerSecond, rateHistory };
    const average = known.reduce((sum, rate) => sum + rate, 0) / known.length;
    const trend =
      recordsPerSecond > STEADY * average ? 'rising' : STEADY * recordsPerSecond < average ? 'falling' : 'steady';
    return { recordsPerSecond, rateHistory, trend };
  }

  judge(group: GroupTrack): Judgement {
    const { groupId, timeMs } = group;
    const rates = { consumed: this.#consumed.slope(groupId, timeMs), lag: this.#lags.slope(groupId, timeMs) };
    return judgeGroup(group, rates, this.warningMs);
  }

  statusOf(group: GroupTrack): GroupStatus {
    const { status } = this.judge(group);
    return { ...status, lagHistory: status.progress === undefined ? [] : this.#lags.values(group.groupId) };
  }

  consumptionOf(groupId: string): Series {
    return this.#consumed.rates(groupId);
  }
}
