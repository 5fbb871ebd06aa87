/**
 * Watches the kinds that the controllers need, and queues a resource for reconciliation whenever a change concerns it.
 */
import { backoffMs, messageOf, type Random, sleep } from '@skarab/base';
import { KAFKA } from '../core/cluster/resources.ts';
import type { Notice } from '../core/conditions.ts';
import { FieldValidator } from '../core/field-support.ts';
import type { Installation } from '../core/installation.ts';
import { EVENT, legacyKind, POD, POD_SET } from '../core/kinds.ts';
import {
  annotationOf,
  formatTimestamp,
  isSame,
  type Kind,
  type KubeObject,
  labelOf,
  type Resource,
} from '../core/objects.ts';
import { APPLIED_TO, CLUSTER_LABEL, ownerOf, SERVED_LABEL } from '../core/ownership.ts';
import type { CachedClient } from './cached-client.ts';
import type { ClusterConnections } from './cluster-connection.ts';
import type { Controller, ReconcileContext } from './controller.ts';
import type { InformerContext, OnChange } from './informer.ts';
import type { Pki } from './pki.ts';
import { type ReconciliationSummary, runReconciliation } from './reconciliation.ts';
import { TerminatingNamespaces } from './terminating-namespaces.ts';
import { WorkQueue } from './work-queue.ts';

export interface ManagerContext extends InformerContext {
  readonly objects: CachedClient;
  readonly connections: ClusterConnections;
  readonly installation: Installation;
  readonly pki: Pki;
  readonly request: ReconcileContext['request'];
  readonly random: Random;
  onReconciled(resource: KubeObject, hasFailed: boolean): void;
}

const BACKOFF = { initialMs: 250, maxMs: 30_000 };
const STRIMZI_CHECK_MS = 10_000;

/**
 * Returns the part of the metadata whose change triggers a reconciliation. It includes `generation`, so a change of the
 * spec triggers one. A change of the status or the finalizers does not.
 */
const triggeringMetadata = (object: KubeObject | undefined) =>
  object && {
    ...object.metadata,
    resourceVersion: undefined,
    finalizers: undefined,
    annotations: { ...object.metadata.annotations, [APPLIED_TO]: undefined },
  };
const stateOf = (resource: Resource | undefined) => resource?.status?.conditions?.map(({ type }) => type);

export class ControllerManager {
  readonly #context: ManagerContext;
  readonly #queues: ReadonlyMap<Controller, WorkQueue>;
  readonly #terminating: TerminatingNamespaces;
  #hasStrimzi = true;
  #hasLegacyApi = false;

  constructor(controllers: readonly Controller[], context: ManagerContext) {
    this.#context = context;
    this.#queues = new Map(controllers.map((controller) => [controller, this.#createQueue(controller)]));
    this.#terminating = new TerminatingNamespaces(context, (namespace) =>
      controllers.flatMap((controller) =>
        context.objects
          .list(controller.kind, namespace)
          .filter((resource) => this.#isServed(resource, controller))
          .map((resource) => ({ kind: controller.kind, resource })),
      ),
    );
  }

  /**
   * Starts the watches. A namespace is reconciled once all its caches are filled, so one that cannot be listed stops no
   * other. Resolves when the first namespace has begun.
   */
  async start(): Promise<void> {
    const { objects, signal } = this.#context;
    const kinds = new Map<string, { kind: Kind; label?: string }>();
    const controllers = [...this.#queues.keys()];
    for (const kind of controllers.flatMap(({ owns = [] }) => owns))
      kinds.set(kind.kind, { kind, label: CLUSTER_LABEL });
    for (const { kind } of controllers.flatMap((one) => [one, ...(one.watches ?? [])]))
      if (!kinds.has(kind.kind)) kinds.set(kind.kind, { kind });

    const synced = new Set<string | undefined>();
    const onChange: OnChange = (before, after) => {
      if (synced.has(undefined) || synced.has((after ?? before)!.metadata.namespace)) this.#changed(before, after);
    };
    for (const { kind, label } of kinds.values()) objects.watch(kind, label, onChange);
    await new Promise<void>((resolve) => void this.#lookForStrimzi(resolve));

    const begin = async (namespace: string | undefined): Promise<void> => {
      const informers = objects.informersOf(namespace);
      await Promise.all(informers.map((informer) => informer.synced));
      synced.add(namespace);
      for (const informer of informers) for (const object of informer.values()) this.#changed(undefined, object);
    };
    await Promise.race(objects.namespaces.map(begin));
    if (!signal.aborted) for (const queue of this.#queues.values()) queue.open();
  }

  /** Returns the resources that this operator manages, in all its namespaces. */
  served(): Resource[] {
    return [...this.#queues.keys()].flatMap((controller) =>
      this.#context.objects.all(controller.kind).filter((resource) => this.#isServed(resource, controller)),
    );
  }

  /** Waits for the running reconciliations to end. Abort the context's signal first. */
  async close(): Promise<void> {
    await Promise.all(this.#queues.values().map((queue) => queue.close()));
  }

  /**
   * If the operator's own namespace is being deleted, removes the finalizers in it. That deletion may be the reason why
   * this pod is stopping. Call this after `close`, and only on the leader.
   */
  leave(): Promise<void> {
    return this.#terminating.check(this.#context.installation.namespace);
  }

  #changed(before: KubeObject | undefined, after: KubeObject | undefined): void {
    const { objects } = this.#context;
    const object = (after ?? before)!;
    const { namespace, name } = object.metadata;
    const owner = ownerOf(object) ?? (before && ownerOf(before));
    const hasNewIntent = !isSame(triggeringMetadata(before), triggeringMetadata(after));

    for (const [controller, queue] of this.#queues) {
      const add = (target: string): void => queue.add(`${namespace}/${target}`);
      if (object.kind === controller.kind.kind && hasNewIntent) add(name);
      if (owner?.kind === controller.kind.kind) add(owner.name);
      if (object.kind === controller.parent?.kind && (hasNewIntent || !isSame(stateOf(before), stateOf(after)))) {
        for (const child of objects.list(controller.kind, namespace))
          if (labelOf(child, CLUSTER_LABEL) === name) add(child.metadata.name);
      }
      for (const { kind, names } of controller.watches ?? []) {
        if (kind.kind !== object.kind) continue;
        for (const one of [before, after]) if (one !== undefined) names(one, objects).forEach(add);
      }
    }

    if (object.kind === POD.kind && after?.metadata.deletionTimestamp && !before?.metadata.deletionTimestamp)
      void this.#terminating.check(namespace!);
    if (after === undefined) this.#terminating.released.delete(object.metadata.uid);
    if (after === undefined && object.kind === 'Kafka') this.#context.connections.forget(namespace!, name);
  }

  async #lookForStrimzi(onKnown: () => void): Promise<void> {
    const { api, clock, logger, signal } = this.#context;
    for (
      let known: boolean | undefined;
      !signal.aborted;
      await sleep(clock, STRIMZI_CHECK_MS, signal).catch(() => {})
    ) {
      const served = await Promise.all([api.serves(POD_SET), api.serves(legacyKind(KAFKA)!)]).catch(() => undefined);
      const found = served?.[0];
      this.#hasLegacyApi = served?.[1] ?? this.#hasLegacyApi;
      if (found === undefined || found === known) continue;
      if (found)
        logger.info({}, `Strimzi is installed, so only resources with the label ${SERVED_LABEL}=true are served`);
      known = found;
      this.#hasStrimzi = found;
      onKnown();
    }
  }

  #isServed(resource: KubeObject, controller: Controller | undefined): boolean {
    const label = labelOf(resource, SERVED_LABEL);
    if (label !== undefined) return label === 'true';
    const kind = controller?.parent;
    const parent =
      kind && this.#context.objects.get(kind, resource.metadata.namespace!, labelOf(resource, CLUSTER_LABEL) ?? '');
    if (parent === undefined) return !this.#hasStrimzi || annotationOf(resource, APPLIED_TO) !== undefined;
    return this.#isServed(
      parent,
      this.#queues.keys().find((one) => one.kind.kind === parent.kind),
    );
  }

  #createQueue(controller: Controller): WorkQueue {
    const fieldSupport = new FieldValidator(controller.fieldSupport);
    const failures = new Map<string, number>();

    return new WorkQueue(this.#context.clock, controller.concurrency ?? 8, async (key) => {
      const [namespace, name] = key.split('/') as [string, string];
      const resource = this.#context.objects.get(controller.kind, namespace, name);
      const count = (failures.get(key) ?? 0) + 1;
      failures.delete(key);
      if (this.#terminating.released.has(resource?.metadata.uid) && !resource?.metadata.deletionTimestamp)
        return undefined;

      const context = this.#createContext(namespace);
      let summary: ReconciliationSummary;
      if (resource !== undefined && this.#isServed(resource, controller)) {
        const event = (notice: Notice, type = 'Normal') => this.#record(resource, notice, type);
        const legacy = this.#hasLegacyApi ? legacyKind(controller.kind) : undefined;
        summary = await runReconciliation(controller, fieldSupport, resource, { ...context, event }, legacy);
        this.#context.onReconciled(resource, summary.hasFailed);
      } else summary = await this.#leaveAlone(controller, name, resource, context);

      if (!summary.hasFailed) return summary.requeueAfterMs;
      failures.set(key, count);
      return backoffMs(BACKOFF, count);
    });
  }

  /** Cleans up after a resource that is gone, or that Strimzi manages. It never rejects. */
  async #leaveAlone(
    controller: Controller,
    name: string,
    resource: KubeObject | undefined,
    context: Omit<ReconcileContext, 'event'>,
  ): Promise<ReconciliationSummary> {
    try {
      await controller.sweep?.(name, context);
      // Strimzi would never remove this operator's finalizers.
      if (resource !== undefined && annotationOf(resource, APPLIED_TO) !== undefined) {
        const { resourceVersion, finalizers = [] } = resource.metadata;
        const others = finalizers.filter((one) => !one.startsWith('skarab.io/'));
        const metadata = { resourceVersion, finalizers: others, annotations: { [APPLIED_TO]: null } };
        await context.objects.patch(controller.kind, resource, { metadata });
      }
      // Check the resource again later, because this operator takes it over if Strimzi is uninstalled.
      return { requeueAfterMs: resource && BACKOFF.maxMs, hasFailed: false };
    } catch (error) {
      context.logger.warn({ kind: controller.kind.kind, name, error: messageOf(error) }, 'Cleanup failed');
      return { requeueAfterMs: undefined, hasFailed: true };
    }
  }

  #createContext(namespace: string): Omit<ReconcileContext, 'event'> {
    const { objects, installation, pki, clock, random, logger, signal, connections, request } = this.#context;
    const cluster = (name: string) => connections.to(namespace, name);
    const nodes = (name: string) => connections.nodes(namespace, name);
    return { namespace, objects, installation, pki, clock, random, logger, signal, cluster, nodes, request };
  }

  async #record({ apiVersion, kind, metadata }: KubeObject, { reason, message }: Notice, type: string): Promise<void> {
    const { objects, clock, random, logger } = this.#context;
    const { namespace = '', name, uid } = metadata;
    logger.info({ kind, namespace, name, reason }, message);
    const time = formatTimestamp(clock.nowMs());

    const event = {
      apiVersion: 'v1',
      kind: 'Event',
      metadata: { namespace, name: `${name.slice(0, 200)}.${Buffer.from(random.bytes(8)).toString('hex')}` },
      involvedObject: { apiVersion, kind, namespace, name, uid },
      source: { component: 'skarab-operator' },
      firstTimestamp: time,
      lastTimestamp: time,
      count: 1,
      type,
      reason,
      message: message.slice(0, 1000),
    };

    await objects
      .create(EVENT, event)
      .catch((error: Error) => logger.debug({ error: error.message }, 'Cannot record an event'));
  }
}
