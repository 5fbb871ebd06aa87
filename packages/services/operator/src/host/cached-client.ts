/**
 * The Kubernetes client that controllers use. Reads come from the informer caches. Writes go to the API server, and
 * their results are stored in the caches.
 */
import { assert } from '@skarab/base';
import type { Kind, KubeObject } from '../core/objects.ts';
import { checkOwner, isUpToDate, mergeUpdate, missingAdmission, withOwnership } from '../core/ownership.ts';
import { Informer, type InformerContext, type OnChange } from './informer.ts';
import type { KubernetesApi } from './kubernetes-api.ts';

export class CachedClient {
  /** The watched namespaces, or one undefined for all of them. */
  readonly namespaces: readonly (string | undefined)[];
  readonly #context: InformerContext;
  /**
   * The informers by kind, and then by namespace. The namespace is undefined for an informer that watches all of them.
   */
  readonly #informers = new Map<string, Map<string | undefined, Informer>>();

  /** If `namespaces` is empty, it watches all namespaces. Once the context's signal is aborted, every write fails. */
  constructor(context: InformerContext, namespaces: readonly string[]) {
    this.#context = context;
    this.namespaces = namespaces.length === 0 ? [undefined] : namespaces;
  }

  /** Starts to watch the objects of a kind, or only those that have `label`. */
  watch(kind: Kind, label: string | undefined, onChange: OnChange): void {
    const informers = new Map(
      this.namespaces.map((namespace) => [
        namespace,
        new Informer(kind, { namespace, label }, this.#context, onChange),
      ]),
    );
    this.#informers.set(kind.kind, informers);
  }

  /** Returns the informers of all watched kinds for one of `namespaces`. */
  informersOf(namespace: string | undefined): Informer[] {
    return Array.from(this.#informers.values(), (informers) => informers.get(namespace)!);
  }

  /** Returns an object of a watched kind from the cache. */
  get<Type extends KubeObject>(kind: Kind<Type>, namespace: string, name: string): Type | undefined {
    assert(this.#informers.has(kind.kind), `no controller watches ${kind.plural}`);
    return this.#informerOf(kind, namespace)?.get(namespace, name) as Type | undefined;
  }

  /** Returns the cached objects of a watched kind in a namespace. */
  list<Type extends KubeObject>(kind: Kind<Type>, namespace: string | undefined): Type[] {
    assert(this.#informers.has(kind.kind), `no controller watches ${kind.plural}`);
    const all = [...(this.#informerOf(kind, namespace)?.values() ?? [])];
    return all.filter(({ metadata }) => metadata.namespace === namespace) as Type[];
  }

  /** Returns the cached objects of a kind in all namespaces. There are none until the kind is watched. */
  all<Type extends KubeObject>(kind: Kind<Type>): Type[] {
    return [...(this.#informers.get(kind.kind)?.values() ?? [])].flatMap((informer) => [
      ...informer.values(),
    ]) as Type[];
  }

  /** Returns an object from the API server, even if it is cached. */
  read<Type extends KubeObject>(kind: Kind<Type>, namespace: string, name: string): Promise<Type | undefined> {
    return this.#context.api.get(kind, namespace, name);
  }

  /**
   * Returns an object from the cache, or else from the API server. Use it for objects that may not be watched, such as
   * a Secret that a user has created.
   */
  async fetch<Type extends KubeObject>(
    kind: Kind<Type>,
    namespace: string | undefined,
    name: string,
  ): Promise<Type | undefined> {
    const known = namespace === undefined ? undefined : this.#informerOf(kind, namespace)?.get(namespace, name);
    return (known as Type | undefined) ?? this.#context.api.get(kind, namespace, name);
  }

  /** Returns all objects of a kind in a namespace from the API server, including those that are not watched. */
  async fetchAll<Type extends KubeObject>(kind: Kind<Type>, namespace: string): Promise<Type[]> {
    return (await this.#context.api.list(kind, { namespace })).items;
  }

  /**
   * Creates or updates an object for `owner`, in the owner's namespace and with the standard labels. It sends no
   * request if nothing has changed.
   *
   * @throws InvalidResourceError if an object of this name belongs to someone else.
   * @throws ApiError
   */
  async apply<Type extends KubeObject>(kind: Kind<Type>, object: Type, owner: KubeObject): Promise<Type> {
    const wanted = withOwnership(object, owner);
    const existing = await this.fetch(kind, owner.metadata.namespace, object.metadata.name);
    if (existing !== undefined) checkOwner(existing, owner);
    if (existing !== undefined && isUpToDate(existing, wanted)) return existing;

    const written = await (existing === undefined
      ? this.create(kind, wanted)
      : this.replace(kind, mergeUpdate(existing, wanted) as KubeObject as Type));
    const annotations = missingAdmission(written, wanted);
    if (annotations === undefined) return written;
    return this.patch(kind, written, { metadata: { uid: written.metadata.uid, annotations } });
  }

  async create<Type extends KubeObject>(kind: Kind<Type>, object: Type): Promise<Type> {
    return this.#written(kind, await this.#api.create(kind, object));
  }

  /**
   * Updates an object or its status.
   *
   * @throws ApiError 409 if the object has changed since it was read.
   */
  async replace<Type extends KubeObject>(kind: Kind<Type>, object: Type, subresource?: 'status'): Promise<Type> {
    return this.#written(kind, await this.#api.replace(kind, object, subresource));
  }

  /** Applies a JSON merge patch, in which null removes a field. */
  async patch<Type extends KubeObject>(kind: Kind<Type>, object: KubeObject, patch: object): Promise<Type> {
    return this.#written(kind, await this.#api.patch(kind, object, patch));
  }

  /** Deletes exactly this object, and never a newer object with the same name. */
  async delete(kind: Kind, object: KubeObject): Promise<void> {
    const left = await this.#api.delete(kind, object);
    if (left === undefined) this.#informerOf(kind, object.metadata.namespace)?.deleted(object);
    else this.#written(kind, left);
  }

  get #api(): KubernetesApi {
    this.#context.signal.throwIfAborted();
    return this.#context.api;
  }

  #written<Type extends KubeObject>(kind: Kind, object: Type): Type {
    const informer = this.#informerOf(kind, object.metadata.namespace);
    if (informer?.kind.apiVersion === kind.apiVersion) informer.written(object);
    return object;
  }

  #informerOf(kind: Kind, namespace: string | undefined): Informer | undefined {
    const informers = this.#informers.get(kind.kind);
    return informers?.get(undefined) ?? informers?.get(namespace);
  }
}
