/**
 * Tracks which Kubernetes objects belong to a custom resource, and updates them without removing the labels,
 * annotations and finalizers that others have added.
 */
import { InvalidResourceError } from './conditions.ts';
import {
  annotationOf,
  type DataObject,
  digestOf,
  isRecord,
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
/**
 * The annotation of a topic, user or connector that names the parent in which the operator has something to clean up.
 * It is set and removed with the finalizer, and so tells the operator's KafkaTopics from Strimzi's, which have the same
 * finalizer.
 */
export const APPLIED_TO = 'skarab.io/applied-to';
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
 * An annotation with the digest of what the API server has made of the operator's last write, with its defaults and the
 * changes of admission webhooks. Only objects that differ from the desired state have it.
 */
const ADMITTED = 'skarab.io/admitted';
/** The annotation by which `kubectl rollout restart` restarts pods. Removing it would restart them again. */
const RESTARTED_AT = 'kubectl.kubernetes.io/restartedAt';

/**
 * The annotations that stop Argo CD, Flux and Helm from deleting an object. Argo CD prunes every object that has the
 * label `app.kubernetes.io/instance` of an application and no owner.
 */
const NOT_PRUNED = {
  'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false',
  'argocd.argoproj.io/compare-options': 'IgnoreExtraneous',
  'kustomize.toolkit.fluxcd.io/prune': 'disabled',
  'helm.sh/resource-policy': 'keep',
};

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
export const isFromStrimzi = (object: KubeObject, owner: KubeObject): boolean =>
  isLabelledBy('strimzi-', object, owner);

function isLabelledBy(manager: string, object: KubeObject, owner: KubeObject): boolean {
  return (
    labelOf(object, MANAGER_LABEL)?.startsWith(manager) === true &&
    labelOf(object, 'strimzi.io/kind') === owner.kind &&
    labelOf(object, INSTANCE_LABEL) === labelValue(owner.metadata.name)
  );
}

/**
 * Whether the operator may manage an object for this resource. Backups often lack the annotations, so an object without
 * an owner annotation is recognized by its owner reference or its labels. A PVC needs neither, because Strimzi's
 * recovery procedure recreates PVCs with only their names.
 */
export function belongsTo(object: KubeObject, owner: KubeObject): boolean {
  if (ownerOf(object) !== undefined) return isOwnedBy(object, owner);
  const { name, ownerReferences = [] } = object.metadata;
  if (isFromStrimzi(object, owner) || isLabelledBy('skarab-operator', object, owner)) return true;
  if (ownerReferences.some(({ uid }) => uid === owner.metadata.uid)) return true;

  const cluster = labelOf(object, CLUSTER_LABEL);
  if (object.kind === 'PersistentVolumeClaim' && cluster === undefined) return ownerReferences.length === 0;
  if (object.kind !== 'PersistentVolumeClaim' && labelOf(object, 'strimzi.io/kind') !== owner.kind) return false;
  return (owner.kind === 'KafkaUser' ? name : cluster) === owner.metadata.name;
}

/** Returns the objects that belong to `owner`, keyed by `KIND/NAME`. */
export function belongingTo(owner: KubeObject, objects: readonly KubeObject[]): Map<string, KubeObject> {
  const own = objects.filter((object) => belongsTo(object, owner));
  return new Map(own.map((object) => [`${object.kind}/${object.metadata.name}`, object]));
}

/** @throws InvalidResourceError if the object does not belong to `owner`. */
export function checkOwner(object: KubeObject, owner: KubeObject): void {
  if (belongsTo(object, owner)) return;
  const holder = ownerOf(object) ?? object.metadata.ownerReferences?.[0];
  const whose = holder
    ? `It belongs to the ${holder.kind} ${holder.name}.`
    : 'If it is from a backup, restore its labels too.';
  // Renaming a resource that is in use deletes it, and creates an empty one.
  const message = `The ${object.kind} ${object.metadata.name} exists and does not belong to this ${owner.kind}. ${whose} To keep both, rename the one that is not in use yet.`;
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
  const isKept = object.kind === 'PersistentVolumeClaim' || object.metadata.ownerReferences?.length === 0;
  const given = { ...(isKept && NOT_PRUNED), ...object.metadata.annotations, [OWNER]: `${owner.kind}/${name}` };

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

/** Returns the parts of an object that the operator manages, given the desired state. */
function managedParts(object: KubeObject, wanted: KubeObject): object {
  const { labels = {}, annotations = {}, finalizers = [] } = wanted.metadata;
  const spec = (object as Manifest)['spec'];
  return {
    labels: Object.keys(labels)
      .sort()
      .map((key) => labelOf(object, key)),
    annotations: Object.keys(annotations)
      .sort()
      .map((key) => annotationOf(object, key)),
    finalizers: finalizers.map((name) => object.metadata.finalizers?.includes(name)),
    owners: object.metadata.ownerReferences?.map(({ uid }) => uid) ?? [],
    // Kubernetes itself completes the specs of pods and PVCs later, and most of their fields are immutable.
    spec: wanted.kind === 'Pod' || wanted.kind === 'PersistentVolumeClaim' ? undefined : spec,
  };
}

/**
 * Whether an object needs no update: it is the desired state, or what the API server has made of that state. So edits
 * by others are reverted, while defaults and admission webhooks cause no endless updates.
 */
export function isUpToDate(existing: KubeObject, wanted: KubeObject): boolean {
  return (
    annotationOf(existing, REVISION) === annotationOf(wanted, REVISION) &&
    isSame((existing as DataObject).data ?? {}, (wanted as DataObject).data ?? {}) &&
    missingAdmission(existing, wanted) === undefined
  );
}

/**
 * Returns the annotation that accepts `written` as the result of writing `wanted`, or undefined if the object needs
 * none or already has it.
 */
export function missingAdmission(written: KubeObject, wanted: KubeObject): StringMap | undefined {
  const parts = managedParts(written, wanted);
  if (isSame(parts, managedParts(wanted, wanted))) return undefined;
  const digest = digestOf(parts);
  return annotationOf(written, ADMITTED) === digest ? undefined : { [ADMITTED]: digest };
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
  // Some load balancer controllers, such as kube-vip's, write the address into the spec. Reverting that would never
  // end.
  const isRepair = annotationOf(existing, REVISION) === annotationOf(wanted, REVISION);
  const assigned = isRepair &&
    after?.['type'] === 'LoadBalancer' && { loadBalancerIP: after['loadBalancerIP'] ?? before?.['loadBalancerIP'] };
  return {
    ...existing,
    ...wanted,
    metadata,
    spec: assigned ? { ...after, ...assigned } : mergedSpec(wanted.kind, before!, after!),
  };
}

function mergedSpec(kind: string, before: Record<string, unknown>, after: Record<string, unknown>): unknown {
  if (kind === 'Pod') return before;
  if (kind === 'Route') return { ...after, host: after['host'] ?? before['host'] };
  if (kind === 'StatefulSet') return { ...after, template: withRestartTime(before['template'], after['template']) };
  if (kind !== 'PersistentVolumeClaim') return after;
  const volumeAttributesClassName = after['volumeAttributesClassName'] ?? before['volumeAttributesClassName'];
  return { ...before, resources: after['resources'], volumeAttributesClassName };
}

function withRestartTime(before: unknown, after: unknown): unknown {
  const time = isRecord(before) ? annotationOf(before as Manifest, RESTARTED_AT) : undefined;
  const { metadata } = after as Manifest;
  if (time === undefined) return after;
  return {
    ...(after as Manifest),
    metadata: { ...metadata, annotations: { ...metadata.annotations, [RESTARTED_AT]: time } },
  };
}
