/**
 * The records of the topic `_schemas`. Keys and values are JSON with Confluent's names. The order of the fields in a
 * key matters: compaction compares keys byte by byte.
 */
import type { SchemaReference, SchemaType } from '@skarab/schemas';
import { type Association, type AssociationKey, keyOf } from './association-table.ts';

export const COMPATIBILITY_LEVELS = [
  'NONE',
  'BACKWARD',
  'BACKWARD_TRANSITIVE',
  'FORWARD',
  'FORWARD_TRANSITIVE',
  'FULL',
  'FULL_TRANSITIVE',
] as const;
export type CompatibilityLevel = (typeof COMPATIBILITY_LEVELS)[number];

export const COMPATIBILITY_POLICIES = ['STRICT', 'LENIENT'] as const;
export type CompatibilityPolicy = (typeof COMPATIBILITY_POLICIES)[number];

type Lists = Readonly<Record<string, readonly string[]>>;
type StringMap = Readonly<Record<string, string>>;

export interface Metadata {
  /** Maps each path in the schema to its tags. */
  readonly tags?: Lists | undefined;
  readonly properties?: StringMap | undefined;
  /** The names of the properties that are sensitive. */
  readonly sensitive?: readonly string[] | undefined;
}

export interface Rule {
  readonly name: string;
  readonly doc?: string | undefined;
  readonly kind?: string | undefined;
  readonly mode?: string | undefined;
  readonly type?: string | undefined;
  readonly tags?: readonly string[] | undefined;
  readonly params?: StringMap | undefined;
  readonly expr?: string | undefined;
  readonly onSuccess?: string | undefined;
  readonly onFailure?: string | undefined;
  readonly disabled?: boolean | undefined;
}

export const RULE_LISTS = ['migrationRules', 'domainRules', 'encodingRules'] as const;

export type RuleSet = { readonly [List in (typeof RULE_LISTS)[number]]?: readonly Rule[] | undefined } & {
  /** Where the rules are enforced, such as on clients. The registry only stores this value. */
  readonly enableAt?: string | undefined;
};

/**
 * The settings of a subject or context. Unknown fields from the topic are preserved, because another registry may need
 * them.
 */
export interface SubjectConfig {
  readonly compatibilityLevel?: CompatibilityLevel | undefined;
  /** LENIENT lets JSON Schemas gain and lose optional properties, whether they are open or closed. */
  readonly compatibilityPolicy?: CompatibilityPolicy | undefined;
  /**
   * Rejects changes after which records may be unreadable, even if Confluent's registry accepts them. Only Skarab has
   * this setting.
   */
  readonly failOnWarnings?: boolean | undefined;
  /** Whether schemas are normalized even if the request does not say so. */
  readonly normalize?: boolean | undefined;
  /** Whether to reject schemas that use a field name that their metadata reserves. */
  readonly validateFields?: boolean | undefined;
  /** If false, Avro schemas with invalid names or defaults are accepted, as older registries do. */
  readonly validateNewSchemas?: boolean | undefined;
  /**
   * The name of a metadata property. A new schema is compared only with versions that have the same value for this
   * property.
   */
  readonly compatibilityGroup?: string | undefined;
  /** Makes this subject an alias: requests for it go to the named subject. */
  readonly alias?: string | undefined;
  readonly defaultMetadata?: Metadata | undefined;
  readonly overrideMetadata?: Metadata | undefined;
  readonly defaultRuleSet?: RuleSet | undefined;
  readonly overrideRuleSet?: RuleSet | undefined;
}

/**
 * FORWARD is for a registry whose IDs are assigned by another registry. Like IMPORT, it accepts only schemas that come
 * with an ID.
 */
export const MODES = ['READWRITE', 'READONLY', 'READONLY_OVERRIDE', 'IMPORT', 'FORWARD'] as const;
export type Mode = (typeof MODES)[number];

/** A schema and its data contract, without subject, version and ID. */
export interface SchemaContent {
  readonly schemaType: SchemaType;
  readonly schema: string;
  readonly references: readonly SchemaReference[];
  readonly metadata?: Metadata | undefined;
  readonly ruleSet?: RuleSet | undefined;
}

export interface SchemaRecord extends SchemaContent {
  readonly keytype: 'SCHEMA';
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  readonly deleted: boolean;
}

/** A decoded record of `_schemas`. In CONFIG and MODE records, the subject '' stands for the default context. */
export type RegistryRecord =
  | SchemaRecord
  | { readonly keytype: 'SCHEMA'; readonly subject: string; readonly version: number; readonly id?: undefined }
  /** Soft-deletes all versions up to and including `version`. */
  | { readonly keytype: 'DELETE_SUBJECT'; readonly subject: string; readonly version: number }
  /** Removes the soft-deleted versions of a subject, of a context, or of all subjects if `subject` is ''. */
  | { readonly keytype: 'CLEAR_SUBJECT'; readonly subject: string }
  | { readonly keytype: 'CONTEXT'; readonly context: string; readonly exists: boolean }
  | { readonly keytype: 'CONFIG'; readonly subject: string; readonly config: SubjectConfig | undefined }
  | { readonly keytype: 'MODE'; readonly subject: string; readonly mode: Mode | undefined }
  | { readonly keytype: 'ASSOC'; readonly key: AssociationKey; readonly association: Association | undefined }
  | { readonly keytype: 'NOOP' };

export interface EncodedRecord {
  readonly key: string;
  readonly value: string | null;
}

/** The only tenant that this registry has. Other tenants exist only in Confluent Cloud. */
const TENANT = 'default';

export function encodeRecord(record: RegistryRecord): EncodedRecord {
  const { keytype } = record;

  switch (keytype) {
    case 'SCHEMA': {
      const { subject, version } = record;
      const key = keyText({ keytype, subject, version, magic: 1 });
      return { key, value: record.id === undefined ? null : schemaValue(record) };
    }
    case 'DELETE_SUBJECT':
      return subjectRecord(record, { version: record.version });
    case 'CLEAR_SUBJECT':
      return subjectRecord(record, {});
    case 'CONFIG':
      return subjectRecord(record, record.config);
    case 'MODE':
      return subjectRecord(record, record.mode && { mode: record.mode });
    case 'CONTEXT': {
      const place = { tenant: TENANT, context: record.context };
      return { key: keyText({ keytype, ...place, magic: 0 }), value: record.exists ? JSON.stringify(place) : null };
    }
    case 'ASSOC': {
      const key = keyText({ keytype, tenant: TENANT, ...keyOf(record.key), magic: 0 });
      return { key, value: record.association === undefined ? null : associationValue(record.association) };
    }
    case 'NOOP':
      return { key: keyText({ keytype, magic: 0 }), value: null };
  }
}

function subjectRecord(record: { keytype: string; subject: string }, fields: object | undefined): EncodedRecord {
  const subject = record.subject || undefined;
  const key = keyText({ keytype: record.keytype, subject, magic: 0 });
  return { key, value: fields === undefined ? null : JSON.stringify({ subject, ...fields }) };
}

/**
 * Serializes a record key. It escapes characters beyond U+FFFF as Jackson does, so that keys equal Confluent's byte for
 * byte.
 */
function keyText(fields: object): string {
  return JSON.stringify(fields).replace(
    /[\ud800-\udfff]/g,
    (half) => `\\u${half.charCodeAt(0).toString(16).toUpperCase()}`,
  );
}

function schemaValue(record: SchemaRecord): string {
  const { subject, version, id, schemaType, references, metadata, ruleSet, schema, deleted } = record;
  return JSON.stringify({
    subject,
    version,
    id,
    schemaType,
    ...(references.length > 0 && { references }),
    metadata,
    ruleSet,
    schema,
    deleted,
  });
}

function associationValue(association: Association): string {
  const { guid, resourceId, lifecycle, frozen } = association;
  return JSON.stringify({ guid, tenant: TENANT, ...keyOf(association), resourceId, lifecycle, frozen });
}

type Fields = Readonly<Record<string, unknown>>;

/**
 * Decodes a record. Returns undefined for unknown kinds of record, which later releases may add.
 *
 * @throws SyntaxError or TypeError if the record is malformed.
 */
export function decodeRecord(keyJson: string, valueText: string | null): RegistryRecord | undefined {
  const key = JSON.parse(keyJson) as Fields;
  const value = valueText === null || valueText === '' ? undefined : (JSON.parse(valueText) as Fields);
  const subject = (key['subject'] ?? '') as string;

  switch (key['keytype']) {
    case 'SCHEMA': {
      const place = { keytype: 'SCHEMA', subject, version: numberIn(key, 'version') } as const;
      return value === undefined ? place : { ...place, ...contentOf(value) };
    }
    case 'DELETE_SUBJECT':
      return value && { keytype: 'DELETE_SUBJECT', subject, version: numberIn(value, 'version') };
    case 'CLEAR_SUBJECT':
      return value && { keytype: 'CLEAR_SUBJECT', subject };
    case 'CONTEXT':
      return { keytype: 'CONTEXT', context: String(key['context']), exists: value !== undefined };
    case 'CONFIG':
      return { keytype: 'CONFIG', subject, config: value && settingsIn(value) };
    case 'MODE':
      return { keytype: 'MODE', subject, mode: MODES.find((mode) => mode === value?.['mode']) };
    case 'ASSOC':
      return associationRecord(key, value);
    case 'NOOP':
      return { keytype: 'NOOP' };
    default:
      return undefined;
  }
}

function associationRecord(keyFields: Fields, value: Fields | undefined): RegistryRecord {
  const key: AssociationKey = {
    resourceName: stringIn(keyFields, 'resourceName'),
    resourceNamespace: stringIn(keyFields, 'resourceNamespace'),
    resourceType: stringIn(keyFields, 'resourceType'),
    associationType: stringIn(keyFields, 'associationType'),
    subject: stringIn(keyFields, 'subject'),
  };
  const association: Association | undefined = value && {
    ...key,
    guid: stringIn(value, 'guid'),
    resourceId: stringIn(value, 'resourceId'),
    lifecycle: value['lifecycle'] === 'STRONG' ? 'STRONG' : 'WEAK',
    frozen: value['frozen'] === true,
  };
  return { keytype: 'ASSOC', key, association };
}

/**
 * Returns the settings in a CONFIG record. Null values are dropped, because some registries write null for settings
 * that are not set.
 */
function settingsIn(value: Fields): Fields {
  return Object.fromEntries(Object.entries(value).filter(([name, field]) => field !== null && name !== 'subject'));
}

function contentOf(value: Fields) {
  const { schema, schemaType, references, metadata, ruleSet, deleted } = value;
  if (typeof schema !== 'string') throw new TypeError('the record has no schema');
  return {
    schema,
    id: numberIn(value, 'id'),
    schemaType: (schemaType ?? 'AVRO') as SchemaType,
    references: (references ?? []) as readonly SchemaReference[],
    metadata: (metadata ?? undefined) as Metadata | undefined,
    ruleSet: (ruleSet ?? undefined) as RuleSet | undefined,
    deleted: deleted === true,
  };
}

function stringIn(fields: Fields, name: string): string {
  const value = fields[name];
  if (typeof value !== 'string') throw new TypeError(`${name} is not a string`);
  return value;
}

function numberIn(fields: Fields, name: string): number {
  const value = fields[name];
  if (typeof value !== 'number') throw new TypeError(`${name} is not a number`);
  return value;
}
