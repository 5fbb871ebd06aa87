import type { BrokerConfigValues } from '../../generated/broker-configs.ts';
import type { Documentation } from '../documentation.ts';
import { groupDocumentation } from '../group-documentation.ts';

/**
 * Share groups and their persisted state. A broker configuration that is the default of a group configuration has the
 * same description as that group configuration.
 */
export const shareDocumentation = {
  'errors.deadletterqueue.auto.create.topics.enable':
    'Whether the broker creates the missing dead letter queue of a share group.',
  'errors.deadletterqueue.topic.name.prefix':
    'Prefix that the name of the dead letter queue of a share group must have; empty allows any name.',
  'group.share.assignment.interval.ms': groupDocumentation['share.assignment.interval.ms'],
  'group.share.assignor.offload.enable': groupDocumentation['share.assignor.offload.enable'],
  'group.share.assignors': 'Assignor that distributes partitions in share groups.',
  'group.share.delivery.count.limit': groupDocumentation['share.delivery.count.limit'],
  'group.share.dlq.manager.class.name': 'Class that appends the records of share groups to their dead letter queues.',
  'group.share.heartbeat.interval.ms': groupDocumentation['share.heartbeat.interval.ms'],
  'group.share.initialize.retry.interval.ms':
    'Milliseconds before a failed initialization of share group state is retried.',
  'group.share.max.assignment.interval.ms': 'Upper limit for share.assignment.interval.ms, in milliseconds.',
  'group.share.max.delivery.count.limit': 'Upper limit for share.delivery.count.limit.',
  'group.share.max.heartbeat.interval.ms': 'Upper limit for share.heartbeat.interval.ms, in milliseconds.',
  'group.share.max.partition.max.record.locks': 'Upper limit for share.partition.max.record.locks.',
  'group.share.max.record.lock.duration.ms': 'Upper limit for share.record.lock.duration.ms, in milliseconds.',
  'group.share.max.session.timeout.ms': 'Upper limit for share.session.timeout.ms, in milliseconds.',
  'group.share.max.share.sessions': 'Maximum number of share group members that can fetch from the broker at a time.',
  'group.share.max.size': 'Maximum number of members in a share group.',
  'group.share.min.assignment.interval.ms': 'Lower limit for share.assignment.interval.ms, in milliseconds.',
  'group.share.min.delivery.count.limit': 'Lower limit for share.delivery.count.limit.',
  'group.share.min.heartbeat.interval.ms': 'Lower limit for share.heartbeat.interval.ms, in milliseconds.',
  'group.share.min.partition.max.record.locks': 'Lower limit for share.partition.max.record.locks.',
  'group.share.min.record.lock.duration.ms': 'Lower limit for share.record.lock.duration.ms, in milliseconds.',
  'group.share.min.session.timeout.ms': 'Lower limit for share.session.timeout.ms, in milliseconds.',
  'group.share.partition.max.record.locks': groupDocumentation['share.partition.max.record.locks'],
  'group.share.persister.class.name': 'Class that stores the delivery state of share groups.',
  'group.share.record.lock.duration.ms': groupDocumentation['share.record.lock.duration.ms'],
  'group.share.session.timeout.ms': groupDocumentation['share.session.timeout.ms'],
  'share.coordinator.append.linger.ms':
    'Maximum milliseconds that share group state is collected before it is written together; -1 adapts to the load.',
  'share.coordinator.cached.buffer.max.bytes':
    'Maximum bytes of a write buffer that the share coordinator keeps for reuse.',
  'share.coordinator.cold.partition.snapshot.interval.ms':
    'Milliseconds without a change after which share group state is written again, so that older records can be deleted.',
  'share.coordinator.load.buffer.size':
    'Bytes per read when a broker loads share group state; a single larger batch is still read.',
  'share.coordinator.snapshot.update.records.per.snapshot':
    'Number of incremental updates to the state of a share group partition between full snapshots.',
  'share.coordinator.state.topic.compression.codec':
    'Compression of the share group state topic: 0 for none, 1 for gzip, 2 for snappy, 3 for lz4, 4 for zstd.',
  'share.coordinator.state.topic.min.isr':
    'Number of in-sync replicas required to write to the share group state topic.',
  'share.coordinator.state.topic.num.partitions':
    'Number of partitions with which the share group state topic is created; it must not change later.',
  'share.coordinator.state.topic.prune.interval.ms':
    'Milliseconds between deletions of obsolete records from the share group state topic.',
  'share.coordinator.state.topic.replication.factor':
    'Replicas per partition with which the share group state topic is created.',
  'share.coordinator.state.topic.segment.bytes': 'Maximum bytes of a segment of the share group state topic.',
  'share.coordinator.threads': 'Threads that read and write share group state.',
  'share.coordinator.write.timeout.ms':
    'Milliseconds after which a write of share group state fails if the replicas have not stored it.',
  'share.fetch.purgatory.purge.interval.requests':
    'Number of completed ShareFetch requests in purgatory that triggers their removal.',
} satisfies Partial<Documentation<BrokerConfigValues>>;
