/** Builds the status of a Kafka and of its KafkaNodePools. */
import { notReady, READY, warning } from '../conditions.ts';
import { type Condition, formatTimestamp } from '../objects.ts';
import { trustBundleOf } from './certificate-authority.ts';
import type { Decision } from './decide/decide.ts';
import type { ClusterView } from './observed.ts';
import { addressText, bootstrapAddresses } from './render/addresses.ts';
import type { KafkaStatus, Listener, ListenerStatus } from './resources.ts';
import type { ClusterSpec } from './spec/cluster-spec.ts';
import type { Pool } from './spec/pools.ts';
import { KAFKA_VERSION, metadataVersionOf } from './spec/versions.ts';

/** The NotReady condition lists at most this many of the reasons to wait. */
const MAX_WAITS = 3;

/** The type of the condition that says what a Ready cluster is waiting for. The name is that of Kubernetes' kstatus. */
export const RECONCILING = 'Reconciling';

/**
 * Returns the conditions of a Kafka. As in Strimzi, a cluster that is Ready stays so during a normal change, such as a
 * rolling restart. It becomes NotReady if anything fails, or a step of the change takes too long.
 */
export function buildConditions({ waits, warnings }: Decision, spec: ClusterSpec, nowMs: number): Condition[] {
  const others = [...spec.warnings, ...warnings].map(warning);
  const ordered = waits.toSorted((a, b) => Number(a.graceMs !== undefined) - Number(b.graceMs !== undefined));
  if (ordered[0] === undefined) return [READY, ...others];

  const { reason, graceMs = 0 } = ordered[0];
  const message = [...new Set(ordered.map((wait) => wait.message))].slice(0, MAX_WAITS).join(' ');
  const previous = spec.resource.status?.conditions ?? [];
  // Only a message about pods shows progress by changing. The others can also change while nothing advances.
  const same = previous.find(
    (one) =>
      one.type === RECONCILING &&
      one.reason === reason &&
      (reason !== 'Pods' || one.message?.startsWith(ordered[0]!.message)),
  );
  const lastTransitionTime = same?.lastTransitionTime ?? formatTimestamp(nowMs);
  const wasReady = previous.some(({ type, status }) => type === READY.type && status === READY.status);
  if (!wasReady || graceMs === 0 || nowMs >= Date.parse(lastTransitionTime) + graceMs)
    return [notReady({ reason, message }), ...others];
  return [READY, { type: RECONCILING, status: 'True', reason, message, lastTransitionTime }, ...others];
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
