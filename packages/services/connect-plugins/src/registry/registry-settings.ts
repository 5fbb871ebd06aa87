/**
 * The settings of Confluent's converters. Source: io.confluent.kafka.serializers.AbstractKafkaSchemaSerDeConfig,
 * io.confluent.connect.
 */
import { ConfigError, type PluginContext, type Properties, type SettingsOf, setting } from '@skarab/connector';
import { tlsSettings } from '../http/tls-settings.ts';

const authentication = { default: null, group: 'Authentication' } as const;
const flag = (documentation: string, value = false) => setting.boolean(documentation, { default: value });

/**
 * The subject name strategies. Confluent's newest default, AssociatedNameStrategy, falls back to TopicNameStrategy, so
 * it is treated as TopicNameStrategy.
 */
export const STRATEGIES = {
  TopicNameStrategy: 'topic',
  AssociatedNameStrategy: 'topic',
  RecordNameStrategy: 'record',
  TopicRecordNameStrategy: 'topic-record',
} as const;

/** Strips the package from a Java class name. */
export const shortName = (className: string): string => className.slice(className.lastIndexOf('.') + 1);

const strategy = (side: string) =>
  setting.string(
    `How the subject of a ${side}'s schema is named: TopicNameStrategy, RecordNameStrategy or TopicRecordNameStrategy, with or without the package.`,
    {
      default: 'io.confluent.kafka.serializers.subject.TopicNameStrategy',
      check: (name) =>
        Object.hasOwn(STRATEGIES, shortName(name)) ? undefined : `Use one of ${Object.keys(STRATEGIES).join(', ')}`,
    },
  );

const isHttpUrl = (url: string): boolean => /^https?:$/.test(URL.parse(url)?.protocol ?? '');

const common = {
  'schema.registry.url': setting.list('The URLs of the schema registry.'),
  'auto.register.schemas': flag(
    'Whether a new schema is registered. Otherwise the subject must already have it.',
    true,
  ),
  'normalize.schemas': flag('Whether the registry normalizes schemas when it registers and compares them.'),
  'use.latest.version': flag(
    'Whether records are written with the latest schema of their subject. It applies only with `auto.register.schemas=false`.',
  ),
  'use.schema.id': setting.int(
    'The ID of the schema with which records are written, or -1. It applies only with `auto.register.schemas=false`.',
    { default: -1 },
  ),
  'latest.cache.ttl.sec': setting.int(
    'The seconds after which the latest schema is looked up again, or -1 for never.',
    { default: -1 },
  ),
  'max.schemas.per.subject': setting.int('The maximum number of schemas that the converter caches.', {
    default: 1000,
    min: 1,
    importance: 'LOW',
  }),
  'key.subject.name.strategy': strategy('key'),
  'value.subject.name.strategy': strategy('value'),
  'ignore.default.for.nullables': flag('Whether a null stays null, instead of becoming the default of its field.'),
  'basic.auth.credentials.source': setting.choice(
    'Whether the username and password are in the URL, or in `basic.auth.user.info`.',
    ['URL', 'USER_INFO'],
    { ...authentication, default: 'URL' },
  ),
  'basic.auth.user.info': setting.password('The username and password, as `username:password`.', authentication),
  'schema.registry.basic.auth.user.info': setting.password(
    'A deprecated alias of `basic.auth.user.info`.',
    authentication,
  ),
  'bearer.auth.credentials.source': setting.choice(
    'Whether the token is `bearer.auth.token`, or comes from an OAuth provider.',
    ['STATIC_TOKEN', 'OAUTHBEARER'],
    { ...authentication, default: 'STATIC_TOKEN' },
  ),
  'bearer.auth.token': setting.password('The bearer token.', authentication),
  'bearer.auth.issuer.endpoint.url': setting.string("The OAuth provider's token endpoint.", authentication),
  'bearer.auth.client.id': setting.string('The OAuth client ID.', authentication),
  'bearer.auth.client.secret': setting.password('The OAuth client secret.', authentication),
  'bearer.auth.scope': setting.string('The scope of the requested token.', authentication),
  'bearer.auth.logical.cluster': setting.string(
    'The logical cluster ID of the registry in a hosted service, such as Confluent Cloud.',
    authentication,
  ),
  'bearer.auth.identity.pool.id': setting.string(
    'The identity pool ID in a hosted service, such as Confluent Cloud.',
    authentication,
  ),
  ...tlsSettings('schema.registry.'),
};

const scrub = { 'scrub.invalid.names': flag('Whether characters that the format forbids in names are replaced.') };
const singletons = { 'flatten.singleton.unions': flag('Whether a union of one type is read as that type.', true) };

export const avroSettings = {
  ...common,
  ...scrub,
  ...singletons,
  'connect.meta.data': flag(
    'Whether the Avro schema keeps names, versions, parameters and defaults in properties that begin with `connect.`.',
    true,
  ),
  'enhanced.avro.schema.support': flag(
    'Whether enums are written as enums, and the members of unions have their full names.',
  ),
  'allow.optional.map.keys': flag(
    'Whether a map whose keys are optional strings is an Avro map, instead of an array of entries.',
  ),
};

export const jsonSchemaSettings = {
  ...common,
  ...singletons,
  'decimal.format': setting.choice(
    'Whether a decimal is written as its bytes in base64, or as a number.',
    ['BASE64', 'NUMERIC'],
    { default: 'BASE64' },
  ),
  'object.additional.properties': flag('Whether the schema of a struct allows additional properties.', true),
  'use.optional.for.nonrequired': flag(
    'Whether a property that the schema does not require is read as an optional field.',
  ),
  'json.fail.invalid.schema': flag('Whether each value is validated against its JSON Schema.'),
};

export const protobufSettings = {
  ...common,
  ...scrub,
  'enhanced.protobuf.schema.support': flag('Whether the names of structs include their package.'),
  'int.for.enums': flag('Whether an enum is read as its number, instead of its name.'),
  'optional.for.nullables': flag(
    'Whether optional fields have the keyword `optional`. Without this or wrappers, a null is read back as 0 or an empty string.',
  ),
  'wrapper.for.nullables': flag('Whether optional fields have wrapper types such as `google.protobuf.StringValue`.'),
  'wrapper.for.raw.primitives': flag('Whether a record that is a wrapper type is read as its value.', true),
  'generate.index.for.unions': flag('Whether the field for a oneof has its index at the end of its name.', true),
  'flatten.unions': flag('Whether the members of a oneof are read as fields of their message.'),
};

export type RegistryContext = PluginContext<typeof common>;
export type AvroSettings = SettingsOf<typeof avroSettings>;
export type JsonSchemaSettings = SettingsOf<typeof jsonSchemaSettings>;
export type ProtobufSettings = SettingsOf<typeof protobufSettings>;

/**
 * Confluent settings that would change records but are not implemented. Each is accepted only with the value given
 * here, which has no effect.
 */
const UNSUPPORTED: Readonly<Record<string, string>> = {
  'generalized.sum.type.support': 'false',
  'discard.type.doc.default': 'false',
  'preserve.additional.properties': 'false',
  'generate.struct.for.nulls': 'false',
  'optional.for.proto2': 'true',
  'schema.backup.enabled': 'false',
  'use.latest.with.metadata': '',
  'use.schema.guid': '',
  'rule.executors': '',
  'proxy.host': '',
  'context.name.strategy': 'NullContextNameStrategy',
  'key.schema.id.serializer': 'PrefixSchemaIdSerializer',
  'value.schema.id.serializer': 'PrefixSchemaIdSerializer',
};

function checkSupported(properties: Properties): void {
  for (const [name, harmless] of Object.entries(UNSUPPORTED)) {
    const given = properties[name]?.trim();
    if (given !== undefined && shortName(given).toLowerCase() !== harmless.toLowerCase())
      throw new ConfigError(name, given, 'This converter does not support the setting. Remove it.');
  }
}

/**
 * Validates the rules that involve several settings.
 *
 * @throws ConfigError
 */
export function checkSettings({ settings, properties }: RegistryContext): void {
  checkSupported(properties);
  const urls = settings['schema.registry.url'];
  // Do not quote the value, because a URL may contain a password.
  if (urls.length === 0 || !urls.every(isHttpUrl))
    throw new ConfigError('schema.registry.url', '[hidden]', 'Each address must begin with http:// or https://');
  if (settings['bearer.auth.credentials.source'] !== 'OAUTHBEARER') return;
  for (const name of ['bearer.auth.issuer.endpoint.url', 'bearer.auth.client.id', 'bearer.auth.client.secret'] as const)
    if (settings[name] === null) throw new ConfigError(name, null, 'OAUTHBEARER needs this setting');
  const issuer = settings['bearer.auth.issuer.endpoint.url']!;
  if (!isHttpUrl(issuer))
    throw new ConfigError('bearer.auth.issuer.endpoint.url', issuer, 'It must begin with http:// or https://');
}
