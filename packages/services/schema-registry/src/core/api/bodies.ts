/**
 * The validators for request bodies that contain a schema or a data contract. Like Confluent's registry, they ignore
 * unknown fields.
 */
import { describedAs, INTEGER, integer, mapOf, maybe, type Schema, titled, tolerantObject } from '@skarab/http/api';
import type { SchemaType } from '@skarab/schemas';
import * as v from 'valibot';
import { canonicalMetadata, canonicalRules } from '../data-contract.ts';
import type { NewSchema } from '../registration.ts';
import { invalidSchema } from '../rest-error.ts';
import { checkRules } from '../rule-checks.ts';

const SCHEMA_TYPES: readonly SchemaType[] = ['AVRO', 'JSON', 'PROTOBUF'];

/** Declares an optional field that reports the same message for any problem anywhere inside it. */
function withSingleMessage<Value>(expected: string, schema: Schema<Value>) {
  return maybe(v.message(schema, `must be ${expected}`));
}

export const STRING = maybe(v.string());
export const BOOLEAN = maybe(v.boolean());
const INT32 = maybe(integer(-(2 ** 31), 2 ** 31 - 1));

/** A string field that also accepts numbers and booleans, as Confluent's registry does. */
const TEXT: Schema<string> = v.pipe(
  v.unknown(),
  v.transform((value) => (typeof value === 'object' ? value : String(value))),
  v.string(),
);
const STRINGS = v.array(TEXT);

/**
 * The `metadata` field. Its types are checked strictly, because clients in typed languages could not parse a response
 * with other values.
 */
export const METADATA = withSingleMessage(
  'an object with tags, properties and sensitive',
  v.pipe(
    tolerantObject({ tags: maybe(mapOf(STRINGS)), properties: maybe(mapOf(TEXT)), sensitive: maybe(STRINGS) }),
    v.title('Metadata'),
    v.transform((metadata) => canonicalMetadata(metadata)),
  ),
);

const RULE = tolerantObject({
  name: v.string(),
  doc: STRING,
  kind: maybe(v.picklist(['TRANSFORM', 'CONDITION'])),
  mode: maybe(v.picklist(['UPGRADE', 'DOWNGRADE', 'UPDOWN', 'WRITE', 'READ', 'WRITEREAD'])),
  type: STRING,
  tags: maybe(STRINGS),
  params: maybe(mapOf(TEXT)),
  expr: STRING,
  onSuccess: STRING,
  onFailure: STRING,
  disabled: BOOLEAN,
});
const RULES = maybe(v.array(titled('Rule', RULE)));
const RULE_SET = withSingleMessage(
  'an object with lists of rules that have names',
  v.pipe(
    tolerantObject({ migrationRules: RULES, domainRules: RULES, encodingRules: RULES, enableAt: STRING }),
    v.title('RuleSet'),
    v.transform((ruleSet) => canonicalRules(ruleSet)),
  ),
);

/**
 * A rule set that is about to be stored, so its rules are validated too.
 *
 * @throws RestError 42210.
 */
export const NEW_RULE_SET = v.pipe(
  RULE_SET,
  v.transform((ruleSet) => {
    checkRules(ruleSet);
    return ruleSet;
  }),
);

const ENTITY = tolerantObject({ entityPath: v.string(), entityType: v.picklist(['sr_record', 'sr_field']) });
const TAGS = withSingleMessage(
  'a list of objects with tags and a schemaEntity, which has an entityPath and the entityType sr_record or sr_field',
  v.array(tolerantObject({ schemaEntity: ENTITY, tags: v.array(v.string()) })),
);

function parseSchemaType(name: string): SchemaType {
  const type = SCHEMA_TYPES.find((known) => known === name);
  if (type === undefined) throw invalidSchema(`Invalid schema type ${name}`);
  return type;
}

const SCHEMA_FIELDS = {
  schemaType: maybe(describedAs(v.picklist(SCHEMA_TYPES), v.pipe(v.string(), v.transform(parseSchemaType)))),
  schema: STRING,
  references: withSingleMessage(
    'a list of objects with name, subject and version',
    v.array(tolerantObject({ name: v.string(), subject: v.string(), version: INTEGER })),
  ),
  metadata: METADATA,
  ruleSet: RULE_SET,
  id: INT32,
  version: INT32,
};

/**
 * The body of a lookup or a compatibility check.
 *
 * @throws RestError 42201 for an unknown schema type.
 */
export const SCHEMA = titled('Schema', tolerantObject(SCHEMA_FIELDS));
export type SchemaBody = v.InferOutput<typeof SCHEMA>;

export const REGISTRATION = titled(
  'Registration',
  tolerantObject({ ...SCHEMA_FIELDS, schemaTagsToAdd: TAGS, schemaTagsToRemove: TAGS, propagateSchemaTags: BOOLEAN }),
);
export type Registration = v.InferOutput<typeof REGISTRATION>;

export const RETAGGING = tolerantObject({
  tagsToAdd: TAGS,
  tagsToRemove: TAGS,
  newVersion: INT32,
  metadata: METADATA,
  rulesToMerge: NEW_RULE_SET,
  rulesToRemove: withSingleMessage('a list of strings', v.array(v.string())),
  ruleSet: NEW_RULE_SET,
});
export type Retagging = v.InferOutput<typeof RETAGGING>;

/**
 * Converts a request body to a `NewSchema` with its defaults. Clients send -1 or 0 as the ID, and 0 as the version, to
 * let the registry choose.
 */
export function toNewSchema(body: SchemaBody): NewSchema {
  const { schema = '', schemaType = 'AVRO', references = [], metadata, ruleSet, id = 0, version = 0 } = body;
  const chosen = { id: id > 0 ? id : undefined, version: version > 0 || version === -1 ? version : undefined };
  return { schema, schemaType, references, metadata, ruleSet, ...chosen };
}
