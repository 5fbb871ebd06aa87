/** The endpoints below `/subjects`: registration, lookup and deletion. */

import type { Steps } from '@skarab/base';
import { deleteSubject, deleteVersion } from '../deletion.ts';
import { contextOf } from '../qualified-subject.ts';
import { findRegistered, type NewSchema, register } from '../registration.ts';
import type { RegistryDecision } from '../registry-decision.ts';
import type { Metadata } from '../registry-record.ts';
import type { RegistryState, SubjectVersion } from '../registry-state.ts';
import { RestError, schemaNotFound, subjectNotFound } from '../rest-error.ts';
import {
  existingVersions,
  findSchema,
  findVersion,
  parseVersion,
  type RegistryDependencies,
} from '../schema-lookup.ts';
import { ALL_CONTEXTS, type ApiCall } from './api-call.ts';
import { REGISTRATION, RETAGGING, SCHEMA, type SchemaBody } from './bodies.ts';
import { type Endpoint, RawText, withBody } from './endpoint.ts';
import { PAGE, parameters, VIEW } from './parameters.ts';
import { foundView, parsedForView, registeredView, schemaText, tagsView, versionView } from './schema-view.ts';
import { parseRequestSchema, searchedSubjects, selectedSubjects, selectedVersions } from './selection.ts';
import { checkOperation } from './subject-access.ts';
import { retaggedSchema, taggedSchemaToRegister } from './tagging.ts';

export const subjectEndpoints: readonly Endpoint[] = [
  {
    method: 'GET',
    path: '/subjects',
    summary: 'Lists subjects',
    query: parameters('subjectPrefix', 'deleted', 'deletedOnly', ...PAGE),
    read: ({ state }, call) => {
      const subjects = selectedSubjects(state, call, call.subjectPrefix(ALL_CONTEXTS));
      const isDeleted = (subject: string): boolean => state.latestSchema(subject) === undefined;
      if (call.query.deletedOnly) return call.page(subjects.filter(isDeleted));
      return call.page(call.query.deleted ? subjects : subjects.filter((subject) => !isDeleted(subject)));
    },
  },
  withBody({
    method: 'POST',
    path: '/subjects/:subject',
    summary: 'Finds the version that has a schema',
    query: parameters('normalize', 'deleted', ...VIEW),
    body: SCHEMA,
    *read(dependencies, call) {
      return foundView(
        dependencies,
        yield* parsedForView(dependencies, yield* requireSchema(dependencies, call), call),
        call,
      );
    },
  }),
  {
    method: 'DELETE',
    path: '/subjects/:subject',
    summary: 'Deletes a subject',
    query: parameters('permanent'),
    write: ({ state }, call) => deleteSubject(state, call.subject, call.query.permanent),
  },
  {
    method: 'GET',
    path: '/subjects/:subject/versions',
    summary: 'Lists the versions of a subject',
    query: parameters('deleted', 'deletedOnly', 'deletedAsNegative', ...PAGE),
    read: ({ state }, call) => {
      const { subject } = call;
      existingVersions(state, subject, call.query.deleted || call.query.deletedOnly);
      const sign = call.query.deletedAsNegative ? -1 : 1;
      const versions = call.page(selectedVersions(state, subject, call));
      return versions.map(({ version, isDeleted }) => (isDeleted ? sign * version : version));
    },
  },
  withBody({
    method: 'POST',
    path: '/subjects/:subject/versions',
    summary: 'Registers a schema',
    query: parameters('normalize', 'format'),
    body: REGISTRATION,
    *known(dependencies, call) {
      const found = yield* findRegistered(
        dependencies,
        call.subject,
        taggedSchemaToRegister(dependencies, call),
        isNormalizing(dependencies.state, call),
      );
      return found && registeredView(dependencies, found, call);
    },
    write: (dependencies, call) => registration(dependencies, call, taggedSchemaToRegister(dependencies, call)),
  }),
  withBody({
    method: 'POST',
    path: '/subjects/:subject/versions/:version/tags',
    summary: 'Registers a version again, with other tags',
    query: parameters('normalize', 'format'),
    body: RETAGGING,
    isNonIdempotent: () => true,
    write(dependencies, call) {
      // The caller needs Read, because the response includes the schema.
      checkOperation(call.access, 'Read', call.subject);
      const schema = retaggedSchema(dependencies, call, requireVersion(dependencies.state, call, false).stored);
      return registration(dependencies, call, schema);
    },
  }),
  {
    method: 'GET',
    path: '/subjects/:subject/metadata',
    summary: 'Finds the latest version that has some metadata properties',
    query: parameters('key', 'value', 'deleted', ...VIEW),
    *read(dependencies, call) {
      const found = existingVersions(dependencies.state, call.subject, call.query.deleted).findLast(
        ({ stored }) => stored.metadata !== undefined && hasProperties(stored.metadata, call),
      );
      if (found === undefined) throw schemaNotFound();
      return versionView(dependencies, yield* parsedForView(dependencies, found, call), call);
    },
  },
  {
    method: 'GET',
    path: '/subjects/:subject/versions/:version',
    summary: 'Describes a version',
    query: parameters('deleted', 'findTags', ...VIEW),
    *read(dependencies, call) {
      const found = yield* parsedForView(dependencies, requireVersion(dependencies.state, call), call);
      return { ...versionView(dependencies, found, call), ...tagsView(dependencies, found, call) };
    },
  },
  {
    method: 'DELETE',
    path: '/subjects/:subject/versions/:version',
    summary: 'Deletes a version',
    query: parameters('permanent'),
    isNonIdempotent: ({ version }) => parseVersion(version) === 'latest',
    write: ({ state }, call) => deleteVersion(state, call.subject, call.version, call.query.permanent),
  },
  {
    method: 'GET',
    path: '/subjects/:subject/versions/:version/schema',
    summary: 'Returns the schema of a version',
    query: parameters('deleted', 'format'),
    *read(dependencies, call) {
      const { subject, stored } = yield* parsedForView(dependencies, requireVersion(dependencies.state, call), call);
      return new RawText(schemaText(dependencies, contextOf(subject), stored, call.query.format));
    },
  },
  {
    method: 'GET',
    path: '/subjects/:subject/versions/:version/referencedby',
    summary: 'Lists the IDs of the schemas that reference a version',
    query: parameters('deleted', ...PAGE),
    read: ({ state }, call) => {
      const { subject, version } = requireVersion(state, call, true);
      const users = state.referencesTo(subject, version, call.query.deleted);
      const ids = new Set(users.filter((user) => call.access('Read', user.subject)).map(({ stored }) => stored.id));
      return call.page([...ids].sort((a, b) => a - b));
    },
  },
];

function* registration(dependencies: RegistryDependencies, call: ApiCall, schema: NewSchema): Steps<RegistryDecision> {
  const { records, result } = yield* register(
    dependencies,
    call.subject,
    schema,
    isNormalizing(dependencies.state, call),
  );
  return { records, result: registeredView(dependencies, result, call) };
}

/**
 * Finds the requested version in any searched context.
 *
 * @throws RestError 42202 if the version in the path is invalid.
 * @throws RestError 40401 or 40402 if no context has the version. The error names the request's own subject.
 */
function requireVersion(state: RegistryState, call: ApiCall, withDeleted = call.query.deleted): SubjectVersion {
  let failure: unknown;
  for (const subject of searchedSubjects(state, call, call.subject))
    try {
      return findVersion(state, subject, call.version, withDeleted);
    } catch (error) {
      failure ??= error;
    }
  throw failure;
}

/**
 * Finds the version that has the schema in the request's body.
 *
 * @throws RestError 42201, 40401, 40403.
 */
function* requireSchema(dependencies: RegistryDependencies, call: ApiCall<SchemaBody>): Steps<SubjectVersion> {
  const { state } = dependencies;
  const options = { normalize: isNormalizing(state, call), withDeleted: call.query.deleted };
  let invalid: RestError | undefined;
  for (const subject of call.body.schema ? searchedSubjects(state, call, call.subject) : [])
    try {
      // The schema is parsed again for each context, so yield in between.
      if (subject !== call.subject) yield;
      const found = yield* findSchema(dependencies, subject, parseRequestSchema(state, call, subject), options);
      if (found !== undefined) return found;
    } catch (error) {
      // The schema's references may exist in only some of the contexts, so continue with the next context.
      if (!(error instanceof RestError)) throw error;
      if (subject === call.subject) invalid = error;
    }
  const hasVersions = state.versionsOf(call.subject).some(({ isDeleted }) => options.withDeleted || !isDeleted);
  throw invalid ?? (hasVersions ? schemaNotFound() : subjectNotFound(call.subject));
}

function isNormalizing(state: RegistryState, call: ApiCall): boolean {
  return call.query.normalize || state.config(call.subject).normalize === true;
}

/** Whether the metadata has every property that the query names. The parameters `key` and `value` come in pairs. */
function hasProperties({ properties = {} }: Metadata, call: ApiCall): boolean {
  return call.query.key.every((key, i) => properties[key] === call.query.value[i]);
}
