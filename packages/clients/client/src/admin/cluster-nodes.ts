/**
 * The nodes of a cluster.
 */
import { unregisterBrokerApi, unregisterControllerApi } from '@skarab/protocol';
import { type AuthorizedOperation, authorizedOperations } from './acls.ts';
import type { AdminCluster, DescribeClusterOptions } from './admin-cluster.ts';
import type { ClusterNode } from './consumer-groups.ts';

/** A broker or controller, as `describeCluster` lists it. */
export interface DescribedNode extends ClusterNode {
  /** The node's `broker.rack`, or null if it has none. */
  readonly rack: string | null;
  /** Whether the broker is fenced: it is registered, but the controller does not let it serve clients. */
  readonly isFenced: boolean;
}

/** The result of `Admin.describeCluster`. */
export interface ClusterDescription {
  /** The ID with which the cluster's directories were formatted. */
  readonly clusterId: string;
  /**
   * The node ID of the active controller, if the client connects to controllers. Otherwise, a KRaft cluster returns the
   * ID of an arbitrary broker, which forwards requests to the controller.
   */
  readonly controllerId: number;
  /** The brokers, or the controllers if the client uses `bootstrapControllers`. */
  readonly nodes: readonly DescribedNode[];
  /** What the principal may do with the cluster; undefined unless requested. */
  readonly authorizedOperations: readonly AuthorizedOperation[] | undefined;
}

/** Returns the ID of the cluster and its brokers, or its controllers if the client connects to controllers. */
export async function describeCluster(
  access: AdminCluster,
  options?: DescribeClusterOptions,
): Promise<ClusterDescription> {
  const { clusterId, controllerId, brokers, clusterAuthorizedOperations } = await access.describeCluster(options);
  return {
    clusterId,
    controllerId,
    nodes: brokers.map(({ brokerId: nodeId, host, port, rack, isFenced }) => ({ nodeId, host, port, rack, isFenced })),
    authorizedOperations: authorizedOperations(clusterAuthorizedOperations),
  };
}

/** Removes a broker that has been shut down for good. */
export async function unregisterBroker(access: AdminCluster, brokerId: number): Promise<void> {
  await access.call(unregisterBrokerApi, { brokerId });
}

/** Removes a controller that has been shut down for good (KIP-1312). */
export async function unregisterController(access: AdminCluster, controllerId: number): Promise<void> {
  await access.call(unregisterControllerApi, { controllerId });
}
