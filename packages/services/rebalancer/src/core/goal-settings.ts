import { integer, list, restricting, type SettingsOf } from '@skarab/config/settings';
import { bytes, pattern, ratio } from './setting-types.ts';

/** The settings that choose the goals, the capacity limits, and the balance thresholds. */
export const goalSettings = {
  /** The goals that every proposal must meet. If one cannot be met, nothing moves. */
  hardGoals: restricting(
    list('hard.goals', [
      'RackAwareDistributionGoal',
      'MinTopicLeadersPerBrokerGoal',
      'ReplicaCapacityGoal',
      'DiskCapacityGoal',
      'NetworkInboundCapacityGoal',
      'NetworkOutboundCapacityGoal',
      'CpuCapacityGoal',
      'IntraBrokerDiskCapacityGoal',
    ]),
  ),
  /**
   * The goals to optimize after the hard goals, most important first. They apply unless a request names its own goals.
   * No goal is improved at the cost of an earlier goal.
   */
  defaultGoals: list('default.goals', [
    'ReplicaDistributionGoal',
    'PotentialNwOutGoal',
    'DiskUsageDistributionGoal',
    'NetworkInboundUsageDistributionGoal',
    'NetworkOutboundUsageDistributionGoal',
    'CpuUsageDistributionGoal',
    'TopicReplicaDistributionGoal',
    'LeaderReplicaDistributionGoal',
    'LeaderBytesInDistributionGoal',
    'PreferredLeaderElectionGoal',
  ]),
  /** A regular expression for topics that are never moved, except off brokers and disks that are being removed. */
  excludedTopics: restricting(pattern('topics.excluded.from.partition.movement')),
  /**
   * A regular expression for topics whose leaders must be spread so that every broker leads some of their partitions.
   */
  minLeaderTopics: pattern('topics.with.min.leaders.per.broker'),
  /**
   * The minimum number of partitions that every broker must lead, for each topic in
   * `topics.with.min.leaders.per.broker`. With 0, it is the topic's partition count divided by the number of brokers.
   */
  minTopicLeaders: integer('min.topic.leaders.per.broker', 1),
  /** The maximum number of replicas on one broker. */
  maxReplicas: restricting(integer('max.replicas.per.broker', 10_000, 1)),
  /**
   * The fraction of a volume that may be used, including files that are not Kafka's. The limit also holds during an
   * execution.
   */
  diskCapacityThreshold: restricting(ratio('disk.capacity.threshold', 0.8, 0.01, 1)),
  /** The fraction of a broker's inbound network capacity that may be used. */
  networkInCapacityThreshold: restricting(ratio('network.inbound.capacity.threshold', 0.8, 0.01, 1)),
  /** The fraction of a broker's outbound network capacity that may be used. */
  networkOutCapacityThreshold: restricting(ratio('network.outbound.capacity.threshold', 0.8, 0.01, 1)),
  /**
   * The fraction of a broker's CPU capacity that may be used. For a Skarab broker, that is the utilization of its event
   * loop.
   */
  cpuCapacityThreshold: restricting(ratio('cpu.capacity.threshold', 0.7, 0.01, 1)),
  /** How many bytes per second a broker's network can receive. The default is 10 Gbit/s. */
  networkInCapacity: bytes('network.inbound.capacity.bytes.per.second', 1_250_000_000, 1),
  /** How many bytes per second a broker's network can send. */
  networkOutCapacity: bytes('network.outbound.capacity.bytes.per.second', 1_250_000_000, 1),
  /**
   * The produce rate, in bytes per second, that would saturate a broker's CPU. It is used only if no broker reports its
   * utilization.
   */
  cpuCapacity: bytes('cpu.capacity.bytes.per.second', 1_000_000_000, 1),
  /** How far a broker's replica count may be from the mean. With 1.1, it may be 10% above or below. */
  replicaBalance: ratio('replica.count.balance.threshold', 1.1, 1, 100),
  /** How far a broker's leader count may be from the mean, as a factor. */
  leaderBalance: ratio('leader.replica.count.balance.threshold', 1.1, 1, 100),
  /**
   * How far a broker's replica count of one topic may be from the mean, as a factor.
   * `topic.replica.count.balance.min.gap` and `topic.replica.count.balance.max.gap` limit the result.
   */
  topicBalance: ratio('topic.replica.count.balance.threshold', 3, 1, 100),
  /** A broker's replica count of one topic may always differ from the mean by this much. */
  topicMinGap: integer('topic.replica.count.balance.min.gap', 2),
  /** A broker's replica count of one topic may never differ from the mean by more than this. */
  topicMaxGap: integer('topic.replica.count.balance.max.gap', 40),
  /**
   * How far the bytes on a broker or disk may be from its fair share, as a factor. The share is proportional to its
   * capacity.
   */
  diskBalance: ratio('disk.balance.threshold', 1.1, 1, 100),
  /**
   * A broker or disk always counts as balanced if it is within this many bytes of its fair share. This prevents moves
   * in a nearly empty cluster.
   */
  diskMinGap: bytes('disk.balance.min.gap.bytes', 67_108_864),
  /** How far a broker's inbound byte rate may be from the mean, as a factor. */
  networkInBalance: ratio('network.inbound.balance.threshold', 1.1, 1, 100),
  /** How far a broker's outbound byte rate may be from the mean, as a factor. */
  networkOutBalance: ratio('network.outbound.balance.threshold', 1.1, 1, 100),
  /**
   * A broker always counts as balanced if its byte rate is within this much of the mean. This prevents moves in a
   * nearly idle cluster.
   */
  networkMinGap: bytes('network.balance.min.gap.bytes.per.second', 1_048_576),
  /** How far a broker's CPU utilization may be from the mean, as a factor. */
  cpuBalance: ratio('cpu.balance.threshold', 1.1, 1, 100),
  /** A broker whose CPU utilization is within this fraction of the mean always counts as balanced. */
  cpuMinGap: ratio('cpu.balance.min.gap', 0.05, 0, 1),
};

export type GoalSettings = SettingsOf<typeof goalSettings>;
