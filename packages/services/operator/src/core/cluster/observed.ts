/** The observed state of a cluster: everything that `decide` knows about Kubernetes and Kafka. */
import type { KubernetesNode } from '../kinds.ts';
import type { Kind, KubeObject, StringMap } from '../objects.ts';
import type { CertificateAuthority, Signer } from './certificate-authority.ts';
import type { ClusterState } from './cluster-state.ts';
import type { CaName } from './names.ts';
import type { ClusterSpec } from './spec/cluster-spec.ts';

/** A voter or an observer of the KRaft quorum. */
export interface QuorumMember {
  readonly id: number;
  readonly directoryId: string;
  readonly isVoter: boolean;
  readonly isFetching: boolean;
  readonly isCaughtUp: boolean;
}

export interface QuorumState {
  readonly leaderId: number;
  readonly members: readonly QuorumMember[];
  /** The IDs of the controllers that are registered in the metadata log, running or not. */
  readonly registeredIds: readonly number[];
}

export interface PartitionState {
  readonly topic: string;
  readonly partition: number;
  readonly leader: number | null;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly minIsr: number;
}

export interface BrokerState {
  readonly id: number;
  readonly isFenced: boolean;
  /** The broker's per-broker dynamic configurations; undefined if it does not respond. */
  readonly config?: StringMap | undefined;
  /**
   * The number of replicas in each online log directory. It is read only if one of the broker's volumes is being
   * removed.
   */
  readonly replicaCounts?: Readonly<Record<string, number>> | undefined;
}

/** What the brokers report. */
export interface KafkaState {
  readonly brokers: readonly BrokerState[];
  readonly partitions: readonly PartitionState[];
  /** The cluster-wide dynamic broker configurations. */
  readonly config: StringMap;
  readonly defaultQuotas: Readonly<Record<string, number>>;
  readonly metadataLevel: number;
  /**
   * Whether a rebalance or a partition reassignment is in progress. This is only looked up when a scaling decision
   * depends on it.
   */
  readonly isMoving: boolean;
}

/**
 * What the running nodes report. `quorum` is undefined if the controllers do not respond, and `kafka` if the brokers do
 * not.
 */
export interface LiveState {
  readonly quorum?: QuorumState | undefined;
  readonly kafka?: KafkaState | undefined;
  /** The error that explains why `quorum` or `kafka` is undefined. */
  readonly problem?: string | undefined;
  /**
   * Maps the ID of each running node to the serial number of the TLS certificate that it presents. The value is '' if
   * the node does not respond.
   */
  readonly serials: ReadonlyMap<number, string>;
}

export interface ObservedCa {
  readonly state: CertificateAuthority | undefined;
  /** The CA in Strimzi's key and certificate Secrets, if a user or Strimzi has provided it. */
  readonly given: Signer | undefined;
}

export interface ObservedState extends LiveState {
  readonly nowMs: number;
  /** The cluster's Kubernetes objects, keyed by `KIND/NAME`. */
  readonly objects: ReadonlyMap<string, KubeObject>;
  readonly certificateAuthorities: Readonly<Record<CaName, ObservedCa>>;
  /** The PEM key and certificate chain of each listener that has `brokerCertChainAndKey`, by listener name. */
  readonly listenerKeys: ReadonlyMap<string, { readonly key: string; readonly chain: string }>;
  /**
   * The Kubernetes nodes, by name. It includes only the hosts of pods that are still waiting for their rack or node
   * port address.
   */
  readonly kubernetesNodes: ReadonlyMap<string, KubernetesNode>;
  /** The StrimziPodSets and Deployments that a takeover from Strimzi still has to delete. */
  readonly strimziObjects: readonly KubeObject[];
  readonly isInMaintenanceWindow: boolean;
  /** Returns a random UUID in Kafka's Base64 format. */
  newId(): string;
}

export const NOTHING_OBSERVED: Omit<ObservedState, 'objects' | 'newId'> = {
  nowMs: 0,
  kubernetesNodes: new Map(),
  serials: new Map(),
  certificateAuthorities: {
    cluster: { state: undefined, given: undefined },
    clients: { state: undefined, given: undefined },
  },
  listenerKeys: new Map(),
  strimziObjects: [],
  isInMaintenanceWindow: false,
};

/** The three inputs of every decision: the desired spec, the stored cluster state, and the observed state. */
export interface ClusterView {
  readonly spec: ClusterSpec;
  readonly clusterState: ClusterState;
  readonly observed: ObservedState;
}

/** The part of a `ClusterView` that is needed to recreate pods. It is available even if the resources are invalid. */
export interface PodView extends Omit<ClusterView, 'spec'> {
  readonly spec: Pick<ClusterSpec, 'names' | 'resource'>;
}

export function find<Type extends KubeObject>(
  { objects }: Pick<ObservedState, 'objects'>,
  { kind }: Kind<Type>,
  name: string,
): Type | undefined {
  return objects.get(`${kind}/${name}`) as Type | undefined;
}

export function findAll<Type extends KubeObject>(
  { objects }: Pick<ObservedState, 'objects'>,
  { kind }: Kind<Type>,
): Type[] {
  return objects
    .values()
    .filter((object) => object.kind === kind)
    .toArray() as Type[];
}
