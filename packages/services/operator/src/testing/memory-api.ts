/**
 * An in-memory Kubernetes API server for tests, with resource versions, generations, statuses, finalizers, garbage
 * collection and watches. It validates no schemas and runs no pods.
 */
import type { Clock } from '@skarab/base';
import { POD_SET } from '../core/kinds.ts';
import {
  formatTimestamp,
  isRecord,
  isSame,
  type Kind,
  type KubeObject,
  labelOf,
  type Manifest,
} from '../core/objects.ts';
import {
  ApiError,
  type KubernetesApi,
  type Selection,
  WATCH_SECONDS,
  type WatchEvent,
} from '../host/kubernetes-api.ts';

const keyOf = (kind: string, namespace: string | undefined, name: string): string => `${kind}/${namespace}/${name}`;
const copy = <Value>(value: Value): Value => JSON.parse(JSON.stringify(value));

function isSelected(object: KubeObject, { kind }: Kind, { namespace, label }: Selection): boolean {
  return (
    object.kind === kind &&
    (namespace ?? object.metadata.namespace) === object.metadata.namespace &&
    (label === undefined || labelOf(object, label) !== undefined)
  );
}

function patched(target: unknown, patch: unknown): unknown {
  if (!isRecord(patch)) return patch;
  const result = isRecord(target) ? { ...target } : {};
  for (const [name, value] of Object.entries(patch)) {
    if (value === null) delete result[name];
    else if (value !== undefined) result[name] = patched(result[name], value);
  }
  return result;
}

/**
 * The operator calls the `KubernetesApi` methods, and these calls are recorded. A test uses the synchronous methods to
 * act as the user and the kubelet.
 */
export class MemoryApi implements KubernetesApi {
  /** A log of the operator's requests, such as `update Secret a` or `update Kafka/status a`. */
  readonly requests: string[] = [];
  /** The kinds whose CRDs are not installed. */
  readonly missingKinds = new Set([POD_SET.kind]);
  /** Called before each request. A test throws from it to make the request fail. */
  onRequest: (verb: string, kind: Kind, subresource: string | undefined) => void = () => {};
  /** Acts as an admission webhook: it can change each object that is created or replaced, or throw to reject it. */
  admit: (object: Manifest) => Manifest = (object) => object;
  /** While true, watches stay open but receive no events and never time out, like a dead connection. */
  dropsWatches = false;
  readonly #clock: Clock;
  readonly #objects = new Map<string, Manifest>();
  readonly #watches = new Set<(event: WatchEvent) => void>();
  #history: WatchEvent[] = [];
  #version = 0;
  #compacted = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The recorded create, update, patch and delete requests, except those for the Lease. */
  get writes(): string[] {
    return this.requests.filter((request) => /^(create|update|patch|delete) (?!Lease)/.test(request));
  }

  find<Type extends KubeObject>({ kind }: Kind<Type>, namespace: string | undefined, name: string): Type | undefined {
    return this.#objects.get(keyOf(kind, namespace, name)) as Type | undefined;
  }

  all<Type extends KubeObject>({ kind }: Kind<Type>): Type[] {
    return [...this.#objects.values()].filter((object) => object.kind === kind) as KubeObject[] as Type[];
  }

  /** Creates an object or merges fields into it, including its status. Null removes a field. */
  put<Type extends KubeObject>(object: Type): Type {
    const { name, namespace } = object.metadata;
    const before = this.#objects.get(keyOf(object.kind, namespace, name));
    return this.#store(patched(before, object) as Manifest, before) as KubeObject as Type;
  }

  /**
   * Deletes an object as `kubectl delete` does. A scheduled pod or an object with finalizers only gets a deletion
   * timestamp, unless `isForced` is set.
   */
  remove({ kind, metadata }: KubeObject, isForced = false): void {
    const object = this.#objects.get(keyOf(kind, metadata.namespace, metadata.name));
    if (object === undefined) return;
    const lingers =
      object.metadata.finalizers?.length || (kind === 'Pod' && isRecord(object['spec']) && object['spec']['nodeName']);
    if (lingers && !isForced) {
      this.#store(
        { ...object, metadata: { deletionTimestamp: formatTimestamp(this.#clock.nowMs()), ...object.metadata } },
        object,
      );
      return;
    }
    this.#objects.delete(keyOf(kind, metadata.namespace, metadata.name));
    this.#emit('DELETED', { ...object, metadata: { ...object.metadata, resourceVersion: String(++this.#version) } });
    for (const other of [...this.#objects.values()])
      if (other.metadata.ownerReferences?.some(({ uid }) => uid === object.metadata.uid)) this.remove(other);
  }

  /** Forgets the history, so that a watch from an earlier version fails with 410. */
  compact(): void {
    this.#history = [];
    this.#compacted = this.#version;
  }

  async serves(kind: Kind): Promise<boolean> {
    this.#note('discover', kind, '');
    return !this.missingKinds.has(kind.kind) && !kind.apiVersion.endsWith('/v1beta2');
  }

  async get<Type extends KubeObject>(kind: Kind<Type>, namespace: string | undefined, name: string) {
    this.#note('get', kind, name);
    return this.find(kind, namespace, name);
  }

  async list<Type extends KubeObject>(kind: Kind<Type>, selection: Selection) {
    this.#note('list', kind, '');
    return {
      items: this.all(kind).filter((object) => isSelected(object, kind, selection)),
      resourceVersion: String(this.#version),
    };
  }

  async watch(
    kind: Kind,
    selection: Selection,
    version: string,
    onEvent: (event: WatchEvent) => void,
    signal: AbortSignal,
  ): Promise<void> {
    this.#note('watch', kind, '');
    if (Number(version) < this.#compacted) throw new ApiError(410, 'too old resource version');

    const { promise, resolve } = Promise.withResolvers<void>();
    let isDead = this.dropsWatches;
    const send = (event: WatchEvent): void => {
      isDead ||= this.dropsWatches;
      if (!isDead && isSelected(event.object, kind, selection)) queueMicrotask(() => onEvent(event));
    };
    for (const event of this.#history) if (Number(event.object.metadata.resourceVersion) > Number(version)) send(event);
    this.#watches.add(send);

    const timer = this.#clock.after(WATCH_SECONDS * 1000, () => {
      if (isDead || this.dropsWatches) return;
      onEvent({
        type: 'BOOKMARK',
        object: { ...kind, metadata: { name: '', resourceVersion: String(this.#version) } },
      });
      resolve();
    });
    signal.addEventListener('abort', () => resolve());
    await promise;
    timer.cancel();
    this.#watches.delete(send);
  }

  async create<Type extends KubeObject>(kind: Kind<Type>, object: Type): Promise<Type> {
    this.#note('create', kind, object.metadata.name);
    if (this.missingKinds.has(kind.kind)) throw new ApiError(404, 'the server could not find the requested resource');
    if (this.find(kind, object.metadata.namespace, object.metadata.name))
      throw new ApiError(409, `${object.metadata.name} already exists`);
    return this.put(this.admit(copy(object) as Manifest)) as KubeObject as Type;
  }

  async replace<Type extends KubeObject>(kind: Kind<Type>, object: Type, subresource?: 'status'): Promise<Type> {
    this.#note('update', kind, object.metadata.name, subresource);
    const before = this.#existing(kind, object);
    if (before.metadata.resourceVersion !== object.metadata.resourceVersion)
      throw new ApiError(409, 'the object has been modified');
    const next = subresource
      ? { ...before, status: (object as Manifest)['status'] }
      : { ...this.admit(object as Manifest), status: before['status'] };
    return this.#store(next, before) as KubeObject as Type;
  }

  async patch<Type extends KubeObject>(kind: Kind<Type>, object: KubeObject, patch: object): Promise<Type> {
    this.#note('patch', kind, object.metadata.name);
    const before = this.#existing(kind, object);
    const next = patched(before, patch) as Manifest;
    if (next.metadata.uid !== before.metadata.uid || next.metadata.resourceVersion !== before.metadata.resourceVersion)
      throw new ApiError(409, 'the object has been modified');
    return this.#store(next, before) as KubeObject as Type;
  }

  async delete<Type extends KubeObject>(kind: Kind<Type>, object: KubeObject): Promise<Type | undefined> {
    const { namespace, name, uid } = object.metadata;
    this.#note('delete', kind, name);
    if (this.find(kind, namespace, name)?.metadata.uid !== uid) return undefined;
    this.remove(object);
    return this.find(kind, namespace, name);
  }

  #note(verb: string, kind: Kind, name: string, subresource?: string): void {
    this.onRequest(verb, kind, subresource);
    this.requests.push(`${verb} ${kind.kind}${subresource ? `/${subresource}` : ''} ${name}`);
  }

  #existing(kind: Kind, { metadata }: KubeObject): Manifest {
    const object = this.find(kind, metadata.namespace, metadata.name);
    if (object === undefined) throw new ApiError(404, `${metadata.name} not found`);
    return object as Manifest;
  }

  #store(next: Manifest, before: Manifest | undefined): Manifest {
    if (before !== undefined && isSame(next, before)) return before;
    const resourceVersion = String(++this.#version);
    const {
      uid = `uid-${resourceVersion}`,
      creationTimestamp = formatTimestamp(this.#clock.nowMs()),
      generation = 0,
    } = before?.metadata ?? {};
    const isNewSpec = before === undefined || !isSame(before['spec'], next['spec']);

    const object = copy({
      ...next,
      metadata: {
        ...next.metadata,
        uid,
        creationTimestamp,
        resourceVersion,
        generation: generation + Number(isNewSpec),
      },
    });

    this.#objects.set(keyOf(object.kind, object.metadata.namespace, object.metadata.name), object);
    this.#emit(before === undefined ? 'ADDED' : 'MODIFIED', object);
    if (object.metadata.deletionTimestamp && before?.metadata.finalizers?.length && !object.metadata.finalizers?.length)
      this.remove(object, true);
    return object;
  }

  #emit(type: WatchEvent['type'], object: KubeObject): void {
    this.#history.push({ type, object });
    for (const send of this.#watches) send({ type, object });
  }
}
