/** A client for schema registries with Confluent's REST API. Each schema is requested once and then cached. */
import {
  collectReferences,
  type NamedSchema,
  parseSchema,
  SchemaError,
  type SchemaReference,
  type SchemaType,
} from '@skarab/schemas';
import { contextPrefixOf, inContextOf } from '../core/subject-name.ts';
import { LoadingCache } from './loading-cache.ts';
import { RegistryHttp, type RegistryHttpOptions } from './registry-http.ts';

/** The options of `new SchemaRegistry()`. */
export interface SchemaRegistryOptions extends RegistryHttpOptions {
  /**
   * The maximum number of entries in each cache. There is one cache for each kind of lookup, such as by ID or by
   * version. Default: 1000.
   */
  readonly cacheSize?: number | undefined;
  /** Milliseconds after which the latest version of a subject is looked up again. Default: never, as in Java. */
  readonly latestTtlMs?: number | undefined;
}

/** The text of a schema, with its type and the schemas that it refers to. */
export interface SchemaDefinition {
  /** The source text: JSON for Avro and JSON Schema, and the content of a .proto file for Protobuf. */
  readonly schema: string;
  /** The language of the schema. Default: AVRO. */
  readonly schemaType?: SchemaType | undefined;
  /**
   * The registered schemas that this schema imports. Each reference has the name that this schema uses for the import,
   * and the subject and version of the imported schema.
   */
  readonly references?: readonly SchemaReference[] | undefined;
  /**
   * The subject of the schema. References without a context prefix are resolved in this subject's context. By default,
   * they are resolved in the default context.
   */
  readonly subject?: string | undefined;
}

/** A schema with the ID that the registry has given it. */
export interface RegisteredSchema extends SchemaDefinition {
  /** The number by which records name this schema. It is unique within a context of the registry. */
  readonly id: number;
  /**
   * The globally unique ID of the schema, which is the same in all contexts and registries. Confluent Schema Registry
   * reports it since version 8.
   */
  readonly guid?: string | undefined;
  /** The version within the subject, which starts at 1. It is undefined if the registry has not reported it. */
  readonly version?: number | undefined;
}

/**
 * The compatibility rule that a new schema version must satisfy. The registry checks the new version against the
 * subject's latest version, or against all its versions if the level is transitive.
 */
export type CompatibilityLevel =
  | 'NONE'
  | 'BACKWARD'
  | 'BACKWARD_TRANSITIVE'
  | 'FORWARD'
  | 'FORWARD_TRANSITIVE'
  | 'FULL'
  | 'FULL_TRANSITIVE';

/** The result of `checkCompatibility`. `messages` explain why a schema is incompatible. */
export interface Compatibility {
  /** Whether the schema meets the compatibility level of the subject. */
  readonly isCompatible: boolean;
  /** The registry's description of each incompatibility. */
  readonly messages: readonly string[];
}

/**
 * The client of a schema registry with Confluent's REST API. It caches schemas, so share one instance between serdes.
 * Calls reject with a `RegistryError`.
 *
 * @example
 * const registry = new SchemaRegistry({ url: 'http://localhost:8081' });
 * const { id } = await registry.register('orders-value', { schema: '"string"' });
 */
export class SchemaRegistry {
  /** Milliseconds after which the latest version of a subject is looked up again. */
  readonly latestTtlMs: number;
  readonly #http: RegistryHttp;
  readonly #byId: LoadingCache<string, RegisteredSchema>;
  readonly #byGuid: LoadingCache<string, RegisteredSchema>;
  readonly #versions: LoadingCache<string, RegisteredSchema>;
  readonly #latest: LoadingCache<string, { readonly found: RegisteredSchema; readonly atMs: number }>;
  /** The results of `register` and `lookUp`, keyed by the path and body of the request. */
  readonly #registered: LoadingCache<string, RegisteredSchema>;

  /** Creates a client with empty caches. It sends no request yet. */
  constructor(options: SchemaRegistryOptions) {
    const { cacheSize = 1000, latestTtlMs = Number.POSITIVE_INFINITY } = options;
    this.#http = new RegistryHttp(options);
    this.latestTtlMs = latestTtlMs;
    this.#byId = new LoadingCache(cacheSize);
    this.#byGuid = new LoadingCache(cacheSize);
    this.#versions = new LoadingCache(cacheSize);
    this.#latest = new LoadingCache(cacheSize);
    this.#registered = new LoadingCache(cacheSize);
  }

  /**
   * Registers a schema under a subject, unless it is there already.
   *
   * @throws RegistryError INCOMPATIBLE_SCHEMA, INVALID_SCHEMA.
   */
  async register(subject: string, schema: SchemaDefinition, { normalize = false } = {}): Promise<RegisteredSchema> {
    const registered = await this.#identify(subject, '/versions', schema, normalize);
    // The registration may have created a new latest version.
    this.#latest.delete(subject);
    return registered;
  }

  /**
   * Finds a schema under a subject.
   *
   * @throws RegistryError SUBJECT_NOT_FOUND, SCHEMA_NOT_FOUND.
   */
  lookUp(subject: string, schema: SchemaDefinition, { normalize = false } = {}): Promise<RegisteredSchema> {
    return this.#identify(subject, '', schema, normalize);
  }

  /**
   * Returns the schema with this ID. Pass the record's subject, because each context of a registry has its own IDs.
   *
   * If the subject has a context prefix, the ID is looked up in that context. Otherwise, the registry prefers a context
   * in which this subject has a schema with this ID.
   *
   * @throws RegistryError SCHEMA_NOT_FOUND.
   */
  schema(id: number, subject?: string): Promise<RegisteredSchema> {
    const scope = contextPrefixOf(subject) || subject;
    return this.#byId.load(`${id} ${scope ?? ''}`, async () => {
      const found = await this.#get<RegisteredSchema>(`/schemas/ids/${id}`, { subject: scope });
      // Registries before release 8 do not name the subject.
      return { ...(contextPrefixOf(scope) !== '' && { subject: scope }), ...found, id };
    });
  }

  /**
   * Returns the schema with this GUID. The result may lack the numeric ID, because IDs depend on the registry context.
   *
   * Pass the record's subject, which selects the context in which the schema's references are resolved. The GUID alone
   * is not enough, because the same reference may point to a different schema in each context.
   *
   * @throws RegistryError SCHEMA_NOT_FOUND.
   * @throws SchemaError if the context is ambiguous.
   */
  async schemaByGuid(guid: string, subject = ''): Promise<RegisteredSchema> {
    const found = await this.#byGuid.load(guid, () => this.#get<RegisteredSchema>(`/schemas/guids/${guid}`));
    if (found.references === undefined || found.references.length === 0) return found;
    return this.#byGuid.load(`${guid} ${subject}`, async () => {
      return { ...found, subject: contextPrefixOf(subject) || (await this.#contextPrefixOfGuid(guid, subject)) };
    });
  }

  async #contextPrefixOfGuid(guid: string, subject: string): Promise<string> {
    const places = await this.#get<{ context: string; id: number }[]>(`/schemas/guids/${guid}/ids`);
    const prefixes = places.map(({ context }) => (context === '.' ? '' : `:${context}:`));
    if (places.length === 1) return prefixes[0]!;
    for (const [index, { id }] of places.entries()) {
      const prefix = prefixes[index]!;
      const users = await this.#get<string[]>(`/schemas/ids/${id}/subjects`, {
        subject: prefix || undefined,
        deleted: true,
      });
      if (users.includes(prefix + subject)) return prefix;
    }
    if (prefixes.includes('')) return '';
    throw new SchemaError(`several contexts have the schema ${guid}; name the context in the option subject`);
  }

  /**
   * Returns one version of a subject, even if it is soft-deleted.
   *
   * @throws RegistryError SUBJECT_NOT_FOUND, VERSION_NOT_FOUND.
   */
  version(subject: string, version: number): Promise<RegisteredSchema> {
    // A schema may refer to versions that have since been soft-deleted.
    const path = `/subjects/${encodeURIComponent(subject)}/versions/${version}`;
    return this.#versions.load(path, () => this.#get(path, { deleted: true }));
  }

  /**
   * Returns the latest version of a subject. The result is cached for `latestTtlMs`.
   *
   * @throws RegistryError SUBJECT_NOT_FOUND.
   */
  async latest(subject: string): Promise<RegisteredSchema> {
    const kept = this.#latest.get(subject);
    if (kept !== undefined && performance.now() - kept.atMs > this.latestTtlMs) this.#latest.delete(subject);
    const path = `/subjects/${encodeURIComponent(subject)}/versions/latest`;
    const load = async () => ({ found: await this.#get<RegisteredSchema>(path), atMs: performance.now() });
    return (await this.#latest.load(subject, load)).found;
  }

  /** Returns the names of the registry's subjects. */
  subjects(): Promise<string[]> {
    return this.#get('/subjects');
  }

  /**
   * Returns the version numbers of a subject. With `deleted`, they include the soft-deleted versions.
   *
   * @throws RegistryError SUBJECT_NOT_FOUND.
   */
  versions(subject: string, { deleted = false } = {}): Promise<number[]> {
    return this.#get(`/subjects/${encodeURIComponent(subject)}/versions`, { deleted: deleted || undefined });
  }

  /**
   * Deletes a subject, and returns the numbers of its versions. A subject must be soft-deleted before it can be deleted
   * with `permanent`.
   */
  async deleteSubject(subject: string, { permanent = false } = {}): Promise<number[]> {
    const path = `/subjects/${encodeURIComponent(subject)}`;
    const versions = await this.call('DELETE', path, { query: { permanent } });
    this.clear();
    return versions as number[];
  }

  /** Deletes one version of a subject. A version must be soft-deleted before it can be deleted with `permanent`. */
  async deleteVersion(subject: string, version: number, { permanent = false } = {}): Promise<void> {
    await this.call('DELETE', `/subjects/${encodeURIComponent(subject)}/versions/${version}`, { query: { permanent } });
    this.clear();
  }

  /** Checks whether a schema is compatible with a version of a subject, under the subject's compatibility level. */
  async checkCompatibility(
    subject: string,
    schema: SchemaDefinition,
    version: number | 'latest' = 'latest',
  ): Promise<Compatibility> {
    const path = `/compatibility/subjects/${encodeURIComponent(subject)}/versions/${version}`;
    const result = await this.call('POST', path, { query: { verbose: true }, body: bodyOf(schema) });
    const { is_compatible: isCompatible, messages = [] } = result as { is_compatible: boolean; messages?: string[] };
    return { isCompatible, messages };
  }

  /**
   * Returns the compatibility level of a subject. Returns the global level if no subject is given or the subject has no
   * level of its own.
   */
  async compatibilityLevel(subject?: string): Promise<CompatibilityLevel> {
    const path = subject === undefined ? '/config' : `/config/${encodeURIComponent(subject)}?defaultToGlobal=true`;
    return (await this.#get<{ compatibilityLevel: CompatibilityLevel }>(path)).compatibilityLevel;
  }

  /** Sets the compatibility level of a subject, or the global level if no subject is given. */
  async setCompatibilityLevel(compatibility: CompatibilityLevel, subject?: string): Promise<void> {
    const path = subject === undefined ? '/config' : `/config/${encodeURIComponent(subject)}`;
    await this.call('PUT', path, { body: { compatibility } });
  }

  /**
   * Loads all schemas that a schema refers to, directly or indirectly. Each schema comes after its own dependencies.
   */
  async references(schema: SchemaDefinition): Promise<NamedSchema[]> {
    const search = collectReferences(qualifiedReferences(schema));
    let step = search.next();
    while (!step.done) {
      const { subject, version } = step.value;
      const used = await this.version(subject, version);
      step = search.next({ schema: used.schema, references: qualifiedReferences({ subject, ...used }) });
    }
    return step.value;
  }

  /**
   * Loads the schema's references and parses it.
   *
   * @throws RegistryError
   * @throws SchemaError if the schema is invalid.
   */
  async parse(schema: SchemaDefinition): Promise<ReturnType<typeof parseSchema>> {
    return parseSchema(schema.schemaType ?? 'AVRO', schema.schema, await this.references(schema));
  }

  /**
   * Sends any other call of the REST API, and returns the parsed response.
   *
   * @throws RegistryError
   */
  call(...parameters: Parameters<RegistryHttp['call']>): Promise<unknown> {
    return this.#http.call(...parameters);
  }

  /** Empties the client's caches. */
  clear(): void {
    for (const cache of [this.#byId, this.#byGuid, this.#versions, this.#latest, this.#registered]) cache.clear();
  }

  async #get<T>(path: string, query: Readonly<Record<string, string | boolean | undefined>> = {}): Promise<T> {
    return (await this.#http.call('GET', path, { query })) as T;
  }

  #identify(subject: string, action: string, schema: SchemaDefinition, normalize: boolean): Promise<RegisteredSchema> {
    const path = `/subjects/${encodeURIComponent(subject)}${action}`;
    const body = bodyOf(schema);
    return this.#registered.load(`${path} ${normalize} ${JSON.stringify(body)}`, async () => {
      const found = await this.#http.call('POST', path, { query: { normalize }, body });
      return { ...schema, subject, ...(found as { id: number }) };
    });
  }
}

function qualifiedReferences({ subject, references = [] }: SchemaDefinition): SchemaReference[] {
  return references.map((reference) => ({ ...reference, subject: inContextOf(subject, reference.subject) }));
}

function bodyOf({ schema, schemaType = 'AVRO', references = [] }: SchemaDefinition): object {
  return { schema, schemaType, references };
}
