/**
 * The state that the operator must keep about a cluster. It is stored in a ConfigMap. A copy is kept in an annotation
 * on each PVC, so that the state survives the deletion of the Kafka resource.
 */
import { parseVersioned } from '@skarab/base';
import { EARLIER_NAMES } from './earlier-names.ts';
import type { NodeName } from './names.ts';
import type { Role } from './resources.ts';

export interface VolumeState {
  /** The volume name: `data`, or `data-ID` with JBOD storage. */
  readonly name: string;
  readonly isPersistent: boolean;
}

export interface NodeState extends NodeName {
  /**
   * The node's current roles. A node keeps the broker role until it has no replicas, and the controller role until it
   * is no longer a voter. A node without roles is being deleted.
   */
  readonly roles: readonly Role[];
  /** A volume that was removed from the pool stays in this list until it has no replicas. */
  readonly volumes: readonly VolumeState[];
  readonly metadataVolume: string;
  /** Set if the node's pool has been scaled down or deleted, so that the node is to be drained and removed. */
  readonly isLeaving?: true | undefined;
  /** Set on a new broker until the automatic `add-brokers` rebalance has been started for it. */
  readonly needsReplicas?: true | undefined;
}

export interface ClusterState {
  /**
   * Incremented on every change. Each PVC has a copy of this state, and the copy with the highest revision is the
   * newest.
   */
  readonly revision: number;
  readonly clusterId: string;
  /**
   * Set until a new cluster has formed its quorum and has its dynamic configurations. Until then, the bootstrap Service
   * selects no pods.
   */
  readonly isNew?: true | undefined;
  /**
   * The value of `--initial-controllers` with which new volumes are formatted.
   *
   * It is cleared once the quorum has a leader. A controller that loses its volume after that has forgotten its votes,
   * so it must not return with its old directory ID.
   */
  readonly initialVoters?: string | undefined;
  /**
   * The value of `controller.quorum.voters`. It is set only for a cluster that was taken over from Strimzi, which has a
   * static quorum.
   */
  readonly voters?: string | undefined;
  readonly isTakingOver?: true | undefined;
  /**
   * The names of the dynamic configurations that the operator has set. The operator never removes other configurations.
   */
  readonly configKeys: readonly string[];
  readonly hasQuotas?: true | undefined;
  /** Sorted by node ID. */
  readonly nodes: readonly NodeState[];
}

/** The ConfigMap key and the PVC annotation that hold the cluster state as JSON. */
export const CLUSTER_STATE_KEY = 'cluster-state.json';
export const CLUSTER_STATE_ANNOTATION = 'skarab.io/cluster-state';

/** @throws NewerFormatError */
export function parseClusterState(json: string, where: string): ClusterState {
  type Stored = ClusterState & { readonly [EARLIER_NAMES.initialVoters]?: string };
  const { [EARLIER_NAMES.initialVoters]: initialVoters, ...state } = parseVersioned<Stored>(
    'cluster-state',
    json,
    where,
  );
  return initialVoters === undefined ? state : { ...state, initialVoters };
}

export const isBroker = ({ roles }: { readonly roles: readonly Role[] }): boolean => roles.includes('broker');
export const isController = ({ roles }: { readonly roles: readonly Role[] }): boolean => roles.includes('controller');

export const withNode = (clusterState: ClusterState, id: number, change: Partial<NodeState>): ClusterState => ({
  ...clusterState,
  nodes: clusterState.nodes.map((node) => (node.id === id ? { ...node, ...change } : node)),
});
