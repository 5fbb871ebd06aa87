export { allowedProviders } from './allowed-providers.ts';
export { BrokerConfig } from './broker/broker-config.ts';
export { describeBroker, describeClusterDefaults } from './broker/describe-broker.ts';
export { computeReserveBytes, type LogUsage, readDiskSettings } from './broker/disk-settings.ts';
export { DynamicBrokerConfig } from './broker/dynamic-broker-config.ts';
export type { Endpoint, SecurityProtocol } from './broker/endpoint.ts';
export { inertGroupReason, inertReason } from './broker/inert-broker-configs.ts';
export type { OpaAuthorizerSettings } from './broker/opa-authorizer-settings.ts';
export { isBrokerConfig, otherBrokerConfigs } from './broker/parsed-broker-config.ts';
export { refusedReason } from './broker/refused-broker-configs.ts';
// Brokers
export { checkRestrictions, validateRestrictionNames } from './broker/restricting-configs.ts';
export { FURTHER_NODES_DIRECTORY, NODE_ID_STEP, sharedHosts, sharesHost } from './broker/shared-hosts.ts';
export { validateBrokerResource } from './broker/validate-broker-resource.ts';
// Groups and client metrics
export {
  type ClientMetricsSubscription,
  clientMetricsSubscription,
  describeClientMetrics,
  validateClientMetricsConfigs,
} from './client-metrics/client-metrics-config.ts';
export type { ConfigKey } from './config-key.ts';
export type { ConfigProblem } from './config-problem.ts';
export { defaultConfigText, isListConfig, isSensitiveConfig } from './config-resource.ts';
export { ConfigResourceType } from './config-resource-type.ts';
export { formatValue } from './config-value.ts';
// Files
export {
  type ConfigProvider,
  type ConfigProviderFactory,
  configuredProviders,
  providerDefinitions,
  replaceVariables,
  resolveConfigVariables,
  withResolvedVariables,
} from './config-variables.ts';
export { ConfigSource, type DescribedConfig, type DescribeOptions } from './described-config.ts';
export type { BrokerConfigValues } from './generated/broker-configs.ts';
export { describeGroup } from './group/describe-group.ts';
export { type GroupConfig, resolveGroupConfig } from './group/group-config.ts';
export { validateGroupConfigs } from './group/validate-group.ts';
export { allowedPath } from './host/allowed-paths.ts';
export { kafkaProviders } from './host/kafka-providers.ts';
export { readNamedFile } from './host/named-file.ts';
export { misspelledName } from './misspelled-name.ts';
export { formatProperties, parseProperties } from './properties.ts';
export { brokerConfigDef, groupConfigDef, topicConfigDef } from './resource-defs.ts';
export { HIDDEN, isAddressName, isSecretSetting, mayBeSecret, passwordsIn, redact } from './secret-settings.ts';
export { parseSecurityConfigs, SECURITY_PROPERTIES } from './security-configs.ts';
// Topics
export {
  describeTopic,
  effectiveTopicConfig,
  effectiveTopicConfigs,
  type TopicConfigLayers,
} from './topic/describe-topic.ts';
export { defaultLogConfig, type LogConfig, parseLogConfig } from './topic/log-config.ts';
export { servedTopicConfigs } from './topic/served-topic-configs.ts';
export { storedTopicValue } from './topic/stored-value.ts';
export { resolveTopicConfig, type ThrottledReplicas, type TopicConfig } from './topic/topic-config.ts';
export {
  checkTieredDefaults,
  isTieredTopic,
  REMOTE_LOG_METADATA_TOPIC,
  RESTORE_LEADER_EPOCH,
  RESTORE_TOPIC_ID,
} from './topic/validate-tiering.ts';
export { validateTopicConfigs } from './topic/validate-topic.ts';
