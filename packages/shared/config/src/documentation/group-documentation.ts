import type { GroupConfigValues } from '../generated/group-configs.ts';
import type { Documentation } from './documentation.ts';

export const groupDocumentation: Documentation<GroupConfigValues> = {
  'consumer.assignment.interval.ms':
    'Minimum milliseconds between two assignments of partitions to the members of a consumer group.',
  'consumer.assignor.offload.enable': 'Whether the assignments of consumer groups are computed in background threads.',
  'consumer.heartbeat.interval.ms': 'Milliseconds between heartbeats of a consumer group member.',
  'consumer.session.timeout.ms':
    'Milliseconds without a heartbeat after which a member is removed from its consumer group.',
  'errors.deadletterqueue.copy.record.enable':
    'Whether a record in the dead letter queue of a share group has the key and value of the original.',
  'errors.deadletterqueue.topic.name':
    'Topic for the records that a share group rejects or fails to deliver; empty disables the dead letter queue.',
  'share.assignment.interval.ms':
    'Minimum milliseconds between two assignments of partitions to the members of a share group.',
  'share.assignor.offload.enable': 'Whether the assignments of share groups are computed in background threads.',
  'share.auto.offset.reset':
    'Where a new share group starts: the first record (earliest), the end (latest) or a time ago (by_duration:PT1H).',
  'share.delivery.count.limit':
    'Maximum number of times that a share group delivers a record that is not acknowledged.',
  'share.heartbeat.interval.ms': 'Milliseconds between heartbeats of a share group member.',
  'share.isolation.level':
    'Whether a share group reads only committed transactional records (read_committed) or all (read_uncommitted).',
  'share.partition.max.record.locks':
    'Maximum number of records per partition that the members of a share group can have locked at a time.',
  'share.record.lock.duration.ms':
    'Milliseconds that a share group member has to acknowledge a record before another member can get it.',
  'share.renew.acknowledge.enable':
    'Whether members of a share group can renew the lock on a record to get more time to process it.',
  'share.session.timeout.ms': 'Milliseconds without a heartbeat after which a member is removed from its share group.',
  'streams.acceptable.recovery.lag':
    'Maximum changelog lag, in records, at which a member of a streams group counts as caught up for a task.',
  'streams.assignment.interval.ms':
    'Minimum milliseconds between two assignments of tasks to the members of a streams group.',
  'streams.assignor.name': 'Assignor of a streams group; the default is the first of group.streams.assignors.',
  'streams.assignor.offload.enable': 'Whether the assignments of streams groups are computed in background threads.',
  'streams.heartbeat.interval.ms': 'Milliseconds between heartbeats of a streams group member.',
  'streams.initial.rebalance.delay.ms':
    'Milliseconds that a new streams group waits for more members before its first task assignment.',
  'streams.num.standby.replicas': 'Number of standby copies of each stateful task on other members, for fast failover.',
  'streams.num.warmup.replicas': 'Maximum number of warm-up tasks of a streams group.',
  'streams.rack.aware.assignment.tags':
    'Client tags that every member of a streams group should report, or else it gets a warning; the sticky assignor ignores tags.',
  'streams.session.timeout.ms':
    'Milliseconds without a heartbeat after which a member is removed from its streams group.',
  'streams.task.offset.interval.ms': 'Milliseconds between two reports of changelog offsets by a streams group member.',
};
