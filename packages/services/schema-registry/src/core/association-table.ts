/** Stores associations. An association gives serializers the subject to use for the keys or values of a topic. */

/**
 * A weak association may share its subject with other associations. A strong association owns its subject, so the
 * subject can be deleted together with the association.
 */
export const LIFECYCLES = ['WEAK', 'STRONG'] as const;
export type Lifecycle = (typeof LIFECYCLES)[number];

/** The fields in the key of an association's record in `_schemas`. */
export interface AssociationKey {
  readonly resourceName: string;
  /** The scope of the resource's name, such as the ID of a Kafka cluster. */
  readonly resourceNamespace: string;
  readonly resourceType: string;
  /** `key` or `value`. */
  readonly associationType: string;
  readonly subject: string;
}

export interface Association extends AssociationKey {
  readonly guid: string;
  readonly resourceId: string;
  readonly lifecycle: Lifecycle;
  /** A frozen association stays strong, and can only be deleted together with its subject. */
  readonly frozen: boolean;
}

export interface StoredAssociation extends Association {
  /**
   * The timestamp of the association's first record in the topic, in ms since the epoch. `updateTs` is the timestamp of
   * its latest record.
   */
  readonly createTs: number;
  readonly updateTs: number;
}

const KEY_FIELDS = ['resourceName', 'resourceNamespace', 'resourceType', 'associationType', 'subject'] as const;
const INDEXED_FIELDS = ['subject', 'resourceId', 'resourceName'] as const;
type IndexedField = (typeof INDEXED_FIELDS)[number];

/** Returns only the fields of the key, in the order in which they are serialized. */
export function keyOf(of: AssociationKey): AssociationKey {
  const { resourceName, resourceNamespace, resourceType, associationType, subject } = of;
  return { resourceName, resourceNamespace, resourceType, associationType, subject };
}

export class AssociationTable {
  readonly #byKey = new Map<string, StoredAssociation>();
  /** The associations by each indexed field. A key is the field's name, a space, and the field's value. */
  readonly #index = new Map<string, Set<StoredAssociation>>();

  /** Stores the association under `key`, or removes the stored one if `association` is undefined. */
  apply(key: AssociationKey, association: Association | undefined, timestampMs: number): void {
    const text = JSON.stringify(keyOf(key));
    const old = this.#byKey.get(text);
    this.#byKey.delete(text);
    for (const entry of old ? entriesOf(old) : []) {
      const others = this.#index.get(entry)!;
      others.delete(old!);
      if (others.size === 0) this.#index.delete(entry);
    }
    if (association === undefined) return;
    const createTs = old?.createTs ?? timestampMs;
    const stored = { ...association, createTs, updateTs: timestampMs };
    this.#byKey.set(text, stored);
    for (const entry of entriesOf(stored)) this.#index.set(entry, (this.#index.get(entry) ?? new Set()).add(stored));
  }

  /** Returns the associations whose `field` has this value, sorted by key. */
  with(field: IndexedField, value: string): StoredAssociation[] {
    return [...(this.#index.get(`${field} ${value}`) ?? [])].sort(byKey);
  }
}

const entriesOf = (association: Association): string[] =>
  INDEXED_FIELDS.map((field) => `${field} ${association[field]}`);

function byKey(a: AssociationKey, b: AssociationKey): number {
  const field = KEY_FIELDS.find((name) => a[name] !== b[name]);
  return field === undefined ? 0 : a[field] < b[field] ? -1 : 1;
}
