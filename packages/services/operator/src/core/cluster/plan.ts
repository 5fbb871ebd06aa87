/** Describes, for `skarab operator plan`, what the operator would do to bring a cluster to a new spec. */
import { CLAIM } from '../kinds.ts';
import { bytesOf } from '../quantity.ts';
import { firstLedger } from './decide/identity.ts';
import { wantedLedger, wantedRoles } from './decide/membership.ts';
import { reasonsToRestart } from './decide/restart-reasons.ts';
import { unwantedVolumes } from './decide/retiring.ts';
import type { Ledger, LedgerNode } from './ledger.ts';
import { find, type Observed, type View } from './observed.ts';
import { podOf } from './pods.ts';
import { blueprintIn, renderConfigMap } from './render/node.ts';
import type { ClusterSpec } from './spec/cluster-spec.ts';
import { metadataVersionOf } from './spec/versions.ts';

/** Returns one sentence for each change. `before` is the spec that is currently applied. Errors: InvalidResourceError. */
export function planOf(
  spec: ClusterSpec,
  before: ClusterSpec | undefined,
  stored: Ledger | undefined,
  observed: Observed,
): string[] {
  const known = stored ?? firstLedger(spec, observed);
  const view = { spec, ledger: wantedLedger({ spec, ledger: known, observed }), observed };
  const [was, now] = [before?.configuration.dynamic ?? {}, spec.configuration.dynamic];
  const changed =
    known.nodes.length === 0 ? [] : Object.keys({ ...was, ...now }).filter((name) => was[name] !== now[name]);
  const isRaised = before !== undefined && spec.metadataLevel > before.metadataLevel;
  return [
    ...(stored === undefined && known.isTakingOver
      ? [`Take the cluster ${known.clusterId} over from Strimzi, with its volumes and authorities.`]
      : []),
    ...changed.map((name) => `${name in now ? `Set ${name} to ${now[name]}` : `Remove ${name}`}, without a restart.`),
    ...view.ledger.nodes.flatMap((node) => nodePlan(view, node)),
    ...(isRaised
      ? [`Raise the metadataVersion to ${metadataVersionOf(spec.metadataLevel)}. This cannot be undone.`]
      : []),
  ];
}

function nodePlan(view: View, node: LedgerNode): string[] {
  const { spec, observed } = view;
  const name = spec.names.pod(node);
  const pool = spec.pools.get(node.pool);
  if (node.isLeaving || pool === undefined) return [`Remove ${name}, once it has no replicas and no vote.`];
  if (podOf(view, node) === undefined) return [`Create ${name}, as ${pool.roles.join(' and ')}.`];
  const unwanted = unwantedVolumes(spec, node);
  const final = {
    ...node,
    roles: wantedRoles(view, node),
    volumes: node.volumes.filter((volume) => !unwanted.includes(volume)),
  };
  const configMap = renderConfigMap(view, final, pool)?.object;
  const reasons =
    configMap === undefined
      ? ['it gets a new address']
      : reasonsToRestart(view, final, blueprintIn(configMap)?.digests);
  const grown = pool.volumes.filter(({ name: volume, storage }) => {
    return (
      bytesOf(storage.size) >
      bytesOf(find(observed, CLAIM, spec.names.claim(node, volume))?.spec?.resources?.requests?.['storage'])
    );
  });
  return [
    ...grown.map((volume) => `Grow the claim ${spec.names.claim(node, volume.name)} to ${volume.storage.size}.`),
    ...unwanted.map((volume) => `Remove the volume ${volume.name} from ${name}, once it is empty.`),
    ...(reasons.length > 0 ? [`Restart ${name}, because ${reasons.join(' and ')}.`] : []),
  ];
}
