/**
 * Metrics for the number of replicas, for ISR changes, and for the rate of throttled replication.
 *
 * Kafka's names: kafka.server:type=ReplicaManager, ReplicaFetcherManager, LeaderReplication, FollowerReplication,
 * AlterLogDirsReplication.
 */
import type { Clock } from '@skarab/base';
import type { MetricsRegistry } from '@skarab/telemetry';
import type { BrokerReplication } from '../node/broker-replication.ts';
import type { Partition } from '../replica/partition.ts';
import type { ReplicaSet } from '../replica/replica-set.ts';
import type { ReplicationQuotas } from '../replica/replication-quota.ts';
import { meterName } from './kafka-names.ts';
import { isUnderReplicated, sparesOf } from './partition-metrics.ts';

/**
 * The label is set in both spellings, because Strimzi's JMX exporter configuration keeps the case of label names, while
 * Confluent's converts them to lower case.
 */
const FETCHER = { clientId: 'Replica', clientid: 'Replica' };

export function addReplicaMetrics(
  metrics: MetricsRegistry,
  replicas: ReplicaSet,
  replication: Pick<BrokerReplication, 'isrUpdates' | 'maxLag' | 'minFetchRate' | 'repair'>,
): void {
  const counted = (name: string, help: string, isCounted: (partition: Partition) => boolean): void =>
    metrics.gauge(`kafka_server_replicamanager_${name}`, help, () => {
      let count = 0;
      for (const partition of replicas.all()) if (isCounted(partition)) count++;
      return count;
    });

  counted('partitioncount', 'Replicas on this broker (PartitionCount).', () => true);
  counted('leadercount', 'Partitions that this broker leads (LeaderCount).', (one) => one.isLeader);
  metrics.gauge(
    'kafka_server_replicamanager_offlinereplicacount',
    'Replicas in failed log directories, or with missing records (OfflineReplicaCount).',
    () => [...replicas.all()].filter(({ isOffline }) => isOffline).length + replication.repair.damaged.length,
  );

  counted(
    'underreplicatedpartitions',
    'Partitions that this broker leads with replicas out of sync (UnderReplicatedPartitions).',
    isUnderReplicated,
  );
  counted(
    'underminisrpartitioncount',
    'Partitions that this broker leads with fewer in-sync replicas than min.insync.replicas (UnderMinIsrPartitionCount).',
    (one) => sparesOf(one) < 0,
  );
  counted(
    'atminisrpartitioncount',
    'Partitions that this broker leads with exactly min.insync.replicas in-sync replicas (AtMinIsrPartitionCount).',
    (one) => sparesOf(one) === 0,
  );
  counted(
    'reassigningpartitions',
    'Partitions that this broker leads while their replicas are being changed (ReassigningPartitions).',
    ({ isLeader, registration: { addingReplicas, removingReplicas } }) =>
      isLeader && addingReplicas.length + removingReplicas.length > 0,
  );

  const updates = [
    ['isrexpands', 'ISR expansions of partitions that this broker leads (IsrExpandsPerSec).', 'expanded'],
    ['isrshrinks', 'ISR shrinks of partitions that this broker leads (IsrShrinksPerSec).', 'shrunk'],
    ['failedisrupdates', 'ISR changes that the controller rejected (FailedIsrUpdatesPerSec).', 'failed'],
  ] as const;
  for (const [name, help, update] of updates) {
    metrics.collected(meterName('server_replicamanager', name), help, 'counter', [], () => [
      [{}, replication.isrUpdates[update]],
    ]);
  }

  metrics.gauge(
    'kafka_server_replicafetchermanager_maxlag',
    'Largest number of offsets by which a follower replica lags behind its leader (MaxLag).',
    () => replication.maxLag,
    FETCHER,
  );
  metrics.gauge(
    'kafka_server_replicafetchermanager_minfetchrate',
    'Requests per second of the replica fetcher that sends the fewest; 0 without followers (MinFetchRate).',
    () => replication.minFetchRate,
    FETCHER,
  );
}

export function addReplicationQuotas(metrics: MetricsRegistry, quotas: () => ReplicationQuotas, clock: Clock): void {
  const rates = [
    ['leader', 'that this broker sends to throttled replicas'],
    ['follower', 'that throttled replicas of this broker fetch'],
    ['alterLogDirs', 'that replicas move between log directories'],
  ] as const;
  for (const [quota, what] of rates)
    metrics.gauge(
      `kafka_server_${quota.toLowerCase()}replication_byte_rate`,
      `Bytes per second ${what} (byte-rate).`,
      () => quotas()[quota].measuredRate(clock.monotonicMs()),
    );
}
