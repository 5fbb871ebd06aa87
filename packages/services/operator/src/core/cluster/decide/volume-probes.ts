/**
 * Reads the identity of a cluster from its volumes, after its Kubernetes objects were lost.
 *
 * For example, a namespace is deleted, and an administrator recreates the PVC `data-shop-nodes-3` for a retained
 * volume. Only the files on it say which cluster it is from, and whether its quorum is static or dynamic. So a pod
 * mounts it, and reports both in its termination message. The pod writes nothing to the volume.
 */
import { InvalidResourceError } from '../../conditions.ts';
import { POD, type Pod, PVC, type Pvc } from '../../kinds.ts';
import { annotationOf, type KubeObject, labelOf } from '../../objects.ts';
import { withOwnership } from '../../ownership.ts';
import { podFieldsOf, securityContextsOf } from '../../templates.ts';
import { CLUSTER_STATE_ANNOTATION } from '../cluster-state.ts';
import type { NodeName } from '../names.ts';
import { find, findAll, type ObservedState } from '../observed.ts';
import { describeUnreadyPod } from '../pods.ts';
import { rendered } from '../render/rendered.ts';
import type { ClusterSpec } from '../spec/cluster-spec.ts';
import { deleteAction, type Phase, step, wait } from './step.ts';

/** The annotation of a probe, with the UIDs of the PVCs that it reads. */
const PROBED = 'skarab.io/probed';
export const CLUSTER_ID_ANNOTATION = 'skarab.io/cluster-id';

const SCRIPT = `for directory in /volumes/*/kafka-log*; do
  [ -e "$directory" ] || continue
  grep -E '^(cluster|node)[.]id=' "$directory/meta.properties"
  state="$directory/__cluster_metadata-0/quorum-state"
  [ ! -e "$state" ] || grep -oE '"data_version": ?[0-9]+' "$state"
done >/dev/termination-log
ls /volumes/* >/dev/null`;

interface Probe {
  readonly node: NodeName;
  readonly name: string;
  readonly pvcs: readonly Pvc[];
}

/** What the volumes say. `clusterId` is undefined if they are all empty. */
export interface VolumeIdentity {
  readonly clusterId: string | undefined;
  readonly hasStaticQuorum: boolean;
}

/** Returns the node to which a PVC belongs by its name, or undefined if it is of none of the cluster's pools. */
export function nodeOfPvc({ names, pools }: ClusterSpec, { metadata }: KubeObject): NodeName | undefined {
  const id = Number(/-(\d+)$/.exec(metadata.name)?.[1]);
  const pool = pools
    .values()
    .find(({ name, volumes }) =>
      volumes.some((volume) => names.pvc({ id, pool: name }, volume.name) === metadata.name),
    );
  return pool && { id, pool: pool.name };
}

export const givenClusterId = ({ resource, pools }: ClusterSpec): string | undefined =>
  annotationOf(resource, CLUSTER_ID_ANNOTATION) ??
  resource.status?.clusterId ??
  pools.values().find((pool) => pool.resource.status?.clusterId)?.resource.status?.clusterId;

/**
 * Returns the probes that are needed. There are none if nodes are running, or a PVC has a copy of the cluster state.
 */
function wantedProbes(spec: ClusterSpec, observed: ObservedState): Probe[] {
  const pvcs = findAll(observed, PVC).filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  const hasNodes = findAll(observed, POD).some((pod) => labelOf(pod, 'strimzi.io/name') === spec.names.component);
  if (hasNodes || pvcs.some((pvc) => annotationOf(pvc, CLUSTER_STATE_ANNOTATION) !== undefined)) return [];

  const byNode = Map.groupBy(
    pvcs.filter((pvc) => nodeOfPvc(spec, pvc) !== undefined),
    (pvc) => spec.names.pod(nodeOfPvc(spec, pvc)!),
  );
  return [...byNode].map(([name, own]) => ({ node: nodeOfPvc(spec, own[0]!)!, name: `${name}-probe`, pvcs: own }));
}

/**
 * Whether all PVCs are new, and will get their volumes when a pod is scheduled. A probe would tie them to a machine
 * without regard to the anti-affinity of the nodes.
 */
const areUnprovisioned = (spec: ClusterSpec, probes: readonly Probe[]): boolean =>
  givenClusterId(spec) === undefined &&
  probes.every(({ pvcs }) => pvcs.every((pvc) => !pvc.spec?.volumeName && !pvc.spec?.selector));

const uidsOf = ({ pvcs }: Probe): string =>
  pvcs
    .map(({ metadata }) => metadata.uid)
    .sort()
    .join();

/**
 * Returns the report of a probe. If it fails, as in an image without a shell, a given cluster ID is trusted instead.
 */
function reportOf(spec: ClusterSpec, pod: Pod | undefined): string | undefined {
  // The phase of the pod changes a few seconds after its container has ended.
  const ended = pod?.status?.containerStatuses?.[0]?.state?.terminated;
  if (pod?.status?.phase === 'Succeeded' || ended?.exitCode === 0) return ended?.message ?? '';
  const given = givenClusterId(spec);
  const hasFailed = pod?.status?.containerStatuses?.[0]?.lastState?.terminated !== undefined;
  return given !== undefined && hasFailed ? `cluster.id=${given}` : undefined;
}

/** Deletes the probes, except those for which `isWanted` holds. A probe prevents the deletion of its PVCs. */
export function* deleteProbes(observed: ObservedState, isWanted = (_: Pod) => false): Phase {
  for (const pod of findAll(observed, POD))
    if (annotationOf(pod, PROBED) !== undefined && pod.metadata.deletionTimestamp === undefined && !isWanted(pod))
      yield step(`Delete the pod ${pod.metadata.name}`, deleteAction(POD, pod));
}

/** Runs the probes. It yields nothing once all have reported. */
export function* probeVolumes(spec: ClusterSpec, observed: ObservedState): Phase {
  const probes = wantedProbes(spec, observed);
  yield* deleteProbes(observed, (pod) => probes.some((probe) => uidsOf(probe) === annotationOf(pod, PROBED)));
  if (areUnprovisioned(spec, probes)) return;

  for (const probe of probes) {
    const pod = find(observed, POD, probe.name);
    if (pod === undefined) yield step(`Create the pod ${probe.name}`, { type: 'create', ...renderProbe(spec, probe) });
    else if (reportOf(spec, pod) === undefined || annotationOf(pod, PROBED) !== uidsOf(probe))
      yield wait(
        'Recovery',
        `The pod ${probe.name}, which reads the cluster ID from ${probe.pvcs[0]!.metadata.name}, ${describeUnreadyPod(pod, 'probe')}.`,
      );
  }
}

/**
 * Returns what the probes have reported, or undefined if there are no probes.
 *
 * @throws InvalidResourceError if a PVC is bound to the volume of another node or cluster.
 */
export function readVolumeIdentity(spec: ClusterSpec, observed: ObservedState): VolumeIdentity | undefined {
  const probes = wantedProbes(spec, observed);
  if (probes.length === 0) return undefined;
  let clusterId = annotationOf(spec.resource, CLUSTER_ID_ANNOTATION);
  let isEmpty = true;
  let hasStaticQuorum = false;

  for (const { node, name, pvcs } of areUnprovisioned(spec, probes) ? [] : probes) {
    const report = reportOf(spec, find(observed, POD, name));
    if (report === undefined) return undefined;
    for (const [, kind, id] of report.matchAll(/^(cluster|node)\.id=(.*)$/gm)) {
      if (kind === 'cluster') clusterId ??= id;
      const expected = kind === 'cluster' ? clusterId : String(node.id);
      isEmpty = false;
      if (id !== expected)
        throw new InvalidResourceError(
          `A volume of ${pvcs.map(({ metadata }) => metadata.name).join(', ')} is from the ${kind} ${id}, and not from ${expected}. Bind each PVC to the PersistentVolume that it had before.`,
          'WrongVolume',
        );
    }
    // Only a dynamic quorum writes version 1 of the file `quorum-state`.
    hasStaticQuorum ||= spec.pools.get(node.pool)!.roles.includes('controller') && /"data_version": ?0/.test(report);
  }

  return { clusterId: isEmpty ? undefined : clusterId, hasStaticQuorum };
}

function renderProbe(spec: ClusterSpec, probe: Probe) {
  const { installation, image, resource } = spec;
  const { pod: template, kafkaContainer } = spec.pools.get(probe.node.pool)!.template;
  const security = securityContextsOf(installation, template, kafkaContainer);
  const volumes = probe.pvcs.map(({ metadata }, index) => ({
    name: `volume-${index}`,
    persistentVolumeClaim: { claimName: metadata.name },
  }));
  const container = {
    name: 'probe',
    image,
    imagePullPolicy: installation.imagePullPolicy,
    command: ['sh', '-ec', SCRIPT],
    resources: { requests: { cpu: '10m', memory: '32Mi' }, limits: { cpu: '1', memory: '32Mi' } },
    terminationMessagePolicy: 'FallbackToLogsOnError',
    securityContext: security.container,
    volumeMounts: volumes.map(({ name }) => ({ name, mountPath: `/volumes/${name}`, readOnly: true })),
  };
  const podSpec = {
    restartPolicy: 'OnFailure',
    automountServiceAccountToken: false,
    imagePullSecrets: installation.imagePullSecrets.map((name) => ({ name })),
    ...podFieldsOf(template),
    securityContext: security.pod,
    containers: [container],
    volumes,
  };
  // A sidecar would keep the pod from ending.
  const annotations = { [PROBED]: uidsOf(probe), 'sidecar.istio.io/inject': 'false', 'linkerd.io/inject': 'disabled' };
  const { kind, object } = rendered(POD, { name: probe.name, annotations }, { spec: podSpec });
  return { kind, object: withOwnership(object, resource) };
}
