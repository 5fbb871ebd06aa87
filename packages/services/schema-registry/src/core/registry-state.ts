/** The registry's in-memory state, built by applying the records of `_schemas` in order. Only `apply` changes it. */
import { AssociationTable } from './association-table.ts';
import { isLastId } from './last-id.ts';
import { contextOf, GLOBAL_CONTEXT, inContext, isContext } from './qualified-subject.ts';
import type {
  CompatibilityLevel,
  Mode,
  RegistryRecord,
  SchemaContent,
  SchemaRecord,
  SubjectConfig,
} from './registry-record.ts';
import { computeGuid, isSameContent } from './schema-guid.ts';

export interface StoredSchema extends SchemaContent {
  /** The schema ID, which is unique only within its context. */
  readonly id: number;
  /** The GUID is derived from the content, so it is the same in all contexts. */
  readonly guid: string;
  /** The versions that use this schema, including soft-deleted versions. */
  readonly versions: Set<SubjectVersion>;
}

export interface SubjectVersion {
  readonly subject: string;
  readonly version: number;
  readonly stored: StoredSchema;
  /** True if the version is soft-deleted. Clients can still find its schema by ID. */
  readonly isDeleted: boolean;
  /** The timestamp of the version's latest SCHEMA record in the topic, in ms since the epoch. */
  readonly timestampMs: number;
}

interface SchemaContext {
  readonly byId: Map<number, StoredSchema>;
  /**
   * The schemas by GUID. Several schemas can have the same GUID if one was imported with another ID, or if they differ
   * only in something that the GUID ignores.
   */
  readonly byGuid: Map<string, readonly StoredSchema[]>;
  /** The highest ID assigned so far, including the IDs of deleted schemas. */
  lastId: number;
}

export class RegistryState {
  readonly #associations = new AssociationTable();
  readonly #contexts = new Map<string, SchemaContext>();
  /**
   * The contexts that exist. A deleted context is missing here, but stays in `#contexts`, which preserves its highest
   * ID.
   */
  readonly #contextNames = new Set(['.']);
  /** The versions of each subject, in ascending order. */
  readonly #subjects = new Map<string, SubjectVersion[]>();
  /** For each referenced version (see `referenceKey`), the versions that reference it. */
  readonly #references = new Map<string, Set<SubjectVersion>>();
  readonly #configs = new Map<string, SubjectConfig>();
  readonly #modes = new Map<string, Mode>();
  readonly #defaults: SubjectConfig;
  #removals = 0;

  constructor(compatibilityLevel: CompatibilityLevel = 'BACKWARD', failOnWarnings = false) {
    this.#defaults = failOnWarnings ? { compatibilityLevel, failOnWarnings } : { compatibilityLevel };
  }

  apply(record: RegistryRecord, timestampMs: number): void {
    switch (record.keytype) {
      case 'SCHEMA':
        if (isLastId(record.subject)) this.#keepLastId(record.subject, record.id);
        else if (record.id === undefined) {
          this.#remove(record.subject, record.version);
          this.#removals++;
        } else this.#add(record, timestampMs);
        return;
      case 'DELETE_SUBJECT':
        for (const version of this.versionsOf(record.subject))
          if (version.version <= record.version) this.#replace({ ...version, isDeleted: true });
        return;
      case 'CLEAR_SUBJECT':
        for (const { subject, version, isDeleted } of this.versionsWithin(record.subject))
          if (isDeleted) this.#remove(subject, version);
        this.#removals++;
        return;
      case 'CONTEXT':
        if (record.exists) this.#contextNames.add(record.context);
        else this.#contextNames.delete(record.context);
        return;
      case 'CONFIG':
        set(this.#configs, record.subject, record.config);
        return;
      case 'MODE':
        set(this.#modes, record.subject, record.mode);
        return;
      case 'ASSOC':
        this.#associations.apply(record.key, record.association, timestampMs);
        return;
      case 'NOOP':
    }
  }

  /**
   * Makes this state assign only IDs that are higher than those in `other`, because clients may have produced records
   * with the IDs of `other`.
   */
  skipIdsOf(other: RegistryState): void {
    for (const [name, { lastId }] of other.#contexts) this.#context(name).lastId = lastId;
  }

  get associations(): Pick<AssociationTable, 'with'> {
    return this.#associations;
  }

  /** The number of permanent deletions so far. The parser clears its cache when this number changes. */
  get removals(): number {
    return this.#removals;
  }

  /** All contexts that have had a schema and were not deleted, sorted. */
  contexts(): string[] {
    return [...this.#contextNames].sort();
  }

  get subjectCount(): number {
    return this.#subjects.size;
  }

  /** All subjects, sorted, including those whose versions are all deleted. */
  subjects(): string[] {
    return [...this.#subjects.keys()].sort();
  }

  /** Returns the versions of a subject in ascending order, including soft-deleted versions. */
  versionsOf(subject: string): readonly SubjectVersion[] {
    return this.#subjects.get(subject) ?? [];
  }

  /**
   * Returns the versions of a subject, of a context such as `:.test:`, or of all subjects if `scope` is ''. They are
   * sorted by context and subject.
   */
  versionsWithin(scope: string): SubjectVersion[] {
    if (!isContext(scope)) return [...this.versionsOf(scope)];
    const byContext = Map.groupBy(this.subjects(), contextOf);
    const subjects = this.contexts().flatMap((context) => byContext.get(context) ?? []);
    return subjects.filter((subject) => subject.startsWith(scope)).flatMap((subject) => this.versionsOf(subject));
  }

  /** The number that a new version of the subject gets. */
  nextVersion(subject: string): number {
    return (this.versionsOf(subject).at(-1)?.version ?? 0) + 1;
  }

  /** Returns the schema of the subject's newest version that is not deleted. */
  latestSchema(subject: string): StoredSchema | undefined {
    return this.versionsOf(subject).findLast(({ isDeleted }) => !isDeleted)?.stored;
  }

  schema(context: string, id: number): StoredSchema | undefined {
    return this.#contexts.get(context)?.byId.get(id);
  }

  schemasByGuid(context: string, guid: string): readonly StoredSchema[] {
    return this.#contexts.get(context)?.byGuid.get(guid) ?? [];
  }

  /** The highest ID of a context so far; 0 if it has none. */
  lastId(context: string): number {
    return this.#contexts.get(context)?.lastId ?? 0;
  }

  /**
   * Returns the versions that directly reference the given version. Soft-deleted versions are included only with
   * `withDeleted`.
   */
  referencesTo(subject: string, version: number, withDeleted = false): SubjectVersion[] {
    const users = this.#references.get(referenceKey(subject, version)) ?? [];
    return [...users].filter(({ isDeleted }) => withDeleted || !isDeleted);
  }

  /** Returns the settings stored for exactly this subject or context, without inherited settings and defaults. */
  ownConfig(subject: string): SubjectConfig | undefined {
    return this.#configs.get(subject);
  }

  /** All aliases, with the subjects that they stand for. */
  aliases(): { readonly alias: string; readonly subject: string }[] {
    return [...this.#configs].flatMap(([alias, config]) =>
      config.alias === undefined ? [] : [{ alias, subject: inContext(contextOf(alias), config.alias) }],
    );
  }

  ownMode(subject: string): Mode | undefined {
    return this.#modes.get(subject);
  }

  /** All subjects and contexts that have a mode of their own. */
  subjectsWithMode(): string[] {
    return [...this.#modes.keys()];
  }

  /**
   * Returns the settings that apply to a subject: its own, or else its context's, or else the global settings. These
   * three are not merged.
   */
  config(subject: string): SubjectConfig {
    const [ofAll, ofContext] = settingKeys(subject).map((key) => this.#configs.get(key));
    return this.withDefaults(this.#configs.get(subject) ?? ofContext ?? ofAll);
  }

  withDefaults(config: SubjectConfig | undefined): SubjectConfig {
    return { ...this.#defaults, ...config };
  }

  mode(subject: string): Mode {
    const [ofAll, ofContext] = settingKeys(subject).map((key) => this.#modes.get(key));
    // As in Confluent's registry, a subject's mode takes precedence over READONLY_OVERRIDE, although Confluent's
    // documentation says otherwise.
    return this.#modes.get(subject) ?? ofContext ?? ofAll ?? 'READWRITE';
  }

  #add({ subject, version, deleted, id, ...content }: SchemaRecord, timestampMs: number): void {
    this.#remove(subject, version);
    const context = contextOf(subject);
    this.#contextNames.add(context);
    const stored = this.#stored(context, id, content);
    const added: SubjectVersion = { subject, version, stored, isDeleted: deleted, timestampMs };
    const versions = this.#subjects.get(subject) ?? [];
    this.#subjects.set(subject, versions);
    const place = versions.findLastIndex((other) => other.version < version) + 1;
    versions.splice(place, 0, added);
    this.#link(added);
  }

  #keepLastId(subject: string, id = 0): void {
    const context = this.#context(contextOf(subject));
    context.lastId = Math.max(context.lastId, id);
  }

  #context(name: string): SchemaContext {
    const context = this.#contexts.get(name) ?? { byId: new Map(), byGuid: new Map(), lastId: 0 };
    this.#contexts.set(name, context);
    return context;
  }

  /**
   * Returns the stored schema with this ID and content, and creates it if needed. Versions with the same schema share
   * one object.
   */
  #stored(contextName: string, id: number, content: SchemaContent): StoredSchema {
    const context = this.#context(contextName);
    const known = context.byId.get(id);
    if (known !== undefined && isSameContent(known, content)) return known;
    const guid = computeGuid(content);
    const { schemaType, schema, references, metadata, ruleSet } = content;
    const stored = { id, guid, schemaType, schema, references, metadata, ruleSet, versions: new Set<SubjectVersion>() };
    context.byId.set(id, stored);
    context.byGuid.set(guid, context.byGuid.get(guid)?.concat(stored) ?? [stored]);
    context.lastId = Math.max(context.lastId, id);
    return stored;
  }

  #remove(subject: string, version: number): void {
    const versions = this.#subjects.get(subject);
    const index = versions?.findIndex((other) => other.version === version) ?? -1;
    if (versions === undefined || index < 0) return;
    const [removed] = versions.splice(index, 1);
    this.#unlink(removed!);
    if (versions.length === 0) this.#subjects.delete(subject);
    const { stored } = removed!;
    if (stored.versions.size > 0) return;
    const { byId, byGuid } = this.#contexts.get(contextOf(subject))!;
    if (byId.get(stored.id) === stored) byId.delete(stored.id);
    const twins = byGuid.get(stored.guid)!.filter((twin) => twin !== stored);
    set(byGuid, stored.guid, twins.length === 0 ? undefined : twins);
  }

  #replace(changed: SubjectVersion): void {
    const versions = this.#subjects.get(changed.subject)!;
    const index = versions.findIndex(({ version }) => version === changed.version);
    this.#unlink(versions[index]!);
    versions[index] = changed;
    this.#link(changed);
  }

  #link(version: SubjectVersion): void {
    version.stored.versions.add(version);
    for (const key of referenceKeys(version)) {
      const users = this.#references.get(key) ?? new Set();
      this.#references.set(key, users.add(version));
    }
  }

  #unlink(version: SubjectVersion): void {
    version.stored.versions.delete(version);
    for (const key of referenceKeys(version)) {
      const users = this.#references.get(key);
      users?.delete(version);
      if (users?.size === 0) this.#references.delete(key);
    }
  }
}

/** Returns the keys of the global settings and of the settings of the subject's context. */
const settingKeys = (subject: string): string[] => [inContext(GLOBAL_CONTEXT, ''), inContext(contextOf(subject), '')];

function referenceKeys({ subject, stored }: SubjectVersion): string[] {
  const context = contextOf(subject);
  return stored.references.map((used) => referenceKey(inContext(context, used.subject), used.version));
}

const referenceKey = (subject: string, version: number): string => `${version} ${subject}`;

function set<Value>(map: Map<string, Value>, key: string, value: Value | undefined): void {
  if (value === undefined) map.delete(key);
  else map.set(key, value);
}
