/** Registrations that change the tags in a schema. Each creates a new version, whose number is recorded in its metadata. */
import { type TagChange, tagsOf, withTags } from '@skarab/schemas';
import { changedRules, withVersionProperty } from '../data-contract.ts';
import { contextOf } from '../qualified-subject.ts';
import type { NewSchema } from '../registration.ts';
import type { SchemaContent } from '../registry-record.ts';
import type { RegistryParts } from '../schema-lookup.ts';
import { asRestError } from '../schema-parser.ts';
import type { ApiCall } from './api-call.ts';
import { booleanIn, integerIn, metadataIn, newRuleSetIn, schemaTagsIn, stringsIn } from './body-fields.ts';
import { checkReferencedSubjects, schemaToRegister } from './selection.ts';

/**
 * Returns the schema to register, with `schemaTagsToAdd` and `schemaTagsToRemove` applied. `propagateSchemaTags` then adds the tags of the latest version.
 * Errors: the same as for `schemaToRegister`; RestError 42201 for a path that the schema does not have.
 */
export function taggedSchemaToRegister(parts: RegistryParts, call: ApiCall): NewSchema {
  const { state, parser } = parts;
  const { subject, fields } = call;
  const given = schemaToRegister(state, call);
  const previous = booleanIn('propagateSchemaTags', fields['propagateSchemaTags']) && state.latestSchema(subject);
  const kept = previous ? asRestError(previous, () => tagsOf(parser.parse(contextOf(subject), previous))) : [];
  const changes = [
    ...changesIn(call, 'schemaTagsToAdd', 'schemaTagsToRemove'),
    ...kept.map((tags) => ({ ...tags, isRemoval: false })),
  ];
  if (changes.length === 0) return given;
  const version = versionOr(given.version, state.nextVersion(subject));
  return { ...given, schema: textAfter(changes, parts, subject, given), version };
}

/** Applies a request to `/tags` to `source`, and returns the schema to register. Errors: RestError 400, 40301, 42201. */
export function retaggedSchema(parts: RegistryParts, call: ApiCall, source: SchemaContent): NewSchema {
  const { state } = parts;
  const { subject, fields } = call;
  const { schemaType, references } = source;
  checkReferencedSubjects(call, subject, source);
  const schema = textAfter(changesIn(call, 'tagsToAdd', 'tagsToRemove'), parts, subject, source);
  const version = versionOr(integerIn('newVersion', fields['newVersion']), state.nextVersion(subject));
  const metadata = metadataIn('metadata', fields['metadata']) ?? source.metadata;
  const merged = newRuleSetIn('rulesToMerge', fields['rulesToMerge']);
  const removed = stringsIn('rulesToRemove', fields['rulesToRemove']);
  const rules = newRuleSetIn('ruleSet', fields['ruleSet']) ?? state.latestSchema(subject)?.ruleSet;
  const ruleSet = merged === undefined && rules === undefined ? undefined : changedRules(rules, merged, removed);
  const content = withVersionProperty({ schemaType, schema, references, metadata, ruleSet }, version);
  return { ...content, id: undefined, version };
}

const versionOr = (given: number | undefined, next: number): number =>
  given !== undefined && given > 0 ? given : next;

function changesIn({ fields }: ApiCall, added: string, removed: string): TagChange[] {
  return [added, removed].flatMap((name) =>
    (schemaTagsIn(name, fields[name]) ?? []).map((tags) => ({ ...tags, isRemoval: name === removed })),
  );
}

function textAfter(changes: TagChange[], { parser }: RegistryParts, subject: string, content: SchemaContent): string {
  return asRestError(content, () => withTags(parser.parse(contextOf(subject), content), changes));
}
