/**
 * Decides on the deletion of subjects and versions. The first deletion is soft: clients still find the schemas by their
 * IDs. A second, permanent deletion removes the schemas.
 */
import { lastIdRecord } from './last-id.ts';
import { contextOf, inContext } from './qualified-subject.ts';
import { checkWritable } from './registration.ts';
import type { RegistryDecision } from './registry-decision.ts';
import type { RegistryRecord } from './registry-record.ts';
import type { RegistryState, SubjectVersion } from './registry-state.ts';
import {
  associationExists,
  contextNotEmpty,
  notPermitted,
  referenceExists,
  subjectNotSoftDeleted,
  subjectSoftDeleted,
  versionNotSoftDeleted,
  versionSoftDeleted,
} from './rest-error.ts';
import { existingVersions, findVersion } from './schema-lookup.ts';

/**
 * Deletes a subject. The result lists the deleted version numbers. A permanent deletion also removes the subject's
 * config and mode.
 */
export function deleteSubject(state: RegistryState, subject: string, isPermanent: boolean): RegistryDecision {
  const all = existingVersions(state, subject, true);
  checkWritable(state, subject);
  checkUnassociated(state, subject);
  const live = all.filter(({ isDeleted }) => !isDeleted);
  if (isPermanent && live.length > 0) throw subjectNotSoftDeleted(subject);
  if (!isPermanent && live.length === 0) throw subjectSoftDeleted(subject);
  const deleted = isPermanent ? all : live;
  checkUnused(state, deleted, isPermanent);
  const records: RegistryRecord[] = isPermanent
    ? [...removalRecords(state, deleted.toReversed()), ...settingsRemoval(state, subject)]
    : [{ keytype: 'DELETE_SUBJECT', subject, version: all.at(-1)!.version }];
  return { records, result: deleted.map(({ version }) => version) };
}

/**
 * Deletes one version. The result is its number. Permanently deleting a subject's only remaining version also removes
 * the subject's config and mode.
 */
export function deleteVersion(
  state: RegistryState,
  subject: string,
  text: string,
  isPermanent: boolean,
): RegistryDecision {
  const found = findVersion(state, subject, text, true);
  checkWritable(state, subject);
  const { version, stored, isDeleted } = found;
  if (isPermanent && !isDeleted) throw versionNotSoftDeleted(subject, version);
  if (!isPermanent && isDeleted) throw versionSoftDeleted(subject, version);

  const isLastLive = state.versionsOf(subject).every((other) => other === found || other.isDeleted);
  if (isPermanent || isLastLive) checkUnassociated(state, subject);
  checkUnused(state, [found], isPermanent);
  if (isPermanent) {
    const settings = state.versionsOf(subject).length === 1 ? settingsRemoval(state, subject) : [];
    return { records: [...removalRecords(state, [found]), ...settings], result: version };
  }

  const { id, schemaType, schema, references, metadata, ruleSet } = stored;
  const content = { id, schemaType, schema, references, metadata, ruleSet };
  return { records: [{ keytype: 'SCHEMA', subject, version, ...content, deleted: true }], result: version };
}

/**
 * Returns, for each subject, the records that delete it softly and then permanently. Append them all, in this order.
 *
 * @throws RestError 42206.
 */
export function subjectPurges(state: RegistryState, subjects: readonly string[]): Map<string, RegistryRecord[]> {
  const all = subjects.flatMap((subject) => state.versionsOf(subject));
  checkUnused(state, all, true);
  return new Map(
    subjects.map((subject, i) => {
      const versions = state.versionsOf(subject).toReversed();
      const records: RegistryRecord[] = [
        ...(i === 0 ? lastIdRecords(state, all) : []),
        ...versions.slice(0, 1).map(({ version }) => ({ keytype: 'DELETE_SUBJECT', subject, version }) as const),
        ...versions.map(({ version }) => ({ keytype: 'SCHEMA', subject, version }) as const),
        ...settingsRemoval(state, subject),
      ];
      return [subject, records];
    }),
  );
}

/** @throws RestError 42211 unless the context is empty. */
export function deleteContext(state: RegistryState, context: string): RegistryDecision {
  const scope = inContext(context, '');
  if (scope === '') throw notPermitted('The default context cannot be deleted');
  if (state.versionsWithin(scope).length > 0) throw contextNotEmpty(context);
  return { records: [{ keytype: 'CONTEXT', context, exists: false }], result: undefined };
}

/**
 * Returns the records that remove soft-deleted versions before an import, because imported IDs could clash with their
 * IDs. `scope` is as in `RegistryState.versionsWithin`.
 *
 * @throws RestError 42205 if the scope has versions that are not deleted.
 * @throws RestError 42206 if schemas outside the scope reference its versions.
 */
export function clearForImport(state: RegistryState, scope: string): RegistryRecord[] {
  const versions = state.versionsWithin(scope);
  if (versions.some(({ isDeleted }) => !isDeleted)) throw notPermitted('Cannot import since found existing subjects');
  checkUnused(state, versions, true);
  return [...removalRecords(state, versions), { keytype: 'CLEAR_SUBJECT', subject: scope }];
}

/** @throws RestError 40904 if the subject has an association. */
function checkUnassociated(state: RegistryState, subject: string): void {
  if (state.associations.with('subject', subject).length > 0) throw associationExists(subject);
}

function settingsRemoval(state: RegistryState, subject: string): RegistryRecord[] {
  return [
    ...(state.ownMode(subject) === undefined ? [] : [{ keytype: 'MODE', subject, mode: undefined } as const]),
    ...(state.ownConfig(subject) === undefined ? [] : [{ keytype: 'CONFIG', subject, config: undefined } as const]),
  ];
}

/**
 * Returns the records of a permanent deletion. The record that preserves the highest ID comes first, so that the ID is
 * not lost if only some of the records are written.
 */
function removalRecords(state: RegistryState, versions: readonly SubjectVersion[]): RegistryRecord[] {
  const removals = versions.map(({ subject, version }) => ({ keytype: 'SCHEMA', subject, version }) as const);
  return [...lastIdRecords(state, versions), ...removals];
}

/**
 * Returns a record that preserves the highest ID, for each context whose schema with the highest ID is being deleted.
 */
function lastIdRecords(state: RegistryState, versions: readonly SubjectVersion[]): RegistryRecord[] {
  const removed = new Set(versions);
  return [...new Set(versions.map(({ subject }) => contextOf(subject)))].flatMap((context) => {
    const last = state.schema(context, state.lastId(context));
    return last?.versions.isSubsetOf(removed) ? [lastIdRecord(context, last.id)] : [];
  });
}

/**
 * @throws RestError 42206 if another schema references one of the versions. For a permanent deletion, references from
 * soft-deleted schemas count too, because clients still read records with those schemas.
 */
function checkUnused(state: RegistryState, deleted: readonly SubjectVersion[], isPermanent: boolean): void {
  const gone = new Set(deleted);
  for (const { subject, version } of deleted)
    if (state.referencesTo(subject, version, isPermanent).some((user) => !gone.has(user)))
      throw referenceExists(subject, version);
}
