/** The built-in Kubernetes kinds that the operator uses, with only the fields that it reads. */
import { type Condition, type DataObject, defineKind, type Kind, type KubeObject, type StringMap } from './objects.ts';

interface ContainerState {
  readonly running?: object;
  readonly waiting?: { readonly reason?: string; readonly message?: string };
  readonly terminated?: { readonly exitCode?: number; readonly reason?: string; readonly message?: string };
}

export interface Pod extends KubeObject {
  readonly spec?: {
    readonly nodeName?: string;
    readonly containers?: readonly { readonly name?: string; readonly image?: string }[];
  };
  readonly status?: {
    readonly phase?: string;
    readonly podIP?: string;
    readonly conditions?: readonly Condition[];
    readonly containerStatuses?: readonly {
      readonly name: string;
      readonly state?: ContainerState;
      readonly lastState?: ContainerState;
    }[];
  };
}

export interface Pvc extends KubeObject {
  readonly spec?: {
    readonly storageClassName?: string;
    readonly volumeName?: string;
    readonly selector?: object;
    readonly resources?: { readonly requests?: StringMap };
  };
  readonly status?: { readonly phase?: string; readonly conditions?: readonly Condition[] };
}

export interface Service extends KubeObject {
  readonly spec?: { readonly ports?: readonly { readonly nodePort?: number }[] };
  readonly status?: {
    readonly loadBalancer?: { readonly ingress?: readonly { readonly hostname?: string; readonly ip?: string }[] };
  };
}

export interface Route extends KubeObject {
  readonly status?: { readonly ingress?: readonly { readonly host?: string }[] };
}

/** A Kubernetes Node. Elsewhere in this package, "node" alone always means a Kafka node. */
export interface KubernetesNode extends KubeObject {
  readonly status?: { readonly addresses?: readonly { readonly type: string; readonly address: string }[] };
}

export interface Lease extends KubeObject {
  readonly spec?: {
    readonly holderIdentity?: string;
    readonly leaseDurationSeconds?: number;
    readonly renewTime?: string;
  };
}

export const POD = defineKind<Pod>('v1', 'Pod');
export const SECRET = defineKind<DataObject>('v1', 'Secret');
export const CONFIG_MAP = defineKind<DataObject>('v1', 'ConfigMap');
export const PVC = defineKind<Pvc>('v1', 'PersistentVolumeClaim');
export const SERVICE = defineKind<Service>('v1', 'Service');
export const SERVICE_ACCOUNT = defineKind('v1', 'ServiceAccount');
export const KUBERNETES_NODE = defineKind<KubernetesNode>('v1', 'Node');
export const NAMESPACE = defineKind('v1', 'Namespace');
export const EVENT = defineKind('v1', 'Event');
export const LEASE = defineKind<Lease>('coordination.k8s.io/v1', 'Lease');
export const DISRUPTION_BUDGET = defineKind('policy/v1', 'PodDisruptionBudget');
export const NETWORK_POLICY = defineKind('networking.k8s.io/v1', 'NetworkPolicy');
export const INGRESS = defineKind('networking.k8s.io/v1', 'Ingress');
export const ROUTE = defineKind<Route>('route.openshift.io/v1', 'Route');
export const TLS_ROUTE = defineKind('gateway.networking.k8s.io/v1', 'TLSRoute');

/** The API group and version of Strimzi's custom resources. */
export const STRIMZI_API = 'kafka.strimzi.io/v1';
/**
 * Returns the version `v1beta2` of one of Strimzi's kinds, which the CRDs of Strimzi 0.49 to 0.51 serve beside `v1`.
 */
export const legacyKind = <Type extends KubeObject>(kind: Kind<Type>): Kind<Type> | undefined =>
  kind.apiVersion === STRIMZI_API ? { ...kind, apiVersion: `${STRIMZI_API}beta2` } : undefined;
/** Only Strimzi installs this CRD, so its presence shows that Strimzi is installed. */
export const POD_SET = defineKind('core.strimzi.io/v1', 'StrimziPodSet');
