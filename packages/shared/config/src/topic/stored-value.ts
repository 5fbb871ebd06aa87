/**
 * Parses stored topic configurations. The metadata keeps the strings that clients sent, so rules must compare parsed
 * values instead.
 */
import { ConfigError } from '@skarab/base';
import { type ConfigValue, parseType } from '../config-value.ts';
import type { TopicConfigValues } from '../generated/topic-configs.ts';
import { topicConfigDef } from '../resource-defs.ts';

/**
 * Returns the value of a topic's configuration; undefined if it is unset, or its text is invalid.
 *
 * @example
 * storedTopicValue('remote.storage.enable', 'TRUE '); // true
 */
export function storedTopicValue(
  name: keyof TopicConfigValues,
  text: string | null | undefined,
): ConfigValue | undefined {
  if (text === null || text === undefined) return undefined;
  try {
    return parseType(name, topicConfigDef.get(name)!.type, text);
  } catch (error) {
    if (error instanceof ConfigError) return undefined;
    throw error;
  }
}
