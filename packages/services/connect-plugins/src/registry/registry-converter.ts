/**
 * Combines a format with a schema registry to make a converter. `SchemaSerde` registers and fetches schemas, and
 * handles the schema ID in each record.
 */
import { withDecodingBudget } from '@skarab/base';
import {
  type Converter,
  type Data,
  DataError,
  type Encoded,
  PermanentError,
  perSchema,
  RetriableError,
  type Schema,
  withoutPrefix,
} from '@skarab/connector';
import { HttpClient, type TlsFiles } from '@skarab/http-client';
import type { ParsedSchema } from '@skarab/schemas';
import {
  RegistryError,
  SchemaRegistry,
  SchemaSerde,
  type SerdeOptions,
  SUBJECT_NAMES,
  schemaHeader,
} from '@skarab/serde/format';
import { AccessTokens } from '../http/access-tokens.ts';
import { loadTls } from '../http/tls-settings.ts';
import type { ConnectFormat } from './connect-format.ts';
import { type RegistryContext, STRATEGIES, shortName } from './registry-settings.ts';
import { relaxedSchema } from './relaxed-schema.ts';
import { SubjectVersions } from './subject-versions.ts';

const TOKEN_LIMITS = { timeoutMs: 10_000, maxResponseBytes: 1 << 20 };

function createAuth({ settings, clock }: RegistryContext, tls: TlsFiles) {
  const userInfo = settings['basic.auth.user.info'] ?? settings['schema.registry.basic.auth.user.info'];
  if (settings['basic.auth.credentials.source'] === 'USER_INFO' && userInfo) {
    const [username = '', ...rest] = userInfo.split(':');
    return { username, password: rest.join(':') };
  }
  if (settings['bearer.auth.credentials.source'] === 'STATIC_TOKEN')
    return settings['bearer.auth.token'] ? { token: settings['bearer.auth.token'] } : undefined;
  const tokens = new AccessTokens(new HttpClient({ ...TOKEN_LIMITS, tls }), clock, {
    url: settings['bearer.auth.issuer.endpoint.url']!,
    form: { grant_type: 'client_credentials', scope: settings['bearer.auth.scope'] },
    credentials: `${settings['bearer.auth.client.id']}:${settings['bearer.auth.client.secret']}`,
    property: 'access_token',
  });
  return { token: async () => (await tokens.current()).text };
}

async function createSerdeOptions(context: RegistryContext, isKey: boolean): Promise<SerdeOptions> {
  const { settings, properties } = context;
  const tls = await loadTls('schema.registry.', settings);
  const cluster = settings['bearer.auth.logical.cluster'];
  const pool = settings['bearer.auth.identity.pool.id'];
  const autoRegister = settings['auto.register.schemas'];
  const schemaId = settings['use.schema.id'];
  const ttl = settings['latest.cache.ttl.sec'];

  const registry = new SchemaRegistry({
    url: settings['schema.registry.url'],
    auth: createAuth(context, tls),
    tls,
    headers: {
      ...withoutPrefix(properties, 'request.header.'),
      ...(cluster && { 'target-sr-cluster': cluster }),
      ...(pool && { 'confluent-identity-pool-id': pool }),
    },
    cacheSize: settings['max.schemas.per.subject'],
    latestTtlMs: ttl < 0 ? undefined : 1000 * ttl,
  });

  return {
    registry,
    subject:
      STRATEGIES[
        shortName(
          settings[isKey ? 'key.subject.name.strategy' : 'value.subject.name.strategy'],
        ) as keyof typeof STRATEGIES
      ],
    autoRegister,
    useLatest: !autoRegister && settings['use.latest.version'],
    schemaId: autoRegister || schemaId < 0 ? undefined : schemaId,
    normalize: settings['normalize.schemas'],
  };
}

const NAME_ADVICE =
  ". Names may have only letters, digits and underscores: set the converter's scrub.invalid.names=true, or a PostgreSQL source's schema.name.adjustment.mode=avro.";

/**
 * Converts an error to a Connect error, and throws it. A failure that affects every record must not become a
 * `DataError`, or `errors.tolerance=all` would drop all records.
 */
function rethrow(error: unknown): never {
  if (error instanceof DataError || error instanceof RetriableError) throw error;
  if (error instanceof RegistryError && error.retriable) throw new RetriableError(error.message, { cause: error });
  if (error instanceof RegistryError && !error.isAboutSchema) throw new PermanentError(error.message, { cause: error });
  const { message } = error as Error;
  const advice = /Invalid name|Illegal (initial )?character/.test(message) ? NAME_ADVICE : '';
  throw new DataError(message + advice, { cause: error });
}

function guarded<Result>(work: () => Result | Promise<Result>): Result | Promise<Result> {
  try {
    const result = work();
    return result instanceof Promise ? result.catch(rethrow) : result;
  } catch (error) {
    return rethrow(error);
  }
}

/**
 * Creates the converter. Callers must handle null values themselves.
 *
 * @throws ConfigError if a keystore or truststore cannot be read.
 */
export async function openConverter(
  context: RegistryContext,
  isKey: boolean,
  format: ConnectFormat,
): Promise<Converter> {
  const options = await createSerdeOptions(context, isKey);
  const checked = (parsed: ParsedSchema): ParsedSchema => {
    if (parsed.type === format.type) return parsed;
    throw new DataError(`The schema has the type ${parsed.type}, but the converter is for ${format.type}`);
  };

  const createSerde = (schema: Schema | undefined, text: string | undefined): SchemaSerde<unknown, Data> =>
    new SchemaSerde(
      options,
      {
        definition: async () => (text === undefined ? undefined : { schemaType: format.type, schema: text }),
        writer: (target) => format.writer(schema, checked(target)),
        reader: (written, _, indexes) => format.reader(checked(written), indexes),
      },
      { hasIndexes: format.type === 'PROTOBUF' },
    );

  const subjectOf = (topic: string, { name = '' }: Schema): string =>
    SUBJECT_NAMES[options.subject as keyof typeof SUBJECT_NAMES]({ topic, isKey }, name);
  const writers = perSchema((schema: Schema) => createSerde(schema, format.schemaText(schema)));
  const schemalessText = format.schemaText(undefined);
  const takesSchemaless = schemalessText !== undefined || options.useLatest || options.schemaId !== undefined;
  const schemaless = createSerde(undefined, schemalessText);
  const readers = createSerde(undefined, undefined);
  const versions = new SubjectVersions(options, isKey);
  const idHeader = schemaHeader(isKey);

  // The schema ID is a part of a key's bytes, and so decides its partition. So a key keeps the text that an older
  // converter has registered.
  const keyWriters = perSchema((schema: Schema) => {
    const former = format.formerText?.(schema);
    if (former === undefined || former === format.schemaText(schema)) return undefined;
    return { former, byTopic: new Map<string, SchemaSerde<unknown, Data>>() };
  });
  const findKeyWriter = async (topic: string, schema: Schema, former: string): Promise<SchemaSerde<unknown, Data>> => {
    const found = await options.registry
      .lookUp(subjectOf(topic, schema), { schemaType: format.type, schema: former })
      .catch((error) => (error instanceof RegistryError && error.status === 404 ? undefined : Promise.reject(error)));
    return found === undefined ? writers(schema) : createSerde(schema, former);
  };
  const encodeKey = (topic: string, schema: Schema, value: unknown): Encoded | Promise<Encoded> => {
    const choice = keyWriters(schema);
    const serde = choice === undefined ? writers(schema) : choice.byTopic.get(topic);
    if (serde !== undefined) return serde.serialize(value, { topic, isKey }) as Encoded | Promise<Encoded>;
    return findKeyWriter(topic, schema, choice!.former).then((found) => {
      choice!.byTopic.set(topic, found);
      return encodeKey(topic, schema, value);
    });
  };

  // Only values may get another schema.
  const mayRelax = !isKey && options.autoRegister === true && format.connectSchema !== undefined;
  const relaxedWriters = new WeakMap<Schema, Map<string, SchemaSerde<unknown, Data>>>();
  const encodeRelaxed = async (topic: string, schema: Schema, value: unknown, error: unknown): Promise<Encoded> => {
    if (!(error instanceof RegistryError && error.status === 409)) throw error;
    const subject = subjectOf(topic, schema);
    // `latest` could return a cached version.
    const latest = await options.registry.version(subject, (await options.registry.versions(subject)).at(-1)!);
    const previous = format.connectSchema!(checked(await options.registry.parse(latest)));
    if (previous === undefined) throw error;
    const relaxed = relaxedSchema(schema, previous);
    const serde = createSerde(relaxed, format.schemaText(relaxed));
    const bytes = (await serde.serialize(value, { topic, isKey })) as Encoded;
    relaxedWriters.set(schema, (relaxedWriters.get(schema) ?? new Map()).set(topic, serde));
    context.logger.info({ subject }, 'required fields stay optional, so that the subject stays compatible');
    return bytes;
  };

  return {
    encode: (topic, { schema, value }) =>
      guarded(() => {
        if (schema === undefined && !takesSchemaless)
          throw new DataError('The value has no schema, and so this converter cannot write it. Use JsonConverter.');
        if (isKey && schema !== undefined) return encodeKey(topic, schema, value);
        const serde = schema === undefined ? schemaless : (relaxedWriters.get(schema)?.get(topic) ?? writers(schema));
        const encoded = serde.serialize(value, { topic, isKey }) as Encoded | Promise<Encoded>;
        return encoded instanceof Promise && mayRelax && schema !== undefined
          ? encoded.catch((error) => encodeRelaxed(topic, schema, value, error))
          : encoded;
      }),
    decode: (topic, bytes, header) =>
      guarded(() => {
        const call = [bytes!, { topic, isKey }, { header }] as const;
        const read = (): Data | Promise<Data> => {
          const data = withDecodingBudget(bytes?.length ?? 0, () => readers.deserialize(...call));
          return header(idHeader) ? data : versions.added(topic, bytes!, data);
        };
        return readers.prepare(...call)?.then(read) ?? read();
      }),
  };
}
