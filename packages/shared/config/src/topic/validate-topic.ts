/**
 * Validates the configurations of a topic by Kafka's rules.
 *
 * Source: LogConfig.validate, ControllerConfigurationValidator.
 */
import type { BrokerConfig } from '../broker/broker-config.ts';
import { requireKnown, ruleError } from '../broker/requirement.ts';
import { type ConfigProblem, catchConfigProblem, isConfigProblem, withoutNulls } from '../config-problem.ts';
import type { ConfigValues } from '../config-values.ts';
import type { TopicConfigValues } from '../generated/topic-configs.ts';
import { topicConfigDef } from '../resource-defs.ts';
import { topicValues } from './topic-config.ts';
import { checkTieredTopic } from './validate-tiering.ts';

/**
 * Returns the problem with a topic's new configurations; undefined if they are valid.
 *
 * `existing` are the previous ones.
 */
export function validateTopicConfigs(
  overrides: ReadonlyMap<string, string | null>,
  broker: BrokerConfig,
  existing: ReadonlyMap<string, string> = new Map(),
): ConfigProblem | undefined {
  const configs = withoutNulls(overrides, 'topic');
  if (isConfigProblem(configs)) return configs;
  return catchConfigProblem(() => {
    requireKnown(topicConfigDef, 'topic', configs.keys());
    const values = topicValues(configs, broker);
    checkCompactionLags(values);
    checkTieredTopic(values, broker.get('remote.log.storage.system.enable'), existing);
  });
}

function checkCompactionLags(values: ConfigValues<TopicConfigValues>): void {
  const min = values.raw('min.compaction.lag.ms') as bigint;
  const max = values.raw('max.compaction.lag.ms') as bigint;
  if (min <= max) return;
  const text = `conflict topic config setting min.compaction.lag.ms (${min}) > max.compaction.lag.ms (${max})`;
  throw ruleError('min.compaction.lag.ms', text);
}
