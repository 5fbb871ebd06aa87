/**
 * The group coordinator's configuration options, under their Kafka names.
 *
 * The host handles the options for the offsets topic (`offsets.topic.*`) and for loading that topic
 * (`offsets.load.buffer.size`).
 * Source: org.apache.kafka.coordinator.group.GroupCoordinatorConfig.
 */

export type OptionValue = number | string | readonly string[];

/** Kafka's name and default of each option. */
export const groupCoordinatorOptions = {
  minSessionTimeoutMs: { name: 'group.min.session.timeout.ms', default: 6000 },
  maxSessionTimeoutMs: { name: 'group.max.session.timeout.ms', default: 1_800_000 },
  initialRebalanceDelayMs: { name: 'group.initial.rebalance.delay.ms', default: 3000 },
  maxSize: { name: 'group.max.size', default: 0x7fffffff },
  /** Despite the option's name, JVM Kafka compares this limit with the number of UTF-16 code units, not bytes. */
  offsetMetadataMaxBytes: { name: 'offset.metadata.max.bytes', default: 4096 },
  offsetsRetentionMinutes: { name: 'offsets.retention.minutes', default: 7 * 24 * 60 },
  offsetsRetentionCheckIntervalMs: { name: 'offsets.retention.check.interval.ms', default: 600_000 },
  /** Limits how long any write of the coordinator waits for its commit. */
  offsetsCommitTimeoutMs: { name: 'offsets.commit.timeout.ms', default: 5000 },
  /** With -1, a batch does not linger: it is closed as soon as the host collects the coordinator's effects. */
  appendLingerMs: { name: 'group.coordinator.append.linger.ms', default: -1 },
  consumerSessionTimeoutMs: { name: 'group.consumer.session.timeout.ms', default: 45_000 },
  consumerHeartbeatIntervalMs: { name: 'group.consumer.heartbeat.interval.ms', default: 5000 },
  consumerMaxSize: { name: 'group.consumer.max.size', default: 0x7fffffff },
  consumerAssignors: { name: 'group.consumer.assignors', default: ['uniform', 'range'] as readonly string[] },
  consumerMigrationPolicy: { name: 'group.consumer.migration.policy', default: 'bidirectional' },
  consumerAssignmentIntervalMs: { name: 'group.consumer.assignment.interval.ms', default: 1000 },
  consumerRegexRefreshIntervalMs: { name: 'group.consumer.regex.refresh.interval.ms', default: 600_000 },
  shareSessionTimeoutMs: { name: 'group.share.session.timeout.ms', default: 45_000 },
  shareHeartbeatIntervalMs: { name: 'group.share.heartbeat.interval.ms', default: 5000 },
  shareMaxSize: { name: 'group.share.max.size', default: 200 },
  shareAssignmentIntervalMs: { name: 'group.share.assignment.interval.ms', default: 1000 },
  shareInitializeRetryIntervalMs: { name: 'group.share.initialize.retry.interval.ms', default: 30_000 },
  streamsSessionTimeoutMs: { name: 'group.streams.session.timeout.ms', default: 45_000 },
  streamsHeartbeatIntervalMs: { name: 'group.streams.heartbeat.interval.ms', default: 5000 },
  streamsMaxSize: { name: 'group.streams.max.size', default: 0x7fffffff },
  streamsNumStandbyReplicas: { name: 'group.streams.num.standby.replicas', default: 0 },
  streamsInitialRebalanceDelayMs: { name: 'group.streams.initial.rebalance.delay.ms', default: 3000 },
  streamsAssignmentIntervalMs: { name: 'group.streams.assignment.interval.ms', default: 1000 },
  streamsTaskOffsetIntervalMs: { name: 'group.streams.task.offset.interval.ms', default: 60_000 },
  streamsAcceptableRecoveryLag: { name: 'group.streams.acceptable.recovery.lag', default: 10_000 },
  streamsRequiredTags: { name: 'group.streams.rack.aware.assignment.tags', default: [] as readonly string[] },
  /** Any class name makes the coordinator keep topology descriptions. */
  streamsDescriptionPlugin: { name: 'group.streams.topology.description.plugin.class', default: '' },
};

/** The configuration of the group coordinator. It does not change while the coordinator runs. */
export type GroupCoordinatorConfig = {
  readonly [Field in keyof typeof groupCoordinatorOptions]: (typeof groupCoordinatorOptions)[Field]['default'];
};

/** Builds the configuration from `lookUp`, which returns undefined for an option that is not set. */
export function groupCoordinatorConfigFrom(lookUp: (name: string) => OptionValue | undefined): GroupCoordinatorConfig {
  const entries = Object.entries(groupCoordinatorOptions);
  const values = entries.map(([field, option]) => [field, lookUp(option.name) ?? option.default]);
  return Object.fromEntries(values) as GroupCoordinatorConfig;
}

/** Returns the default configuration with some fields replaced. */
export function newGroupCoordinatorConfig(fields: Partial<GroupCoordinatorConfig> = {}): GroupCoordinatorConfig {
  return { ...groupCoordinatorConfigFrom(() => undefined), ...fields };
}

/**
 * How long the JoinGroup request of a new dynamic member may stay pending. The member cannot send heartbeats until it
 * gets the response.
 */
export const NEW_MEMBER_JOIN_TIMEOUT_MS = 5 * 60 * 1000;

/** The delay before a member's timer runs again, if the write that the timer triggered has failed. */
export const TIMER_RETRY_BACKOFF_MS = 500;
