import type { Kind, Manifest, ObjectMeta } from '../../objects.ts';

/** The desired state of one Kubernetes object. */
export interface Rendered {
  readonly kind: Kind;
  readonly object: Manifest;
}

export const rendered = (kind: Kind, metadata: ObjectMeta, fields: object): Rendered => ({
  kind,
  object: { apiVersion: kind.apiVersion, kind: kind.kind, metadata, ...fields },
});
