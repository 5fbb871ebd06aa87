/**
 * Adapts the configuration catalogue to the controller's `ConfigSchema` port.
 *
 * Source: kafka.server.ControllerConfigurationValidator, org.apache.kafka.metadata.KafkaConfigSchema.
 */
import { reasonInvalidTopicName } from '@skarab/base';
import {
  ConfigResourceType,
  type DynamicBrokerConfig,
  defaultConfigText,
  effectiveTopicConfig,
  effectiveTopicConfigs,
  isListConfig,
  isSensitiveConfig,
  REMOTE_LOG_METADATA_TOPIC,
  type TopicConfigLayers,
  validateBrokerResource,
  validateClientMetricsConfigs,
  validateGroupConfigs,
  validateTopicConfigs,
} from '@skarab/config';
import type { ConfigLayers, ConfigSchema } from '@skarab/metadata';
import { ErrorCode } from '@skarab/protocol';
import { reasonToRejectConfigs } from '../tiering/metadata-topic-rules.ts';

/** Returns the schema of a node with the configuration `broker`. */
export function buildConfigSchema(broker: DynamicBrokerConfig): ConfigSchema {
  return {
    validate: (resource, configs, existing) => {
      const problem = problemOf(broker, resource.type, resource.name, configs, existing);
      return problem === undefined ? null : { code: problem.errorCode, message: problem.message };
    },
    isList: (type, name) => isListConfig(type, name),
    defaultValue: (type, name) => defaultConfigText(type, name),
    effectiveTopicConfig: (name, layers) => ({
      name,
      ...effectiveTopicConfig(name, layers.topic, layersOf(layers)),
      isSensitive: isSensitiveConfig(ConfigResourceType.TOPIC, name),
    }),
    effectiveTopicConfigs: (layers) =>
      effectiveTopicConfigs(layers.topic, layersOf(layers)).map(({ name, value, configSource, isSensitive }) => ({
        name,
        value,
        source: configSource,
        isSensitive,
      })),
  };
}

function layersOf(layers: ConfigLayers): TopicConfigLayers {
  return { staticConfigs: layers.static, clusterConfigs: layers.cluster, brokerConfigs: layers.node };
}

type Configs = ReadonlyMap<string, string>;
interface Problem {
  readonly errorCode: ErrorCode;
  readonly message: string;
}

function problemOf(
  broker: DynamicBrokerConfig,
  type: number,
  name: string,
  configs: Configs,
  existing: Configs,
): Problem | undefined {
  switch (type) {
    case ConfigResourceType.TOPIC: {
      if (name === '')
        return { errorCode: ErrorCode.INVALID_REQUEST, message: 'Default topic resources are not allowed.' };
      const invalid = reasonInvalidTopicName(name);
      if (invalid !== null) return { errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION, message: invalid };
      const message = name === REMOTE_LOG_METADATA_TOPIC ? reasonToRejectConfigs(configs, existing) : null;
      if (message !== null) return { errorCode: ErrorCode.INVALID_CONFIG, message };
      return validateTopicConfigs(configs, broker.current, existing);
    }
    case ConfigResourceType.BROKER:
      return validateBrokerResource(name);
    case ConfigResourceType.CLIENT_METRICS:
      return validateClientMetricsConfigs(name, configs);
    case ConfigResourceType.GROUP:
      return validateGroupConfigs(name, configs, broker.current);
    default:
      return { errorCode: ErrorCode.INVALID_REQUEST, message: `Unknown resource type ${type}` };
  }
}
