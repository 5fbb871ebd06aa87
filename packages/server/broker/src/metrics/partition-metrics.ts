/**
 * Offsets, sizes and replicas of each partition.
 *
 * Kafka's names: kafka.log:type=Log and kafka.cluster:type=Partition. Dashboards for consumer groups use the metric
 * names of the Kafka exporter instead (`kafka_topic_…`). That exporter reports on the whole cluster. Here only the
 * leader of a partition reports these metrics, so each partition still appears once.
 */
import type { CollectedSeries, MetricName, MetricsRegistry } from '@skarab/telemetry';
import type { MetadataCache } from '../metadata/metadata-cache.ts';
import type { Partition } from '../replica/partition.ts';
import type { ReplicaSet } from '../replica/replica-set.ts';

type Read = (partition: Partition) => number;

const LABELS = ['topic', 'partition'];

export function addPartitionMetrics(
  metrics: MetricsRegistry,
  replicas: ReplicaSet,
  metadata: MetadataCache,
  nodeId: number,
): void {
  const collected = (name: string, help: string, read: Read, isLeaderOnly: boolean, alias?: string): void => {
    function* series(): Generator<CollectedSeries> {
      for (const partition of replicas.all())
        if (partition.isLeader || !isLeaderOnly)
          yield [{ topic: partition.topic, partition: String(partition.index) }, read(partition)];
    }
    const names: MetricName = alias === undefined ? `kafka_${name}` : [`kafka_${name}`, `kafka_${alias}`];
    metrics.collected(names, help, 'gauge', LABELS, series);
  };
  const ofReplicas = (name: string, help: string, read: Read): void => collected(name, help, read, false);
  const ofLeaders = (name: string, help: string, read: Read, alias?: string): void =>
    collected(name, help, read, true, alias);

  ofReplicas('log_log_size', 'Size of a replica in bytes (Size).', ({ log }) => log.size);
  ofReplicas('log_log_logstartoffset', 'First offset of a replica (LogStartOffset).', ({ log }) => log.logStartOffset);
  ofReplicas('log_log_logendoffset', 'Next offset of a replica (LogEndOffset).', ({ log }) => log.logEndOffset);
  ofReplicas('log_log_numlogsegments', 'Segments of a replica (NumLogSegments).', ({ log }) => log.segmentCount);

  ofReplicas('cluster_partition_replicascount', 'Replicas of a partition; 0 on followers (ReplicasCount).', (one) =>
    one.isLeader ? one.registration.replicas.length : 0,
  );
  ofReplicas(
    'cluster_partition_insyncreplicascount',
    'In-sync replicas of a partition; 0 on followers (InSyncReplicasCount).',
    (one) => (one.isLeader ? one.registration.isr.length : 0),
  );
  ofReplicas(
    'cluster_partition_underreplicated',
    '1 on the leader of a partition with replicas out of sync (UnderReplicated).',
    (one) => Number(isUnderReplicated(one)),
  );
  ofReplicas(
    'cluster_partition_underminisr',
    '1 on the leader of a partition with fewer in-sync replicas than min.insync.replicas (UnderMinIsr).',
    (one) => Number(sparesOf(one) < 0),
  );
  ofReplicas(
    'cluster_partition_atminisr',
    '1 on the leader of a partition with exactly min.insync.replicas in-sync replicas (AtMinIsr).',
    (one) => Number(sparesOf(one) === 0),
  );
  ofReplicas(
    'cluster_partition_laststableoffsetlag',
    'Committed records that read_committed consumers cannot read yet because of open transactions (LastStableOffsetLag).',
    ({ log }) => log.highWatermark - log.lastStableOffset,
  );

  metrics.collected('kafka_broker_info', 'Always 1, with the ID of this broker.', 'gauge', ['id'], () => [
    [{ id: String(nodeId) }, 1],
  ]);
  metrics.collected('kafka_topic_partitions', 'Partitions of a topic.', 'gauge', ['topic'], function* () {
    for (const topic of replicas.topics())
      if (replicas.get(topic, 0)?.isLeader === true)
        yield [{ topic }, metadata.topic(topic)?.partitions.length ?? 0] as const;
  });
  ofLeaders('topic_partition_leader', 'ID of the leader.', (one) => one.registration.leader);
  ofLeaders('topic_partition_leader_is_preferred', '1 if the leader is the preferred replica, else 0.', (one) =>
    Number(one.registration.leader === one.registration.replicas[0]),
  );
  ofLeaders('topic_partition_replicas', 'Replicas of a partition.', (one) => one.registration.replicas.length);
  ofLeaders(
    'topic_partition_in_sync_replica',
    'In-sync replicas of a partition.',
    (one) => one.registration.isr.length,
  );
  ofLeaders('topic_partition_under_replicated_partition', '1 if replicas are out of sync, else 0.', (one) =>
    Number(isUnderReplicated(one)),
  );
  ofLeaders(
    'topic_partition_current_offset',
    'Next offset of a partition.',
    ({ log }) => log.highWatermark,
    'partition_latest_offset',
  );
  ofLeaders('topic_partition_oldest_offset', 'First offset of a partition.', ({ log }) => log.logStartOffset);
}

export function isUnderReplicated({ isLeader, registration }: Partition): boolean {
  return isLeader && registration.isr.length < registration.replicas.length;
}

/** Returns the ISR size minus `min.insync.replicas`; NaN unless this broker is the leader. */
export function sparesOf({ isLeader, registration, minInsyncReplicas }: Partition): number {
  if (!isLeader) return Number.NaN;
  return registration.isr.length - Math.min(minInsyncReplicas, registration.replicas.length);
}
