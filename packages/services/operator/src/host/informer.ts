/**
 * An informer: an in-memory cache of the objects of one kind. It is filled by a list request, and kept current by a
 * watch.
 */
import { backoffMs, type Clock, type Logger, messageOf, sleep } from '@skarab/base';
import type { Kind, KubeObject } from '../core/objects.ts';
import { hasStatus, type KubernetesApi, type Selection, WATCH_SECONDS, type WatchEvent } from './kubernetes-api.ts';

/**
 * Called when a cached object changes. `before` is undefined for a new object, and `after` is undefined for a deleted
 * object.
 */
export type OnChange = (before: KubeObject | undefined, after: KubeObject | undefined) => void;

export interface InformerContext {
  readonly api: KubernetesApi;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

const BACKOFF = { initialMs: 500, maxMs: 15_000 };
const SILENCE_MS = (WATCH_SECONDS + 5) * 1000;
/**
 * The backoff for a kind whose CRD is not installed. It starts short, because the Helm chart installs the CRDs at the
 * same time as the operator.
 */
const MISSING_KIND = { ...BACKOFF, maxMs: 60_000 };

const keyOf = ({ metadata }: KubeObject): string => `${metadata.namespace}/${metadata.name}`;
const versionOf = ({ metadata }: KubeObject): bigint => BigInt(metadata.resourceVersion ?? 0);

export class Informer {
  /** Resolves when the initial list has filled the cache, or the kind has turned out not to be installed. */
  readonly synced: Promise<void>;
  readonly kind: Kind;
  /** Whether the latest request has failed, so that the cache may be empty or stale. */
  isFailing = false;
  readonly #selection: Selection;
  readonly #context: InformerContext;
  readonly #onChange: OnChange;
  readonly #objects = new Map<string, KubeObject>();
  /** The `resourceVersion` up to which the cache is complete, and from which the next watch resumes. */
  #version: string | undefined;

  constructor(kind: Kind, selection: Selection, context: InformerContext, onChange: OnChange) {
    this.kind = kind;
    this.#selection = selection;
    this.#context = context;
    this.#onChange = onChange;
    this.synced = new Promise((resolve) => void this.#run(resolve));
  }

  get(namespace: string, name: string): KubeObject | undefined {
    return this.#objects.get(`${namespace}/${name}`);
  }

  values(): IteratorObject<KubeObject> {
    return this.#objects.values();
  }

  /**
   * Caches the result of the operator's own write, so that the next decision sees it even if the watch event is late.
   */
  written(object: KubeObject): void {
    if (versionOf(object) > BigInt(this.#version ?? 0)) this.#put(object);
  }

  /** Removes a deleted object from the cache, unless the cache has a newer object with the same name. */
  deleted(object: KubeObject): void {
    const before = this.#objects.get(keyOf(object));
    if (before === undefined || before.metadata.uid !== object.metadata.uid) return;
    this.#objects.delete(keyOf(object));
    this.#onChange(before, undefined);
  }

  #put(object: KubeObject): void {
    const before = this.#objects.get(keyOf(object));
    if (before !== undefined && versionOf(before) >= versionOf(object)) return;
    this.#objects.set(keyOf(object), object);
    this.#onChange(before, object);
  }

  async #run(onSynced: () => void): Promise<void> {
    const { api, clock, logger, signal } = this.#context;
    for (let failures = 0; !signal.aborted; ) {
      const startMs = clock.monotonicMs();
      let backoff = BACKOFF;
      try {
        if (this.#version === undefined && (await api.serves(this.kind))) await this.#list();
        onSynced();
        if (this.#version === undefined) backoff = MISSING_KIND;
        else await this.#watch(this.#version);
        this.isFailing = false;
      } catch (error) {
        if (hasStatus(error, 410) || hasStatus(error, 404) || hasStatus(error, 504)) this.#version = undefined;
        else if (!signal.aborted) {
          this.isFailing = true;
          logger.warn({ ...this.#selection, error: messageOf(error) }, `Cannot watch ${this.kind.plural}`);
        }
      }
      // A watch that ends early counts as a failure, even without an error. Otherwise, the loop would spin instead of
      // backing off.
      failures = clock.monotonicMs() - startMs < BACKOFF.maxMs ? failures + 1 : 0;
      if (failures > 0) await sleep(clock, backoffMs(backoff, failures), signal).catch(() => {});
    }
  }

  async #list(): Promise<void> {
    const { items, resourceVersion } = await this.#context.api.list(this.kind, this.#selection);
    const listed = new Set(items.map(keyOf));
    for (const [key, object] of this.#objects)
      if (!listed.has(key) && versionOf(object) <= BigInt(resourceVersion)) this.deleted(object);
    for (const item of items) this.#put(item);
    this.#version = resourceVersion;
  }

  async #watch(version: string): Promise<void> {
    const { api, clock, signal } = this.#context;
    const ended = new AbortController();
    const end = (): void => ended.abort();
    let timer = clock.after(SILENCE_MS, end);

    const onEvent = ({ type, object }: WatchEvent): void => {
      timer.cancel();
      timer = clock.after(SILENCE_MS, end);
      this.#version = object.metadata.resourceVersion;
      if (type === 'DELETED') this.deleted(object);
      else if (type !== 'BOOKMARK') this.#put(object);
    };

    signal.addEventListener('abort', end);
    try {
      await api.watch(this.kind, this.#selection, version, onEvent, ended.signal);
    } finally {
      timer.cancel();
      signal.removeEventListener('abort', end);
    }
  }
}
