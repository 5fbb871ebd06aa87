/**
 * Handles registrations that change the tags in a schema. Each creates a new version, and records the version number in
 * the schema's metadata.
 */

import { type SchemaTags, type TagChange, tagsOf, withTags } from '@skarab/schemas';
import { changedRules, withVersionProperty } from '../data-contract.ts';
import { contextOf } from '../qualified-subject.ts';
import type { NewSchema } from '../registration.ts';
import type { SchemaContent } from '../registry-record.ts';
import type { RegistryDependencies } from '../schema-lookup.ts';
import { asRestError } from '../schema-parser.ts';
import type { ApiCall } from './api-call.ts';
import type { Registration, Retagging } from './bodies.ts';
import { checkReferencedSubjects, schemaToRegister } from './selection.ts';

/**
 * Returns the schema to register, with `schemaTagsToAdd` and `schemaTagsToRemove` applied. `propagateSchemaTags` then
 * adds the tags of the latest version.
 *
 * @throws the same errors as `schemaToRegister`.
 * @throws RestError 42201 for a path that the schema does not have.
 */
export function taggedSchemaToRegister(dependencies: RegistryDependencies, call: ApiCall<Registration>): NewSchema {
  const { state, parser } = dependencies;
  const { subject, body } = call;
  const given = schemaToRegister(state, call);
  const previous = body.propagateSchemaTags && state.latestSchema(subject);
  const kept = previous ? asRestError(previous, () => tagsOf(parser.parse(contextOf(subject), previous))) : [];
  const changes = [...changesOf(body.schemaTagsToAdd, body.schemaTagsToRemove), ...changesOf(kept)];
  if (changes.length === 0) return given;
  const version = versionOr(given.version, state.nextVersion(subject));
  return { ...given, schema: textAfter(changes, dependencies, subject, given), version };
}

/**
 * Applies a request to `/tags` to `source`, and returns the schema to register.
 *
 * @throws RestError 400, 40301, 42201.
 */
export function retaggedSchema(
  dependencies: RegistryDependencies,
  call: ApiCall<Retagging>,
  source: SchemaContent,
): NewSchema {
  const { state } = dependencies;
  const { subject, body } = call;
  const { schemaType, references } = source;
  checkReferencedSubjects(call, subject, source);
  const schema = textAfter(changesOf(body.tagsToAdd, body.tagsToRemove), dependencies, subject, source);
  const version = versionOr(body.newVersion, state.nextVersion(subject));
  const metadata = body.metadata ?? source.metadata;
  const { rulesToMerge: merged, rulesToRemove: removed } = body;
  const rules = body.ruleSet ?? state.latestSchema(subject)?.ruleSet;
  const ruleSet = merged === undefined && rules === undefined ? undefined : changedRules(rules, merged, removed);
  const content = withVersionProperty({ schemaType, schema, references, metadata, ruleSet }, version);
  return { ...content, id: undefined, version };
}

const versionOr = (given: number | undefined, next: number): number =>
  given !== undefined && given > 0 ? given : next;

function changesOf(added: readonly SchemaTags[] = [], removed: readonly SchemaTags[] = []): TagChange[] {
  return [
    ...added.map((tags) => ({ ...tags, isRemoval: false })),
    ...removed.map((tags) => ({ ...tags, isRemoval: true })),
  ];
}

function textAfter(
  changes: TagChange[],
  { parser }: RegistryDependencies,
  subject: string,
  content: SchemaContent,
): string {
  return asRestError(content, () => withTags(parser.parse(contextOf(subject), content), changes));
}
