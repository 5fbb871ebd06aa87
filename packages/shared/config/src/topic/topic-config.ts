/**
 * The effective configuration of a topic. Each value comes from the topic's overrides, or else from the broker's
 * configuration, or else from Kafka's default.
 *
 * `served-topic-configs.ts` lists the components that use it. Source: LogConfig.
 */
import type { BrokerConfig } from '../broker/broker-config.ts';
import { ConfigValues } from '../config-values.ts';
import type { TopicConfigValues } from '../generated/topic-configs.ts';
import { topicConfigDef } from '../resource-defs.ts';
import { parseThrottledReplicas, type ThrottledReplica } from '../throttled-replicas.ts';
import { buildLogConfig, type LogConfig } from './log-config.ts';
import { topicDefaults } from './topic-defaults.ts';

export interface TopicConfig extends LogConfig {
  /** Whether share groups may append their failed records to the topic. */
  readonly isDeadLetterQueue: boolean;
  readonly minInsyncReplicas: number;
  /** The replicas whose replication is throttled on the leader side, and those throttled on the follower side. */
  readonly leaderThrottledReplicas: ThrottledReplicas;
  readonly followerThrottledReplicas: ThrottledReplicas;
}

/** `*` stands for all replicas of the topic. */
export type ThrottledReplicas = '*' | readonly ThrottledReplica[];

/**
 * Returns the effective configuration of a topic. Overrides that are not topic configurations are ignored.
 *
 * @throws ConfigError, but never for overrides that passed `validateTopicConfigs` with this broker.
 */
export function resolveTopicConfig(overrides: ReadonlyMap<string, string>, broker: BrokerConfig): TopicConfig {
  const values = topicValues(overrides, broker);
  return {
    ...buildLogConfig(values),
    isDeadLetterQueue: values.get('errors.deadletterqueue.group.enable'),
    minInsyncReplicas: values.get('min.insync.replicas'),
    leaderThrottledReplicas: parseThrottledReplicas(values.get('leader.replication.throttled.replicas')) ?? [],
    followerThrottledReplicas: parseThrottledReplicas(values.get('follower.replication.throttled.replicas')) ?? [],
  };
}

/**
 * Returns all configuration values of a topic, keyed by name.
 *
 * @throws ConfigError
 */
export function topicValues(
  overrides: ReadonlyMap<string, string>,
  broker: BrokerConfig,
): ConfigValues<TopicConfigValues> {
  return new ConfigValues(topicConfigDef.parse(new Map([...topicDefaults(broker), ...overrides])));
}
