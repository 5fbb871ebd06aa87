/**
 * A node's parsed configuration, with typed values and derived settings. Rules that involve several configurations have
 * not been checked yet.
 *
 * Immutable. Other packages use only the validated `BrokerConfig`.
 * Source: KafkaConfig, AbstractKafkaConfig.
 */

import { parseInteger } from '@skarab/base/java';
import type { ConfigValue } from '../config-value.ts';
import { ConfigValues } from '../config-values.ts';
import type { BrokerConfigValues } from '../generated/broker-configs.ts';
import type { HostPort } from '../host-port.ts';
import { parseQuorumBootstrapServers, parseQuorumVoters, type QuorumVoter } from '../quorum-endpoints.ts';
import { brokerConfigDef, brokerQuotaConfigDef } from '../resource-defs.ts';
import { nameWithoutListener } from './broker-synonyms.ts';
import { parseCsvMap } from './csv-map.ts';
import { DISK_CONFIGS } from './disk-settings.ts';
import { ListenerConfig } from './listener-config.ts';
import { Listeners } from './listeners.ts';
import {
  OPA_AUTHORIZER,
  OPA_AUTHORIZER_CONFIGS,
  type OpaAuthorizerSettings,
  opaAuthorizerSettings,
} from './opa-authorizer-settings.ts';
import { ruleError } from './requirement.ts';
import {
  STANDARD_AUTHORIZER_CONFIGS,
  type StandardAuthorizerSettings,
  standardAuthorizerSettings,
} from './standard-authorizer-settings.ts';

export type ProcessRole = 'broker' | 'controller';

const hourMs = 3_600_000;
const minuteMs = 60_000;

export class ParsedBrokerConfig {
  /**
   * The configured strings, with two additions. If only one of node.id and broker.id is set, the other gets the same
   * value. If an object store URL is set, tiered storage is enabled.
   */
  readonly originals: ReadonlyMap<string, string>;
  readonly values: ConfigValues<BrokerConfigValues>;
  #listeners: Listeners | undefined;

  /** @throws ConfigError for an invalid value. */
  constructor(properties: ReadonlyMap<string, string>) {
    this.originals = withImpliedTiering(withSynonymousIds(properties));
    this.values = new ConfigValues(parseValues(this.originals));
  }

  /** Returns the value of a configuration. A LONG is a number, limited to the safe integers. */
  get<K extends keyof BrokerConfigValues & string>(name: K): BrokerConfigValues[K] {
    return this.values.get(name);
  }

  /** Returns the configuration with the overrides of one listener. */
  forListener(name: string): ListenerConfig {
    return new ListenerConfig(this, name);
  }

  /** @throws ConfigError, but never for a validated configuration. */
  get listeners(): Listeners {
    this.#listeners ??= new Listeners(this);
    return this.#listeners;
  }

  get nodeId(): number {
    return this.get('node.id');
  }

  get processRoles(): ReadonlySet<ProcessRole> {
    return new Set(this.get('process.roles') as ProcessRole[]);
  }

  /** The value of log.dirs, or log.dir if it is not set. */
  get logDirs(): readonly string[] {
    return this.get('log.dirs') ?? this.get('log.dir').map((dir) => dir.trim());
  }

  /** The log directories that get no new replicas. */
  get cordonedLogDirs(): readonly string[] {
    const cordoned = this.get('cordoned.log.dirs');
    return cordoned.includes('*') ? this.logDirs : cordoned;
  }

  get metadataLogDir(): string {
    return this.get('metadata.log.dir') ?? this.logDirs[0] ?? '';
  }

  /** The voters of a static quorum by ID; empty if the quorum is dynamic. */
  get quorumVoters(): ReadonlyMap<number, QuorumVoter> {
    return parseQuorumVoters(this.get('controller.quorum.voters'), false);
  }

  get quorumBootstrapServers(): readonly HostPort[] {
    return parseQuorumBootstrapServers(this.get('controller.quorum.bootstrap.servers'));
  }

  get logRollTimeMs(): number {
    return this.get('log.roll.ms') ?? this.get('log.roll.hours') * hourMs;
  }

  get logRollTimeJitterMs(): number {
    return this.get('log.roll.jitter.ms') ?? this.get('log.roll.jitter.hours') * hourMs;
  }

  get logFlushIntervalMs(): number {
    return this.get('log.flush.interval.ms') ?? this.get('log.flush.scheduler.interval.ms');
  }

  /** The default retention time of topics, or -1 for unlimited. */
  get logRetentionTimeMs(): number {
    const minutes = this.get('log.retention.minutes');
    const fallback = minutes === null ? this.get('log.retention.hours') * hourMs : minutes * minuteMs;
    return Math.max(-1, this.get('log.retention.ms') ?? fallback);
  }

  get offsetsRetentionMs(): number {
    return this.get('offsets.retention.minutes') * minuteMs;
  }

  /**
   * The connection limits, keyed by IP address or host name.
   *
   * @throws ConfigError
   */
  get maxConnectionsPerIpOverrides(): ReadonlyMap<string, number> {
    const name = 'max.connections.per.ip.overrides';
    const limitOf = (text: string): number => {
      const limit = parseInteger(text, 32);
      if (limit === undefined) throw ruleError(name, `For input string: "${text}"`);
      return Number(limit);
    };
    return new Map([...parseCsvMap(name, this.get(name))].map(([host, text]) => [host, limitOf(text)]));
  }

  /**
   * The settings of StandardAuthorizer, even if it is not enabled.
   *
   * @throws ConfigError
   */
  get standardAuthorizer(): StandardAuthorizerSettings {
    return standardAuthorizerSettings(this.originals);
  }

  /**
   * The settings of OpaAuthorizer; undefined unless it is enabled.
   *
   * @throws ConfigError
   */
  get opaAuthorizer(): OpaAuthorizerSettings | undefined {
    return this.get('authorizer.class.name') === OPA_AUTHORIZER ? opaAuthorizerSettings(this.originals) : undefined;
  }

  /**
   * How long the metadata log may be idle before the controller writes a no-op record. Undefined if no-op records are
   * disabled.
   */
  get metadataMaxIdleIntervalMs(): number | undefined {
    const intervalMs = this.get('metadata.max.idle.interval.ms');
    return intervalMs > 0 ? intervalMs : undefined;
  }

  /**
   * The configured names that the broker does not recognize, with or without a listener prefix. Plugins may use them.
   */
  get unknownNames(): readonly string[] {
    const { tieringNames } = this;
    return [...this.originals.keys()].filter((name) => !isBrokerConfig(name) && !tieringNames.includes(name));
  }

  /** The prefixes of the tiered storage settings for the object store and for the remote log metadata topic. */
  get tieringPrefixes(): readonly string[] {
    return [this.get('remote.log.storage.manager.impl.prefix'), this.get('remote.log.metadata.manager.impl.prefix')];
  }

  /** The configured names that begin with one of `tieringPrefixes`. */
  get tieringNames(): readonly string[] {
    const hasPrefix = (name: string): boolean => this.tieringPrefixes.some((prefix) => name.startsWith(prefix));
    return [...this.originals.keys()].filter((name) => hasPrefix(name) && !isBrokerConfig(name));
  }

  /** Returns the configurations whose names begin with `prefix`, with the prefix removed. */
  withPrefix(prefix: string): Map<string, string> {
    const found = [...this.originals].filter(([name]) => name.startsWith(prefix));
    return new Map(found.map(([name, text]) => [name.slice(prefix.length), text]));
  }
}

/** If only one of node.id and broker.id is configured, gives the other the same value. */
function withSynonymousIds(properties: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const brokerId = properties.get('broker.id');
  const nodeId = properties.get('node.id');
  if (brokerId === undefined && nodeId !== undefined) return new Map([...properties, ['broker.id', nodeId]]);
  if (brokerId !== undefined && nodeId === undefined) return new Map([...properties, ['node.id', brokerId]]);
  return properties;
}

function withImpliedTiering(properties: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  return properties.has('rsm.config.url')
    ? new Map([['remote.log.storage.system.enable', 'true'], ...properties])
    : properties;
}

function parseValues(originals: ReadonlyMap<string, string>): Map<string, ConfigValue> {
  return new Map([...brokerConfigDef.parse(originals), ...brokerQuotaConfigDef.parse(originals)]);
}

/** Returns the configuration names that a broker accepts besides those in its ConfigDef. */
export function otherBrokerConfigs(): string[] {
  const quotas = brokerQuotaConfigDef.keys.map(({ name }) => name);
  return [...quotas, ...STANDARD_AUTHORIZER_CONFIGS, ...OPA_AUTHORIZER_CONFIGS, ...DISK_CONFIGS];
}

/** Returns whether `name` is a known broker configuration, with or without a listener prefix. */
export function isBrokerConfig(name: string): boolean {
  if (brokerConfigDef.has(name) || brokerQuotaConfigDef.has(name)) return true;
  if (STANDARD_AUTHORIZER_CONFIGS.has(name) || OPA_AUTHORIZER_CONFIGS.has(name) || DISK_CONFIGS.has(name)) return true;
  if (name === 'config.providers' || name.startsWith('config.providers.')) return true;
  const ofListener = nameWithoutListener(name) ?? '';
  return brokerConfigDef.has(ofListener) || brokerConfigDef.has(ofListener.replace(/^[^.]*\./, ''));
}
