/** The interfaces through which the operator talks to its Kafka clusters. */
import type { Admin, Kafka } from '@skarab/client';
import type { Rebalancer } from '@skarab/rebalancer/engine';
import type { CertificateAuthority } from '../core/cluster/certificate-authority.ts';
import type { ClusterState } from '../core/cluster/cluster-state.ts';
import type { KafkaAction } from '../core/cluster/decide/step.ts';
import type { CaName } from '../core/cluster/names.ts';
import type { LiveState } from '../core/cluster/observed.ts';
import type { ClusterSpec } from '../core/cluster/spec/cluster-spec.ts';

/**
 * A connection to a Kafka cluster for the controllers of topics, users and rebalances. It authenticates as a super
 * user.
 */
export interface ClusterConnection {
  readonly kafka: Kafka;
  readonly admin: Admin;
  /**
   * Returns the cluster CA or the clients CA. To issue a user certificate that all nodes trust, pass
   * `ca('clients').current` to `context.pki.issue`.
   */
  ca(which: CaName): CertificateAuthority;
  /**
   * Returns the rebalancer of this cluster, with the settings of `spec.cruiseControl.config`. It also moves the
   * replicas when the cluster is scaled.
   */
  rebalancer(): Promise<Rebalancer>;
}

/** A client for a cluster's nodes. Only the controller of the Kafka resource uses it. */
export interface NodeClient {
  /** Reads the state of the quorum and the brokers. It never rejects: a failure is reported in `problem`. */
  observe(spec: ClusterSpec, clusterState: ClusterState): Promise<LiveState>;
  perform(action: KafkaAction): Promise<void>;
}

export interface ClusterConnections {
  /**
   * Resolves with a connection to a cluster, or with undefined if the cluster does not exist or has not started yet.
   */
  to(namespace: string, name: string): Promise<ClusterConnection | undefined>;
  nodes(namespace: string, name: string): NodeClient;
  /** Closes the connection to a deleted cluster. */
  forget(namespace: string, name: string): void;
  close(): Promise<void>;
}
