import type { BrokerConfigValues } from '../../generated/broker-configs.ts';
import type { Documentation } from '../documentation.ts';
import { groupDocumentation } from '../group-documentation.ts';

/**
 * Groups and committed offsets. A broker configuration that is the default of a group configuration has the same
 * description as that group configuration.
 */
export const groupCoordinatorDocumentation = {
  'group.consumer.assignment.interval.ms': groupDocumentation['consumer.assignment.interval.ms'],
  'group.consumer.assignor.offload.enable': groupDocumentation['consumer.assignor.offload.enable'],
  'group.consumer.assignors':
    'Assignors that consumer groups can use to distribute partitions; the first one is the default.',
  'group.consumer.heartbeat.interval.ms': groupDocumentation['consumer.heartbeat.interval.ms'],
  'group.consumer.max.assignment.interval.ms': 'Upper limit for consumer.assignment.interval.ms, in milliseconds.',
  'group.consumer.max.heartbeat.interval.ms': 'Upper limit for consumer.heartbeat.interval.ms, in milliseconds.',
  'group.consumer.max.session.timeout.ms': 'Upper limit for consumer.session.timeout.ms, in milliseconds.',
  'group.consumer.max.size': 'Maximum number of members in a consumer group.',
  'group.consumer.migration.policy':
    'Whether live groups can upgrade to the consumer protocol, downgrade to the classic one, do both, or neither.',
  'group.consumer.min.assignment.interval.ms': 'Lower limit for consumer.assignment.interval.ms, in milliseconds.',
  'group.consumer.min.heartbeat.interval.ms': 'Lower limit for consumer.heartbeat.interval.ms, in milliseconds.',
  'group.consumer.min.session.timeout.ms': 'Lower limit for consumer.session.timeout.ms, in milliseconds.',
  'group.consumer.regex.refresh.interval.ms':
    'Milliseconds between checks for new topics that match the subscription patterns of a consumer group.',
  'group.consumer.session.timeout.ms': groupDocumentation['consumer.session.timeout.ms'],
  'group.coordinator.append.linger.ms':
    'Maximum milliseconds that group updates are collected before they are written together; -1 adapts to the load.',
  'group.coordinator.background.threads':
    'Threads for long-running group tasks, such as matching topics with subscription patterns.',
  'group.coordinator.cached.buffer.max.bytes':
    'Maximum bytes of a write buffer that the group coordinator keeps for reuse.',
  'group.coordinator.rebalance.protocols': 'Group protocols that the broker supports.',
  'group.coordinator.threads': 'Threads that process the requests of group members.',
  'group.initial.rebalance.delay.ms':
    'Milliseconds that a new classic group waits for more members before its first rebalance.',
  'group.max.session.timeout.ms':
    'Maximum session timeout in milliseconds that a member of a classic group can request.',
  'group.max.size': 'Maximum number of members in a classic group.',
  'group.min.session.timeout.ms':
    'Minimum session timeout in milliseconds that a member of a classic group can request.',
  'group.streams.acceptable.recovery.lag': groupDocumentation['streams.acceptable.recovery.lag'],
  'group.streams.assignment.interval.ms': groupDocumentation['streams.assignment.interval.ms'],
  'group.streams.assignor.offload.enable': groupDocumentation['streams.assignor.offload.enable'],
  'group.streams.assignors': 'Assignors that streams groups can use; the first is the default.',
  'group.streams.heartbeat.interval.ms': groupDocumentation['streams.heartbeat.interval.ms'],
  'group.streams.initial.rebalance.delay.ms': groupDocumentation['streams.initial.rebalance.delay.ms'],
  'group.streams.max.assignment.interval.ms': 'Upper limit for streams.assignment.interval.ms, in milliseconds.',
  'group.streams.max.heartbeat.interval.ms': 'Upper limit for streams.heartbeat.interval.ms, in milliseconds.',
  'group.streams.max.session.timeout.ms': 'Upper limit for streams.session.timeout.ms, in milliseconds.',
  'group.streams.max.size': 'Maximum number of members in a streams group.',
  'group.streams.max.standby.replicas': 'Upper limit for streams.num.standby.replicas.',
  'group.streams.max.warmup.replicas': 'Largest value of streams.num.warmup.replicas that a group can set.',
  'group.streams.min.assignment.interval.ms': 'Lower limit for streams.assignment.interval.ms, in milliseconds.',
  'group.streams.min.heartbeat.interval.ms': 'Lower limit for streams.heartbeat.interval.ms, in milliseconds.',
  'group.streams.min.session.timeout.ms': 'Lower limit for streams.session.timeout.ms, in milliseconds.',
  'group.streams.min.task.offset.interval.ms':
    'Smallest value of streams.task.offset.interval.ms that a group can set.',
  'group.streams.num.standby.replicas': groupDocumentation['streams.num.standby.replicas'],
  'group.streams.num.warmup.replicas': groupDocumentation['streams.num.warmup.replicas'],
  'group.streams.rack.aware.assignment.tags': groupDocumentation['streams.rack.aware.assignment.tags'],
  'group.streams.session.timeout.ms': groupDocumentation['streams.session.timeout.ms'],
  'group.streams.task.offset.interval.ms': groupDocumentation['streams.task.offset.interval.ms'],
  'group.streams.topology.description.plugin.class':
    'Class that stores the topology descriptions of streams groups; without it, none are collected.',
  'offset.metadata.max.bytes': 'Maximum bytes of metadata that a client can commit with an offset.',
  'offsets.commit.timeout.ms': 'Milliseconds after which an offset commit fails if the replicas have not stored it.',
  'offsets.load.buffer.size':
    'Bytes per read when a broker loads groups from the offsets topic; a single larger batch is still read.',
  'offsets.retention.check.interval.ms': 'Milliseconds between checks for expired offsets.',
  'offsets.retention.minutes': 'Minutes for which committed offsets are kept after their group stops using them.',
  'offsets.topic.compression.codec':
    'Compression of the offsets topic: 0 for none, 1 for gzip, 2 for snappy, 3 for lz4, 4 for zstd.',
  'offsets.topic.num.partitions':
    'Number of partitions with which the offsets topic is created; a later change separates groups from their offsets.',
  'offsets.topic.replication.factor': 'Replicas per partition with which the offsets topic is created.',
  'offsets.topic.segment.bytes':
    'Maximum bytes of a segment of the offsets topic; small segments are compacted sooner and load faster.',
} satisfies Partial<Documentation<BrokerConfigValues>>;
