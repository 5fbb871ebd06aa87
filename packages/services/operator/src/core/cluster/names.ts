/**
 * The names, ports and paths of a cluster. They are Strimzi's, because clients, dashboards and volumes depend on them.
 */
import type { StringMap } from '../objects.ts';
import { CLUSTER_LABEL } from '../ownership.ts';
import { EARLIER_NAMES } from './earlier-names.ts';
import type { Listener } from './resources.ts';

export const CONTROLLER_PORT = 9090;
export const REPLICATION_PORT = 9091;
export const METRICS_PORT = 9404;
export const CONTROLLER_LISTENER = `CONTROLPLANE-${CONTROLLER_PORT}`;
export const REPLICATION_LISTENER = `REPLICATION-${REPLICATION_PORT}`;
/**
 * The organization (O) in the certificate subjects of the nodes and the operator. KafkaUser certificates never have it,
 * so a user cannot impersonate a node or the operator.
 */
export const ORGANIZATION = 'io.strimzi';
export const OPERATOR_NAME = 'cluster-operator';

export type CaName = 'cluster' | 'clients';

export interface NodeName {
  readonly id: number;
  readonly pool: string;
}

/**
 * Whether this is the listener named `external` on port 9094. Its Kubernetes objects keep the legacy names that Strimzi
 * used before it supported several external listeners.
 */
const isLegacy = ({ name, port, type }: Listener): boolean =>
  name === 'external' && port === 9094 && type !== 'internal' && type !== 'cluster-ip';

export const listenerName = ({ name, port }: Listener): string => `${name.toUpperCase()}-${port}`;

export function portName({ name, port, type }: Listener): string {
  if (type === 'internal' && name === 'plain' && port === 9092) return 'tcp-clients';
  return type === 'internal' && name === 'tls' && port === 9093 ? 'tcp-clientstls' : `tcp-${name}`;
}

export const mountPathOf = (volume: string): string => `/var/lib/kafka/${volume}`;
export const logDirOf = (volume: string, nodeId: number): string => `${mountPathOf(volume)}/kafka-log${nodeId}`;

export class Names {
  readonly cluster: string;
  readonly namespace: string;
  /**
   * `CLUSTER-kafka`: the name of the service account and the PodDisruptionBudget, and the common name in the node
   * certificates.
   */
  readonly component: string;
  readonly bootstrap: string;
  readonly brokers: string;
  readonly clusterState: string;
  /** The name that commit 4f2a0b45 gave that ConfigMap. */
  readonly earlierClusterState: string;
  /** The labels that all pods of the cluster have. */
  readonly selector: StringMap;

  constructor(namespace: string, cluster: string) {
    this.cluster = cluster;
    this.namespace = namespace;
    this.component = `${cluster}-kafka`;
    this.bootstrap = `${this.component}-bootstrap`;
    this.brokers = `${this.component}-brokers`;
    this.clusterState = `${this.component}-state`;
    this.earlierClusterState = this.component + EARLIER_NAMES.stateSuffix;
    this.selector = { [CLUSTER_LABEL]: cluster, 'strimzi.io/kind': 'Kafka', 'strimzi.io/name': this.component };
  }

  /** Returns the name of a node's pod, which is also the name of its ConfigMap and Secret. */
  pod({ id, pool }: NodeName): string {
    return `${this.cluster}-${pool}-${id}`;
  }

  pvc(node: NodeName, volume: string): string {
    return `${volume}-${this.pod(node)}`;
  }

  serviceHost(service: string): string {
    return `${service}.${this.namespace}.svc`;
  }

  nodeHost(node: NodeName): string {
    return `${this.pod(node)}.${this.serviceHost(this.brokers)}`;
  }

  /**
   * Returns the name of the Service that exposes a non-internal listener for one broker, or for bootstrapping if `node`
   * is undefined.
   */
  listenerService(listener: Listener, node: NodeName | undefined): string {
    if (node === undefined) return `${this.component}-${listener.name}-bootstrap`;
    return isLegacy(listener) ? this.pod(node) : `${this.cluster}-${node.pool}-${listener.name}-${node.id}`;
  }

  /** Returns the name of the Ingress, Route or TLSRoute in front of the listener's Service. */
  listenerRoute(listener: Listener, node: NodeName | undefined): string {
    return node === undefined && isLegacy(listener) ? this.bootstrap : this.listenerService(listener, node);
  }

  /**
   * Returns the names of a CA's Secrets: Strimzi's key and certificate Secrets, and the one in which the operator
   * stores the CA's state.
   */
  ca(which: CaName): { readonly key: string; readonly certificate: string; readonly state: string } {
    const key = `${this.cluster}-${which}-ca`;
    return { key, certificate: `${key}-cert`, state: `${key}-state` };
  }

  labels(node?: NodeName): StringMap {
    const common = { ...this.selector, 'strimzi.io/component-type': 'kafka', 'app.kubernetes.io/name': 'kafka' };
    return node === undefined ? common : { ...common, 'strimzi.io/pool-name': node.pool };
  }
}
