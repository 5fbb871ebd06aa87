/**
 * Removes the operator's finalizers from a namespace that is being deleted, so that the deletion can complete.
 *
 * Kubernetes deletes a namespace in this order:
 *
 * 1. The pods.
 * 2. The custom resources, together with the operator's RoleBinding.
 *
 * So the finalizers must be removed while the pods stop. After that, the operator is gone or no longer has the
 * permission.
 */
import { NAMESPACE } from '../core/kinds.ts';
import type { Kind, KubeObject } from '../core/objects.ts';
import type { InformerContext } from './informer.ts';
import { hasStatus } from './kubernetes-api.ts';

export interface Served {
  readonly kind: Kind;
  readonly resource: KubeObject;
}

const OWN_FINALIZER = /^(skarab|strimzi)\.io\//;
const CONCURRENCY = 32;
const MAX_CONFLICTS = 3;

export class TerminatingNamespaces {
  /**
   * The UIDs of the resources whose finalizers have been removed. They are not reconciled again, because that would add
   * the finalizer back.
   */
  readonly released = new Set<string | undefined>();
  readonly #context: InformerContext;
  readonly #servedIn: (namespace: string) => Served[];

  constructor(context: InformerContext, servedIn: (namespace: string) => Served[]) {
    this.#context = context;
    this.#servedIn = servedIn;
  }

  /** Removes the finalizers in a namespace if it is being deleted. It also works during shutdown, and never rejects. */
  async check(namespace: string): Promise<void> {
    const { api, logger } = this.#context;
    const warn = ({ message }: Error): undefined =>
      void logger.warn({ namespace, error: message }, 'Cannot remove the finalizers in a terminating namespace');
    if ((await api.get(NAMESPACE, undefined, namespace).catch(warn))?.metadata.deletionTimestamp === undefined) return;
    const pending = this.#servedIn(namespace).filter(({ resource }) => !this.released.has(resource.metadata.uid));
    for (const { resource } of pending) this.released.add(resource.metadata.uid);
    const work = async (): Promise<void> => {
      for (let next = pending.pop(); next !== undefined; next = pending.pop()) await this.#release(next).catch(warn);
    };
    await Promise.all(Array.from({ length: CONCURRENCY }, work));
  }

  async #release({ kind, resource }: Served, conflicts = 0): Promise<void> {
    const { api } = this.#context;
    const { namespace, name, resourceVersion, finalizers = [] } = resource.metadata;
    const others = finalizers.filter((finalizer) => !OWN_FINALIZER.test(finalizer));
    if (others.length === finalizers.length) return;
    try {
      await api.patch(kind, resource, { metadata: { resourceVersion, finalizers: others } });
    } catch (error) {
      if (!hasStatus(error, 409) || conflicts >= MAX_CONFLICTS) throw error;
      const latest = await api.get(kind, namespace, name);
      if (latest !== undefined) await this.#release({ kind, resource: latest }, conflicts + 1);
    }
  }
}
