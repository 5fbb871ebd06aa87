/**
 * Validates the configurations of a topic: by Kafka's rules, and against those that are not supported here.
 *
 * Source: LogConfig.validate, ControllerConfigurationValidator.
 */
import { ConfigError } from '@skarab/base';
import type { BrokerConfig } from '../broker/broker-config.ts';
import { requireKnown, ruleError } from '../broker/requirement.ts';
import { type ConfigProblem, configProblemOf, isConfigProblem, withoutNulls } from '../config-problem.ts';
import { formatValue } from '../config-value.ts';
import type { ConfigValues } from '../config-values.ts';
import type { TopicConfigValues } from '../generated/topic-configs.ts';
import { topicConfigDef } from '../resource-defs.ts';
import { servedTopicConfigs } from './served-topic-configs.ts';
import { topicValues } from './topic-config.ts';

/**
 * Returns the problem with a topic's new configurations; undefined if they are valid.
 *
 * `existing` are the previous ones. An unsupported configuration that the topic already has does not prevent changes to others.
 */
export function validateTopicConfigs(
  overrides: ReadonlyMap<string, string | null>,
  broker: BrokerConfig,
  existing: ReadonlyMap<string, string> = new Map(),
): ConfigProblem | undefined {
  const configs = withoutNulls(overrides, 'topic');
  if (isConfigProblem(configs)) return configs;
  return configProblemOf(() => {
    requireKnown(topicConfigDef, 'topic', configs.keys());
    const values = topicValues(configs, broker);
    checkCompactionLags(values);
    checkTieredStorage(values);
    checkServed(configs, values, existing);
  });
}

function checkCompactionLags(values: ConfigValues<TopicConfigValues>): void {
  const min = values.raw('min.compaction.lag.ms') as bigint;
  const max = values.raw('max.compaction.lag.ms') as bigint;
  if (min <= max) return;
  const text = `conflict topic config setting min.compaction.lag.ms (${min}) > max.compaction.lag.ms (${max})`;
  throw ruleError('min.compaction.lag.ms', text);
}

function checkTieredStorage(values: ConfigValues<TopicConfigValues>): void {
  if (!values.get('remote.storage.enable')) return;
  throw ruleError(
    'remote.storage.enable',
    'Tiered Storage functionality is disabled in the broker. Topic cannot be configured with remote log storage.',
  );
}

function checkServed(
  configs: ReadonlyMap<string, string>,
  values: ConfigValues<TopicConfigValues>,
  existing: ReadonlyMap<string, string>,
): void {
  for (const [name, text] of configs) {
    const served = servedTopicConfigs[name as keyof TopicConfigValues];
    const key = topicConfigDef.get(name);
    if (served.served || key === undefined || existing.get(name) === text) continue;
    if (formatValue(values.raw(name), key.type) !== key.default) throw new ConfigError(name, text, served.reason);
  }
}
