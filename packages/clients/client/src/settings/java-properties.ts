/**
 * Translates the properties of Kafka's Java clients into options, so that an existing `client.properties` works
 * unchanged.
 */
import { ConfigError } from '@skarab/base';
import { kafkaProviders, parseProperties, resolveConfigVariables, SECURITY_PROPERTIES } from '@skarab/config';
import { readSetting, type SettingTable } from '@skarab/config/settings';
import { unknownName } from './option-names.ts';

/**
 * Properties that name Java classes, or that configure the JVM or features specific to the Java API. They have no
 * effect here.
 */
const JAVA_ONLY = new Set([
  'key.serializer',
  'value.serializer',
  'key.deserializer',
  'value.deserializer',
  'interceptor.classes',
  'metric.reporters',
  'metrics.num.samples',
  'metrics.recording.level',
  'metrics.sample.window.ms',
  'auto.include.jmx.reporter',
  'security.providers',
  'share.acknowledgement.mode',
  // Our batches always grow on demand.
  'buffer.memory.allocation.strategy',
  'send.buffer.bytes',
  'receive.buffer.bytes',
  'internal.throw.on.fetch.stable.offset.unsupported',
]);
/** The properties of config providers, which only serve to replace variables in other values. */
const PROVIDERS = /^config\.providers(\.|$)/;
/**
 * Matches the properties of Confluent's serializers, which often appear in the same file as the Java client properties.
 * `SchemaRegistry` in @skarab/serde has its own options instead.
 */
const SERIALIZERS =
  /^(schema\.registry|basic\.auth|bearer\.auth)\.|^(auto\.register\.schemas|use\.latest\.version|specific\.avro\.reader|(key|value)\.subject\.name\.strategy)$/;
/** Properties for which Skarab's clients support only Java's default value. Maps each name to that value. */
const FIXED: Readonly<Record<string, string>> = {
  'client.dns.lookup': 'use_all_dns_ips',
  'exclude.internal.topics': 'true',
  'partitioner.availability.timeout.ms': '0',
  'sasl.oauthbearer.header.urlencode': 'false',
  'share.acquire.mode': 'batch_optimized',
  'transaction.two.phase.commit.enable': 'false',
};
const BOOTSTRAP = 'bootstrap.servers';
const PARTITIONER = 'partitioner.class';

/** Properties of Java clients: the text of a file such as `client.properties`, or names with their values. */
export type JavaProperties = string | Readonly<Record<string, string | number | boolean>> | ReadonlyMap<string, string>;

export interface TranslatedProperties {
  readonly bootstrapServers: string;
  /** `security.protocol`, `ssl.*` and `sasl.*`. */
  readonly security: ReadonlyMap<string, string>;
  /** The other properties, under the names that the settings tables give them. */
  readonly options: Readonly<Record<string, unknown>>;
}

/**
 * Translates and validates the properties.
 *
 * @throws ConfigError for invalid values, and for names that neither Java's clients nor `tables` know.
 */
export function translateProperties(properties: JavaProperties, tables: readonly SettingTable[]): TranslatedProperties {
  const given = resolveConfigVariables(mapOf(properties), kafkaProviders(process.env));
  const known = new Map(
    tables.flatMap((table) => Object.entries(table).map(([name, setting]) => [setting.kafkaName, { name, setting }])),
  );
  const options: Record<string, unknown> = {};
  const security = new Map<string, string>();

  for (const [key, value] of given) {
    if (key === BOOTSTRAP || JAVA_ONLY.has(key) || PROVIDERS.test(key) || SERIALIZERS.test(key)) continue;
    const entry = known.get(key);
    if (SECURITY_PROPERTIES.has(key)) security.set(key, value);
    else if (key in FIXED) checkFixed(key, value);
    else if (key === PARTITIONER) throw new ConfigError(key, value, 'set `partition` of each record instead');
    else if (entry === undefined) throw unknownName(key, [...known.keys(), ...SECURITY_PROPERTIES, BOOTSTRAP]);
    else options[entry.name] = readSetting(entry.setting, value);
  }

  const bootstrapServers = given.get(BOOTSTRAP);
  if (bootstrapServers === undefined) throw new ConfigError(BOOTSTRAP, null, '', `${BOOTSTRAP} is missing`);
  return { bootstrapServers, security, options };
}

/** Returns whether `translateProperties` knows a name. */
export function isKnownProperty(name: string, tables: readonly SettingTable[]): boolean {
  if (name === BOOTSTRAP || name === PARTITIONER || JAVA_ONLY.has(name) || SECURITY_PROPERTIES.has(name)) return true;
  return (
    Object.hasOwn(FIXED, name) || tables.some((table) => Object.values(table).some((one) => one.kafkaName === name))
  );
}

function checkFixed(name: string, value: string): void {
  if (value.trim().toLowerCase() !== FIXED[name]) throw new ConfigError(name, value, `must be ${FIXED[name]}`);
}

function mapOf(properties: JavaProperties): ReadonlyMap<string, string> {
  if (typeof properties === 'string') return parseProperties(properties);
  if (properties instanceof Map) return properties;
  return new Map(Object.entries(properties).map(([name, value]) => [name, String(value)]));
}
