/** The interface through which the operator calls the Kubernetes API. */
import type { Kind, KubeObject } from '../core/objects.ts';

/** An error response from the Kubernetes API server. */
export class ApiError extends Error {
  /** The HTTP status, such as 409 for a conflict. */
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

export const hasStatus = (error: unknown, status: number): boolean =>
  error instanceof ApiError && error.status === status;

/**
 * The operator asks the API server to end each watch after this time. If a watch stays silent for longer, its
 * connection is dead.
 */
export const WATCH_SECONDS = 45;

export interface Selection {
  /** The namespace to select objects from, or `undefined` to select from all namespaces. */
  readonly namespace: string | undefined;
  /** Selects only the objects that have this label, with any value. */
  readonly label?: string | undefined;
}

export interface WatchEvent {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK';
  readonly object: KubeObject;
}

/** All methods reject with an ApiError or a network error. */
export interface KubernetesApi {
  /** Whether the API server knows a kind. This discovery request needs no RBAC permission. */
  serves(kind: Kind): Promise<boolean>;
  get<Type extends KubeObject>(
    kind: Kind<Type>,
    namespace: string | undefined,
    name: string,
  ): Promise<Type | undefined>;
  list<Type extends KubeObject>(
    kind: Kind<Type>,
    selection: Selection,
  ): Promise<{ items: Type[]; resourceVersion: string }>;
  /**
   * Reports the changes after `resourceVersion`, and resolves when the server ends the watch.
   *
   * @throws ApiError 410 if that version is too old.
   */
  watch(
    kind: Kind,
    selection: Selection,
    resourceVersion: string,
    onEvent: (event: WatchEvent) => void,
    signal: AbortSignal,
  ): Promise<void>;
  create<Type extends KubeObject>(kind: Kind<Type>, object: Type): Promise<Type>;
  /**
   * Updates an object or its status.
   *
   * @throws ApiError 409 if the object has changed since its `resourceVersion`.
   */
  replace<Type extends KubeObject>(kind: Kind<Type>, object: Type, subresource?: 'status'): Promise<Type>;
  /** Applies a JSON merge patch, in which null removes a field. */
  patch<Type extends KubeObject>(kind: Kind<Type>, object: KubeObject, patch: object): Promise<Type>;
  /** Deletes the object with this UID, if it still exists. Resolves with the object if it is still terminating. */
  delete<Type extends KubeObject>(kind: Kind<Type>, object: KubeObject): Promise<Type | undefined>;
}
