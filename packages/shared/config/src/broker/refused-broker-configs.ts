/**
 * Broker configurations that make startup fail if they have an unsupported value. Ignoring them would be dangerous: for
 * example, access would not be checked.
 *
 * Most of them name Java classes, which Skarab cannot load.
 */
import { ConfigError } from '@skarab/base';
import type { ConfigKey } from '../config-key.ts';
import { formatValue } from '../config-value.ts';
import { brokerConfigDef } from '../resource-defs.ts';
import { OPA_AUTHORIZER } from './opa-authorizer-settings.ts';
import type { ParsedBrokerConfig } from './parsed-broker-config.ts';
import { STANDARD_AUTHORIZER } from './standard-authorizer-settings.ts';

const AIVEN_STORAGE_MANAGER = 'io.aiven.kafka.tieredstorage.RemoteStorageManager';

const refused: Readonly<Record<string, string>> = {
  'alter.config.policy.class.name': 'policy classes cannot be loaded, so that alterations would not be checked',
  'authorizer.class.name':
    'only Kafka’s StandardAuthorizer and OpaAuthorizer are supported; without an authorizer, everything would be allowed',
  'client.quota.callback.class': 'quota callbacks cannot be loaded, so that their quotas would not apply',
  'create.topic.policy.class.name': 'policy classes cannot be loaded, so that new topics would not be checked',
  'principal.builder.class': 'principal builders cannot be loaded, so that users would have other names',
  'ssl.engine.factory.class':
    'SSL engine factories cannot be loaded, so that connections would be secured in another way',
  'remote.log.metadata.manager.class.name':
    'the metadata of remote segments is always kept in the topic __remote_log_metadata; remove this setting, unless that class has metadata that you need',
  'remote.log.storage.manager.class.name':
    `remote segments always have the layout of ${AIVEN_STORAGE_MANAGER}, and those of other classes cannot be read; ` +
    'if there are none, replace this setting with rsm.config.url=s3://BUCKET/PREFIX or rsm.config.url=file:///DIRECTORY',
};

/** Supported values besides the default. */
const supported: Readonly<Record<string, readonly string[]>> = {
  'authorizer.class.name': [STANDARD_AUTHORIZER, OPA_AUTHORIZER],
  'remote.log.storage.manager.class.name': [AIVEN_STORAGE_MANAGER],
};

/**
 * If Skarab supports only the default value of a broker configuration, returns the reason. Otherwise returns undefined.
 */
export function refusedReason(name: string): string | undefined {
  return refused[name];
}

/** @throws ConfigError for an unsupported value. */
export function checkRefusedConfigs(config: ParsedBrokerConfig): void {
  const tiers = config.processRoles.has('broker') && config.get('remote.log.storage.system.enable');
  for (const [name, reason] of Object.entries(refused)) {
    // Skip the tiered storage classes on a node without tiered storage. JVM Kafka does not load them on such a node
    // either.
    if (name.startsWith('remote.log.') && !tiers) continue;
    const { type, default: allowed } = brokerConfigDef.get(name) as ConfigKey;
    const text = formatValue(config.values.raw(name), type);
    if (text !== allowed && (text === null || !supported[name]?.includes(text)))
      throw new ConfigError(name, text, reason);
  }
}
