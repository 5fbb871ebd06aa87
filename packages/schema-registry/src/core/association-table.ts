/** Associations, which tell serializers the subject for the keys or values of a topic. */

/** A weak association shares its subject with others. A strong one owns it, and can be deleted together with it. */
export const LIFECYCLES = ['WEAK', 'STRONG'] as const;
export type Lifecycle = (typeof LIFECYCLES)[number];

/** What the key of a record has. */
export interface AssociationKey {
  readonly resourceName: string;
  /** Such as the ID of a Kafka cluster. */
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
  /** It stays strong, and is deleted only together with its subject. */
  readonly frozen: boolean;
}

export interface StoredAssociation extends Association {
  /** Of its first and last record in the topic. */
  readonly createTs: number;
  readonly updateTs: number;
}

const KEY_FIELDS = ['resourceName', 'resourceNamespace', 'resourceType', 'associationType', 'subject'] as const;
const INDEXED_FIELDS = ['subject', 'resourceId', 'resourceName'] as const;
type IndexedField = (typeof INDEXED_FIELDS)[number];

/** Returns the fields of the key, in their order. */
export function keyOf(of: AssociationKey): AssociationKey {
  const { resourceName, resourceNamespace, resourceType, associationType, subject } = of;
  return { resourceName, resourceNamespace, resourceType, associationType, subject };
}

export class AssociationTable {
  readonly #byKey = new Map<string, StoredAssociation>();
  /** By the name of a field with its value. */
  readonly #index = new Map<string, Set<StoredAssociation>>();

  /** Replaces the association with this key, or removes it. */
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

  /** In the order of their keys. */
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
