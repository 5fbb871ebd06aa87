export type GroupKind = 'classic' | 'consumer' | 'share' | 'streams';

/**
 * A row of `GET C/groups`, which returns a `Page`. With `topic=NAME`, it lists only the groups that have offsets in
 * that topic.
 */
export interface GroupRow {
  readonly groupId: string;
  readonly kind: GroupKind;
  readonly state: string;
  readonly memberCount: number | undefined;
  readonly topics: readonly string[];
  /** The group's total lag, in offsets. It is 0 if only transaction markers remain unread. */
  readonly lag: number | undefined;
  /** The age of the oldest record that the group has not read. */
  readonly lagMs: number | undefined;
}

/** The response of `GET C/groups/GROUP`. `DELETE` on that path deletes a group without members. */
export interface GroupDetails extends GroupRow {
  readonly coordinator: number | undefined;
  readonly members: readonly GroupMember[];
  readonly offsets: readonly GroupOffset[];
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

export interface GroupOffset {
  readonly topic: string;
  readonly partition: number;
  /** The committed offset; undefined if the partition is assigned but has no commit yet. */
  readonly offset: number | undefined;
  readonly endOffset: number | undefined;
  readonly lag: number | undefined;
  readonly lagMs: number | undefined;
  readonly memberId: string | undefined;
}

/**
 * The query of `GET C/groups/GROUP/reset-preview`, which returns `{ rows: ResetRow[] }`. `PUT C/groups/GROUP/offsets`
 * takes the same `{ rows }`.
 */
export interface ResetQuery {
  /** Where to move the offsets. `time`, `offset` and `shift` take their value from `at`. */
  readonly to: 'earliest' | 'latest' | 'time' | 'offset' | 'shift';
  readonly at?: number | undefined;
  /** Default: all topics in which the group has offsets. */
  readonly topic?: string | undefined;
  readonly partition?: number | undefined;
}

export interface ResetRow {
  readonly topic: string;
  readonly partition: number;
  readonly from?: number | undefined;
  readonly to: number;
}
