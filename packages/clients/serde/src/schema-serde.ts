/**
 * Writes and reads records whose schemas are in a registry.
 *
 * The first record of a topic waits until its schema is registered. Later ones are serialized at once.
 */
import type {
  Deserializer,
  HeaderSource,
  SerdeContext,
  Serialized,
  SerializedWithHeaders,
  Serializer,
} from '@skarab/client';
import type { ParsedSchema } from '@skarab/schemas';
import { contextPrefixOf, SUBJECT_NAMES, type SubjectNameStrategy, type SubjectNames } from './core/subject-name.ts';
import { guidHeader, idPrefix, readSchemaTag, type SchemaTag, schemaHeader } from './core/wire-format.ts';
import { type ReadSchema, ReadSchemas } from './read-schemas.ts';
import { LoadingCache } from './registry/loading-cache.ts';
import { RegistryError } from './registry/registry-error.ts';
import type { RegisteredSchema, SchemaDefinition, SchemaRegistry } from './registry/schema-registry.ts';
import type { PayloadReader, PayloadWriter, SchemaFormat } from './schema-format.ts';
import { SerializationError } from './serialization-error.ts';

/** The options that `avro`, `jsonSchema` and `protobuf` have in common. */
export interface SerdeOptions {
  /**
   * The client that registers and looks up the schemas. Use the same client for all serdes, so that they share its
   * caches.
   */
  readonly registry: SchemaRegistry;
  /** How the subject of a schema is named. Default: `topic`. */
  readonly subject?: SubjectNames | SubjectNameStrategy | undefined;
  /**
   * Whether to register the schema when it is first used. If false, the subject must already have the schema. Default:
   * true.
   */
  readonly autoRegister?: boolean | undefined;
  /** Whether to serialize values using the subject's latest schema. Default: false. */
  readonly useLatest?: boolean | undefined;
  /** If set, values are serialized using the schema with this ID. */
  readonly schemaId?: number | undefined;
  /**
   * Whether the registry normalizes the schema, so that it matches even if attributes are in another order. Default:
   * false.
   */
  readonly normalize?: boolean | undefined;
  /**
   * Where the producer puts the schema identifier: before the payload, or in a record header. Consumers understand
   * both. `header` needs Schema Registry 8 or later. Default: `payload`.
   */
  readonly schemaIn?: 'payload' | 'header' | undefined;
}

interface TopicWriter<In> {
  readonly id: number;
  readonly payload: PayloadWriter<In>;
  readonly prefix: Uint8Array;
  readonly headers: SerializedWithHeaders['headers'] | undefined;
  /** When the latest schema is looked up again. */
  readonly untilMs: number;
}

/**
 * The readers of one topic, keyed by `keyOf`. Each topic has its own readers, because the subjects of two topics may be
 * in different registry contexts, where the same ID means different schemas.
 */
interface TopicReaders<Out> {
  readonly readers: LoadingCache<number | string, PayloadReader<Out>>;
  /** The error of each schema that cannot be used. */
  readonly unreadable: LoadingCache<number | string, unknown>;
}

/** How many writers, and how many readers per topic, a serde keeps. */
const MAX_PREPARED = 1000;
/**
 * The readers of up to this many topics are cached. One fetch may span many topics, whose readers are needed until
 * their records are read.
 */
const MAX_READ_TOPICS = 100_000;
const NO_PREFIX = new Uint8Array(0);

export class SchemaSerde<In, Out> implements Serializer<In>, Deserializer<Out> {
  readonly #options: SerdeOptions;
  readonly #format: SchemaFormat<In, Out>;
  readonly #hasIndexes: boolean;
  readonly #keyWriters = new LoadingCache<string, TopicWriter<In>>(MAX_PREPARED);
  readonly #valueWriters = new LoadingCache<string, TopicWriter<In>>(MAX_PREPARED);
  readonly #keyReaders = new LoadingCache<string, TopicReaders<Out>>(MAX_READ_TOPICS);
  readonly #valueReaders = new LoadingCache<string, TopicReaders<Out>>(MAX_READ_TOPICS);
  /** Lets topics with the same schema share a reader. */
  readonly #compiled = new LoadingCache<string, PayloadReader<Out>>(MAX_PREPARED);
  /**
   * The writers of the topics that `prepareTopic` has prepared for synchronous serialization, keyed by `nameOf`. An
   * expired writer stays in use until its replacement is loaded.
   */
  readonly #pinned = new Map<string, TopicWriter<In>>();
  /** The topics whose records are deserialized without a call of `prepare`, keyed by `nameOf`. */
  readonly #readBack = new Set<string>();
  /** Set if each value is written with the schema that it was read with. */
  readonly #readSchemas: ReadSchemas | undefined;
  /** The writers for those schemas, by topic and schema, or the error with which the registry has refused one. */
  readonly #genericWriters = new LoadingCache<string, TopicWriter<In> | Error>(MAX_READ_TOPICS);
  /** The topics that must be written synchronously with those schemas, keyed by `nameOf`. */
  readonly #synchronous = new Set<string>();
  /** The registrations in flight of schemas with which values have already been serialized. */
  readonly #unconfirmed = new Set<Promise<unknown>>();
  /** Only a serde without a schema of its own has this method, so that callers need not ask the others. */
  declare readonly confirmWrites?: () => Promise<void> | undefined;

  constructor(options: SerdeOptions, format: SchemaFormat<In, Out>, { hasIndexes = false, isGeneric = false } = {}) {
    this.#readSchemas = isGeneric ? ReadSchemas.of(options.registry) : undefined;
    this.#options = options;
    this.#format = format;
    this.#hasIndexes = hasIndexes;
    if (isGeneric) this.confirmWrites = () => this.#confirmWrites();
  }

  serialize(
    value: In,
    context: SerdeContext,
  ): Serialized | SerializedWithHeaders | Promise<Serialized | SerializedWithHeaders> {
    if (this.#readSchemas !== undefined) return this.#serializeGeneric(value, context, this.#readSchemas);
    const { topic, isKey } = context;
    const writers = isKey ? this.#keyWriters : this.#valueWriters;
    const writer = writers.get(topic);
    if (writer !== undefined && (writer.untilMs === Number.POSITIVE_INFINITY || performance.now() < writer.untilMs))
      return write(writer, value, context);
    const pinned = this.#pinned.get(nameOf(context));
    if (pinned !== undefined) {
      // If the registry fails, the last schema stays in use, and the lookup is repeated after another `latestTtlMs`.
      writers.set(topic, { ...pinned, untilMs: performance.now() + this.#options.registry.latestTtlMs });
      this.#pin(context).catch(() => undefined);
      return write(pinned, value, context);
    }
    if (writer !== undefined) writers.delete(topic);
    return writers.load(topic, () => this.#openWriter(context)).then((opened) => write(opened, value, context));
  }

  #serializeGeneric(value: In, context: SerdeContext, schemas: ReadSchemas): ReturnType<Serializer<In>['serialize']> {
    let schema: ReadSchema;
    try {
      schema = schemas.find(value, context.isKey);
    } catch (error) {
      throw cannotWrite(context, error);
    }

    const name = `${nameOf(context)}/${schema.identity}`;
    const known = this.#genericWriters.get(name);
    if (known instanceof Error) throw cannotWrite(context, known);
    if (known !== undefined) return write(known, value, context);

    const { id, subject } = schema.registered;
    const isSameId = id !== undefined && contextPrefixOf(subject) === this.#contextPrefixOf(context);
    const register = () => this.#registerRead(schema, context);
    if (!this.#synchronous.has(nameOf(context)) || !isSameId || this.#options.schemaIn === 'header')
      return this.#genericWriters
        .load(name, register)
        .then((writer) => write(writer as TopicWriter<In>, value, context));

    // A schema has the same ID in all subjects of a context, so the value need not wait for the registration.
    const writer = {
      id,
      payload: schema.writer,
      prefix: idPrefix(id, undefined),
      headers: undefined,
      untilMs: Number.POSITIVE_INFINITY,
    };
    this.#genericWriters.set(name, writer);
    this.#readersOf(context).readers.set(id, schemas.track(schema, context.isKey) as PayloadReader<Out>);
    const registration = register();
    this.#unconfirmed.add(registration);
    registration.then(
      () => this.#unconfirmed.delete(registration),
      (error) => {
        this.#unconfirmed.delete(registration);
        if (error instanceof RegistryError && error.retriable) this.#genericWriters.delete(name);
        else this.#genericWriters.set(name, error);
      },
    );
    return write(writer, value, context);
  }

  #confirmWrites(): Promise<void> | undefined {
    if (this.#unconfirmed.size === 0) return undefined;
    const confirmed = Promise.all(this.#unconfirmed).then(() => undefined);
    // A caller may only want to know whether anything is pending.
    confirmed.catch(() => undefined);
    return confirmed;
  }

  async #registerRead({ registered, parsed }: ReadSchema, context: SerdeContext): Promise<TopicWriter<In>> {
    const { schema, schemaType, references } = registered;
    const own = await this.#identify(this.#subjectOf(context, parsed.name), { schema, schemaType, references });
    return this.#writerOf(own, parsed, context);
  }

  #identify(subject: string, definition: SchemaDefinition): Promise<RegisteredSchema> {
    const { registry, autoRegister = true, normalize = false } = this.#options;
    return autoRegister
      ? registry.register(subject, definition, { normalize })
      : registry.lookUp(subject, definition, { normalize });
  }

  async prepareTopic(context: SerdeContext, use: 'write' | 'read'): Promise<void> {
    if (use === 'write' && this.#readSchemas !== undefined) return void this.#synchronous.add(nameOf(context));
    if (use === 'write') return this.#pin(context);
    this.#readBack.add(nameOf(context));
    const { registry } = this.#options;
    const subject = await this.#likelySubject(context);
    if (subject === undefined || subject === contextPrefixOf(subject)) return;

    const versions = await registry.versions(subject, { deleted: true }).catch((error) => {
      if (error instanceof RegistryError && error.code === 'SUBJECT_NOT_FOUND') return [];
      throw error;
    });

    for (const version of versions) {
      const [{ id }, schema] = await this.#parsed(await registry.version(subject, version));
      // Ignore a Protobuf schema version that lacks this serde's message type, because this serde cannot have written
      // records with that version.
      const writer = this.#hasIndexes
        ? await Promise.resolve()
            .then(() => this.#format.writer(schema))
            .catch(() => undefined)
        : undefined;
      await this.#openReaderOf(context, id, writer?.indexes);
    }
  }

  async #pin(context: SerdeContext): Promise<void> {
    const writer = await this.#openWriter(context);
    if (this.#readBack.has(nameOf(context))) await this.#openReaderOf(context, writer.id, writer.payload.indexes);
    this.#pinned.set(nameOf(context), writer);
    (context.isKey ? this.#keyWriters : this.#valueWriters).set(context.topic, writer);
  }

  async #openReaderOf(context: SerdeContext, schema: number, indexes: readonly number[] = []): Promise<void> {
    if (this.#format.readerWithoutSchema?.(indexes) === undefined)
      await this.#openReader(context, { schema, indexes, payloadAt: 0 });
  }

  prepare(bytes: Uint8Array, context: SerdeContext, record: HeaderSource): Promise<void> | undefined {
    let tag: SchemaTag;
    try {
      tag = this.#tagOf(bytes, context, record);
    } catch {
      // Leave the error for `deserialize` to report, so that the other records can be read.
      return undefined;
    }
    if (this.#format.readerWithoutSchema?.(tag.indexes) !== undefined) return undefined;
    return this.#readersOf(context).readers.get(keyOf(tag)) === undefined ? this.#openReader(context, tag) : undefined;
  }

  deserialize(bytes: Uint8Array, context: SerdeContext, record: HeaderSource): Out {
    const tag = this.#tagOf(bytes, context, record);
    const read = this.#format.readerWithoutSchema?.(tag.indexes) ?? this.#readersOf(context).readers.get(keyOf(tag));
    if (read !== undefined) return read(bytes, tag.payloadAt);
    const reason = this.#readersOf(context).unreadable.get(keyOf(tag));
    const error = new SerializationError(`cannot use schema ${tag.schema}`, reason ?? 'it was not loaded');
    if (reason !== undefined || !this.#readBack.has(nameOf(context))) throw error;
    // A store can hold IDs that its subject lacks. The value is not at fault, and can be read once this has finished.
    this.#openReader(context, tag).catch(() => undefined);
    throw Object.assign(error, { isLoading: true });
  }

  #readersOf({ topic, isKey }: SerdeContext): TopicReaders<Out> {
    const topics = isKey ? this.#keyReaders : this.#valueReaders;
    let known = topics.get(topic);
    if (known === undefined) {
      known = { readers: new LoadingCache(MAX_PREPARED), unreadable: new LoadingCache(MAX_PREPARED) };
      topics.set(topic, known);
    }
    return known;
  }

  #tagOf(bytes: Uint8Array, { isKey }: SerdeContext, record: HeaderSource): SchemaTag {
    return readSchemaTag(bytes, record.header(schemaHeader(isKey)), this.#hasIndexes);
  }

  async #openWriter(context: SerdeContext): Promise<TopicWriter<In>> {
    return this.#writerOf(...(await this.#schemaFor(context)), context);
  }

  async #writerOf(registered: RegisteredSchema, schema: ParsedSchema, context: SerdeContext): Promise<TopicWriter<In>> {
    const { registry, schemaIn, useLatest = false } = this.#options;
    const payload = await this.#format.writer(schema);
    const untilMs = useLatest ? performance.now() + registry.latestTtlMs : Number.POSITIVE_INFINITY;
    if (schemaIn !== 'header')
      return {
        id: registered.id,
        payload,
        prefix: idPrefix(registered.id, payload.indexes),
        headers: undefined,
        untilMs,
      };
    const guid = registered.guid ?? (await registry.schema(registered.id, registered.subject)).guid;
    if (guid === undefined)
      throw new TypeError("the registry has no GUIDs, which came with release 8: set schemaIn to 'payload'");
    const header = { key: schemaHeader(context.isKey), value: guidHeader(guid, payload.indexes) };
    return { id: registered.id, payload, prefix: NO_PREFIX, headers: [header], untilMs };
  }

  /** Returns the schema to write with, both in its registered form and in its parsed form. */
  async #schemaFor(context: SerdeContext): Promise<[RegisteredSchema, ParsedSchema]> {
    const { registry, useLatest = false, schemaId } = this.#options;
    if (schemaId !== undefined)
      return this.#parsed(await registry.schema(schemaId, await this.#likelySubject(context)));
    const own = useLatest && this.#format.name !== undefined ? undefined : await this.#own(context);
    if (own === undefined && !useLatest)
      throw new TypeError('to write records, a serde needs a schema, schemaId or useLatest');
    const subject = this.#subjectOf(context, this.#format.name ?? own?.schema.name);
    if (own === undefined || useLatest) return this.#parsed(await registry.latest(subject));
    return [await this.#identify(subject, own.definition), own.schema];
  }

  #subjectOf(context: SerdeContext, name: string | undefined): string {
    const { subject = 'topic' } = this.#options;
    return (typeof subject === 'string' ? SUBJECT_NAMES[subject] : subject)(context, name);
  }

  /**
   * Returns the subject name without loading the schema. Returns undefined if the subject name strategy needs the
   * schema's name.
   */
  #subjectWithout(context: SerdeContext, name = this.#format.name): string | undefined {
    try {
      return this.#subjectOf(context, name);
    } catch {
      return undefined;
    }
  }

  /**
   * Returns the subject with which to look up a schema ID.
   *
   * The subject name strategy may need a schema name that is not known yet. The strategy is then called with an empty
   * name, and only the registry context of its result is returned.
   */
  async #likelySubject(context: SerdeContext): Promise<string | undefined> {
    if (this.#options.subject === undefined || this.#options.subject === 'topic')
      return this.#subjectOf(context, undefined);
    const name = this.#format.name ?? (await this.#own(context))?.schema.name;
    return this.#subjectWithout(context, name) ?? (this.#contextPrefixOf(context) || undefined);
  }

  #contextPrefixOf(context: SerdeContext): string {
    return contextPrefixOf(this.#subjectWithout(context) ?? this.#subjectWithout(context, ''));
  }

  /** Returns the schema of the application; undefined if it has none. */
  async #own(
    context: SerdeContext,
  ): Promise<{ readonly definition: SchemaDefinition; readonly schema: ParsedSchema } | undefined> {
    const prefix = this.#contextPrefixOf(context);
    const definition = await this.#format.definition(prefix);
    return definition && { definition, schema: await this.#options.registry.parse({ ...definition, subject: prefix }) };
  }

  async #parsed(registered: RegisteredSchema): Promise<[RegisteredSchema, ParsedSchema]> {
    return [registered, await this.#options.registry.parse(registered)];
  }

  /**
   * Loads the reader for a schema. There are two kinds of failure:
   *
   * - A failure that concerns only this schema is reported later, by `deserialize`. The consumer can then skip the
   *   record.
   * - Any other failure, such as a missing permission, rejects the promise. Such a failure affects every record. If it
   *   were reported per record, an application that skips unreadable records would lose them all.
   */
  async #openReader(context: SerdeContext, tag: SchemaTag): Promise<void> {
    const { registry } = this.#options;
    const { schema, indexes } = tag;
    const key = keyOf(tag);
    const { readers, unreadable } = this.#readersOf(context);

    const open = async (): Promise<PayloadReader<Out>> => {
      const own = this.#format.hasGeneratedCode ? undefined : await this.#own(context);
      const subject = await this.#likelySubject(context);
      try {
        const written = await (typeof schema === 'number'
          ? registry.schema(schema, subject)
          : registry.schemaByGuid(schema, subject));
        const contexts = [contextPrefixOf(written.subject), this.#contextPrefixOf(context)];
        const identity = JSON.stringify([key, contexts, written.guid ?? written.schema]);
        return await this.#compiled.load(`${context.isKey}${identity}`, async () => {
          const parsed = await registry.parse(written);
          const reader = await this.#format.reader(parsed, own?.schema, indexes);
          if (this.#readSchemas === undefined) return reader;
          const writer = (await this.#format.writer(parsed)) as PayloadWriter<unknown>;
          const read = {
            identity: `${contexts[0]}${written.guid ?? key}`,
            registered: written,
            parsed,
            writer,
            reader,
          };
          return this.#readSchemas.track(read, context.isKey) as PayloadReader<Out>;
        });
      } catch (error) {
        if (!(error instanceof RegistryError) || error.isAboutSchema) unreadable.set(key, error);
        throw error;
      }
    };

    try {
      await readers.load(key, open);
    } catch (error) {
      if (unreadable.get(key) !== error) throw error;
    }
  }
}

const nameOf = ({ topic, isKey }: SerdeContext): string => `${topic}/${isKey}`;

/**
 * Returns the cache key of a schema tag. The key is usually just the schema's ID or GUID, because building a string for
 * each record is slow. A longer key is needed only if the tag names a Protobuf message other than the first.
 */
function keyOf({ schema, indexes }: SchemaTag): number | string {
  const isFirst = indexes.length === 0 || (indexes.length === 1 && indexes[0] === 0);
  return isFirst ? schema : `${schema}/${indexes.join('.')}`;
}

function write<In>(
  { payload, prefix, headers }: TopicWriter<In>,
  value: In,
  context: SerdeContext,
): Uint8Array | SerializedWithHeaders {
  let field: Uint8Array;
  try {
    field = payload.write(value, prefix);
  } catch (error) {
    throw cannotWrite(context, error);
  }
  return headers === undefined ? field : { field, headers };
}

function cannotWrite({ topic, isKey }: SerdeContext, cause: unknown): SerializationError {
  return new SerializationError(`cannot write the ${isKey ? 'key' : 'value'} of a record for ${topic}`, cause);
}
