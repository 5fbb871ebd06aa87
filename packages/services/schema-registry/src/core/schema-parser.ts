/** Parses and caches the schemas of requests and of the registry, together with the schemas that they reference. */
import { crypto, type Steps } from '@skarab/base';
import {
  AvroSchema,
  collectReferences,
  type NamedSchema,
  ProtobufSchema,
  parseSchema,
  SchemaError,
} from '@skarab/schemas';
import { contextOf, inContext, withContextName } from './qualified-subject.ts';
import type { SchemaContent, SubjectConfig } from './registry-record.ts';
import type { RegistryState, StoredSchema } from './registry-state.ts';
import { invalidSchema, RestError, unparsableSchema } from './rest-error.ts';

export type Schema = ReturnType<typeof parseSchema>;

/**
 * The limit for the total length of the schemas in the cache, in characters. It is enough for the largest request's
 * schema, its stored form and the previous version. A parsed schema takes up to 50 times as much memory as its source.
 */
const MAX_CACHED_LENGTH = 4_000_000;
/**
 * If a schema and its references have more characters than this, the registry yields to the event loop between the
 * phases of processing it.
 */
const SHORT_LENGTH = 20_000;
/**
 * The maximum number of characters of a schema and its references together. Parsing more would block the event loop.
 */
const MAX_LENGTH = 10_000_000;

interface CachedSchema {
  readonly schema: Schema;
  readonly length: number;
}

const longSchemas = new WeakSet<Schema>();

export class SchemaParser {
  readonly #state: RegistryState;
  /** An LRU cache of parsed schemas, keyed by context and content. */
  readonly #cache = new Map<string, CachedSchema>();
  #cachedLength = 0;
  /** The value of `RegistryState.removals` when the cache was last cleared. */
  #removals = 0;
  readonly #identities = new WeakMap<StoredSchema, string | undefined>();

  constructor(state: RegistryState) {
    this.#state = state;
  }

  /**
   * Parses a schema, or returns it from the cache. References that name no context are resolved in `context`.
   *
   * @throws RestError 42201.
   */
  parse(context: string, content: SchemaContent): Schema {
    if (this.#removals !== this.#state.removals) this.#clearCache();
    const key = `${context} ${digestOf(content)}`;
    const known = this.#cache.get(key);
    if (known !== undefined) {
      this.#cache.delete(key);
      this.#cache.set(key, known);
      return known.schema;
    }
    const parsed = this.#parse(context, content);
    if (parsed.length > SHORT_LENGTH) longSchemas.add(parsed.schema);
    this.#addToCache(key, parsed);
    return parsed.schema;
  }

  /** Like `parse`, but also links a long Protobuf schema in steps. Use it before you compare or convert a schema. */
  *parseWhole(context: string, content: SchemaContent): Steps<Schema> {
    const schema = this.parse(context, content);
    yield* pauseAfter(schema);
    yield* link(schema);
    return schema;
  }

  /**
   * Like `parseWhole`, but also validates the schema. Stored schemas skip this, so that what other registries accepted
   * stays readable.
   *
   * @throws RestError 42201.
   */
  *parseNew(context: string, content: SchemaContent, { validateNewSchemas = true }: SubjectConfig): Steps<Schema> {
    const schema = yield* this.parseWhole(context, content);
    if (validateNewSchemas || !(schema instanceof AvroSchema)) asRestError(content, () => schema.validate());
    yield* pauseAfter(schema);
    return schema;
  }

  /**
   * Returns the text to store: the normalized text with `normalize`, or else the canonical text.
   *
   * @throws RestError 42201.
   */
  *text(context: string, content: SchemaContent, normalize: boolean): Steps<string> {
    const schema = this.parse(context, content);
    const texts = textsBySchema.get(schema) ?? new Map<boolean, string>();
    let text = texts.get(normalize);
    if (text !== undefined) return text;
    yield* pauseAfter(schema);
    try {
      text = yield* textOf(schema, normalize);
    } catch (error) {
      throw toRestError(content, error);
    }
    textsBySchema.set(schema, texts.set(normalize, text));
    yield* pauseAfter(schema);
    return text;
  }

  /**
   * Returns a digest that is the same for equal schemas. The names and versions of their references do not matter.
   *
   * For Avro, two more differences do not matter: the order of attributes, and whether a type is inlined or referenced.
   *
   * @throws RestError 42201.
   */
  *identify(context: string, content: SchemaContent, normalize: boolean): Steps<string> {
    const schema = this.parse(context, content);
    const identities = identitiesBySchema.get(schema) ?? new Map<boolean, string>();
    let identity = identities.get(normalize);
    if (identity !== undefined) return identity;
    let text = yield* this.text(context, content, normalize);
    if (schema instanceof AvroSchema) text = asRestError(content, () => schema.comparableText(normalize));
    identity = digestOf({ schemaType: content.schemaType, references: [], schema: text });
    identitiesBySchema.set(schema, identities.set(normalize, identity));
    return identity;
  }

  /**
   * Like `identify`, but cached for each stored schema. Returns undefined if this registry cannot parse the schema. As
   * in Confluent's registry, a stored schema is never normalized.
   *
   * It yields to the event loop after parsing, because the first lookup after a start parses all versions of its
   * subject.
   */
  *identifyStored(context: string, stored: StoredSchema): Steps<string | undefined> {
    if (!this.#identities.has(stored)) {
      let identity: string | undefined;
      try {
        identity = yield* this.identify(context, stored, false);
      } catch (error) {
        if (!(error instanceof RestError)) throw error;
      }
      this.#identities.set(stored, identity);
      yield;
    }
    return this.#identities.get(stored);
  }

  #addToCache(key: string, parsed: CachedSchema): void {
    this.#cache.set(key, parsed);
    this.#cachedLength += parsed.length;
    for (const [oldest, { length }] of this.#cache) {
      if (this.#cachedLength <= MAX_CACHED_LENGTH) return;
      this.#cache.delete(oldest);
      this.#cachedLength -= length;
    }
  }

  /**
   * Clears the cache after a permanent deletion, because a referenced version may then be registered again with a
   * different schema.
   */
  #clearCache(): void {
    this.#removals = this.#state.removals;
    this.#cache.clear();
    this.#cachedLength = 0;
  }

  #parse(context: string, content: SchemaContent): CachedSchema {
    const { schemaType, schema, references } = content;
    if (schema.trim() === '') throw invalidSchema('Empty schema');
    return asRestError(content, () => {
      const used = this.#referenced(context, references);
      const length = used.reduce((sum, { text }) => sum + text.length, schema.length);
      if (length > MAX_LENGTH) throw new SchemaError(`The schema and its references are longer than ${MAX_LENGTH}`);
      return { schema: parseSchema(schemaType, schema, used), length };
    });
  }

  #referenced(context: string, references: SchemaContent['references']): NamedSchema[] {
    const search = collectReferences(references);
    let step = search.next();
    while (!step.done) {
      const { subject, version } = step.value;
      const used = this.#state.versionsOf(inContext(context, subject)).find((other) => other.version === version);
      if (used === undefined)
        throw new SchemaError(`No schema reference found for subject "${subject}" and version ${version}`);
      // The references of a referenced schema are relative to its own context, which may differ from `context`.
      const { schema, references: own } = used.stored;
      const named = own.map((one) => ({ ...one, subject: withContextName(contextOf(used.subject), one.subject) }));
      step = search.next({ schema, references: named });
    }
    return step.value;
  }
}

/** Yields to the event loop if the schema is long. Call it between the phases of the work on a schema. */
export function* pauseAfter(schema: Schema): Steps<void> {
  if (longSchemas.has(schema)) yield;
}

/**
 * Resolves the type references of a long Protobuf schema in steps. The references of a short schema are resolved on
 * demand.
 */
function* link(schema: Schema): Steps<void> {
  if (!(schema instanceof ProtobufSchema && longSchemas.has(schema))) return;
  yield* schema.prepare();
  yield;
}

/** Returns a hash of the schema's type, text and references. It ignores metadata and rules. */
function digestOf({ schemaType, schema, references }: SchemaContent): string {
  const uses = references.map(({ name, subject, version }) => [name, subject, version]);
  return crypto().hash('sha256', JSON.stringify([schemaType, schema, uses]), 'base64');
}

/** Runs `work`, and converts a SchemaError into RestError 42201 with the schema type of `content`. */
export function asRestError<Result>(content: SchemaContent, work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    throw toRestError(content, error);
  }
}

function toRestError({ schemaType }: SchemaContent, error: unknown): unknown {
  return error instanceof SchemaError ? unparsableSchema(schemaType, error.message) : error;
}

/**
 * Caches the canonical and the normalized form of each schema, because clients register the same schemas whenever they
 * start. The key of the inner map is true for the normalized form.
 */
const textsBySchema = new WeakMap<Schema, Map<boolean, string>>();
const identitiesBySchema = new WeakMap<Schema, Map<boolean, string>>();

function* textOf(schema: Schema, normalize: boolean): Steps<string> {
  if (schema instanceof ProtobufSchema && longSchemas.has(schema)) {
    if (normalize) return yield* schema.normalizeInSteps();
    if (schema.isSerialized) yield* link(schema);
  }
  return normalize ? schema.normalizedText() : schema.canonicalText();
}
