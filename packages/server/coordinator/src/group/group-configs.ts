/**
 * The interface through which the coordinator reads per-group configuration. Each value lies within the limits that the
 * broker's configuration sets.
 *
 * Source: org.apache.kafka.coordinator.group.GroupConfigManager, GroupConfig.
 */
import type { GroupCoordinatorConfig } from './group-coordinator-config.ts';

export interface ConsumerGroupConfig {
  /** `consumer.session.timeout.ms` */
  readonly sessionTimeoutMs: number;
  /** `consumer.heartbeat.interval.ms` */
  readonly heartbeatIntervalMs: number;
  /** `consumer.assignment.interval.ms`: the minimum time between two target assignments. */
  readonly assignmentIntervalMs: number;
}

/** The options of a share group that affect its membership. */
export interface ShareGroupConfig {
  /** `share.session.timeout.ms` */
  readonly sessionTimeoutMs: number;
  /** `share.heartbeat.interval.ms` */
  readonly heartbeatIntervalMs: number;
  /** `share.assignment.interval.ms`: the minimum time between two target assignments. */
  readonly assignmentIntervalMs: number;
}

interface StreamsGroupConfig {
  /** `streams.session.timeout.ms` */
  readonly sessionTimeoutMs: number;
  /** `streams.heartbeat.interval.ms` */
  readonly heartbeatIntervalMs: number;
  /** `streams.num.standby.replicas` */
  readonly standbyCount: number;
  /** `streams.initial.rebalance.delay.ms`: how long a new group waits for more members. */
  readonly initialRebalanceDelayMs: number;
  /** `streams.assignment.interval.ms`: the minimum time between two target assignments. */
  readonly assignmentIntervalMs: number;
  /** `streams.task.offset.interval.ms`: how often members report the offsets of their state. */
  readonly taskOffsetIntervalMs: number;
  /** `streams.acceptable.recovery.lag`, in records. Only members use it. */
  readonly acceptableRecoveryLag: number;
  /** `streams.rack.aware.assignment.tags`: the client tags that each member should have. */
  readonly requiredTags: readonly string[];
  /** `streams.assignor.name` (KIP-1357) */
  readonly assignorName: string;
}

/** Returns the current configuration of a group. */
export interface GroupConfigs {
  consumer(groupId: string): ConsumerGroupConfig;
  share(groupId: string): ShareGroupConfig;
  streams(groupId: string): StreamsGroupConfig;
}

/** Returns `GroupConfigs` without per-group overrides: every group gets the broker's configuration. */
export function brokerGroupConfigs(config: GroupCoordinatorConfig): GroupConfigs {
  const consumer: ConsumerGroupConfig = {
    sessionTimeoutMs: config.consumerSessionTimeoutMs,
    heartbeatIntervalMs: config.consumerHeartbeatIntervalMs,
    assignmentIntervalMs: config.consumerAssignmentIntervalMs,
  };
  const share: ShareGroupConfig = {
    sessionTimeoutMs: config.shareSessionTimeoutMs,
    heartbeatIntervalMs: config.shareHeartbeatIntervalMs,
    assignmentIntervalMs: config.shareAssignmentIntervalMs,
  };

  const streams: StreamsGroupConfig = {
    sessionTimeoutMs: config.streamsSessionTimeoutMs,
    heartbeatIntervalMs: config.streamsHeartbeatIntervalMs,
    standbyCount: config.streamsNumStandbyReplicas,
    initialRebalanceDelayMs: config.streamsInitialRebalanceDelayMs,
    assignmentIntervalMs: config.streamsAssignmentIntervalMs,
    taskOffsetIntervalMs: config.streamsTaskOffsetIntervalMs,
    acceptableRecoveryLag: config.streamsAcceptableRecoveryLag,
    requiredTags: config.streamsRequiredTags,
    assignorName: 'sticky',
  };
  return { consumer: () => consumer, share: () => share, streams: () => streams };
}
