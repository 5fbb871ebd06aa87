/**
 * Collects the Kubernetes side of a cluster's observed state: its objects, certificate authorities and listener keys.
 */
import { createPrivateKey } from 'node:crypto';
import { messageOf, randomUuid } from '@skarab/base';
import { Cron } from 'croner';
import { nodeOfPvc } from '../../core/cluster/decide/volume-probes.ts';
import type { CaName } from '../../core/cluster/names.ts';
import { type LiveState, NOTHING_OBSERVED, type ObservedCa, type ObservedState } from '../../core/cluster/observed.ts';
import { awaitsPlacement } from '../../core/cluster/pods.ts';
import { parsePodTemplate } from '../../core/cluster/render/node.ts';
import type { KafkaResource } from '../../core/cluster/resources.ts';
import type { ClusterSpec } from '../../core/cluster/spec/cluster-spec.ts';
import { InvalidResourceError } from '../../core/conditions.ts';
import * as kinds from '../../core/kinds.ts';
import { annotationOf, defineKind, type KubeObject } from '../../core/objects.ts';
import { belongingTo, checkOwner, isFromStrimzi, isOwnedBy } from '../../core/ownership.ts';
import { secretText } from '../../core/secrets.ts';
import type { ReconcileContext } from '../../host/controller.ts';
import { parseSigner } from '../../host/pki.ts';
import { readCaState, readClusterState } from '../../host/stored-state.ts';

const KEY_GENERATION = 'strimzi.io/ca-key-generation';

export const DEPLOYMENT = defineKind('apps/v1', 'Deployment');
export const OWNED_KINDS = [
  kinds.POD,
  kinds.PVC,
  kinds.CONFIG_MAP,
  kinds.SECRET,
  kinds.SERVICE,
  kinds.SERVICE_ACCOUNT,
  kinds.DISRUPTION_BUDGET,
  kinds.NETWORK_POLICY,
  kinds.INGRESS,
  kinds.ROUTE,
  kinds.TLS_ROUTE,
];

/**
 * Observes only what is needed to recreate pods. It works even if the Kafka resource or one of its pools is invalid.
 */
export async function observePods(resource: KafkaResource, context: ReconcileContext): Promise<ObservedState> {
  const { objects, namespace, clock, random } = context;
  const kubernetesNodes = new Map<string, kinds.KubernetesNode>();
  const unplaced = objects.list(kinds.POD, namespace).filter((pod) => isOwnedBy(pod, resource) && awaitsPlacement(pod));
  for (const pod of unplaced) {
    const { rackLabel, addressTypes = {} } =
      parsePodTemplate(objects.get(kinds.CONFIG_MAP, namespace, pod.metadata.name)) ?? {};
    const name = rackLabel !== undefined || Object.keys(addressTypes).length > 0 ? pod.spec?.nodeName : undefined;
    const kubernetesNode = name === undefined ? undefined : await objects.fetch(kinds.KUBERNETES_NODE, undefined, name);
    if (kubernetesNode !== undefined) kubernetesNodes.set(kubernetesNode.metadata.name, kubernetesNode);
  }

  const own = belongingTo(
    resource,
    OWNED_KINDS.flatMap((kind) => objects.list<KubeObject>(kind, namespace)),
  );
  // Reject a newer version now, because a step would overwrite a template before any pod needs it.
  for (const object of own.values()) if (object.kind === kinds.CONFIG_MAP.kind) parsePodTemplate(object);

  return {
    ...NOTHING_OBSERVED,
    nowMs: clock.nowMs(),
    objects: own,
    kubernetesNodes,
    newId: () => randomUuid(random.bytes),
  };
}

/**
 * Combines `live` with the cluster's Kubernetes objects. The objects are read last, so that they are no older than
 * `live`.
 *
 * @throws InvalidResourceError
 */
export async function observe(spec: ClusterSpec, live: LiveState, context: ReconcileContext): Promise<ObservedState> {
  const listenerKeys = await readListenerKeys(spec, context);
  const strimziObjects = readClusterState(context.objects, spec.names)?.isTakingOver
    ? await readStrimziObjects(spec, context)
    : [];
  const certificateAuthorities = {
    cluster: await observeCa(spec, 'cluster', context),
    clients: await observeCa(spec, 'clients', context),
  };
  const isInMaintenanceWindow = isInWindow(spec.resource.spec?.maintenanceTimeWindows ?? [], context.clock.nowMs());
  // PVCs that were recreated by hand have no labels, so they are not in the cache.
  const pvcs = readClusterState(context.objects, spec.names)
    ? []
    : await context.objects.fetchAll(kinds.PVC, context.namespace);
  const recreated = belongingTo(
    spec.resource,
    pvcs.filter((pvc) => nodeOfPvc(spec, pvc) !== undefined),
  );
  const observed = await observePods(spec.resource, context);

  return {
    ...observed,
    objects: recreated.size === 0 ? observed.objects : new Map([...recreated, ...observed.objects]),
    ...live,
    certificateAuthorities,
    listenerKeys,
    strimziObjects,
    isInMaintenanceWindow,
  };
}

async function observeCa(
  { names, certificateAuthorities, resource }: ClusterSpec,
  which: CaName,
  { objects, namespace }: ReconcileContext,
): Promise<ObservedCa> {
  const { isGenerated } = certificateAuthorities[which];
  // Ignore a state that was restored from before a key replacement. It would make the nodes trust the old key again.
  const stored = readCaState(objects, names, which);
  const published = Number(annotationOf(objects.get(kinds.SECRET, namespace, names.ca(which).key), KEY_GENERATION));
  const state = isGenerated && published > (stored?.keyGeneration ?? 0) ? undefined : stored;
  if (state !== undefined && isGenerated) return { state, given: undefined };
  const [key, certificate] = await Promise.all(
    [names.ca(which).key, names.ca(which).certificate].map((name) => objects.fetch(kinds.SECRET, namespace, name)),
  );
  // Check the Secret's owner. Otherwise, anyone who can create a Secret of this name could plant a CA in a cluster that
  // is meant to generate its own.
  for (const secret of [key, certificate]) if (isGenerated && secret !== undefined) checkOwner(secret, resource);
  const given = parseSigner(secretText(key, 'ca.key'), secretText(certificate, 'ca.crt'));
  const type = given && createPrivateKey(given.key).asymmetricKeyType;
  if (type !== undefined && type !== 'rsa' && type !== 'ec')
    throw new InvalidResourceError(`The key of the ${which} CA has the type ${type}. Use an RSA or EC key.`);
  return { state: given === undefined ? stored : state, given };
}

async function readListenerKeys(
  { kafka }: ClusterSpec,
  { objects, namespace }: ReconcileContext,
): Promise<ObservedState['listenerKeys']> {
  const keys = new Map<string, { key: string; chain: string }>();
  for (const { name, configuration } of kafka.listeners) {
    const source = configuration?.brokerCertChainAndKey;
    if (source === undefined) continue;
    const secret = await objects.fetch(kinds.SECRET, namespace, source.secretName);
    const signer = parseSigner(secretText(secret, source.key), secretText(secret, source.certificate));
    if (signer === undefined)
      throw new InvalidResourceError(
        `The listener ${name} needs the Secret ${source.secretName}, with a key as ${source.key} and its certificate as ${source.certificate}. If both exist, check that they match.`,
        'MissingSecret',
      );
    keys.set(name, { key: signer.key, chain: signer.pem });
  }
  return keys;
}

async function readStrimziObjects(
  { names, pools, resource }: ClusterSpec,
  { objects, namespace }: ReconcileContext,
): Promise<KubeObject[]> {
  const deployments = ['entity-operator', 'cruise-control', 'kafka-exporter'].map((part) =>
    objects.fetch(DEPLOYMENT, namespace, `${names.cluster}-${part}`),
  );
  const podSets = [...pools.keys()].map((pool) => objects.fetch(kinds.POD_SET, namespace, `${names.cluster}-${pool}`));
  return (await Promise.all([...deployments, ...podSets])).flatMap((object) =>
    object !== undefined && isFromStrimzi(object, resource) ? object : [],
  );
}

/**
 * Whether the current minute lies in a maintenance window. It is always true if no window is configured. Windows are
 * Quartz cron expressions in UTC.
 *
 * @throws InvalidResourceError
 */
export function isInWindow(windows: readonly string[], nowMs: number): boolean {
  const minuteMs = nowMs - (nowMs % 60_000);
  const matches = windows.map((window) => {
    try {
      const next = new Cron(window, { utcOffset: 0, alternativeWeekdays: true }).nextRun(new Date(minuteMs - 1000));
      return next !== null && next.getTime() < minuteMs + 60_000;
    } catch (error) {
      throw new InvalidResourceError(
        `The maintenance window ${window} is not a valid Quartz cron expression: ${messageOf(error)}`,
      );
    }
  });
  return windows.length === 0 || matches.includes(true);
}
