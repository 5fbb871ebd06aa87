/**
 * The metric names that existing dashboards expect. Dashboards get their names from three sources:
 * - The JMX exporter with Strimzi's public configuration. This name comes first in each list of names.
 * - The JMX exporter with Confluent's public configuration.
 * - Strimzi's metrics reporter.
 *
 * Most names are the same for Strimzi and Confluent: `kafka.server:type=ReplicaManager,name=LeaderCount` is
 * `kafka_server_replicamanager_leadercount`.
 */
import type { MetricName } from '@skarab/telemetry';

/**
 * Returns the Prometheus names of a JMX meter (an MBean whose name ends in PerSec). Each of these metrics reports the
 * meter's count.
 */
export const meterName = (bean: string, name: string): MetricName => [
  `kafka_${bean}_${name}_total`,
  `kafka_${bean}_${name}persec`,
  `kafka_${bean}_${name}persec_total`,
];

/** Returns the Prometheus names of a JMX gauge whose name ends in Percent. */
export const percentName = (bean: string, name: string): MetricName => [
  `kafka_${bean}_${name}_percent`,
  `kafka_${bean}_${name}percent`,
];

/** Returns the Prometheus names of an attribute of `kafka.server:type=raft-metrics`. */
export const raftName = (name: string) =>
  [`kafka_server_raftmetrics_${name}`, `kafka_server_raft_metrics_${name}`] as const satisfies MetricName;

/** Returns the Prometheus names of an attribute of `kafka.server:type=socket-server-metrics`. */
export const socketServerName = (name: string): MetricName => [
  `kafka_server_socket_server_metrics_${name}`,
  `kafka_server_socketservermetrics_${name}`,
];
