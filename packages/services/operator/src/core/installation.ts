import type { StringMap } from './objects.ts';

/** The operator's own settings that affect the objects that it creates. */
export interface Installation {
  readonly version: string;
  /** The default container image, for resources that name none. */
  readonly image: string;
  readonly imagePullPolicy?: string | undefined;
  readonly imagePullSecrets: readonly string[];
  /** The operator's namespace and pod labels. The generated NetworkPolicies use them to admit the operator. */
  readonly namespace: string;
  readonly podLabels: StringMap;
  /** The DNS domain of the Kubernetes cluster, such as `cluster.local`. */
  readonly dnsDomain: string;
  /**
   * Whether the platform assigns each pod's user ID, as OpenShift does. The pods then get no default security context.
   */
  readonly leavesUser: boolean;
}

/**
 * The cluster state ConfigMap holds a copy of the `Installation` under this key, so that `plan` renders the same
 * objects as the operator.
 */
export const INSTALLATION_KEY = 'installation.json';
