/**
 * The resource types that have configurations, with their IDs in the protocol and in the metadata log.
 *
 * Source: ConfigResource.Type, KafkaConfigSchema.
 */
import type { ConfigDef } from './config-def.ts';
import { ConfigResourceType } from './config-resource-type.ts';
import { brokerConfigDef, clientMetricsConfigDef, groupConfigDef, topicConfigDef } from './resource-defs.ts';

const defs: ReadonlyMap<number, ConfigDef> = new Map([
  [ConfigResourceType.TOPIC, topicConfigDef],
  [ConfigResourceType.BROKER, brokerConfigDef],
  [ConfigResourceType.CLIENT_METRICS, clientMetricsConfigDef],
  [ConfigResourceType.GROUP, groupConfigDef],
]);

/** Returns the definitions for a resource type; undefined if it has no stored configurations. */
export function configDefOf(resourceType: number): ConfigDef | undefined {
  return defs.get(resourceType);
}

/** Returns whether the configuration is a list, and so supports the APPEND and SUBTRACT operations. */
export function isListConfig(resourceType: number, name: string): boolean {
  return defs.get(resourceType)?.get(name)?.type === 'LIST';
}

/** Returns the default as text; null if there is none. */
export function defaultConfigText(resourceType: number, name: string): string | null {
  return defs.get(resourceType)?.get(name)?.default ?? null;
}

/** Whether the value must not be shown. True for unknown configurations. */
export function isSensitiveConfig(resourceType: number, name: string): boolean {
  return defs.get(resourceType)?.get(name)?.sensitive ?? true;
}
