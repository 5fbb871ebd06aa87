/** The metrics that only the registry has. */
import type { Counter, MetricsRegistry } from '@skarab/telemetry';
import type { RegistryNode } from './registry-node.ts';

export class RegistryMetrics {
  /** The node that the gauges describe. The gauges are 0 until the node has read the topic. */
  node: RegistryNode | undefined;
  readonly changes: Counter;
  readonly forwarded: Counter;

  constructor(metrics: MetricsRegistry) {
    const gauge = (name: string, help: string, read: (node: RegistryNode) => number): void =>
      metrics.gauge(`schema_registry_${name}`, help, () => (this.node === undefined ? 0 : read(this.node)));
    gauge('subjects', 'Subjects, including soft-deleted ones', ({ dependencies }) => dependencies.state.subjectCount);
    gauge('leader', '1 if this node is the leader, else 0', ({ election }) =>
      Number(election.leader?.writer !== undefined),
    );
    gauge('topic_position', 'The offset up to which this node has read the topic', ({ log }) => log.position);
    this.changes = metrics.counter(
      'schema_registry_changes_total',
      'Changes that this node has accepted as the leader',
    );
    this.forwarded = metrics.counter(
      'schema_registry_forwarded_total',
      'Requests that this node has forwarded to the leader',
    );
  }
}
