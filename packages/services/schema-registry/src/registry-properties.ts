/** Reads the property file of Confluent's registry, so that a Skarab node can replace a Confluent node with the same configuration. */
import { ConfigError } from '@skarab/base';
import {
  booleanOf,
  checkIgnoredProperties,
  type HttpEnvironment,
  isHttpProperty,
  isIgnoredRestriction,
  parseHttpProperties,
} from '@skarab/http';
import { COMPATIBILITY_LEVELS } from './core/registry-record.ts';
import { AccessRules } from './host/access-rules.ts';
import type { SchemaRegistryOptions } from './host/registry-server.ts';

/** The result of `parseRegistryProperties`. `options` are for `SchemaRegistryServer.start`. */
export interface RegistryProperties {
  /** Properties of a Kafka client, for `Kafka.fromProperties`. */
  readonly client: ReadonlyMap<string, string>;
  readonly options: Omit<SchemaRegistryOptions, 'kafka' | 'logger'>;
  /** The names of the given properties that this registry does not use. */
  readonly ignored: readonly string[];
}

type Values = Record<string, string | undefined>;

const CLIENT = /^kafkastore\.(bootstrap\.servers|security\.protocol|ssl\..*|sasl\..*)$/;
const RESTRICTING = ['subject.access.file', 'kafkastore.security.protocol'];
const FAIL_ON_WARNINGS = 'schema.compatibility.fail.on.warnings';
const KNOWN = new Set([
  'host.name',
  'subject.access.file',
  'kafkastore.topic',
  'schema.registry.group.id',
  'schema.compatibility.level',
  FAIL_ON_WARNINGS,
  'leader.eligibility',
]);

/** Returns the properties that environment variables set as in Confluent's container image: `SCHEMA_REGISTRY_KAFKASTORE_TOPIC` sets `kafkastore.topic`. */
export function registryVariables(env: HttpEnvironment['env']): Map<string, string> {
  const properties = new Map<string, string>();
  for (const [variable, value] of Object.entries(env)) {
    const [, name = ''] = /^SCHEMA_REGISTRY_(.+)$/.exec(variable) ?? [];
    const property = name.toLowerCase().replaceAll('_', '.');
    // Other programs have variables with the same prefix, such as SCHEMA_REGISTRY_URL.
    if (value !== undefined && (hasEffect(property) || isIgnoredRestriction(property, value, RESTRICTING)))
      properties.set(property, value);
  }
  return properties;
}

const hasEffect = (name: string): boolean => CLIENT.test(name) || KNOWN.has(name) || isHttpProperty(name);

/** Converts the properties of Confluent's registry into options, and reads the files that they name. Errors: ConfigError for an invalid value. */
export function parseRegistryProperties(
  properties: ReadonlyMap<string, string>,
  environment: HttpEnvironment,
): RegistryProperties {
  const client = new Map([
    ['bootstrap.servers', 'localhost:9092'],
    ['client.id', 'schema-registry'],
  ]);
  const ignored: string[] = [];
  for (const [name, value] of properties) {
    const [, clientName] = CLIENT.exec(name) ?? [];
    if (clientName !== undefined) client.set(clientName, value);
    else if (!hasEffect(name)) ignored.push(name);
  }
  checkIgnoredProperties(properties, ignored, RESTRICTING);
  const values: Values = Object.fromEntries(properties);
  const { host, port, ...security } = parseHttpProperties(properties, environment);
  const { clock, logger } = environment;
  const accessFile = values['subject.access.file'];
  return {
    client,
    ignored,
    options: {
      host,
      port,
      security,
      accessRules: accessFile === undefined ? undefined : new AccessRules(accessFile, clock, logger),
      advertisedHost: values['host.name'],
      topic: values['kafkastore.topic'],
      groupId: values['schema.registry.group.id'],
      compatibilityLevel: levelOf(values['schema.compatibility.level']),
      ...(booleanOf(properties, FAIL_ON_WARNINGS, false) && { failOnWarnings: true }),
      isEligible: booleanOf(properties, 'leader.eligibility', true),
    },
  };
}

function levelOf(text: string | undefined): SchemaRegistryOptions['compatibilityLevel'] {
  const level = COMPATIBILITY_LEVELS.find((known) => known === text?.toUpperCase());
  if (text === undefined || level !== undefined) return level;
  throw new ConfigError('schema.compatibility.level', text, `must be one of ${COMPATIBILITY_LEVELS.join(', ')}`);
}
