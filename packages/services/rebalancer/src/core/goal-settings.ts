import { integer, list, restricting, type SettingsOf } from '@skarab/config/settings';
import { bytes, pattern, ratio } from './setting-types.ts';

/** The goals, and what counts as full and as even. */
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
  /** The goals that follow the hard goals unless a request names others, most important first. No goal is improved at the cost of an earlier one. */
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
  /** Topics that stay as they are, except for replicas on brokers and disks that are being emptied. */
  excludedTopics: restricting(pattern('topics.excluded.from.partition.movement')),
  /** Topics of which every broker must lead some partitions. */
  minLeaderTopics: pattern('topics.with.min.leaders.per.broker'),
  /** How many partitions of each such topic every broker must lead. With 0, it is the topic's partitions divided by the brokers. */
  minTopicLeaders: integer('min.topic.leaders.per.broker', 1),
  /** The most replicas on one broker. */
  maxReplicas: restricting(integer('max.replicas.per.broker', 10_000, 1)),
  /** The share of a volume that may be used, by Kafka and other programs together. It also holds during an execution. */
  diskCapacityThreshold: restricting(ratio('disk.capacity.threshold', 0.8, 0.01, 1)),
  /** The share of a broker's inbound network that may be used. */
  networkInCapacityThreshold: restricting(ratio('network.inbound.capacity.threshold', 0.8, 0.01, 1)),
  /** The share of a broker's outbound network that may be used. */
  networkOutCapacityThreshold: restricting(ratio('network.outbound.capacity.threshold', 0.8, 0.01, 1)),
  /** The share of a broker's processor that may be used. For a Skarab broker, that is its event loop. */
  cpuCapacityThreshold: restricting(ratio('cpu.capacity.threshold', 0.7, 0.01, 1)),
  /** How many bytes per second a broker's network can receive. The default is 10 Gbit/s. */
  networkInCapacity: bytes('network.inbound.capacity.bytes.per.second', 1_250_000_000, 1),
  /** How many bytes per second a broker's network can send. */
  networkOutCapacity: bytes('network.outbound.capacity.bytes.per.second', 1_250_000_000, 1),
  /** How many produced bytes per second keep a broker's processor busy. It applies if no broker reports how busy it is. */
  cpuCapacity: bytes('cpu.capacity.bytes.per.second', 1_000_000_000, 1),
  /** How far a broker's count of replicas may be from the mean. With 1.1, it may be 10% above or below. */
  replicaBalance: ratio('replica.count.balance.threshold', 1.1, 1, 100),
  /** How far a broker's count of leaders may be from the mean. */
  leaderBalance: ratio('leader.replica.count.balance.threshold', 1.1, 1, 100),
  /** How far a broker's count of one topic's replicas may be from the mean, within the two gaps that follow. */
  topicBalance: ratio('topic.replica.count.balance.threshold', 3, 1, 100),
  /** A broker may always have this many replicas of a topic more or fewer than the mean. */
  topicMinGap: integer('topic.replica.count.balance.min.gap', 2),
  /** A broker may have at most this many replicas of a topic more or fewer than the mean. */
  topicMaxGap: integer('topic.replica.count.balance.max.gap', 40),
  /** How far the bytes on a broker or disk may be from its share, which is in proportion to its size. */
  diskBalance: ratio('disk.balance.threshold', 1.1, 1, 100),
  /** A distance from the share that always counts as even, so that nothing moves in a nearly empty cluster. */
  diskMinGap: bytes('disk.balance.min.gap.bytes', 67_108_864),
  /** How far the bytes that a broker receives may be from the mean. */
  networkInBalance: ratio('network.inbound.balance.threshold', 1.1, 1, 100),
  /** How far the bytes that a broker sends may be from the mean. */
  networkOutBalance: ratio('network.outbound.balance.threshold', 1.1, 1, 100),
  /** A distance from the mean that always counts as even, so that nothing moves in a nearly idle cluster. */
  networkMinGap: bytes('network.balance.min.gap.bytes.per.second', 1_048_576),
  /** How far the use of a broker's processor may be from the mean. */
  cpuBalance: ratio('cpu.balance.threshold', 1.1, 1, 100),
  /** A share of the processor by which a broker may always differ from the mean. */
  cpuMinGap: ratio('cpu.balance.min.gap', 0.05, 0, 1),
};

export type GoalSettings = SettingsOf<typeof goalSettings>;
