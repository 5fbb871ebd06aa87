/** Builds the shared broker configuration of a cluster's nodes from the Kafka resource. */
import { ConfigError } from '@skarab/base';
import { BrokerConfig, brokerConfigDef, inertReason, isBrokerConfig, misspelledName } from '@skarab/config';
import { InvalidResourceError, type Notice } from '../../conditions.ts';
import { toConfigStrings } from '../../config-values.ts';
import type { StringMap } from '../../objects.ts';
import { listenerName, type Names, OPERATOR_NAME, ORGANIZATION } from '../names.ts';
import type { KafkaSection } from '../resources.ts';
import { authenticationConfig } from './authentication.ts';

export interface Configuration {
  /** The static configurations. They are written to each node's file, so changing one restarts the nodes. */
  readonly fixed: StringMap;
  /**
   * The configurations that are set as cluster-wide dynamic defaults. They are left out of the configuration files
   * once Kafka has them. Otherwise, removing one would bring back an older value from the file.
   */
  readonly dynamic: StringMap;
  /** The listener and tiered storage configurations, which only brokers get. */
  readonly brokerOnly: StringMap;
}

/**
 * The configurations that the operator manages itself. As in Strimzi, setting one in `spec.kafka.config` has no effect
 * and causes a warning.
 */
const RESERVED =
  /^(listeners$|advertised\.|broker\.|listener\.|inter\.broker\.listener|sasl\.|ssl\.|security\.|log\.dir|authorizer\.|super\.user|node\.id|process\.roles|controller\.|metadata\.log\.dir|cordoned\.|config\.providers\.strimzi)/;
const ALLOWED =
  /^(sasl\.server\.max\.receive\.size|ssl\.(cipher\.suites|protocol|enabled\.protocols)|broker\.(session\.timeout|heartbeat\.interval)\.ms|controller\.(socket\.timeout|quorum\.(election\.backoff\.max|election\.timeout|fetch\.timeout))\.ms|listener\.name\.(?!controlplane|replication)[^.]+\.(connections\.max\.reauth\.ms|max\.connections.*|max\.connection\.creation\.rate))$/;
/**
 * The reserved configurations that restrict access. A resource that sets one is rejected, because ignoring it would
 * leave the cluster less secure than the user believes.
 */
const RESTRICTING =
  /(^|\.)(ssl\.client\.auth|sasl\.oauthbearer\.expected\.\w+)$|^config\.providers\.strimzi.*\.param\./;
/** Thread counts are treated as static, because Kafka only lets a dynamic update double or halve them. */
const THREAD_COUNT = /threads|fetchers|thread\.pool/;
/**
 * Strimzi's OAuth principal builder. The operator drops it from the configuration, because its only purpose is to pass
 * OAuth tokens on to Strimzi's authorizer.
 */
const OAUTH_PRINCIPALS = 'io.strimzi.kafka.oauth.server.OAuthKafkaPrincipalBuilder';
const STANDARD_AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
export const CLEANUP_POLICY = 'log.cleanup.policy';
const PROVIDERS = 'org.apache.kafka.common.config.provider';

/**
 * @throws InvalidResourceError if Kafka would reject the configuration.
 * @throws InvalidResourceError if ignoring a part of the configuration would weaken security.
 */
export function buildBrokerConfig(kafka: KafkaSection, names: Names, warnings: Notice[]): Configuration {
  const given = Object.entries(toConfigStrings(kafka.config)).filter(([name, value]) => {
    const reason = RESERVED.test(name) && !ALLOWED.test(name) ? 'the operator sets it' : inertReason(name);
    const isUnprotected = name === 'authorizer.class.name' ? kafka.authorization === undefined : RESTRICTING.test(name);
    if (reason !== undefined && isUnprotected && !/^(none)?$/i.test(value.trim()))
      throw new InvalidResourceError(
        `The configuration ${name} would have no effect, and access would be less restricted than it seems. Use the fields authorization and listeners.authentication, or remove it.`,
      );
    if (reason !== undefined)
      warnings.push({ reason: 'IgnoredConfiguration', message: `The configuration ${name} has no effect: ${reason}.` });
    return reason === undefined && value !== OAUTH_PRINCIPALS;
  });

  for (const [name] of given) checkName(name, warnings);

  const { fixed = [], dynamic = [] } = Object.groupBy(given, ([name, value]) =>
    isDynamic(name, value) ? 'dynamic' : 'fixed',
  );
  const own = Object.fromEntries(fixed);
  if (CLEANUP_POLICY in own)
    throw new InvalidResourceError(
      `${CLEANUP_POLICY} cannot have a variable, because the operator must know it to change the retention safely. Write its value.`,
      'InvalidConfigurationException',
    );

  const configuration = {
    fixed: { ...own, ...authorization(kafka, names), ...providers(own['config.providers']) },
    dynamic: { ...inMilliseconds(Object.fromEntries(given)), ...Object.fromEntries(dynamic) },
    brokerOnly: { ...listenerConfigs(kafka, warnings), ...tieredStorage(kafka) },
  };
  check({ ...configuration.fixed, ...Object.fromEntries(dynamic), ...tieredStorage(kafka) });
  return configuration;
}

/**
 * Warns of a name that Kafka does not know, but that resembles one of its own. Other unknown names may be for plugins.
 *
 * @throws InvalidResourceError if the default that would apply instead deletes records.
 */
function checkName(name: string, warnings: Notice[]): void {
  if (isBrokerConfig(name)) return;
  const names = brokerConfigDef.keys.map((key) => key.name);
  const meant = names.find((one) => one === `log.${name}`) ?? misspelledName(name, names);
  if (meant === undefined) return;
  const message = `Kafka has no configuration ${name}. Did you mean ${meant}?${/\.(ms|minutes|hours)$/.test(meant) ? ' Mind its unit.' : ''}`;
  if (/^log\.(local\.)?(retention|cleanup)\./.test(meant))
    throw new InvalidResourceError(message, 'InvalidConfigurationException');
  warnings.push({ reason: 'IgnoredConfiguration', message });
}

const hasVariable = (value: string): boolean => value.includes('${');

/**
 * The dynamic configurations that have static synonyms, with the milliseconds of each synonym's unit. The synonyms are
 * in the order of their precedence.
 */
const SYNONYMS: Readonly<Record<string, Readonly<Record<string, bigint>>>> = {
  'log.retention.ms': { 'log.retention.minutes': 60_000n, 'log.retention.hours': 3_600_000n },
  'log.roll.ms': { 'log.roll.hours': 3_600_000n },
  'log.roll.jitter.ms': { 'log.roll.jitter.hours': 3_600_000n },
};

/** Returns all names under which a dynamic configuration can be set. */
export const spellingsOf = (name: string): string[] => [name, ...Object.keys(SYNONYMS[name] ?? {})];

/**
 * Returns the dynamic equivalents of static synonyms such as `log.retention.hours`. A retention in any unit then
 * changes in the same request as the cleanup policy, and not minutes later with a restart.
 */
function inMilliseconds(config: StringMap): StringMap {
  const entries = Object.entries(SYNONYMS).flatMap(([name, units]) => {
    const used = spellingsOf(name).find((one) => one in config) ?? name;
    const text = config[used]?.trim() ?? '';
    if (used === name || !/^[-+]?\d+$/.test(text)) return [];
    return [[name, BigInt(text) < 0n ? '-1' : String(BigInt(text) * units[used]!)]];
  });
  return Object.fromEntries(entries);
}

function isDynamic(name: string, value: string): boolean {
  const key = brokerConfigDef.get(name);
  return key?.updateMode === 'cluster-wide' && !key.sensitive && !hasVariable(value) && !THREAD_COUNT.test(name);
}

/** Validates the configuration with the broker's own parser, so that an invalid value never reaches a node. */
function check(config: StringMap): void {
  const node = {
    'process.roles': 'broker',
    'node.id': '1',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': '0@localhost:9093',
  };

  try {
    BrokerConfig.fromProperties(
      new Map(Object.entries({ ...config, ...node }).filter(([, value]) => !hasVariable(value))),
    );
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    // Ignore an error about a value with a variable. Such values were left out above, because only a node can resolve
    // them.
    if (Object.entries(config).some(([name, value]) => hasVariable(value) && error.message.includes(name))) return;
    throw new InvalidResourceError(
      `Kafka would reject the configuration: ${error.message}`,
      'InvalidConfigurationException',
    );
  }
}

function providers(own: string | undefined): StringMap {
  return {
    'config.providers': `${own ? `${own},` : ''}strimzienv,strimzifile,strimzidir`,
    'config.providers.strimzienv.class': `${PROVIDERS}.EnvVarConfigProvider`,
    'config.providers.strimzifile.class': `${PROVIDERS}.FileConfigProvider`,
    'config.providers.strimzifile.param.allowed.paths': '/opt/kafka/init,/mnt',
    'config.providers.strimzidir.class': `${PROVIDERS}.DirectoryConfigProvider`,
    'config.providers.strimzidir.param.allowed.paths': '/mnt',
  };
}

function authorization({ authorization }: KafkaSection, names: Names): StringMap {
  if (authorization === undefined) return {};
  const { type, authorizerClass, superUsers = [] } = authorization;
  if (type === 'custom' && !authorizerClass)
    throw new InvalidResourceError('The authorization of the type custom needs authorizerClass.');
  // The nodes and the operator are super users. No KafkaUser can have these principals, because its certificate has no
  // organization.
  const own = [names.component, OPERATOR_NAME].map((name) => `CN=${name},O=${ORGANIZATION}`);
  return {
    'authorizer.class.name': type === 'custom' ? authorizerClass! : STANDARD_AUTHORIZER,
    'super.users': [...own, ...superUsers].map((user) => `User:${user}`).join(';'),
  };
}

function listenerConfigs({ listeners }: KafkaSection, warnings: Notice[]): StringMap {
  const entries = listeners.flatMap((listener) => {
    const { maxConnections, maxConnectionCreationRate } = listener.configuration ?? {};
    const limits = { 'max.connections': maxConnections, 'max.connection.creation.rate': maxConnectionCreationRate };
    return Object.entries({ ...limits, ...authenticationConfig(listener, warnings) })
      .filter(([, value]) => value !== undefined)
      .map(([name, value]) => [`listener.name.${listenerName(listener).toLowerCase()}.${name}`, String(value)]);
  });
  return Object.fromEntries(entries);
}

function tieredStorage({ tieredStorage }: KafkaSection): StringMap {
  if (tieredStorage === undefined) return {};
  const { className = '', config } = tieredStorage.remoteStorageManager ?? {};
  return {
    'remote.log.storage.system.enable': 'true',
    'remote.log.storage.manager.class.name': className,
    ...Object.fromEntries(
      Object.entries(toConfigStrings(config)).map(([name, value]) => [`rsm.config.${name}`, value]),
    ),
  };
}
