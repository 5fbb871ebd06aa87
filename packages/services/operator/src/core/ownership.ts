/**
 * Tracks which Kubernetes objects belong to a custom resource, and updates them without removing the labels,
 * annotations and finalizers that others have added.
 */
import { InvalidResourceError } from './conditions.ts';
import {
  annotationOf,
  type DataObject,
  digestOf,
  isSame,
  type KubeObject,
  labelOf,
  type Manifest,
  type OwnerReference,
  type StringMap,
} from './objects.ts';

/**
 * The label that names the cluster to which a pool, topic or user belongs. Every object that the operator creates has
 * it too, and the operator's watches select on it.
 */
export const CLUSTER_LABEL = 'strimzi.io/cluster';
/**
 * If Strimzi is installed in the same Kubernetes cluster, the operator reconciles only resources on which this label is
 * `true`.
 */
export const SERVED_LABEL = 'skarab.io/operator';
const MANAGER_LABEL = 'app.kubernetes.io/managed-by';
const INSTANCE_LABEL = 'app.kubernetes.io/instance';
/**
 * An annotation with the owner's `KIND/NAME`. Unlike an owner reference, it does not cause garbage collection, and
 * still matches if the owner is recreated.
 */
const OWNER = 'skarab.io/owner';
const REVISION = 'skarab.io/revision';
/**
 * An annotation that lists the keys of the labels and annotations that the operator has set. The operator later removes
 * only the listed keys.
 */
const KEYS = 'skarab.io/keys';

/**
 * Labels with these prefixes are not copied from a resource to its objects. A GitOps tool would delete an object that
 * carries the tool's labels but is not in its repository.
 */
const UNINHERITED =
  /^(.+\.)?(kubernetes\.io|k8s\.io|argoproj\.io|fluxcd\.io|helm\.sh|k14s\.io|strimzi\.io|skarab\.io)\//;

/** Shortens a string to a valid label value: at most 63 characters, ending in a letter or a digit. */
const labelValue = (text: string): string => text.slice(0, 63).replace(/[^a-zA-Z0-9]+$/, '');

export function referenceTo({ apiVersion, kind, metadata }: KubeObject): OwnerReference {
  return { apiVersion, kind, name: metadata.name, uid: metadata.uid ?? '', controller: true };
}

/** Returns the kind and name of the resource for which the operator has written an object. */
export function ownerOf(object: KubeObject): { kind: string; name: string } | undefined {
  const [kind, name] = annotationOf(object, OWNER)?.split('/') ?? [];
  return kind === undefined || name === undefined ? undefined : { kind, name };
}

/** Whether the operator has written the object for this resource, or for an earlier one of the same name. */
export const isOwnedBy = (object: KubeObject, owner: KubeObject): boolean =>
  annotationOf(object, OWNER) === `${owner.kind}/${owner.metadata.name}`;

/** Whether Strimzi has written the object for this resource. */
export function isFromStrimzi(object: KubeObject, owner: KubeObject): boolean {
  return (
    labelOf(object, MANAGER_LABEL)?.startsWith('strimzi-') === true &&
    labelOf(object, 'strimzi.io/kind') === owner.kind &&
    labelOf(object, INSTANCE_LABEL) === labelValue(owner.metadata.name)
  );
}

/** Returns the objects that the operator or Strimzi has written for `owner`, keyed by `KIND/NAME`. */
export function belongingTo(owner: KubeObject, objects: readonly KubeObject[]): Map<string, KubeObject> {
  const own = objects.filter((object) => isOwnedBy(object, owner) || isFromStrimzi(object, owner));
  return new Map(own.map((object) => [`${object.kind}/${object.metadata.name}`, object]));
}

/** @throws InvalidResourceError if neither this operator nor Strimzi has created the object for `owner`. */
export function checkOwner(object: KubeObject, owner: KubeObject): void {
  if (isOwnedBy(object, owner) || isFromStrimzi(object, owner)) return;
  const message = `The ${object.kind} ${object.metadata.name} exists and does not belong to this ${owner.kind}. Delete it, or choose another name.`;
  throw new InvalidResourceError(message, 'ObjectNotOwned');
}

/**
 * Adds the namespace, labels, annotations and owner reference that every owned object has. An object that sets
 * `ownerReferences: []` is not garbage-collected with its owner.
 */
export function withOwnership<Type extends KubeObject>(object: Type, owner: KubeObject): Type {
  const { name, namespace, labels: ownerLabels = {} } = owner.metadata;
  const labels = {
    ...Object.fromEntries(Object.entries(ownerLabels).filter(([key]) => !UNINHERITED.test(key))),
    [CLUSTER_LABEL]: (owner.kind === 'Kafka' ? undefined : ownerLabels[CLUSTER_LABEL]) ?? labelValue(name),
    'app.kubernetes.io/part-of': labelValue(`strimzi-${name}`),
    ...object.metadata.labels,
    'strimzi.io/kind': owner.kind,
    [INSTANCE_LABEL]: labelValue(name),
    [MANAGER_LABEL]: 'skarab-operator',
  };
  const given = { ...object.metadata.annotations, [OWNER]: `${owner.kind}/${name}` };

  const annotations = {
    ...given,
    [KEYS]: Object.keys({ ...labels, ...given })
      .sort()
      .join(),
  };
  const metadata = { ownerReferences: [referenceTo(owner)], ...object.metadata, namespace, labels, annotations };

  // Leave `data` out of the digest, because a digest of a Secret's values would help an attacker to guess them.
  const revision = digestOf({ ...object, metadata, data: undefined });
  return { ...object, metadata: { ...metadata, annotations: { ...annotations, [REVISION]: revision } } };
}

/**
 * Whether an object needs no update. It compares the digest of the previous desired state with that of the current
 * desired state. The actual fields are not compared, because an admission webhook may have changed them, which would
 * cause endless updates.
 */
export function isUpToDate(existing: KubeObject, wanted: KubeObject): boolean {
  return (
    annotationOf(existing, REVISION) === annotationOf(wanted, REVISION) &&
    labelOf(existing, CLUSTER_LABEL) === labelOf(wanted, CLUSTER_LABEL) &&
    isSame((existing as DataObject).data ?? {}, (wanted as DataObject).data ?? {})
  );
}

/**
 * Returns the update for an existing object: the desired state, plus the labels, annotations and finalizers that others
 * have added.
 */
export function mergeUpdate(existing: KubeObject, wanted: KubeObject): Manifest {
  const ours = new Set(annotationOf(existing, KEYS)?.split(','));
  const others = (texts: StringMap = {}): StringMap =>
    Object.fromEntries(Object.entries(texts).filter(([key]) => !ours.has(key)));
  const metadata = {
    ...existing.metadata,
    ...wanted.metadata,
    labels: { ...others(existing.metadata.labels), ...wanted.metadata.labels },
    annotations: { ...others(existing.metadata.annotations), ...wanted.metadata.annotations },
    finalizers: [...new Set([existing, wanted].flatMap((object) => object.metadata.finalizers ?? []))],
  };
  const [before, after] = [existing, wanted].map((object) => (object as Manifest)['spec'] as Record<string, unknown>);
  return { ...existing, ...wanted, metadata, spec: mergedSpec(wanted.kind, before!, after!) };
}

function mergedSpec(kind: string, before: Record<string, unknown>, after: Record<string, unknown>): unknown {
  if (kind === 'Pod') return before;
  if (kind === 'Route') return { ...after, host: after['host'] ?? before['host'] };
  if (kind !== 'PersistentVolumeClaim') return after;
  const volumeAttributesClassName = after['volumeAttributesClassName'] ?? before['volumeAttributesClassName'];
  return { ...before, resources: after['resources'], volumeAttributesClassName };
}
