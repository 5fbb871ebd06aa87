/**
 * Compares a new schema with earlier versions, as the compatibility level of a subject demands.
 */
import type { Turns } from '@skarab/base';
import { type Incompatibility, incompatibilities, type SchemaType } from '@skarab/schemas';
import { contextOf } from './qualified-subject.ts';
import type { SchemaContent, SubjectConfig } from './registry-record.ts';
import type { SubjectVersion } from './registry-state.ts';
import { fieldConflicts } from './reserved-fields.ts';
import { asRestError, pauseAfter, type Schema, type SchemaParser } from './schema-parser.ts';

/** Returns the versions that a new schema is compared with, newest first: the latest one, or all with a transitive level. */
export function versionsToCheck(
  { compatibilityLevel = 'NONE', compatibilityGroup }: SubjectConfig,
  versions: readonly SubjectVersion[],
  content: SchemaContent,
): SubjectVersion[] {
  const group = groupOf(content, compatibilityGroup);
  const candidates = versions
    .filter(({ isDeleted, stored }) => !isDeleted && groupOf(stored, compatibilityGroup) === group)
    .reverse();
  return compatibilityLevel.endsWith('_TRANSITIVE') ? candidates : candidates.slice(0, 1);
}

/** Returns the value of a property of the metadata. */
function groupOf({ metadata }: SchemaContent, property: string | undefined): string | undefined {
  return property === undefined ? undefined : metadata?.properties?.[property];
}

/**
 * Returns what is wrong with the first of the versions that a schema is incompatible with; nothing if it is compatible with all. Yields between versions,
 * since comparing many large ones takes long.
 * Errors: RestError 42201 if one of the schemas is invalid.
 */
export function* findIncompatibilities(
  parser: SchemaParser,
  config: SubjectConfig,
  subject: string,
  content: SchemaContent,
  versions: readonly SubjectVersion[],
): Turns<string[]> {
  const { compatibilityLevel = 'NONE', validateFields = false } = config;
  const context = contextOf(subject);
  const schema = yield* parser.parseNew(context, content, config);
  const found = validateFields ? fieldConflicts(schema, content, versions[0]?.stored) : [];
  for (const { version, stored } of compatibilityLevel === 'NONE' ? [] : versions) {
    if (stored.schemaType !== content.schemaType) {
      found.push('Incompatible because of different schema type');
      break;
    }
    const differences = yield* compare(config, schema, yield* parser.parseWhole(context, stored), stored);
    if (differences.length > 0) {
      found.push(...differences, `{oldSchemaVersion: ${version}}`, `{oldSchema: '${stored.schema}'}`);
      break;
    }
    yield;
  }
  return found.length === 0
    ? []
    : [...found, `{validateFields: '${validateFields}', compatibility: '${compatibilityLevel}'}`];
}

function* compare(config: SubjectConfig, schema: Schema, old: Schema, oldContent: SchemaContent): Turns<string[]> {
  const { compatibilityLevel: level = 'NONE', compatibilityPolicy } = config;
  const options = { isLenient: compatibilityPolicy === 'LENIENT' };
  const between = (reader: Schema, writer: Schema, names: { reader: string; writer: string }) =>
    asRestError(oldContent, () => incompatibilities(reader, writer, names, options));
  const forward = level.startsWith('BACKWARD') ? [] : between(old, schema, { reader: 'old', writer: 'new' });
  yield* pauseAfter(schema);
  const backward = level.startsWith('FORWARD') ? [] : between(schema, old, { reader: 'new', writer: 'old' });
  return [...forward, ...backward].map((one) => describe(schema.type, one));
}

/** The quotes are those of Confluent's registry, also the unpaired one. */
function describe(schemaType: SchemaType, { type, message, detail }: Incompatibility): string {
  if (schemaType !== 'AVRO')
    return `{errorType:"${type}", description:"${message}${schemaType === 'JSON' ? "'" : '"'}}`;
  const info = detail === undefined ? '' : `, additionalInfo:'${detail}'`;
  return `{errorType:'${type}', description:'${message}'${info}}`;
}
