/**
 * Validates the tiered storage configurations of a topic against each other.
 *
 * Source: LogConfig.validateTopicLogConfigValues.
 */
import { ConfigError } from '@skarab/base';
import type { BrokerConfig } from '../broker/broker-config.ts';
import { ruleError } from '../broker/requirement.ts';
import type { ConfigValues } from '../config-values.ts';
import type { TopicConfigValues } from '../generated/topic-configs.ts';
import { SAME_AS_WHOLE_LOG } from './log-config.ts';
import { storedTopicValue } from './stored-value.ts';
import { topicValues } from './topic-config.ts';

/** The topic in which brokers keep the list of remote segments. */
export const REMOTE_LOG_METADATA_TOPIC = '__remote_log_metadata';

/**
 * Special CreateTopics configurations for a topic that is rebuilt from remote storage. They are not stored. One sets
 * the topic's former ID. The other sets the first leader epoch, which must be above the epochs of the topic's records.
 */
export const RESTORE_TOPIC_ID = 'skarab.restore.topic.id';
export const RESTORE_LEADER_EPOCH = 'skarab.restore.leader.epoch';

const ENABLE = 'remote.storage.enable';
const UNITS = ['bytes', 'ms'] as const;

/** Returns whether the stored configurations of a topic enable tiering. */
export function isTieredTopic(configs: ReadonlyMap<string, string>): boolean {
  return storedTopicValue(ENABLE, configs.get(ENABLE)) === true;
}

/**
 * `existing` are the previous configurations of the topic.
 *
 * @throws ConfigError
 */
export function checkTieredTopic(
  values: ConfigValues<TopicConfigValues>,
  isSystemEnabled: boolean,
  existing: ReadonlyMap<string, string>,
): void {
  if (!values.get(ENABLE)) {
    if (!isTieredTopic(existing) || values.get('remote.log.delete.on.disable')) return;
    throw ruleError(
      ENABLE,
      'It is invalid to disable remote storage without deleting remote data. ' +
        'If you want to keep the remote data and turn to read only, please set `remote.storage.enable=true,remote.log.copy.disable=true`. ' +
        'If you want to disable remote storage and delete all remote data, please set `remote.storage.enable=false,remote.log.delete.on.disable=true`.',
    );
  }

  if (!isSystemEnabled) {
    const text =
      'Tiered Storage functionality is disabled in the broker. Topic cannot be configured with remote log storage.';
    throw ruleError(ENABLE, text);
  }

  if (values.get('cleanup.policy').includes('compact')) {
    const text =
      'Remote log storage only supports topics with cleanup.policy=delete or cleanup.policy being an empty list.';
    throw ruleError('cleanup.policy', text);
  }

  checkLocalRetention(values);
  checkCopyLag(values);
  if (values.get('remote.log.copy.disable')) checkSameRetention(values);
}

/**
 * Checks the defaults that a broker with tiered storage gives its topics.
 *
 * @throws ConfigError
 */
export function checkTieredDefaults(broker: BrokerConfig): void {
  checkLocalRetention(topicValues(new Map(), broker));
}

/** @throws ConfigError if `local.retention.*` exceeds the corresponding `retention.*`. */
function checkLocalRetention(values: ConfigValues<TopicConfigValues>): void {
  for (const unit of UNITS) {
    const name = `local.retention.${unit}` as const;
    const local = values.raw(name) as bigint;
    const whole = values.raw(`retention.${unit}`) as bigint;
    if (whole < 0n || Number(local) === SAME_AS_WHOLE_LOG) continue;
    if (local === -1n)
      throw new ConfigError(name, '-1', `Value must not be -1 as retention.${unit} value is set as ${whole}.`);
    if (local > whole)
      throw new ConfigError(name, `${local}`, `Value must not be more than retention.${unit} property value: ${whole}`);
  }
}

/** @throws ConfigError if `remote.copy.lag.*` exceeds the local retention (KIP-1241). */
function checkCopyLag(values: ConfigValues<TopicConfigValues>): void {
  for (const unit of UNITS) {
    const name = `remote.copy.lag.${unit}` as const;
    const isSame = values.get(`local.retention.${unit}`) === SAME_AS_WHOLE_LOG;
    const local = values.raw(isSame ? `retention.${unit}` : `local.retention.${unit}`) as bigint;
    const lag = values.raw(name) as bigint;
    if (local >= 0n && lag > local)
      throw new ConfigError(
        name,
        `${lag}`,
        `Value must not exceed local.retention.${unit} (effective value: ${local})`,
      );
  }
}

function checkSameRetention(values: ConfigValues<TopicConfigValues>): void {
  for (const unit of UNITS) {
    const local = values.get(`local.retention.${unit}`);
    if (local === SAME_AS_WHOLE_LOG || local === values.get(`retention.${unit}`)) continue;
    throw ruleError(
      `local.retention.${unit}`,
      `When \`remote.log.copy.disable\` is set to true, the \`local.retention.${unit}\` and \`retention.${unit}\` ` +
        'must be set to the identical value because there will be no more logs copied to the remote storage.',
    );
  }
}
