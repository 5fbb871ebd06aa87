/** Builds the JSON that represents schemas in responses. */
import type { Steps } from '@skarab/base';
import { AvroSchema, ProtobufSchema, tagsOf } from '@skarab/schemas';
import { contextOf, inContext } from '../qualified-subject.ts';
import type { RegisteredSchema } from '../registration.ts';
import type { SchemaContent } from '../registry-record.ts';
import type { SubjectVersion } from '../registry-state.ts';
import { computeGuid } from '../schema-guid.ts';
import type { RegistryDependencies } from '../schema-lookup.ts';
import { asRestError } from '../schema-parser.ts';
import type { ApiCall } from './api-call.ts';

/**
 * Returns the schema's text in the format that the query parameter `format` names. If that format does not apply to the
 * schema's type, it returns the stored text, because clients request the same format for schemas of all types.
 */
export function schemaText(
  { parser }: RegistryDependencies,
  context: string,
  stored: SchemaContent,
  format = '',
): string {
  if (FORMATS.get(format.trim()) !== stored.schemaType) return stored.schema;
  const schema = parser.parse(context, stored);
  return asRestError(stored, () => {
    if (schema instanceof AvroSchema) return schema.completeText();
    if (!(schema instanceof ProtobufSchema)) return stored.schema;
    return format.trim() === 'serialized' ? schema.serializedText() : schema.textWithoutExtensions();
  });
}

/**
 * Parses the version's schema in advance if the query parameter `format` will need it, yielding to the event loop
 * meanwhile. Returns `found` unchanged.
 */
export function* parsedForView(
  { parser }: RegistryDependencies,
  found: SubjectVersion,
  call: ApiCall,
): Steps<SubjectVersion> {
  const { subject, stored } = found;
  if (FORMATS.get(call.query.format?.trim() ?? '') === stored.schemaType)
    yield* parser.parseWhole(contextOf(subject), stored);
  return found;
}

/** Maps each value of the `format` parameter to the schema type that it applies to. */
const FORMATS: ReadonlyMap<string, string> = new Map([
  ['resolved', 'AVRO'],
  ['ignore_extensions', 'PROTOBUF'],
  ['serialized', 'PROTOBUF'],
]);

/** Returns the schema as a response shows it, according to the query parameters `format` and `referenceFormat`. */
export function schemaView(
  dependencies: RegistryDependencies,
  { subject, stored }: SubjectVersion,
  call: ApiCall,
): object {
  const context = contextOf(subject);
  const isQualified = call.query.referenceFormat === 'qualified';
  const references = isQualified
    ? stored.references.map((used) => ({ ...used, subject: inContext(context, used.subject) }))
    : stored.references;
  const schema = schemaText(dependencies, context, stored, call.query.format);
  const guid = isQualified ? computeGuid({ ...stored, references }) : stored.guid;
  return { guid, ...contentView({ ...stored, references, schema }) };
}

export function contentView({ schemaType, references, metadata, ruleSet, schema }: SchemaContent): object {
  return { schemaType, ...(references.length > 0 && { references }), metadata, ruleSet, schema };
}

/**
 * Returns the records and fields that have a tag listed in the query parameter `findTags`. The value `*` matches every
 * tag.
 */
export function tagsView({ parser }: RegistryDependencies, { subject, stored }: SubjectVersion, call: ApiCall): object {
  const wanted = new Set(call.query.findTags);
  if (wanted.size === 0) return {};
  const all = asRestError(stored, () => tagsOf(parser.parse(contextOf(subject), stored), { withReferences: true }));
  const schemaTags = all.filter(({ tags }) => wanted.has('*') || tags.some((tag) => wanted.has(tag)));
  return schemaTags.length === 0 ? {} : { schemaTags };
}

/**
 * Builds the response to a registration. The schema's metadata and rules may be inherited from earlier versions, so the
 * response includes the content only if the caller may read the subject.
 */
export function registeredView(
  dependencies: RegistryDependencies,
  { content, found, ...identity }: RegisteredSchema,
  call: ApiCall,
): object {
  if (!call.access('Read', call.subject)) return identity;
  const schema = schemaText(dependencies, contextOf(call.subject), content, call.query.format);
  return { ...identity, ...contentView({ ...content, schema }), ...(found && historyView(found)) };
}

/** Builds the response to a lookup by schema. */
export function foundView(dependencies: RegistryDependencies, found: SubjectVersion, call: ApiCall): object {
  const { subject, version, stored } = found;
  return { subject, version, id: stored.id, ...schemaView(dependencies, found, call) };
}

export function versionView(dependencies: RegistryDependencies, found: SubjectVersion, call: ApiCall): object {
  return { ...foundView(dependencies, found, call), ...historyView(found) };
}

export const historyView = ({ timestampMs, isDeleted }: SubjectVersion): object => ({
  ts: timestampMs,
  deleted: isDeleted,
});
