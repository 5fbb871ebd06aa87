/**
 * The metrics of the broker role, under the names that the Prometheus JMX exporter gives Kafka's metrics (see
 * kafka-names.ts). Values are computed on each scrape.
 */
import type { Clock } from '@skarab/base';
import type { MetricsRegistry } from '@skarab/telemetry';
import type { BrokerLifecycle, LifecycleState } from '../lifecycle/broker-lifecycle.ts';
import type { MetadataCache } from '../metadata/metadata-cache.ts';
import type { BrokerCoordinators } from '../node/broker-coordinators.ts';
import type { BrokerReplication } from '../node/broker-replication.ts';
import { listQuarantined, type QuarantineOwners } from '../repair/quarantined-files.ts';
import type { ReplicaSet } from '../replica/replica-set.ts';
import { addDeadLetterMetrics } from './dead-letter-metrics.ts';
import { addDescriptionMetrics } from './description-metrics.ts';
import { addGroupMetrics } from './group-metrics.ts';
import { addLoadTimes } from './load-time-metrics.ts';
import { addLogMetrics } from './log-metrics.ts';
import { addPartitionMetrics } from './partition-metrics.ts';
import { addReplicaMetrics, addReplicationQuotas } from './replica-metrics.ts';
import { addRequestPathMetrics, type RequestPathDependencies } from './request-path-metrics.ts';
import { addTopicMetrics } from './topic-metrics.ts';

export interface BrokerMetricsDependencies extends RequestPathDependencies, QuarantineOwners {
  readonly nodeId: number;
  readonly metadata: MetadataCache;
  readonly replicas: ReplicaSet;
  readonly replication: Pick<BrokerReplication, 'isrUpdates' | 'repair' | 'maxLag' | 'minFetchRate' | 'quotas'>;
  readonly lifecycle: BrokerLifecycle;
  readonly coordinators: Pick<BrokerCoordinators, 'groups' | 'transactions' | 'endOffsets' | 'deadLetterQueues'>;
  readonly clock: Clock;
}

/**
 * Maps each lifecycle state to its number in Kafka's BrokerState metric. Source: org.apache.kafka.metadata.BrokerState.
 */
const STATES: Readonly<Record<LifecycleState, number>> = {
  starting: 1,
  registered: 1,
  running: 3,
  shuttingDown: 6,
  stopped: 0,
};

export function addBrokerMetrics(metrics: MetricsRegistry, deps: BrokerMetricsDependencies): void {
  const { nodeId, metadata, replicas, replication, lifecycle, logs, coordinators, clock } = deps;
  addTopicMetrics(metrics, replicas);
  addPartitionMetrics(metrics, replicas, metadata, nodeId);
  addReplicaMetrics(metrics, replicas, replication);
  addReplicationQuotas(metrics, () => replication.quotas, clock);
  addLogMetrics(metrics, logs, clock);
  metrics.gauge(
    'skarab_log_quarantined_directories',
    'Directories with records or metadata that were set aside instead of being deleted. skarab repair lists them.',
    () => listQuarantined(deps).length,
  );
  addGroupMetrics(metrics, { groups: coordinators.groups.view, endOffsets: coordinators.endOffsets, clock });
  addDescriptionMetrics(metrics, coordinators.groups.view);
  addDeadLetterMetrics(metrics, coordinators.deadLetterQueues);
  addLoadTimes(metrics, 'group', coordinators.groups.driver, clock);
  addLoadTimes(metrics, 'transaction', coordinators.transactions.driver, clock);
  addRequestPathMetrics(metrics, deps);
  metrics.gauge(
    'kafka_server_kafkaserver_brokerstate',
    '1: starting, 3: running, 6: controlled shutdown, 0: stopped (BrokerState).',
    () => STATES[lifecycle.state],
  );
}
