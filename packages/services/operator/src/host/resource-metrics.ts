/**
 * The metrics of the resources and their certificates. They have Strimzi's names and labels where Strimzi has such a
 * metric, so that its dashboards and alerts work. All values come from the caches when the metrics are scraped.
 */
import { X509Certificate } from 'node:crypto';
import { getOrInsert, NewerFormatError } from '@skarab/base';
import type { CollectedSeries, MetricsRegistry } from '@skarab/telemetry';
import { DELETE_POD_AND_PVC } from '../core/cluster/decide/volume-loss.ts';
import { Names } from '../core/cluster/names.ts';
import { KAFKA, POOL } from '../core/cluster/resources.ts';
import { POD, PVC, SECRET } from '../core/kinds.ts';
import { type DataObject, isAnnotated, type KubeObject, labelOf, type Resource } from '../core/objects.ts';
import { CLUSTER_LABEL, ownerOf } from '../core/ownership.ts';
import { secretText } from '../core/secrets.ts';
import type { CachedClient } from './cached-client.ts';
import { PAUSE } from './reconciliation.ts';
import { readCaState } from './stored-state.ts';

const CA_TYPES = { cluster: 'cluster-ca', clients: 'client-ca' } as const;
/** The keys of the certificates of nodes, listeners and users in their Secrets. */
const CERTIFICATE_KEY = /^(node\.pem|listener-.*\.pem|user\.crt)$/;
const expiries = new WeakMap<DataObject, (readonly [key: string, seconds: number])[]>();

/** `served` returns the resources that this replica manages, which are none unless it is the leader. */
export function registerResourceMetrics(
  metrics: MetricsRegistry,
  objects: CachedClient,
  served: () => Resource[],
): void {
  const gauge = (name: string, help: string, labels: string, collect: () => CollectedSeries[]): void =>
    metrics.collected(name, help, 'gauge', labels.split(','), collect);

  gauge('strimzi_resources', 'The number of custom resources that the operator manages.', 'kind,namespace', () => {
    const all = served();
    const clusters = new Set(all.filter(({ kind }) => kind === KAFKA.kind).map((one) => keyOf(one, one.metadata.name)));
    const pools = objects.all(POOL).filter((pool) => clusters.has(keyOf(pool, labelOf(pool, CLUSTER_LABEL))));
    return countsOf([...all, ...pools]);
  });
  gauge('skarab_operator_failing_watches', 'The kinds that the operator cannot watch.', 'resource_namespace', () =>
    objects.namespaces.map((namespace) => [
      { resource_namespace: namespace ?? '*' },
      objects.informersOf(namespace).filter(({ isFailing }) => isFailing).length,
    ]),
  );
  gauge(
    'strimzi_resources_paused',
    'The number of custom resources whose reconciliation is paused.',
    'kind,namespace',
    () => countsOf(served().filter((resource) => isAnnotated(resource, PAUSE))),
  );
  gauge(
    'strimzi_resource_state',
    'Whether a resource that is not paused is ready (1) or not (0).',
    'kind,name,resource_namespace,reason',
    () => served().flatMap((resource) => (isAnnotated(resource, PAUSE) ? [] : [stateOf(resource)])),
  );
  gauge(
    'skarab_operator_pvcs_marked_for_deletion',
    'The PVCs of a Kafka that only a running pod keeps, also if the Kafka is paused or invalid.',
    'name,resource_namespace',
    () => served().flatMap((resource) => (resource.kind === KAFKA.kind ? [terminatingPvcs(resource, objects)] : [])),
  );
  gauge(
    'strimzi_certificate_expiration_timestamp_ms',
    'When the certificate of a CA expires.',
    'cluster,type,resource_namespace',
    () => served().flatMap((resource) => (resource.kind === KAFKA.kind ? caExpiries(resource, objects) : [])),
  );
  gauge(
    'skarab_operator_certificate_expiration_timestamp_seconds',
    'When the certificate of a node, a listener or a user expires.',
    'secret,key,resource_namespace',
    () => {
      const owners = new Set(served().map((one) => keyOf(one, `${one.kind}/${one.metadata.name}`)));
      const isServed = (secret: DataObject) =>
        owners.has(keyOf(secret, `${ownerOf(secret)?.kind}/${ownerOf(secret)?.name}`));
      return objects.all(SECRET).filter(isServed).flatMap(certificateExpiries);
    },
  );
}

function terminatingPvcs({ metadata: { name, namespace } }: Resource, objects: CachedClient): CollectedSeries {
  const pods = objects
    .list(POD, namespace!)
    .filter((pod) => pod.metadata.deletionTimestamp === undefined && !isAnnotated(pod, DELETE_POD_AND_PVC));
  const pvcs = objects
    .list(PVC, namespace!)
    .filter((pvc) => pvc.metadata.deletionTimestamp !== undefined && labelOf(pvc, CLUSTER_LABEL) === name)
    .filter((pvc) => pods.some((pod) => pvc.metadata.name.endsWith(`-${pod.metadata.name}`)));
  return [{ name, resource_namespace: namespace! }, pvcs.length];
}

export function countReconciliation(
  metrics: MetricsRegistry,
  { kind, metadata }: KubeObject,
  hasFailed: boolean,
): void {
  const labels = { kind, namespace: metadata.namespace ?? '' };
  metrics.counter('strimzi_reconciliations_total', 'Reconciliations of custom resources.', labels).add();
  metrics
    .counter('strimzi_reconciliations_failed_total', 'Reconciliations that have failed.', labels)
    .add(Number(hasFailed));
  metrics
    .counter('strimzi_reconciliations_successful_total', 'Reconciliations that have succeeded.', labels)
    .add(Number(!hasFailed));
  const result = hasFailed ? 'failure' : 'success';
  metrics
    .counter('skarab_operator_reconciliations_total', 'Reconciliations of custom resources, by kind and result.', {
      kind,
      result,
    })
    .add();
}

const keyOf = ({ metadata }: KubeObject, name: string | undefined): string => `${metadata.namespace}/${name}`;

function countsOf(resources: readonly KubeObject[]): CollectedSeries[] {
  return [...Map.groupBy(resources, (one) => keyOf(one, one.kind)).values()].map((group) => [
    { kind: group[0]!.kind, namespace: group[0]!.metadata.namespace! },
    group.length,
  ]);
}

function stateOf({ kind, metadata, status }: Resource): CollectedSeries {
  const problem = status?.conditions?.find(({ type }) => type === 'NotReady');
  const reason = status?.conditions === undefined ? 'NoStatus' : problem && (problem.reason ?? 'NotReady');
  const labels = { kind, name: metadata.name, resource_namespace: metadata.namespace!, reason: reason ?? 'none' };
  return [labels, Number(reason === undefined)];
}

function caExpiries({ metadata: { name, namespace = '' } }: KubeObject, objects: CachedClient): CollectedSeries[] {
  return (['cluster', 'clients'] as const).flatMap((which): CollectedSeries[] => {
    try {
      const signer = readCaState(objects, new Names(namespace, name), which)?.current;
      return signer
        ? [[{ cluster: name, type: CA_TYPES[which], resource_namespace: namespace }, signer.notAfterMs]]
        : [];
    } catch (error) {
      // The Kafka's status reports it, and the other metrics are still needed.
      if (error instanceof NewerFormatError) return [];
      throw error;
    }
  });
}

function certificateExpiries(secret: DataObject): CollectedSeries[] {
  const { name, namespace = '' } = secret.metadata;
  const keys = Object.keys(secret.data ?? {}).filter((key) => CERTIFICATE_KEY.test(key));
  const found = getOrInsert(expiries, secret, () =>
    keys.map((key) => [key, expiryOf(secretText(secret, key)!)] as const),
  );
  return found.map(([key, seconds]) => [{ secret: name, key, resource_namespace: namespace }, seconds]);
}

/** A certificate that cannot be parsed counts as expired. */
function expiryOf(pem: string): number {
  try {
    return new X509Certificate(pem).validToDate.getTime() / 1000;
  } catch {
    return 0;
  }
}
