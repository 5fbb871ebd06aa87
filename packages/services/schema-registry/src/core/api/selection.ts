/** Resolves which subjects, versions and schemas a request refers to. */

import { contextOf, DEFAULT_CONTEXT, inContext, nameOf } from '../qualified-subject.ts';
import type { NewSchema } from '../registration.ts';
import type { SchemaContent } from '../registry-record.ts';
import type { RegistryState, SubjectVersion } from '../registry-state.ts';
import { checkRules } from '../rule-checks.ts';
import { withReferencedVersions } from '../schema-lookup.ts';
import { ALL_CONTEXTS, type ApiCall } from './api-call.ts';
import { type SchemaBody, toNewSchema } from './bodies.ts';
import { checkOperation } from './subject-access.ts';

/**
 * Returns the schema in the body of a request.
 *
 * @throws RestError 40301 unless the caller may read every referenced subject. A response could otherwise reveal their
 * schemas.
 * @throws RestError 42201 if a reference to the version -1 names an unknown subject.
 */
export function parseRequestSchema(state: RegistryState, call: ApiCall<SchemaBody>, subject = call.subject): NewSchema {
  const newSchema = toNewSchema(call.body);
  checkReferencedSubjects(call, subject, newSchema);
  return withReferencedVersions(state, contextOf(subject), newSchema);
}

/** @throws RestError 40301 unless the caller may read every subject that the schema references directly. */
export function checkReferencedSubjects({ access }: ApiCall, subject: string, { references }: SchemaContent): void {
  for (const used of references) checkOperation(access, 'Read', inContext(contextOf(subject), used.subject));
}

/**
 * Returns the schema to register. If the request has no schema text, its metadata and rules apply to the subject's
 * latest schema.
 *
 * @throws the same errors as `parseRequestSchema`.
 * @throws RestError 42210 if the rules are invalid.
 * @throws RestError 40301 if the request has an ID and the caller may not write to the whole context.
 */
export function schemaToRegister(state: RegistryState, call: ApiCall<SchemaBody>): NewSchema {
  const given = parseRequestSchema(state, call);
  checkRules(given.ruleSet);
  // Importing with an ID needs Write on the whole context, because it can harm other subjects. The ID may belong to a
  // deleted schema that records still use. A very high ID may also exhaust the context's IDs.
  if (given.id !== undefined) checkOperation(call.access, 'Write', inContext(contextOf(call.subject), ''));
  const latest = state.latestSchema(call.subject);
  if (given.schema !== '' || latest === undefined) return given;
  const { schemaType, schema, references, metadata, ruleSet } = latest;
  const contract = { metadata: given.metadata ?? metadata, ruleSet: given.ruleSet ?? ruleSet };
  return { ...given, schemaType, schema, references, ...contract };
}

/**
 * Returns the subjects that have the prefix and that the caller may read, including subjects whose versions are all
 * soft-deleted.
 */
export function selectedSubjects(state: RegistryState, call: ApiCall, prefix: string): string[] {
  return state.subjects().filter((subject) => hasPrefix(subject, prefix) && call.access('Read', subject));
}

/** Whether a subject matches a prefix from `ApiCall.subjectPrefix`, which may stand for all contexts. */
export function hasPrefix(subject: string, prefix: string): boolean {
  if (prefix.startsWith(ALL_CONTEXTS)) return nameOf(subject).startsWith(prefix.slice(ALL_CONTEXTS.length));
  return subject.startsWith(prefix) && (prefix !== '' || contextOf(subject) === DEFAULT_CONTEXT);
}

/**
 * Returns the subjects that a lookup searches, in order.
 *
 * Serializers name no context. So for a subject in the default context, the lookup also searches the subjects with the
 * same name in other contexts. Subjects that the caller may not read are left out of this wider search.
 */
export function searchedSubjects(state: RegistryState, call: ApiCall, subject: string): string[] {
  if (contextOf(subject) !== DEFAULT_CONTEXT) return [subject];
  const others = state.contexts().map((context) => inContext(context, subject));
  return [
    subject,
    ...others.filter((other) => other !== subject && state.versionsOf(other).length > 0 && call.access('Read', other)),
  ];
}

/**
 * Returns the versions of a subject. The query parameter `deleted` includes soft-deleted versions, and `deletedOnly`
 * selects only those.
 */
export function selectedVersions(state: RegistryState, subject: string, call: ApiCall): SubjectVersion[] {
  const isOnlyDeleted = call.query.deletedOnly;
  const withDeleted = isOnlyDeleted || call.query.deleted;
  return state.versionsOf(subject).filter(({ isDeleted }) => (isDeleted ? withDeleted : !isOnlyDeleted));
}
