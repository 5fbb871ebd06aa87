/** Decides whether a new schema may be registered, and which ID and version it gets. */
import type { Steps } from '@skarab/base';
import { findIncompatibilities, versionsToCheck } from './compatibility.ts';
import {
  hasVersionProperty,
  inheritContract,
  isSameContract,
  withContract,
  withVersionProperty,
} from './data-contract.ts';
import { isLastId } from './last-id.ts';
import { contextOf, DEFAULT_CONTEXT, GLOBAL_CONTEXT, inContext, nameOf } from './qualified-subject.ts';
import type { RegistryDecision } from './registry-decision.ts';
import type { RegistryRecord, SchemaContent, SchemaRecord } from './registry-record.ts';
import type { RegistryState, SubjectVersion } from './registry-state.ts';
import {
  idConflict,
  invalidSchema,
  invalidSubject,
  notPermitted,
  RestError,
  unparsableSchema,
  wrongMode,
} from './rest-error.ts';
import { computeGuid, isSameContent } from './schema-guid.ts';
import { type RegistryDependencies, versionsWithSchema } from './schema-lookup.ts';

/** The highest possible schema ID and version number. A serialized record has four bytes for the ID of its schema. */
const MAX_INT = 0x7fffffff;

const RESERVED_NAMES = ['', '__GLOBAL', '__EMPTY'];

export interface NewSchema extends SchemaContent {
  /** The ID that the client asks for, which is allowed only for imports. */
  readonly id: number | undefined;
  /**
   * The version that the client asks for.
   *
   * - Undefined matches any existing version with this schema.
   * - -1 matches only the latest version.
   *
   * In both cases, the schema is registered as the next version if no version matches.
   */
  readonly version: number | undefined;
}

export interface RegisteredSchema {
  readonly id: number;
  readonly version: number;
  readonly guid: string;
  readonly content: SchemaContent;
  /**
   * The existing version. It is set only if the match was by version number, or ignored the property
   * `confluent:version`. In these cases, Confluent's registry includes the version's timestamp in the response.
   */
  readonly found?: SubjectVersion | undefined;
}

/**
 * Finds an existing registration of the schema. Returns undefined if the subject does not have it yet.
 *
 * @throws RestError 42201 for an invalid schema.
 */
export function* findRegistered(
  dependencies: RegistryDependencies,
  subject: string,
  { id, version, ...given }: NewSchema,
  normalize: boolean,
): Steps<RegisteredSchema | undefined> {
  const { state } = dependencies;
  const same = yield* versionsWithSchema(dependencies, subject, given, { normalize, withDeleted: false });
  const latest = state.versionsOf(subject).findLast(({ isDeleted }) => !isDeleted);

  // A match must also have the requested ID and version, because a schema may be imported again with another ID, or
  // registered again as another version.
  const versions = same.filter(
    (other) =>
      (id === undefined || id === other.stored.id) &&
      (version === undefined || other.version === (version === -1 ? latest?.version : version)),
  );
  const config = state.config(subject);
  const own = withContract(config, given);
  const inherited = withContract(config, inheritContract(latest?.stored, given));

  const isInherited = ({ stored }: SubjectVersion): boolean =>
    hasVersionProperty(stored) && !hasVersionProperty(given)
      ? isSameContract(withVersionProperty(stored, 0), withVersionProperty(inherited, 0))
      : isSameContract(stored, inherited);
  const found = versions.findLast(({ stored }) => isSameContract(stored, own)) ?? versions.findLast(isInherited);
  if (found === undefined) return undefined;

  const { stored } = found;
  const isByVersion =
    (version !== undefined && id === undefined) || (hasVersionProperty(stored) && !hasVersionProperty(given));
  return {
    id: stored.id,
    version: found.version,
    guid: stored.guid,
    content: stored,
    found: isByVersion ? found : undefined,
  };
}

/**
 * Decides on a registration. If the context already has the schema, its ID is reused. `earlier` are the records for
 * other subjects that will be appended together with this registration.
 *
 * Code path: registration, step 6 — decides: checks mode, references and compatibility, chooses ID and version, and
 * returns records.
 *
 * @throws RestError 40901 if the schema is incompatible.
 * @throws RestError 42201 if the schema is invalid.
 * @throws RestError 42205 if the mode forbids the change, or if another schema has the ID.
 */
export function* register(
  dependencies: RegistryDependencies,
  subject: string,
  schema: NewSchema,
  normalize: boolean,
  earlier: readonly RegistryRecord[] = [],
): Steps<RegistryDecision & { readonly result: RegisteredSchema }> {
  const registered = yield* findRegistered(dependencies, subject, schema, normalize);
  if (registered !== undefined) return { records: [], result: registered };

  const { state, parser } = dependencies;
  const { id, version, ...given } = schema;
  checkSubject(subject);
  checkMode(state, subject, id);

  const context = contextOf(subject);
  const config = state.config(subject);
  const text = yield* parser.text(context, given, normalize);
  const next = state.nextVersion(subject);
  const number = version === undefined || version === -1 ? next : version;
  let stored: SchemaContent;

  if (id === undefined) {
    if (number !== next) throw invalidSchema('Version is not one more than previous version');
    stored = { ...withContract(config, inheritContract(state.latestSchema(subject), given)), schema: text };
    if (version !== undefined || hasVersionProperty(stored)) stored = withVersionProperty(stored, number);
    checkReferences(state, context, given);
    // Check the schema text exactly as the client sent it, because the canonical text may hide a mistake, such as
    // `required` in proto3.
    yield* checkCompatibility(dependencies, subject, { ...stored, schema: given.schema });
  } else {
    stored = { ...withContract(config, given), schema: text };
    const known = state.schema(context, id);
    if (known !== undefined && !isSameContent(known, stored)) throw idConflict(id, context);
    // An import must not replace an existing version, because clients may have produced records with its schema.
    if (state.versionsOf(subject).some((other) => other.version === number && other.stored.id !== id))
      throw notPermitted(`Overwrite version ${number} of subject ${subject} is not permitted.`);
  }

  const guid = computeGuid(stored);
  const pending = earlier.filter(isSchemaRecord).filter((record) => contextOf(record.subject) === context);
  const twin = [...state.schemasByGuid(context, guid), ...pending].find((other) => isSameContent(other, stored));
  const chosenId = id ?? twin?.id ?? Math.max(state.lastId(context), ...pending.map((record) => record.id)) + 1;
  if (chosenId > MAX_INT || number > MAX_INT) throw new RestError(50005, 'Error while generating a schema ID');

  const isNewContext = context !== DEFAULT_CONTEXT && !state.contexts().includes(context) && pending.length === 0;
  const records: RegistryRecord[] = [
    ...(isNewContext ? [{ keytype: 'CONTEXT', context, exists: true } as const] : []),
    ...supersededVersions(state, subject, chosenId, number),
    { keytype: 'SCHEMA', subject, version: number, id: chosenId, ...stored, deleted: false },
  ];
  const result: RegisteredSchema = { id: chosenId, version: number, guid, content: stored };
  return { records, result };
}

const isSchemaRecord = (record: RegistryRecord): record is SchemaRecord =>
  record.keytype === 'SCHEMA' && record.id !== undefined;

/**
 * Returns the records that remove earlier soft-deleted versions with the same ID, unless other schemas reference those
 * versions.
 */
function supersededVersions(state: RegistryState, subject: string, id: number, before: number): RegistryRecord[] {
  return state
    .versionsOf(subject)
    .filter(({ isDeleted, stored, version }) => isDeleted && stored.id === id && version < before)
    .filter(({ version }) => state.referencesTo(subject, version, true).length === 0)
    .map(({ version }) => ({ keytype: 'SCHEMA', subject, version }));
}

/** @throws RestError 42208 if the name is reserved, stands for a whole context, or has control characters. */
function checkSubject(subject: string): void {
  const isReserved =
    RESERVED_NAMES.includes(nameOf(subject)) || contextOf(subject) === GLOBAL_CONTEXT || isLastId(subject);
  if (isReserved || /\p{Cc}/u.test(subject)) throw invalidSubject(subject);
}

/** @throws RestError 42201 for a reference to a soft-deleted version, because clients could not fetch that version. */
function checkReferences(state: RegistryState, context: string, { schemaType, references }: SchemaContent): void {
  for (const { subject, version } of references)
    if (state.versionsOf(inContext(context, subject)).some((used) => used.version === version && used.isDeleted))
      throw unparsableSchema(schemaType, `No schema reference found for subject "${subject}" and version ${version}`);
}

/**
 * Checks that the subject's mode allows the registration. The request must have an ID in the modes IMPORT and FORWARD,
 * and must not have an ID in READWRITE.
 *
 * @throws RestError 42205.
 */
function checkMode(state: RegistryState, subject: string, id: number | undefined): void {
  checkWritable(state, subject);
  const mode = state.mode(subject);
  if (mode !== 'READWRITE' && id === undefined) throw wrongMode(subject, 'not in read-write mode');
  if (mode === 'READWRITE' && id !== undefined) throw wrongMode(subject, 'not in import mode');
}

/** @throws RestError 42205 if the subject is read-only. */
export function checkWritable(state: RegistryState, subject: string): void {
  if (state.mode(subject).startsWith('READONLY')) throw wrongMode(subject, 'in read-only mode');
}

function* checkCompatibility(
  { state, parser }: RegistryDependencies,
  subject: string,
  content: SchemaContent,
): Steps<void> {
  const config = state.config(subject);
  const versions = versionsToCheck(config, state.versionsOf(subject), content);
  const { messages } = yield* findIncompatibilities(parser, config, subject, content, versions);
  if (messages.length === 0) return;
  const details = messages.join(', ');
  throw new RestError(
    40901,
    `Schema being registered is incompatible with an earlier schema for subject "${subject}", details: [${details}]`,
  );
}
