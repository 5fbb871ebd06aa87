/** The endpoints below `/schemas` and `/contexts`, which find schemas by ID or GUID. */

import { contextOf, DEFAULT_CONTEXT, inContext, isContext } from '../qualified-subject.ts';
import { RULE_LISTS } from '../registry-record.ts';
import type { RegistryState, StoredSchema, SubjectVersion } from '../registry-state.ts';
import { schemaNotFound } from '../rest-error.ts';
import type { RegistryDependencies } from '../schema-lookup.ts';
import type { ApiCall } from './api-call.ts';
import { selectedAssociations } from './association-request.ts';
import { type Endpoint, RawText } from './endpoint.ts';
import { FILTER, PAGE, parameters, VIEW } from './parameters.ts';
import { historyView, parsedForView, schemaText, schemaView, tagsView, versionView } from './schema-view.ts';
import { hasPrefix, searchedSubjects, selectedSubjects, selectedVersions } from './selection.ts';

export const schemaEndpoints: readonly Endpoint[] = [
  {
    method: 'GET',
    path: '/schemas',
    summary: 'Lists versions with their schemas',
    query: parameters(
      'subjectPrefix',
      'aliases',
      'deleted',
      'deletedOnly',
      'latestOnly',
      'ruleType',
      ...FILTER,
      ...PAGE,
      ...VIEW,
    ),
    *read(dependencies, call) {
      const { state } = dependencies;
      const prefix = call.subjectPrefix('');
      const aliases = call.query.aliases ? state.aliases().filter(({ alias }) => hasPrefix(alias, prefix)) : [];
      const aliasesOf = Map.groupBy(aliases, ({ subject }) => subject);
      const aliased = [...aliasesOf.keys()].filter((subject) => call.access('Read', subject));
      const subjects = new Set([...selectedSubjects(state, call, prefix), ...aliased]);
      const isByAssociation = call.query.resourceType || call.query.associationType[0] || call.query.lifecycle;

      const associationsOf = (subject: string) =>
        isByAssociation ? selectedAssociations(call, state.associations.with('subject', subject)) : undefined;
      const versions = [...subjects]
        .filter((subject) => associationsOf(subject)?.length !== 0)
        .sort()
        .flatMap((subject) => selectedVersions(state, subject, call).slice(call.query.latestOnly ? -1 : 0));
      const ruleType = call.query.ruleType || undefined;
      const found = versions.filter(({ stored }) => ruleType === undefined || hasRule(stored, ruleType));
      const views: object[] = [];

      for (const version of call.page(found)) {
        yield* parsedForView(dependencies, version, call);
        const names = aliasesOf.get(version.subject)?.map(({ alias }) => alias);
        views.push({
          ...versionView(dependencies, version, call),
          aliases: names,
          associations: associationsOf(version.subject),
        });
        // The `format` parameter may require parsing each schema, so yield to the event loop between schemas.
        if (call.query.format) yield;
      }

      return views;
    },
  },
  {
    method: 'GET',
    path: '/schemas/types',
    summary: 'Lists the types of schemas',
    read: () => ['JSON', 'PROTOBUF', 'AVRO'],
  },
  {
    method: 'GET',
    path: '/schemas/ids/:id',
    summary: 'Describes the schema with an ID',
    query: parameters('subject', 'fetchMaxId', 'findTags', ...VIEW),
    isImmutable: isImmutableId,
    *read(dependencies, call) {
      const found = yield* parsedForView(dependencies, findVersionById(dependencies.state, call, call.id), call);
      const { subject, version } = found;
      const maxId = call.query.fetchMaxId ? dependencies.state.lastId(contextOf(subject)) : undefined;
      return {
        subject,
        version,
        ...schemaView(dependencies, found, call),
        maxId,
        ...historyView(found),
        ...tagsView(dependencies, found, call),
      };
    },
  },
  {
    method: 'GET',
    path: '/schemas/ids/:id/schema',
    summary: 'Returns the schema with an ID',
    query: parameters('subject', 'format'),
    isImmutable: isImmutableId,
    *read(dependencies, call) {
      const { subject, stored } = yield* parsedForView(
        dependencies,
        findVersionById(dependencies.state, call, call.id),
        call,
      );
      return new RawText(schemaText(dependencies, contextOf(subject), stored, call.query.format));
    },
  },
  {
    method: 'GET',
    path: '/schemas/ids/:id/subjects',
    summary: 'Lists the subjects that have a schema',
    query: parameters('subject', 'deleted', ...PAGE),
    read: ({ state }, call) => {
      const subjects = new Set(versionsById(state, call).map(({ subject }) => subject));
      return call.page([...subjects]);
    },
  },
  {
    method: 'GET',
    path: '/schemas/ids/:id/versions',
    summary: 'Lists the versions that have a schema',
    query: parameters('subject', 'deleted', ...PAGE),
    read: ({ state }, call) =>
      call.page(versionsById(state, call)).map(({ subject, version }) => ({ subject, version })),
  },
  {
    method: 'GET',
    path: '/schemas/guids/:guid',
    summary: 'Describes the schema with a GUID',
    query: parameters(...VIEW),
    isImmutable: () => true,
    *read(dependencies, call) {
      const [found] = versionsByGuid(dependencies.state, call);
      if (found === undefined) throw schemaNotFound(call.guid);
      yield* parsedForView(dependencies, found, call);
      return { ...schemaView(dependencies, found, call), ...historyView(found) };
    },
  },
  {
    method: 'GET',
    path: '/schemas/guids/:guid/ids',
    summary: 'Lists the IDs that a schema has in the contexts',
    read: ({ state }, call) =>
      versionsByGuid(state, call).map(({ subject, stored }) => ({ context: contextOf(subject), id: stored.id })),
  },
  {
    method: 'GET',
    path: '/contexts',
    summary: 'Lists contexts',
    query: parameters('contextPrefix', ...PAGE),
    read: ({ state }, call) =>
      call.page(readableContexts(state, call).filter((name) => name.startsWith(call.query.contextPrefix ?? ''))),
  },
];

/**
 * Returns the default context, and every context in which the caller may read at least one subject or the whole
 * context.
 */
function readableContexts(state: RegistryDependencies['state'], { access }: ApiCall): string[] {
  const isOpen = (name: string): boolean => name === DEFAULT_CONTEXT || access('Read', inContext(name, ''));
  const all = state.contexts();
  if (all.every(isOpen)) return all;
  const withSubject = new Set(
    state.subjects().flatMap((subject) => (access('Read', subject) ? contextOf(subject) : [])),
  );
  return all.filter((name) => isOpen(name) || withSubject.has(name));
}

/**
 * Returns whether a node may answer a lookup by ID without first catching up with the topic.
 *
 * It may not if it has not seen the ID in the named subject. The schema may then be in another context, and the node
 * would wrongly return the default context's schema with the same ID.
 */
function isImmutableId({ state }: RegistryDependencies, call: ApiCall): boolean {
  const { id, subjectParameter: subject } = call;
  if (call.query.fetchMaxId) return false;
  return isContext(subject) || state.versionsOf(subject).some(({ stored }) => stored.id === id);
}

function hasRule({ ruleSet = {} }: StoredSchema, ruleType: string): boolean {
  return RULE_LISTS.some((list) => ruleSet[list]?.some(({ type }) => type === ruleType));
}

/**
 * Returns a version whose schema has the requested ID. Deserializers name a record's subject but not its context, so
 * the search first tries that subject in every context.
 *
 * @throws RestError 40403 if there is no such schema, or if the caller may not read any of its subjects. The message
 * includes `shownId`.
 */
function findVersionById(state: RegistryState, call: ApiCall, shownId?: number): SubjectVersion {
  const { id, subjectParameter: given } = call;
  const context = contextOf(given);
  for (const subject of isContext(given) ? [] : searchedSubjects(state, call, given)) {
    const found = state.versionsOf(subject).findLast(({ stored }) => stored.id === id);
    if (found !== undefined && call.access('Read', subject)) return found;
  }
  const isAnySubject = isContext(given) || context === DEFAULT_CONTEXT;
  const found = isAnySubject ? firstReadableVersion(state.schema(context, id)?.versions ?? [], call) : undefined;
  if (found === undefined) throw schemaNotFound(shownId);
  return found;
}

/** Returns the first version that the caller may read, preferring one that is not soft-deleted. */
function firstReadableVersion(versions: Iterable<SubjectVersion>, call: ApiCall): SubjectVersion | undefined {
  let deleted: SubjectVersion | undefined;
  for (const version of versions) {
    if (!call.access('Read', version.subject)) continue;
    if (!version.isDeleted) return version;
    deleted ??= version;
  }
  return deleted;
}

/**
 * Returns the versions that use the schema with the requested ID, sorted by subject.
 *
 * @throws RestError 40403, whose message omits the ID.
 */
function versionsById(state: RegistryState, call: ApiCall): SubjectVersion[] {
  return [...findVersionById(state, call).stored.versions]
    .filter((version) => call.query.deleted || !version.isDeleted)
    .filter((version) => call.access('Read', version.subject))
    .sort((a, b) => (a.subject === b.subject ? a.version - b.version : a.subject < b.subject ? -1 : 1));
}

/** Returns one readable version from each context that has a schema with the requested GUID. */
function versionsByGuid(state: RegistryState, call: ApiCall): SubjectVersion[] {
  return state.contexts().flatMap((context) => {
    const schemas = state.schemasByGuid(context, call.guid).values();
    return (
      firstReadableVersion(
        schemas.flatMap(({ versions }) => versions),
        call,
      ) ?? []
    );
  });
}
