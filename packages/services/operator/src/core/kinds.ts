/** The built-in Kubernetes kinds that the operator uses, with only the fields that it reads. */
import { type Condition, type DataObject, type KubeObject, kindOf, type Texts } from './objects.ts';

interface ContainerState {
  readonly running?: object;
  readonly waiting?: { readonly reason?: string; readonly message?: string };
  readonly terminated?: { readonly reason?: string; readonly message?: string };
}

export interface Pod extends KubeObject {
  readonly spec?: { readonly nodeName?: string };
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

export interface Claim extends KubeObject {
  readonly spec?: { readonly storageClassName?: string; readonly resources?: { readonly requests?: Texts } };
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
export interface Machine extends KubeObject {
  readonly status?: { readonly addresses?: readonly { readonly type: string; readonly address: string }[] };
}

export interface Lease extends KubeObject {
  readonly spec?: {
    readonly holderIdentity?: string;
    readonly leaseDurationSeconds?: number;
    readonly renewTime?: string;
  };
}

export const POD = kindOf<Pod>('v1', 'Pod');
export const SECRET = kindOf<DataObject>('v1', 'Secret');
export const CONFIG_MAP = kindOf<DataObject>('v1', 'ConfigMap');
export const CLAIM = kindOf<Claim>('v1', 'PersistentVolumeClaim');
export const SERVICE = kindOf<Service>('v1', 'Service');
export const SERVICE_ACCOUNT = kindOf('v1', 'ServiceAccount');
export const MACHINE = kindOf<Machine>('v1', 'Node');
export const NAMESPACE = kindOf('v1', 'Namespace');
export const EVENT = kindOf('v1', 'Event');
export const LEASE = kindOf<Lease>('coordination.k8s.io/v1', 'Lease');
export const DISRUPTION_BUDGET = kindOf('policy/v1', 'PodDisruptionBudget');
export const NETWORK_POLICY = kindOf('networking.k8s.io/v1', 'NetworkPolicy');
export const INGRESS = kindOf('networking.k8s.io/v1', 'Ingress');
export const ROUTE = kindOf<Route>('route.openshift.io/v1', 'Route');
export const TLS_ROUTE = kindOf('gateway.networking.k8s.io/v1', 'TLSRoute');

/** The API group and version of Strimzi's custom resources. */
export const STRIMZI_API = 'kafka.strimzi.io/v1';
/** Only Strimzi installs this CRD, so its presence shows that Strimzi is installed. */
export const POD_SET = kindOf('core.strimzi.io/v1', 'StrimziPodSet');
