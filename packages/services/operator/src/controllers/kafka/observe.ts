/** Collects the Kubernetes side of a cluster's observed state: its objects, certificate authorities and listener keys. */
import { randomUuid } from '@skarab/base';
import { Cron } from 'croner';
import type { AuthorityName } from '../../core/cluster/names.ts';
import { type AuthorityState, type Live, NOTHING_OBSERVED, type Observed } from '../../core/cluster/observed.ts';
import { isHeld } from '../../core/cluster/pods.ts';
import { blueprintIn } from '../../core/cluster/render/node.ts';
import type { KafkaResource } from '../../core/cluster/resources.ts';
import type { ClusterSpec } from '../../core/cluster/spec/cluster-spec.ts';
import { Refusal } from '../../core/conditions.ts';
import * as kinds from '../../core/kinds.ts';
import { type KubeObject, kindOf } from '../../core/objects.ts';
import { belongingTo, checkOwner, isFromStrimzi, isOwnedBy } from '../../core/ownership.ts';
import { secretText } from '../../core/secrets.ts';
import type { Context } from '../../host/controller.ts';
import { signerOf } from '../../host/pki.ts';
import { storedAuthority, storedLedger } from '../../host/stored.ts';

export const DEPLOYMENT = kindOf('apps/v1', 'Deployment');
export const OWNED_KINDS = [
  kinds.POD,
  kinds.CLAIM,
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

/** Observes only what is needed to recreate pods. It works even if the Kafka resource or one of its pools is invalid. */
export async function observePods(resource: KafkaResource, context: Context): Promise<Observed> {
  const { objects, namespace, clock, random } = context;
  const machines = new Map<string, kinds.Machine>();
  for (const pod of objects.list(kinds.POD, namespace).filter((one) => isOwnedBy(one, resource) && isHeld(one))) {
    const { rackLabel, addressTypes = {} } =
      blueprintIn(objects.get(kinds.CONFIG_MAP, namespace, pod.metadata.name)) ?? {};
    const name = rackLabel !== undefined || Object.keys(addressTypes).length > 0 ? pod.spec?.nodeName : undefined;
    const machine = name === undefined ? undefined : await objects.fetch(kinds.MACHINE, undefined, name);
    if (machine !== undefined) machines.set(machine.metadata.name, machine);
  }
  const own = belongingTo(
    resource,
    OWNED_KINDS.flatMap((kind) => objects.list<KubeObject>(kind, namespace)),
  );
  return { ...NOTHING_OBSERVED, nowMs: clock.nowMs(), objects: own, machines, newId: () => randomUuid(random.bytes) };
}

/** Combines `live` with the cluster's Kubernetes objects. The objects are read last, so that they are no older than `live`. Errors: InvalidResourceError. */
export async function observe(spec: ClusterSpec, live: Live, context: Context): Promise<Observed> {
  const listenerKeys = await readListenerKeys(spec, context);
  const leftovers = storedLedger(context.objects, spec.names)?.isTakingOver ? await readLeftovers(spec, context) : [];
  const authorities = {
    cluster: await readAuthority(spec, 'cluster', context),
    clients: await readAuthority(spec, 'clients', context),
  };
  const isInMaintenanceWindow = isInWindow(spec.resource.spec?.maintenanceTimeWindows ?? [], context.clock.nowMs());
  return {
    ...(await observePods(spec.resource, context)),
    ...live,
    authorities,
    listenerKeys,
    leftovers,
    isInMaintenanceWindow,
  };
}

async function readAuthority(
  { names, authorities, resource }: ClusterSpec,
  which: AuthorityName,
  { objects, namespace }: Context,
): Promise<AuthorityState> {
  const state = storedAuthority(objects, names, which);
  const { isGenerated } = authorities[which];
  if (state !== undefined && isGenerated) return { state, given: undefined };
  const [key, certificate] = await Promise.all(
    [names.authority(which).key, names.authority(which).certificate].map((name) =>
      objects.fetch(kinds.SECRET, namespace, name),
    ),
  );
  // Check the owner, or anyone who can create a Secret of this name could plant a CA in a cluster that is meant to generate its own.
  for (const secret of [key, certificate]) if (isGenerated && secret !== undefined) checkOwner(secret, resource);
  return { state, given: signerOf(secretText(key, 'ca.key'), secretText(certificate, 'ca.crt')) };
}

async function readListenerKeys(
  { kafka }: ClusterSpec,
  { objects, namespace }: Context,
): Promise<Observed['listenerKeys']> {
  const keys = new Map<string, { key: string; chain: string }>();
  for (const { name, configuration } of kafka.listeners) {
    const source = configuration?.brokerCertChainAndKey;
    if (source === undefined) continue;
    const secret = await objects.fetch(kinds.SECRET, namespace, source.secretName);
    const signer = signerOf(secretText(secret, source.key), secretText(secret, source.certificate));
    if (signer === undefined)
      throw new Refusal(
        `The listener ${name} needs the Secret ${source.secretName}, with a key as ${source.key} and its certificate as ${source.certificate}.`,
        'MissingSecret',
      );
    keys.set(name, { key: signer.key, chain: signer.pem });
  }
  return keys;
}

async function readLeftovers(
  { names, pools, resource }: ClusterSpec,
  { objects, namespace }: Context,
): Promise<KubeObject[]> {
  const deployments = ['entity-operator', 'cruise-control', 'kafka-exporter'].map((part) =>
    objects.fetch(DEPLOYMENT, namespace, `${names.cluster}-${part}`),
  );
  const podSets = [...pools.keys()].map((pool) => objects.fetch(kinds.POD_SET, namespace, `${names.cluster}-${pool}`));
  return (await Promise.all([...deployments, ...podSets])).flatMap((object) =>
    object !== undefined && isFromStrimzi(object, resource) ? object : [],
  );
}

/** Whether the current minute lies in a maintenance window, or no window is configured. Windows are Quartz cron expressions in UTC. Errors: InvalidResourceError. */
export function isInWindow(windows: readonly string[], nowMs: number): boolean {
  const minuteMs = nowMs - (nowMs % 60_000);
  const matches = windows.map((window) => {
    try {
      const next = new Cron(window, { utcOffset: 0, alternativeWeekdays: true }).nextRun(new Date(minuteMs - 1000));
      return next !== null && next.getTime() < minuteMs + 60_000;
    } catch (error) {
      throw new Refusal(`The maintenance window ${window} is no expression of Quartz: ${(error as Error).message}`);
    }
  });
  return windows.length === 0 || matches.includes(true);
}
