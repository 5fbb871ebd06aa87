/**
 * The interface that a controller implements for one kind of custom resource. `controllers/controllers.ts` lists all
 * controllers.
 */
import type { Clock, Logger, Random } from '@skarab/base';
import type { HttpClient } from '@skarab/http-client';
import type { Notice } from '../core/conditions.ts';
import type { FieldSupportMap } from '../core/field-support.ts';
import type { Installation } from '../core/installation.ts';
import type { Condition, Kind, KubeObject, Resource } from '../core/objects.ts';
import type { CachedClient } from './cached-client.ts';
import type { ClusterConnection, NodeClient } from './cluster-connection.ts';
import type { Pki } from './pki.ts';

/** The context that a controller gets for one reconciliation of one resource. */
export interface ReconcileContext {
  /** The resource's namespace. A controller must not access any other. */
  readonly namespace: string;
  readonly objects: CachedClient;
  readonly installation: Installation;
  readonly pki: Pki;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Aborted when the operator shuts down or loses the leader election lease. */
  readonly signal: AbortSignal;
  /**
   * Returns the connection to a cluster of this namespace; undefined if there is no such Kafka, or it has never run. Do
   * not keep or close it.
   */
  cluster(name: string): Promise<ClusterConnection | undefined>;
  /** Returns access to a cluster's nodes. Only the controller of the Kafka resource uses it. */
  nodes(name: string): NodeClient;
  /** Sends an HTTP request to a service, such as the Kafka Connect REST API. */
  readonly request: HttpClient['request'];
  /** Records a Kubernetes event for the resource. It never rejects. */
  event(notice: Notice, type?: 'Normal' | 'Warning'): Promise<void>;
}

export interface ReconcileResult {
  /**
   * The status conditions, such as `[READY]` or `[notReady(…)]`. Transition times and field warnings are added
   * automatically. If undefined, the status is not written.
   */
  readonly conditions?: readonly Condition[];
  /** The status fields other than the conditions. If undefined, they keep their values. */
  readonly status?: object | undefined;
  /** Whether NotReady only means that work is in progress. Its event then has the type Normal instead of Warning. */
  readonly isInProgress?: boolean | undefined;
  /** When to reconcile the resource again if nothing changes. Default: after two minutes. */
  readonly requeueAfterMs?: number | undefined;
}

export interface Controller<Type extends Resource = Resource> {
  readonly kind: Kind<Type>;
  readonly fieldSupport: FieldSupportMap;
  /**
   * The kind of the parent resource that the label `strimzi.io/cluster` names. The operator manages a resource if it
   * manages its parent, and reconciles it when the parent changes.
   */
  readonly parent?: Kind;
  /**
   * The kinds that the controller writes with `objects.apply`. A change to an owned object queues its owner for
   * reconciliation. The Helm chart grants the RBAC permissions for these kinds.
   */
  readonly owns?: readonly Kind[];
  /**
   * Further kinds to watch. When such an object changes, the resources that `names` returns are queued for
   * reconciliation, in the object's namespace.
   */
  readonly watches?: readonly {
    readonly kind: Kind;
    names(object: KubeObject, objects: CachedClient): readonly string[];
  }[];
  /** The RBAC permissions that the controller needs beyond those for `kind`, `owns` and `watches`. */
  readonly permissions?: readonly {
    readonly kind: Kind;
    readonly subresource?: string;
    readonly verbs: readonly string[];
  }[];
  /** The maximum number of concurrent reconciliations. Default: 8. */
  readonly concurrency?: number;
  /**
   * Reconciles a resource that is not paused and has no unsupported field. Any error makes the resource NotReady.
   * Errors other than InvalidResourceError are retried with backoff.
   */
  reconcile(resource: Type, context: ReconcileContext): Promise<ReconcileResult>;
  /** Does the upkeep that must go on while a resource is paused or invalid, such as recreating deleted pods. */
  maintain?(resource: Type, context: ReconcileContext): Promise<void>;
  /**
   * Cleans up for a name whose resource does not exist, or is not managed by this operator. It runs when a watch names
   * such a resource. Errors are retried with backoff.
   */
  sweep?(name: string, context: Omit<ReconcileContext, 'event'>): Promise<void>;
  /**
   * Runs instead of `reconcile` while a resource is being deleted, and removes the controller's finalizer. It returns a
   * result if the cleanup has not finished yet.
   */
  finalize?(resource: Type, context: ReconcileContext): Promise<ReconcileResult | undefined>;
}
