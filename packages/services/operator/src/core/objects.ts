/** The types and helpers that all Kubernetes objects share. */

export type StringMap = Readonly<Record<string, string>>;

export interface OwnerReference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
  readonly controller?: boolean;
}

export interface ObjectMeta {
  readonly name: string;
  readonly namespace?: string;
  readonly uid?: string;
  readonly resourceVersion?: string;
  readonly generation?: number;
  readonly creationTimestamp?: string;
  readonly deletionTimestamp?: string;
  readonly labels?: StringMap;
  readonly annotations?: StringMap;
  readonly finalizers?: readonly string[];
  readonly ownerReferences?: readonly OwnerReference[];
}

export interface KubeObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: ObjectMeta;
}

/** A Kubernetes object that has arbitrary further fields. The operator writes those fields but never reads them. */
export type Manifest = KubeObject & Readonly<Record<string, unknown>>;

/** A ConfigMap or a Secret. The values of a Secret are Base64-encoded. */
export interface DataObject extends KubeObject {
  readonly data?: StringMap;
}

export interface Condition {
  readonly type: string;
  readonly status: 'True' | 'False' | 'Unknown';
  readonly reason?: string;
  readonly message?: string;
  readonly lastTransitionTime?: string;
}

/** A custom resource. */
export interface Resource<Spec = unknown, Status = unknown> extends KubeObject {
  readonly spec?: Spec;
  readonly status?: Status & { readonly conditions?: readonly Condition[]; readonly observedGeneration?: number };
}

/** Identifies a Kubernetes kind in API requests, and carries the TypeScript type of its objects. */
export interface Kind<Type extends KubeObject = KubeObject> {
  readonly apiVersion: string;
  readonly kind: string;
  readonly plural: string;
  /** Never set at runtime. It only exists so that TypeScript can infer `Type`. */
  readonly type?: Type;
}

/** Defines a kind. By default, the plural is derived from the name: `ingresses`, `networkpolicies`. */
export function defineKind<Type extends KubeObject = Manifest>(
  apiVersion: string,
  kind: string,
  plural = `${kind.toLowerCase().replace(/s$/, 'se').replace(/cy$/, 'cie')}s`,
): Kind<Type> {
  return { apiVersion, kind, plural };
}

export const labelOf = (object: KubeObject | undefined, name: string): string | undefined =>
  object?.metadata.labels?.[name];

export const annotationOf = (object: KubeObject | undefined, name: string): string | undefined =>
  object?.metadata.annotations?.[name];

export const isAnnotated = (object: KubeObject | undefined, name: string): boolean =>
  annotationOf(object, name)?.toLowerCase() === 'true';

export const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Returns JSON with sorted keys and without undefined fields, so that equal values give equal strings. */
export function canonicalJson(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map((item) => canonicalJson(item ?? null)).join()}]`;
  if (!isRecord(value)) return JSON.stringify(value) ?? '';
  let text = '';
  for (const key of Object.keys(value).sort())
    if (value[key] !== undefined)
      text += `${text === '' ? '' : ','}${JSON.stringify(key)}:${canonicalJson(value[key])}`;
  return `{${text}}`;
}

export const isSame = (a: unknown, b: unknown): boolean => canonicalJson(a) === canonicalJson(b);

/**
 * Returns a 64-bit hash of the value as 16 hexadecimal digits. It only serves to detect changes, and is not
 * cryptographic.
 */
export function digestOf(value: unknown): string {
  const text = canonicalJson(value);
  let low = 0x811c9dc5;
  let high = 0x9e3779b9;
  for (let i = 0; i < text.length; i++) {
    low = Math.imul(low ^ text.charCodeAt(i), 0x01000193);
    high = Math.imul(high ^ (high >>> 15) ^ text.charCodeAt(i), 0x85ebca6b);
  }
  return [high, low].map((half) => (half >>> 0).toString(16).padStart(8, '0')).join('');
}

/** Formats a time as a Kubernetes timestamp, which has whole seconds. */
export const formatTimestamp = (timeMs: number): string => new Date(timeMs).toISOString().replace(/\.\d+/, '');
