/**
 * Decides which nodes a cluster has, and rejects storage and quorum changes that would lose data.
 *
 * This file only adds nodes, roles and volumes to the cluster state. `scale-down.ts` removes them, after they have been emptied.
 *
 * For example, a pool has the nodes 0 to 4, and its `replicas` goes from 5 to 3. All five nodes stay in the state, and 3 and 4 are marked `isLeaving`. If `replicas` goes back to 5 before they are drained, the marks are removed and nothing is lost.
 *
 * Other changes cannot be made safe: shrinking a PVC from 100Gi to 50Gi, changing its storage class, moving the metadata log to another volume, or using a PVC that was formatted for another cluster ID. They are rejected before the first step, so the running cluster is left as it is.
 */
import { Refusal } from '../../conditions.ts';
import { CLAIM } from '../../kinds.ts';
import { isSame } from '../../objects.ts';
import { bytesOf } from '../../quantity.ts';
import { isBroker, isController, type Ledger, type LedgerNode } from '../ledger.ts';
import { find, type View } from '../observed.ts';
import type { Role } from '../resources.ts';
import type { Pool } from '../spec/pools.ts';
import { foundersOf, hasVanished, ledgerOn, newNode } from './identity.ts';

/** Returns the roles that the node's pool asks for, or none if the node is being scaled away. */
export const wantedRoles = ({ spec }: View, node: LedgerNode): readonly Role[] =>
  node.isLeaving ? [] : (spec.pools.get(node.pool)?.roles ?? []);

/** Returns the cluster state with the nodes, roles and volumes that the pools ask for added. Errors: InvalidResourceError. */
export function wantedLedger(view: View): Ledger {
  const { spec, ledger } = view;
  const nodes = new Map(ledger.nodes.map((node): [number, LedgerNode] => [node.id, { ...node, isLeaving: true }]));
  const fills = !ledger.isNew && spec.rebalances.includes('add-brokers');
  for (const pool of spec.pools.values()) {
    const kept = keptNodes(ledger, pool);
    for (const node of kept) nodes.set(node.id, grown(node, pool));
    for (let count = kept.length; count < pool.replicas; count++) {
      let id = pool.nextIds.find((one) => !nodes.has(one)) ?? 0;
      while (nodes.has(id)) id++;
      nodes.set(id, { ...newNode(id, pool), needsReplicas: (fills && isBroker(pool)) || undefined });
    }
  }
  const next = { ...ledger, nodes: [...nodes.values()].sort((a, b) => a.id - b.id) };
  for (const node of next.nodes) checkClaims(view, node);
  checkStaticQuorum({ ...view, ledger: next });
  const isFounded =
    ledger.voters !== undefined || ledger.founders !== undefined || (ledger.nodes.length > 0 && !hasVanished(view));
  return isFounded ? next : { ...next, isNew: true, founders: foundersOf(view, next.nodes) };
}

/** Returns the nodes that stay in a pool. The first to be removed are those named in `strimzi.io/remove-node-ids`, then those that are already leaving, then those with the highest IDs. */
function keptNodes(ledger: Ledger, { name, replicas, removeIds }: Pool): LedgerNode[] {
  const rank = ({ id, isLeaving }: LedgerNode): number => {
    const index = removeIds.indexOf(id);
    return (index < 0 ? 0 : 2 * (removeIds.length - index)) + (isLeaving ? 1 : 0);
  };
  const own = ledger.nodes.filter(({ pool, roles }) => pool === name && roles.length > 0);
  return own.sort((a, b) => rank(a) - rank(b) || a.id - b.id).slice(0, replicas);
}

function grown(node: LedgerNode, pool: Pool): LedgerNode {
  const wanted = newNode(node.id, pool);
  if (wanted.metadataVolume !== node.metadataVolume)
    throw dangerous(
      `The metadata log of the pool ${pool.name} must stay on the volume ${node.metadataVolume}. Keep that volume, with kraftMetadata: shared, or move to a new pool.`,
    );
  const changed = wanted.volumes.find((volume) =>
    node.volumes.some((old) => old.name === volume.name && !isSame(old, volume)),
  );
  if (changed !== undefined)
    throw dangerous(`The volume ${changed.name} of the pool ${pool.name} cannot change its type. Move to a new pool.`);
  const volumes = new Map([...node.volumes, ...wanted.volumes].map((volume) => [volume.name, volume]));
  return {
    ...node,
    isLeaving: undefined,
    roles: [...new Set([...node.roles, ...pool.roles])].sort(),
    volumes: [...volumes.values()],
  };
}

const dangerous = (message: string): Refusal => new Refusal(message, 'DangerousChange');

function checkClaims({ spec, ledger, observed }: View, node: LedgerNode): void {
  for (const { name: volume, storage } of spec.pools.get(node.pool)?.volumes ?? []) {
    const name = spec.names.claim(node, volume);
    const claim = find(observed, CLAIM, name);
    if (claim === undefined || storage.type === 'ephemeral') continue;
    const clusterId = ledgerOn(claim)?.clusterId ?? ledger.clusterId;
    if (clusterId !== ledger.clusterId)
      throw dangerous(
        `The claim ${name} belongs to the cluster ${clusterId}, and not to ${ledger.clusterId}. Delete it, or give the node another ID with strimzi.io/next-node-ids.`,
      );
    const size = claim.spec?.resources?.requests?.['storage'];
    if (bytesOf(storage.size) < bytesOf(size))
      throw dangerous(
        `The claim ${name} cannot shrink from ${size} to ${storage.size}. Restore the size, or move to a new pool.`,
      );
    const className = claim.spec?.storageClassName;
    if (storage.class !== undefined && storage.class !== className && claim.status?.phase === 'Bound')
      throw dangerous(
        `The claim ${name} cannot change its class from ${className} to ${storage.class}. Restore the class, or move to a new pool.`,
      );
  }
}

function checkStaticQuorum(view: View): void {
  const voters = view.ledger.voters?.split(',').map((voter) => Number.parseInt(voter, 10));
  const wanted = view.ledger.nodes
    .filter((node) => isController({ roles: wantedRoles(view, node) }))
    .map(({ id }) => id);
  if (voters !== undefined && !isSame(voters, wanted))
    throw dangerous(
      `This cluster has the static quorum that Strimzi gave it, so its controllers must remain the nodes ${voters.join(', ')}.`,
    );
}
