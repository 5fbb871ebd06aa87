/**
 * Reconciles the pods of Kafka Connect, MirrorMaker 2, the schema registry and the gateway, each of which runs as a
 * StatefulSet.
 */

import { describeUnreadyPod, isReady, isStarting } from '../core/cluster/pods.ts';
import { warning } from '../core/conditions.ts';
import { DISRUPTION_BUDGET, NETWORK_POLICY, POD, SECRET, SERVICE, SERVICE_ACCOUNT } from '../core/kinds.ts';
import { annotationOf, type Condition, isSame, type Kind, type Resource } from '../core/objects.ts';
import { isFromStrimzi, isOwnedBy } from '../core/ownership.ts';
import { GRACE_MS, readinessConditions, type Wait } from '../core/readiness.ts';
import { type Secrets, secretNamesOf } from '../core/workload/client.ts';
import {
  checkWorkload,
  FILES_REVISION,
  isStrimziImage,
  labelsOf,
  nameOf,
  renderFiles,
  renderWorkload,
  selectorOf,
  urlOf,
  type Workload,
} from '../core/workload/render.ts';
import {
  BRIDGE,
  BRIDGE_FIELDS,
  SERVICE_FIELDS,
  type ServiceKind,
  type ServiceResource,
  serviceWorkload,
} from '../core/workload/services.ts';
import { type ClientSpec, STATEFUL_SET, type StatefulSet } from '../core/workload/spec.ts';
import type { Controller, ReconcileContext } from '../host/controller.ts';

const STARTING_CHECK_MS = 5000;

export const WORKLOAD_KINDS = [SECRET, SERVICE_ACCOUNT, SERVICE, NETWORK_POLICY, DISRUPTION_BUDGET, STATEFUL_SET];

export interface WorkloadResult {
  /** Whether all pods are ready, and have the newest configuration. */
  readonly isReady: boolean;
  readonly isInProgress: true;
  readonly conditions: readonly Condition[];
  readonly status: object;
  readonly requeueAfterMs: number | undefined;
}

/**
 * Returns a watch on the Secrets that the operator manages, such as CA certificates. When one of them changes, the
 * resources that refer to it are queued for reconciliation.
 */
export const watchingSecrets = <Type extends Resource>(
  kind: Kind<Type>,
  clientsOf: (resource: Type) => readonly ClientSpec[],
): NonNullable<Controller['watches']> => [
  {
    kind: SECRET,
    names: ({ metadata: { name, namespace } }, objects) =>
      objects
        .list(kind, namespace)
        .flatMap((one) =>
          one.spec && clientsOf(one).flatMap(secretNamesOf).includes(name) ? [one.metadata.name] : [],
        ),
  },
];

export async function readSecrets(
  clients: readonly ClientSpec[],
  { objects, namespace }: ReconcileContext,
): Promise<Secrets> {
  const names = [...new Set(clients.flatMap(secretNamesOf))];
  return new Map(
    await Promise.all(names.map(async (name) => [name, await objects.fetch(SECRET, namespace, name)] as const)),
  );
}

export async function runWorkload(workload: Workload, context: ReconcileContext): Promise<WorkloadResult> {
  checkWorkload(workload);
  const { objects, namespace, installation } = context;
  const { resource, spec } = workload;
  const name = nameOf(resource, workload);
  for (const { kind, object } of renderWorkload(workload, await writeFiles(workload, context), installation))
    await objects.apply(kind, object, resource);
  const policy = workload.peers === undefined ? objects.get(NETWORK_POLICY, namespace, name) : undefined;
  if (policy !== undefined && (isOwnedBy(policy, resource) || isFromStrimzi(policy, resource)))
    await objects.delete(NETWORK_POLICY, policy);

  const wait = findRolloutWait(workload, objects.get(STATEFUL_SET, namespace, name), context);
  const image = isStrimziImage(spec.image)
    ? [{ reason: 'Image', message: `${spec.image} is not a Skarab image, so the pods run ${installation.image}.` }]
    : [];
  const labelSelector = Object.entries(selectorOf(workload))
    .map((pair) => pair.join('='))
    .join();

  return {
    isReady: wait === undefined,
    isInProgress: true,
    conditions: [
      ...readinessConditions(
        wait ? [wait] : [],
        (resource as Resource).status?.conditions ?? [],
        context.clock.nowMs(),
      ),
      ...[...workload.warnings, ...image].map(warning),
    ],
    status: {
      url: spec.replicas > 0 ? urlOf(resource, workload, workload.https) : undefined,
      replicas: spec.replicas,
      labelSelector,
    },
    requeueAfterMs: wait === undefined ? undefined : STARTING_CHECK_MS,
  };
}

/**
 * Writes the Secret with the service's configuration files. Resolves with their revision, which changes whenever their
 * content does.
 */
async function writeFiles(workload: Workload, { objects, namespace, random }: ReconcileContext): Promise<string> {
  const name = `${nameOf(workload.resource, workload)}-config`;
  const data = renderFiles(workload);
  const existing = objects.get(SECRET, namespace, name);
  const kept = isSame(existing?.data, data) ? annotationOf(existing, FILES_REVISION) : undefined;
  const revision = kept ?? Buffer.from(random.bytes(8)).toString('hex');
  const metadata = { name, labels: labelsOf(workload), annotations: { [FILES_REVISION]: revision } };
  await objects.apply(SECRET, { apiVersion: 'v1', kind: 'Secret', metadata, data }, workload.resource);
  return revision;
}

function findRolloutWait(
  workload: Workload,
  set: StatefulSet | undefined,
  { objects, namespace, clock }: ReconcileContext,
): Wait | undefined {
  const { observedGeneration, replicas = 0, readyReplicas = 0, updatedReplicas = 0 } = set?.status ?? {};
  const wanted = workload.spec.replicas;
  if (
    observedGeneration === set?.metadata.generation &&
    [replicas, readyReplicas, updatedReplicas].every((count) => count === wanted)
  )
    return undefined;

  const name = nameOf(workload.resource, workload);
  const wait = (message: string, isNormal: boolean): Wait => ({
    reason: 'Pods',
    message,
    graceMs: isNormal ? GRACE_MS : undefined,
  });
  for (let index = 0; index < wanted; index++) {
    const pod = objects.get(POD, namespace, `${name}-${index}`);
    if (pod?.metadata.ownerReferences?.[0]?.kind === 'StrimziPodSet')
      return wait(`Delete the StrimziPodSet ${name}, so that its pods are replaced.`, false);
    if (!isReady(pod))
      return wait(`The pod ${name}-${index} ${describeUnreadyPod(pod, name)}.`, isStarting(pod, clock.nowMs(), name));
  }

  return wait(`Waiting for the StatefulSet ${name} to update its pods.`, true);
}

export const serviceController = (service: ServiceKind): Controller<ServiceResource> => ({
  kind: service.kind,
  fieldSupport: SERVICE_FIELDS,
  owns: WORKLOAD_KINDS,
  watches: watchingSecrets(service.kind, ({ spec }) => [spec!]),
  reconcile: async (resource, context) =>
    runWorkload(serviceWorkload(service, resource, await readSecrets([resource.spec!], context)), context),
});

/** KafkaBridge is unsupported: field validation rejects every such resource, so `reconcile` is never called. */
export const bridgeController: Controller = { kind: BRIDGE, fieldSupport: BRIDGE_FIELDS, reconcile: async () => ({}) };
