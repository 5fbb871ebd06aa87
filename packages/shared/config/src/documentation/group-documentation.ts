import type { GroupConfigValues } from '../generated/group-configs.ts';
import type { Documentation } from './documentation.ts';

export const groupDocumentation: Documentation<GroupConfigValues> = {
  'consumer.assignment.interval.ms':
    'Minimum milliseconds between two assignments of partitions to the members of a consumer group.',
  'consumer.heartbeat.interval.ms': 'Milliseconds between heartbeats of a consumer group member.',
  'consumer.session.timeout.ms':
    'Milliseconds without a heartbeat after which a member is removed from its consumer group.',
  'share.assignment.interval.ms':
    'Minimum milliseconds between two assignments of partitions to the members of a share group.',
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
  'streams.assignment.interval.ms':
    'Minimum milliseconds between two assignments of tasks to the members of a streams group.',
  'streams.heartbeat.interval.ms': 'Milliseconds between heartbeats of a streams group member.',
  'streams.initial.rebalance.delay.ms':
    'Milliseconds that a new streams group waits for more members before its first task assignment.',
  'streams.num.standby.replicas': 'Number of standby copies of each stateful task on other members, for fast failover.',
  'streams.session.timeout.ms':
    'Milliseconds without a heartbeat after which a member is removed from its streams group.',
};
