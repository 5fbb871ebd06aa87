/** Finds a subject's versions, either by version number or by schema. */
import type { Steps } from '@skarab/base';
import { isSameContract, withContract } from './data-contract.ts';
import { contextOf, inContext } from './qualified-subject.ts';
import type { SchemaContent } from './registry-record.ts';
import type { RegistryState, SubjectVersion } from './registry-state.ts';
import { invalidVersion, RestError, subjectNotFound, unparsableSchema, versionNotFound } from './rest-error.ts';
import type { SchemaParser } from './schema-parser.ts';

const MAX_VERSION = 0x7fffffff;

/**
 * Returns the versions of a subject. Soft-deleted versions are included only with `withDeleted`.
 *
 * @throws RestError 40401 if there are no versions.
 */
export function existingVersions(state: RegistryState, subject: string, withDeleted = false): SubjectVersion[] {
  const versions = state.versionsOf(subject).filter(({ isDeleted }) => withDeleted || !isDeleted);
  if (versions.length === 0) throw subjectNotFound(subject);
  return versions;
}

/**
 * Finds a version of a subject. `text` is a version number, or `latest` or `-1` for the newest version that is not
 * deleted.
 *
 * @throws RestError 42202 if `text` is invalid.
 * @throws RestError 40401 if the subject does not exist.
 * @throws RestError 40402 if the version does not exist.
 */
export function findVersion(state: RegistryState, subject: string, text: string, withDeleted = false): SubjectVersion {
  const number = parseVersion(text);
  const versions = existingVersions(state, subject, withDeleted);
  const found = versions.findLast(({ version, isDeleted }) => (number === 'latest' ? !isDeleted : version === number));
  if (found === undefined) throw versionNotFound(number === 'latest' ? -1 : number);
  return found;
}

/**
 * Parses a version in a path.
 *
 * @throws RestError 42202 unless it is a positive 32-bit integer, `latest` or `-1`.
 */
export function parseVersion(text: string): number | 'latest' {
  if (text.toLowerCase() === 'latest' || text === '-1') return 'latest';
  const number = /^\d{1,10}$/.test(text) ? Number(text) : 0;
  if (number < 1 || number > MAX_VERSION) throw invalidVersion(text);
  return number;
}

export interface RegistryDependencies {
  readonly state: RegistryState;
  readonly parser: SchemaParser;
  readonly clusters: ClusterIds;
}

/** The IDs that `/v1/metadata/id` reports, which distinguish this registry from others. */
export interface ClusterIds {
  /** The ID of the Kafka cluster that stores the schemas. */
  readonly kafka: string;
  /** The ID of the Kafka group in which the nodes elect their leader. */
  readonly registry: string;
}

export interface LookupOptions {
  /** Normalizes the schema of the request, so that it matches schemas that were registered in normalized form. */
  readonly normalize: boolean;
  readonly withDeleted: boolean;
}

/**
 * Returns the versions that have this schema, ignoring metadata and rules. The best match comes last. A version with
 * identical text is better than one that is only equivalent, and a newer version is better than an older one.
 *
 * @throws RestError 42201 if the schema is invalid.
 */
export function* versionsWithSchema(
  { state, parser }: RegistryDependencies,
  subject: string,
  content: SchemaContent,
  { normalize, withDeleted }: LookupOptions,
): Steps<SubjectVersion[]> {
  const context = contextOf(subject);
  const versions = state.versionsOf(subject).filter(({ isDeleted }) => withDeleted || !isDeleted);
  const references = referencesKey(content);

  const withText = (text: string): SubjectVersion[] =>
    versions.filter(
      ({ stored }) =>
        stored.schema === text && stored.schemaType === content.schemaType && referencesKey(stored) === references,
    );

  let same: SubjectVersion[];
  let wanted: string;
  try {
    same = withText(yield* parser.text(context, content, normalize));
    wanted = yield* parser.identify(context, content, normalize);
  } catch (error) {
    // A schema that this registry cannot parse can still be found by its exact stored text.
    same = withText(content.schema);
    if (same.length === 0 || !(error instanceof RestError)) throw error;
    return same;
  }

  // Generated Avro classes send their schema with the referenced types inlined, and without references.
  const mayBeInlined = content.schemaType === 'AVRO' && content.references.length === 0;
  const equal: SubjectVersion[] = [];
  for (const version of new Set(versions).difference(new Set(same)))
    if (mayBeInlined || referencesKey(version.stored) === references)
      if ((yield* parser.identifyStored(context, version.stored)) === wanted) equal.push(version);

  return [...equal, ...same];
}

function referencesKey({ references }: SchemaContent): string {
  return JSON.stringify(references.map(({ name, subject, version }) => [name, subject, version]));
}

/**
 * Returns the newest version with this schema and exactly this contract.
 *
 * If there is none, it searches again, and ignores the parts of the contract (metadata or rules) that the request
 * omits. Returns undefined if no version matches.
 *
 * @throws RestError 42201 if the schema is invalid.
 */
export function* findSchema(
  dependencies: RegistryDependencies,
  subject: string,
  content: SchemaContent,
  options: LookupOptions,
): Steps<SubjectVersion | undefined> {
  const versions = yield* versionsWithSchema(dependencies, subject, content, options);
  const wanted = withContract(dependencies.state.config(subject), content);
  const givenParts = (of: SchemaContent): SchemaContent => {
    return { ...of, metadata: content.metadata && of.metadata, ruleSet: content.ruleSet && of.ruleSet };
  };
  return (
    versions.findLast(({ stored }) => isSameContract(stored, content)) ??
    versions.findLast(({ stored }) => isSameContract(givenParts(stored), givenParts(wanted)))
  );
}

/**
 * Replaces the version -1 in references by the subject's latest version.
 *
 * @throws RestError 42201 for an unknown subject.
 */
export function withReferencedVersions<Content extends SchemaContent>(
  state: RegistryState,
  context: string,
  content: Content,
): Content {
  const references = content.references.map((reference) => {
    if (reference.version !== -1) return reference;
    const latest = state.versionsOf(inContext(context, reference.subject)).findLast(({ isDeleted }) => !isDeleted);
    if (latest === undefined)
      throw unparsableSchema(
        content.schemaType,
        `No schema reference found for subject "${reference.subject}" and version -1`,
      );
    return { ...reference, version: latest.version };
  });
  return { ...content, references };
}
