/** The state and services that a shard gives to its deciders. Each decider declares the subset that it uses. */
import type { Logger, Random } from '@skarab/base';
import type { ShardTimers } from '../runtime/coordinator-shard.ts';
import type { Decision } from '../runtime/decision.ts';
import type { Timeline } from '../runtime/timeline.ts';
import type { Assignor } from './assignor/assignor.ts';
import type { ConsumerMember } from './consumer/consumer-member.ts';
import type { GroupConfigs } from './group-configs.ts';
import type { GroupCoordinatorConfig } from './group-coordinator-config.ts';
import type { GroupRegistry } from './group-registry.ts';
import type { SubscribedTopicsIndex } from './metadata/subscribed-topics-index.ts';
import type { OffsetStore } from './offsets/offset-store.ts';
import type { GroupRecord } from './records/group-record.ts';

export interface ShardDependencies {
  readonly registry: GroupRegistry;
  readonly offsets: OffsetStore;
  /** Tracks the uncommitted changes of groups, so that they can be reverted if a write fails. */
  readonly timeline: Timeline;
  /** The cluster's topics, and the groups that subscribe to them. */
  readonly topics: SubscribedTopicsIndex;
  readonly timers: ShardTimers<GroupRecord>;
  readonly config: GroupCoordinatorConfig;
  readonly groupConfigs: GroupConfigs;
  /** The configured assignors by name. The first is the default. */
  readonly assignors: ReadonlyMap<string, Assignor>;
  /**
   * Maps a share group's ID to the time at which the pending initialization of its share states was requested. This map
   * is not persisted.
   */
  readonly initializationsSinceMs: Map<string, number>;
  readonly random: Random;
  readonly logger: Logger;
  /** Runs when the session of a classic member expires. */
  readonly onClassicSessionExpired: (groupId: string, memberId: string, nowMs: number) => Decision<null, GroupRecord>;
  /** Called when a timer of a consumer group member expires. Fences the member if `isStillDue` returns true. */
  readonly onConsumerMemberOverdue: (
    groupId: string,
    memberId: string,
    reason: string,
    isStillDue: (member: ConsumerMember) => boolean,
    nowMs: number,
  ) => Decision<null, GroupRecord>;
}
