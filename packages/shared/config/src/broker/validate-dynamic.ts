/**
 * Validates dynamic updates: which configurations can be changed while the broker runs, and at which level.
 *
 * Source: DynamicBrokerConfig.validateConfigs and fromPersistentProps, DynamicConfig.Broker.
 */
import { ConfigError } from '@skarab/base';
import { hashSetToText } from '@skarab/base/java';
import { parseConfigValue } from '../config-def.ts';
import type { ConfigKey } from '../config-key.ts';
import {
  brokerConfigKeys,
  brokerQuotaConfigKeys,
  clusterLevelListenerConfigs,
  dynamicSecurityConfigs,
  perBrokerConfigs,
} from '../generated/broker-configs.ts';
import { brokerConfigDef, brokerQuotaConfigDef } from '../resource-defs.ts';
import { nameWithoutListener } from './broker-synonyms.ts';
import { ruleError } from './requirement.ts';

type Configs = ReadonlyMap<string, string>;

const isDynamic = (key: ConfigKey): boolean => key.updateMode !== 'read-only';
/** The dynamic configurations, in the order in which Kafka checks them. */
const dynamicKeys: readonly ConfigKey[] = [...brokerQuotaConfigKeys, ...brokerConfigKeys.filter(isDynamic)];

/**
 * Whether a configuration cannot be changed while the broker runs. Unknown names can be changed, unless they have one
 * of `fixedPrefixes`.
 */
function isReadOnly(name: string, fixedPrefixes: readonly string[]): boolean {
  const key = brokerConfigDef.get(name) ?? brokerQuotaConfigDef.get(name);
  return key === undefined ? fixedPrefixes.some((prefix) => name.startsWith(prefix)) : !isDynamic(key);
}

/**
 * Validates the names and values of an update.
 *
 * @throws ConfigError
 */
export function checkDynamicConfigs(configs: Configs, perBroker: boolean, fixedPrefixes: readonly string[]): void {
  const readOnly = [...configs.keys()].filter((name) => isReadOnly(name, fixedPrefixes));
  refuse(readOnly, 'Cannot update these configs dynamically', configs.size);
  refuse(
    [...dynamicSecurityConfigs].filter((name) => configs.has(name)),
    'These security configs can be dynamically updated only per-listener using the listener prefix',
  );
  checkDynamicValues(configs);
  if (perBroker) return;
  refuse(
    [...configs.keys()].filter(isPerBroker),
    'Cannot update these configs at default cluster level, broker id must be specified',
  );
}

/**
 * Filters stored dynamic configurations. Returns the configurations that can be applied, and warnings about the ones
 * that were dropped.
 */
export function applicableConfigs(
  configs: Configs,
  perBroker: boolean,
  fixedPrefixes: readonly string[],
): { applied: Map<string, string>; ignored: string[] } {
  const applied = new Map(configs);
  const ignored: string[] = [];
  const ignore = (isIgnored: (name: string) => boolean, reason: string): void => {
    const names = [...applied.keys()].filter(isIgnored);
    for (const name of names) applied.delete(name);
    if (names.length > 0) ignored.push(`${reason}: ${hashSetToText(names)}`);
  };

  const source = perBroker ? 'broker' : 'default cluster';
  ignore((name) => !isApplicableValue(name, configs), `Dynamic ${source} config contains invalid values`);
  ignore((name) => isReadOnly(name, fixedPrefixes), 'Non-dynamic configs will be ignored');
  ignore(
    (name) => dynamicSecurityConfigs.has(name),
    'Security configs can be dynamically updated only using listener prefix, base configs will be ignored',
  );
  if (!perBroker) ignore(isPerBroker, 'Per-broker configs defined at default cluster level will be ignored');
  return { applied, ignored };
}

/**
 * Drops cordoned log directories that are no longer in `logDirs`, and returns a warning for each. A stale cordoned
 * directory would keep all other dynamic configurations from being applied.
 */
export function dropStaleCordons(configs: Map<string, string>, logDirs: readonly string[]): string[] {
  const name = 'cordoned.log.dirs';
  const paths = configs.get(name)?.split(',') ?? [];
  const stale = paths.filter((path) => !['', '*', ...logDirs].includes(path.trim()));
  if (stale.length === 0) return [];
  configs.set(name, paths.filter((path) => !stale.includes(path)).join());
  return [`Entries of ${name} that are not in log.dirs will be ignored: ${stale.join()}`];
}

function isPerBroker(name: string): boolean {
  if (perBrokerConfigs.has(name)) return true;
  const base = nameWithoutListener(name);
  return base !== undefined && !clusterLevelListenerConfigs.has(base);
}

function checkDynamicValues(configs: Configs): void {
  const byBaseName = new Map([...configs].map(([name, value]) => [nameWithoutListener(name) ?? name, value]));
  for (const key of dynamicKeys) {
    const text = byBaseName.get(key.name);
    if (text !== undefined) parseConfigValue(key, text);
  }
}

function isApplicableValue(name: string, configs: Configs): boolean {
  try {
    checkDynamicValues(new Map([[name, configs.get(name) ?? '']]));
    return true;
  } catch (error) {
    if (error instanceof ConfigError) return false;
    throw error;
  }
}

function refuse(names: readonly string[], reason: string, sizedFor = 0): void {
  if (names.length > 0) throw ruleError(names[0] ?? '', `${reason}: ${hashSetToText(names, sizedFor)}`);
}
