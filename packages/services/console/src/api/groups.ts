import type { Series } from './common.ts';

export type GroupKind = 'classic' | 'consumer' | 'share' | 'streams';

/**
 * How a group is doing. It is `keeping-up` if no unread record is older than `lag.warning.ms`. Otherwise it is:
 *
 * - `stuck` if it runs, but has not moved in a partition for that long;
 * - `stopped` if it has no members and commits nothing;
 * - `catching-up` or `falling-behind` if its lag shrinks or grows, and else `behind`.
 */
export type Progress =
  | 'up-to-date'
  | 'keeping-up'
  | 'catching-up'
  | 'behind'
  | 'falling-behind'
  | 'stuck'
  | 'stopped'
  | 'unknown';

export interface TimeLag {
  /** The age of the oldest record that the group has not read. */
  readonly lagMs: number | undefined;
  /** Set if `lagMs` is only a bound. */
  readonly lagBound?: 'at-least' | 'at-most' | undefined;
}

export interface GroupStatus extends TimeLag {
  /** Undefined for a group that has neither offsets nor partitions. */
  readonly progress: Progress | undefined;
  /**
   * The group's total lag, in offsets. It is 0 if only transaction markers remain unread, and undefined if the lag of
   * any partition is unknown.
   */
  readonly lag: number | undefined;
  readonly lagHistory: Series;
  /** How fast the committed offsets have moved in the last minute. */
  readonly recordsPerSecond: number | undefined;
  /** The time until the lag is 0, if the group is catching up. */
  readonly catchUpMs: number | undefined;
  /** For how long the console has seen the group stuck. */
  readonly stuckMs: number | undefined;
  /** The number of offsets that were deleted before the group had read them. They are not part of `lag`. */
  readonly lostCount?: number | undefined;
  /**
   * The number of partitions with records, in the group's topics, where it has neither an offset nor a member. It is
   * at most 100. Their records are not part of `lag`.
   */
  readonly untrackedCount?: number | undefined;
  /** Set if the group has members, but none has a partition, as when its topic does not exist. */
  readonly isUnassigned?: boolean | undefined;
  /** Why the group may be further behind than it seems. */
  readonly unknownReason: string | undefined;
}

/**
 * A row of `GET C/groups`, which returns a `Page`. With `topic=NAME`, it lists only the groups that have offsets in
 * that topic.
 */
export interface GroupRow extends GroupStatus {
  readonly groupId: string;
  readonly kind: GroupKind;
  readonly state: string;
  readonly memberCount: number | undefined;
  readonly topics: readonly string[];
}

/**
 * The response of `GET C/groups/GROUP`. `DELETE` on that path deletes a group without members, and
 * `DELETE C/groups/GROUP/offsets/TOPIC` deletes its offsets in one topic. With `former=PARTITION:OFFSET,…`, that fails
 * with 409 if the group has other offsets now.
 */
export interface GroupDetails extends GroupRow {
  readonly coordinator: number | undefined;
  /** The history of `recordsPerSecond`. */
  readonly rateHistory: Series;
  /** The DLQ of a share group. It is null if the group's configuration cannot be read. */
  readonly deadLetterTopic?: string | null | undefined;
  /** Why the DLQ drops or delays failed records, or that this is unknown. */
  readonly deadLetterWarning?: string | undefined;
  readonly members: readonly GroupMember[];
  readonly offsets: readonly GroupOffset[];
  /** The assignor of a streams group, if its brokers report it. */
  readonly assignor?: string | undefined;
  /** The user's authorized operations on the group. Resetting offsets needs READ. */
  readonly operations: readonly string[];
}

export interface GroupMember {
  readonly memberId: string;
  readonly clientId: string;
  readonly host: string;
  /** One line for each topic or task role, such as "orders 0, 1, 2" or "active 0_1". */
  readonly assignment: readonly string[];
}

/** The response of `GET C/groups/GROUP/topology`, for a streams group. */
export interface GroupTopology {
  readonly parts: readonly TopologyPart[];
  /** Why the parts have no nodes. */
  readonly missingReason: string | undefined;
}

/** A subtopology or a global store. */
export interface TopologyPart {
  readonly title: string;
  readonly inputs: readonly string[];
  /** The changelogs and repartition topics that it writes. */
  readonly internalTopics: readonly string[];
  readonly nodes: readonly TopologyNode[];
}

export interface TopologyNode {
  readonly name: string;
  readonly type: 'source' | 'processor' | 'sink' | 'unknown';
  readonly topics: readonly string[];
  readonly stores: readonly string[];
  readonly successors: readonly string[];
}

export interface GroupOffset extends TimeLag {
  readonly topic: string;
  readonly partition: number;
  /** The committed offset; undefined if the partition has no commit yet. */
  readonly offset: number | undefined;
  readonly endOffset: number | undefined;
  /** Without a commit, it counts from the start of the log, unless the group is known to start at the end. */
  readonly lag: number | undefined;
  /** Whether the first unread record is older than `lag.warning.ms`. */
  readonly isLate: boolean;
  readonly stuckMs: number | undefined;
  readonly memberId: string | undefined;
}

/**
 * The query of `GET C/groups/GROUP/reset-preview`, which returns a `ResetPreview`. `PUT C/groups/GROUP/offsets`
 * takes that preview, and fails with 409 if a `topicId` or a `from` is no longer true.
 */
export interface ResetQuery {
  /** Where to move the offsets. `time`, `offset` and `shift` take their value from `at`. */
  readonly to: 'earliest' | 'latest' | 'time' | 'offset' | 'shift';
  readonly at?: number | undefined;
  /** Default: all topics in which the group has offsets. */
  readonly topic?: string | undefined;
  readonly partition?: number | undefined;
}

export interface ResetPreview {
  readonly rows: readonly ResetRow[];
  /** The partitions that are left out because they have no leader, as `TOPIC-PARTITION`. */
  readonly offline: readonly string[];
}

export interface ResetRow {
  readonly topic: string;
  readonly topicId?: string | undefined;
  readonly partition: number;
  readonly from?: number | undefined;
  /** The start or the end of the log, if `from` lies outside it. */
  readonly clampedFrom?: number | undefined;
  readonly to: number;
}
