/**
 * Counts what happens to the topology descriptions of streams groups (KIP-1331). Kafka's names:
 * kafka.server:type=group-coordinator-metrics.
 *
 * Kafka also counts deletions, cleanup cycles and failed reads of its plugin. There are no such steps here.
 */
import type { GroupCoordinator } from '@skarab/coordinator';
import type { MetricsRegistry } from '@skarab/telemetry';

const PREFIX = 'kafka_server_group_coordinator_metrics_streams_group_topology_description';

export function addDescriptionMetrics(
  metrics: MetricsRegistry,
  groups: Pick<GroupCoordinator, 'descriptionCounts'>,
): void {
  const add = (name: string, help: string, field: keyof typeof groups.descriptionCounts): void =>
    metrics.collected(`${PREFIX}_${name}_count`, help, 'counter', [], () => [[{}, groups.descriptionCounts[field]]]);
  add('set_success', 'Topology descriptions that were stored.', 'stored');
  add('set_error', 'Topology descriptions that were refused, because of a limit on their size.', 'refused');
  add('get_success', 'Topology descriptions that were returned.', 'read');
}
