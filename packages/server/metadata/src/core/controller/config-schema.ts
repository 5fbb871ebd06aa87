/**
 * The interface through which the controller reads the definitions of configurations. The controller needs them to
 * validate configurations and to compute effective values.
 *
 * Source: org.apache.kafka.controller.ConfigurationValidator, org.apache.kafka.metadata.KafkaConfigSchema.
 */
import type { ConfigResourceType } from '@skarab/config';
import type { ConfigResource } from '../image/configurations-image.ts';
import type { ErrorValue } from './decision.ts';

/**
 * The configurations at each level, from the highest precedence to the lowest. A level may also set a configuration
 * through a synonym. If no level sets a configuration, its built-in default applies.
 */
export interface ConfigLayers {
  readonly topic: ReadonlyMap<string, string>;
  /** Dynamic configurations of this node. */
  readonly node: ReadonlyMap<string, string>;
  /** Dynamic defaults of all nodes. */
  readonly cluster: ReadonlyMap<string, string>;
  /** Content of the node's properties file. */
  readonly static: ReadonlyMap<string, string>;
}

/** The effective value of a topic configuration, and its source. */
export interface EffectiveConfig {
  readonly name: string;
  readonly value: string | null;
  /** One of `ConfigSource` in `@skarab/config`. */
  readonly source: number;
  readonly isSensitive: boolean;
}

/** Definitions of configurations. */
export interface ConfigSchema {
  /**
   * Validates the configurations that a resource would have after a change.
   * `configs` contains the new configurations, `existing` the current ones. Returns null if they are valid.
   */
  validate(
    resource: ConfigResource,
    configs: ReadonlyMap<string, string>,
    existing: ReadonlyMap<string, string>,
  ): ErrorValue | null;
  /** Whether the configuration is a list, which supports APPEND and SUBTRACT. */
  isList(type: ConfigResourceType, name: string): boolean;
  /** Returns the default value, or null if there is none. */
  defaultValue(type: ConfigResourceType, name: string): string | null;
  /** Returns the effective value of one topic configuration. `name` must be a defined topic configuration. */
  effectiveTopicConfig(name: string, layers: ConfigLayers): EffectiveConfig;
  /** Returns all effective topic configurations. Internal configurations are included only if the topic sets them. */
  effectiveTopicConfigs(layers: ConfigLayers): readonly EffectiveConfig[];
}
