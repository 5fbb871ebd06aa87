/** Builds the status of a Kafka and of its KafkaNodePools. */
import { KAFKA_VERSION } from '@skarab/base';
import { warning } from '../conditions.ts';
import type { Condition } from '../objects.ts';
import { readinessConditions } from '../readiness.ts';
import { trustBundleOf } from './certificate-authority.ts';
import type { Decision } from './decide/decide.ts';
import type { ClusterView } from './observed.ts';
import { addressText, bootstrapAddresses } from './render/addresses.ts';
import type { KafkaStatus, Listener, ListenerStatus } from './resources.ts';
import type { ClusterSpec } from './spec/cluster-spec.ts';
import type { Pool } from './spec/pools.ts';
import { metadataVersionOf } from './spec/versions.ts';

export function buildConditions({ waits, warnings }: Decision, spec: ClusterSpec, nowMs: number): Condition[] {
  const readiness = readinessConditions(waits, spec.resource.status?.conditions ?? [], nowMs);
  return [...readiness, ...[...spec.warnings, ...warnings].map(warning)];
}

export function kafkaStatus(view: ClusterView, isReady: boolean): KafkaStatus {
  const { spec, clusterState, observed } = view;
  const previous = spec.resource.status;
  return {
    clusterId: clusterState.clusterId,
    listeners: spec.kafka.listeners.flatMap((listener) => listenerStatus(view, listener) ?? []),
    kafkaNodePools: [...spec.pools.keys()].map((name) => ({ name })),
    kafkaVersion: isReady ? KAFKA_VERSION : previous?.kafkaVersion,
    kafkaMetadataVersion:
      (observed.kafka && metadataVersionOf(observed.kafka.metadataLevel)) ?? previous?.kafkaMetadataVersion,
    // If the cluster is handed back to Strimzi, Strimzi reads this field as its own version. So a cluster that was
    // taken over from Strimzi keeps the value that Strimzi wrote.
    operatorLastSuccessfulVersion:
      isReady && clusterState.voters === undefined
        ? spec.installation.version
        : previous?.operatorLastSuccessfulVersion,
  };
}

function listenerStatus(view: ClusterView, listener: Listener): ListenerStatus | undefined {
  const addresses = bootstrapAddresses(view, listener).flatMap(({ host, port }) =>
    host === undefined || port === undefined ? [] : { host, port },
  );
  const { state } = view.observed.certificateAuthorities.cluster;
  const certificates = view.observed.listenerKeys.get(listener.name)?.chain ?? (state && trustBundleOf(state));
  if (addresses.length === 0) return undefined;
  const bootstrapServers = addresses.map(addressText).join();
  return {
    name: listener.name,
    addresses,
    bootstrapServers,
    certificates: listener.tls && certificates ? [certificates] : undefined,
  };
}

export function poolStatus({ spec, clusterState }: ClusterView, { name }: Pool): object {
  const nodes = clusterState.nodes.filter(({ pool }) => pool === name);
  const labels = { ...spec.names.selector, 'strimzi.io/pool-name': name };
  return {
    clusterId: clusterState.clusterId,
    nodeIds: nodes.map(({ id }) => id),
    replicas: nodes.length,
    roles: [...new Set(nodes.flatMap(({ roles }) => roles))].sort(),
    labelSelector: Object.entries(labels)
      .map(([key, value]) => `${key}=${value}`)
      .join(),
  };
}
