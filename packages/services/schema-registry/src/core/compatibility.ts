/** Checks that a new schema is compatible with earlier versions, according to the subject's compatibility level. */
import type { Steps } from '@skarab/base';
import { type Incompatibility, SchemaError, type SchemaType, verdictOn } from '@skarab/schemas';
import { contextOf } from './qualified-subject.ts';
import type { SchemaContent, SubjectConfig } from './registry-record.ts';
import type { SubjectVersion } from './registry-state.ts';
import { fieldConflicts } from './reserved-fields.ts';
import { RestError } from './rest-error.ts';
import { pauseAfter, type Schema, type SchemaParser } from './schema-parser.ts';

/**
 * Returns the versions that a new schema is compared with, newest first. That is only the latest version, or all
 * versions if the compatibility level is transitive.
 */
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

/** Returns the schema's compatibility group, which is the value of the metadata property named by `property`. */
function groupOf({ metadata }: SchemaContent, property: string | undefined): string | undefined {
  return property === undefined ? undefined : metadata?.properties?.[property];
}

/** The result of a compatibility check, as messages in the format of Confluent's registry. */
export interface CompatibilityResult {
  /** Why the schema is rejected; empty if it is accepted. */
  readonly messages: readonly string[];
  /**
   * Why records may become unreadable, although Confluent's registry accepts the schema. With `failOnWarnings`, these
   * go into `messages` instead.
   */
  readonly warnings: readonly string[];
}

/**
 * Compares a new schema with `versions` and stops at the first incompatible version. The warnings come from the first
 * version that has any. Yields between versions, because comparing many large schemas would block the event loop.
 *
 * @throws RestError 42201 if the new schema is invalid.
 */
export function* findIncompatibilities(
  parser: SchemaParser,
  config: SubjectConfig,
  subject: string,
  content: SchemaContent,
  versions: readonly SubjectVersion[],
): Steps<CompatibilityResult> {
  const { compatibilityLevel = 'NONE', validateFields = false, failOnWarnings = false } = config;
  const context = contextOf(subject);
  const schema = yield* parser.parseNew(context, content, config);
  const messages = validateFields ? fieldConflicts(schema, content, versions[0]?.stored) : [];
  let warnings: readonly string[] = [];

  for (const { version, stored } of compatibilityLevel === 'NONE' ? [] : versions) {
    if (stored.schemaType !== content.schemaType) {
      messages.push('Incompatible because of different schema type');
      break;
    }

    const found = yield* compare(config, schema, parser.parseWhole(context, stored));
    const reasons = failOnWarnings ? [...found.messages, ...found.warnings] : found.messages;
    if (!failOnWarnings && warnings.length === 0 && found.warnings.length > 0)
      warnings = [...found.warnings, `{oldSchemaVersion: ${version}}`];
    if (reasons.length > 0) {
      messages.push(...reasons, `{oldSchemaVersion: ${version}}`, `{oldSchema: '${stored.schema}'}`);
      break;
    }

    yield;
  }

  if (messages.length > 0)
    messages.push(`{validateFields: '${validateFields}', compatibility: '${compatibilityLevel}'}`);
  return { messages, warnings };
}

/**
 * Compares the new schema with one old version. An old schema that this registry cannot parse gives only a warning,
 * because an error would keep the subject from ever getting a corrected version.
 */
function* compare(config: SubjectConfig, schema: Schema, parsing: Steps<Schema>): Steps<CompatibilityResult> {
  const { compatibilityLevel: level = 'NONE', compatibilityPolicy } = config;
  const options = { isLenient: compatibilityPolicy === 'LENIENT' };
  const texts = (found: readonly Incompatibility[]): string[] => found.map((one) => describe(schema.type, one));

  try {
    const old = yield* parsing;
    const verdicts = level.startsWith('BACKWARD')
      ? []
      : [verdictOn(old, schema, { reader: 'old', writer: 'new' }, options)];
    yield* pauseAfter(schema);
    if (!level.startsWith('FORWARD')) verdicts.push(verdictOn(schema, old, { reader: 'new', writer: 'old' }, options));
    return {
      messages: texts(verdicts.flatMap(({ errors }) => errors)),
      warnings: texts(verdicts.flatMap(({ warnings }) => warnings)),
    };
  } catch (error) {
    if (!(error instanceof RestError || error instanceof SchemaError)) throw error;
    const message = `The old schema cannot be parsed, so it was not compared: ${error.message}`;
    return { messages: [], warnings: texts([{ type: 'OLD_SCHEMA_INVALID', path: '/', message }]) };
  }
}

/** Formats an incompatibility exactly as Confluent's registry does, including its mismatched quote for JSON Schema. */
function describe(schemaType: SchemaType, { type, message, detail }: Incompatibility): string {
  if (schemaType !== 'AVRO')
    return `{errorType:"${type}", description:"${message}${schemaType === 'JSON' ? "'" : '"'}}`;
  const info = detail === undefined ? '' : `, additionalInfo:'${detail}'`;
  return `{errorType:'${type}', description:'${message}'${info}}`;
}
