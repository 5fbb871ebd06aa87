/**
 * Helpers for child resources such as KafkaTopic. A child resource names its parent in the label `strimzi.io/cluster`.
 */
import { KAFKA, type KafkaResource } from '../core/cluster/resources.ts';
import { InvalidResourceError } from '../core/conditions.ts';
import { annotationOf, type Kind, type KubeObject, labelOf } from '../core/objects.ts';
import { APPLIED_TO, CLUSTER_LABEL } from '../core/ownership.ts';
import type { ClusterConnection } from '../host/cluster-connection.ts';
import type { ReconcileContext } from '../host/controller.ts';

/** Returns the parent resource, or undefined if it does not exist or is being deleted. */
export function parentOf<Type extends KubeObject>(
  kind: Kind<Type>,
  resource: KubeObject,
  { objects, namespace }: ReconcileContext,
): Type | undefined {
  const parent = objects.get(kind, namespace, labelOf(resource, CLUSTER_LABEL) ?? '');
  return parent?.metadata.deletionTimestamp === undefined ? parent : undefined;
}

/**
 * Returns the parent resource.
 *
 * @throws InvalidResourceError if it does not exist or is being deleted.
 */
export function requireParent<Type extends KubeObject>(
  kind: Kind<Type>,
  resource: KubeObject,
  context: ReconcileContext,
): Type {
  const parent = parentOf(kind, resource, context);
  if (parent !== undefined) return parent;
  const name = labelOf(resource, CLUSTER_LABEL);
  const problem = name === undefined ? 'The label is missing' : `There is none named ${name}`;
  throw new InvalidResourceError(
    `The label ${CLUSTER_LABEL} must name a ${kind.kind} of this namespace. ${problem}.`,
    'NoSuchResourceException',
  );
}

/**
 * Returns the parent Kafka resource and a connection to its cluster.
 *
 * @throws InvalidResourceError if there is no such Kafka, or it has not started yet.
 */
export async function requireCluster(
  resource: KubeObject,
  context: ReconcileContext,
): Promise<{ kafka: KafkaResource; connection: ClusterConnection }> {
  const kafka = requireParent(KAFKA, resource, context);
  const connection = await context.cluster(kafka.metadata.name);
  if (connection === undefined)
    throw new InvalidResourceError(`Waiting for the Kafka ${kafka.metadata.name} to start.`, 'Waiting');
  return { kafka, connection };
}

/**
 * Adds and removes one finalizer. The finalizer lets the operator clean up after a resource that was deleted while the
 * operator was not running.
 */
export class Finalizer {
  readonly #kind: Kind;
  readonly #name: string;

  constructor(kind: Kind, name: string) {
    this.#kind = kind;
    this.#name = name;
  }

  isOn(resource: KubeObject): boolean {
    return resource.metadata.finalizers?.includes(this.#name) === true;
  }

  /**
   * Adds or removes the finalizer.
   *
   * @throws ApiError 409 if the resource has changed since it was read.
   */
  async set(resource: KubeObject, isWanted: boolean, { objects }: ReconcileContext): Promise<void> {
    const parent = isWanted ? labelOf(resource, CLUSTER_LABEL) : undefined;
    if (this.isOn(resource) === isWanted && annotationOf(resource, APPLIED_TO) === parent) return;
    const { finalizers = [], resourceVersion } = resource.metadata;
    const next = isWanted
      ? [...new Set([...finalizers, this.#name])]
      : finalizers.filter((name) => name !== this.#name);
    const annotations = { [APPLIED_TO]: parent ?? null };
    await objects.patch(this.#kind, resource, { metadata: { resourceVersion, finalizers: next, annotations } });
  }

  /**
   * Removes the finalizer if the parent resource is gone. There is nothing left to clean up then, and the finalizer
   * would only block the deletion of the namespace.
   */
  async dropIfOrphan(parent: Kind, resource: KubeObject, context: ReconcileContext): Promise<void> {
    if (parentOf(parent, resource, context) === undefined) await this.set(resource, false, context);
  }
}

/**
 * Removes command annotations that the operator has acted on, unless a user has changed their values in the meantime.
 */
export async function removeAnnotations(
  kind: Kind,
  object: KubeObject,
  names: readonly string[],
  { objects, namespace }: ReconcileContext,
): Promise<void> {
  const { name, annotations: seen = {} } = object.metadata;
  const latest = objects.get(kind, namespace, name)?.metadata.annotations ?? {};
  const done = names.filter((one) => seen[one] !== undefined && latest[one] === seen[one]);
  if (done.length > 0)
    await objects.patch(kind, object, {
      metadata: { annotations: Object.fromEntries(done.map((one) => [one, null])) },
    });
}

/** Returns a `catch` handler that swallows errors with these codes, and rethrows all others. */
export const ignoring =
  (...codes: readonly string[]) =>
  (error: unknown): undefined => {
    if (!codes.includes((error as { code?: string }).code ?? '')) throw error;
  };
