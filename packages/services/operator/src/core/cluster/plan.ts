/** Describes, for `skarab operator plan`, what the operator would do to bring a cluster to a new spec. */
import { PVC } from '../kinds.ts';
import { parseQuantity } from '../quantity.ts';
import type { ClusterState, NodeState } from './cluster-state.ts';
import { initialClusterState } from './decide/identity.ts';
import { desiredClusterState, desiredRoles } from './decide/membership.ts';
import { reasonsToRestart } from './decide/restart-reasons.ts';
import { removedVolumes } from './decide/scale-down.ts';
import { type ClusterView, find, type ObservedState } from './observed.ts';
import { podOf } from './pods.ts';
import { parsePodTemplate, renderConfigMap } from './render/node.ts';
import type { ClusterSpec } from './spec/cluster-spec.ts';
import { metadataVersionOf } from './spec/versions.ts';

/**
 * Returns one sentence for each change. `before` is the spec that is currently applied.
 *
 * @throws InvalidResourceError
 */
export function planChanges(
  spec: ClusterSpec,
  before: ClusterSpec | undefined,
  stored: ClusterState | undefined,
  observed: ObservedState,
): string[] {
  const known = stored ?? initialClusterState(spec, observed);
  const view = { spec, clusterState: desiredClusterState({ spec, clusterState: known, observed }), observed };
  const was = before?.configuration.dynamic ?? {};
  const now = spec.configuration.dynamic;
  const changed =
    known.nodes.length === 0 ? [] : Object.keys({ ...was, ...now }).filter((name) => was[name] !== now[name]);
  const isRaised = before !== undefined && spec.metadataLevel > before.metadataLevel;

  return [
    ...(stored === undefined && known.isTakingOver
      ? [`Take the cluster ${known.clusterId} over from Strimzi, with its volumes and CAs.`]
      : []),
    ...changed.map((name) => `${name in now ? `Set ${name} to ${now[name]}` : `Remove ${name}`}, without a restart.`),
    ...[...spec.pools]
      .filter(([name, pool]) => deletesClaims(pool) && deletesClaims(before?.pools.get(name)) === false)
      .map(([name]) => `From now on, delete the PVCs of the pool ${name} with their nodes, or with the Kafka.`),
    ...view.clusterState.nodes.flatMap((node) => nodePlan(view, node)),
    ...(isRaised
      ? [`Raise the metadataVersion to ${metadataVersionOf(spec.metadataLevel)}. This cannot be undone.`]
      : []),
  ];
}

const deletesClaims = (pool: ReturnType<ClusterSpec['pools']['get']>): boolean | undefined =>
  pool?.volumes.some(({ storage }) => storage.deleteClaim === true);

function nodePlan(view: ClusterView, node: NodeState): string[] {
  const { spec, observed } = view;
  const name = spec.names.pod(node);
  const pool = spec.pools.get(node.pool);
  if (node.isLeaving || pool === undefined) return [`Remove ${name}, once it has no replicas and is no voter.`];
  if (podOf(view, node) === undefined) return [`Create ${name}, as ${pool.roles.join(' and ')}.`];

  const unwanted = removedVolumes(spec, node);
  const final = {
    ...node,
    roles: desiredRoles(view, node),
    volumes: node.volumes.filter((volume) => !unwanted.includes(volume)),
  };
  const configMap = renderConfigMap(view, final, pool)?.object;
  const reasons =
    configMap === undefined
      ? ['it gets a new address']
      : reasonsToRestart(view, final, parsePodTemplate(configMap)?.digests);

  const grown = pool.volumes.filter(({ name: volume, storage }) => {
    return (
      parseQuantity(storage.size) >
      parseQuantity(find(observed, PVC, spec.names.pvc(node, volume))?.spec?.resources?.requests?.['storage'])
    );
  });
  return [
    ...grown.map((volume) => `Grow the PVC ${spec.names.pvc(node, volume.name)} to ${volume.storage.size}.`),
    ...unwanted.map((volume) => `Remove the volume ${volume.name} from ${name}, once it is empty.`),
    ...(reasons.length > 0 ? [`Restart ${name}, because ${reasons.join(' and ')}.`] : []),
  ];
}
