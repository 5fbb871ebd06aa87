/**
 * Describes a group's configurations for DescribeConfigs.
 *
 * Source: ConfigHelper.createGroupConfigEntry.
 */
import { brokerSynonymEntries } from '../broker/describe-broker.ts';
import type { DynamicBrokerConfig } from '../broker/dynamic-broker-config.ts';
import type { ConfigKey } from '../config-key.ts';
import { formatValue } from '../config-value.ts';
import {
  ConfigSource,
  type DescribedConfig,
  type DescribedSynonym,
  type DescribeOptions,
  describedConfig,
  isRequested,
} from '../described-config.ts';
import { groupConfigDef } from '../resource-defs.ts';
import { groupValues } from './group-config.ts';

/** @throws ConfigError if an override is invalid. Validated overrides never cause this error. */
export function describeGroup(
  overrides: ReadonlyMap<string, string>,
  broker: DynamicBrokerConfig,
  options: DescribeOptions = {},
): DescribedConfig[] {
  const values = groupValues(overrides, broker.current);
  const isSet = ({ name, synonyms }: ConfigKey): boolean =>
    overrides.has(name) || synonyms.some((synonym) => broker.current.originals.has(synonym.name));
  return groupConfigDef.keys
    .filter((key) => isRequested(key.name, options) && (!key.internal || isSet(key)))
    .map((key) => {
      const value = formatValue(values.raw(key.name), key.type);
      const own = { name: key.name, value, source: ConfigSource.GROUP_CONFIG };
      const inherited = inheritedEntries(key, broker);
      const synonyms = overrides.has(key.name) ? [own, ...inherited] : inherited;
      return describedConfig({ name: key.name, value, type: key.type, readOnly: false, synonyms }, options);
    });
}

function inheritedEntries(key: ConfigKey, broker: DynamicBrokerConfig): readonly DescribedSynonym[] {
  const synonym = key.synonyms[0]?.name;
  if (synonym !== undefined) return brokerSynonymEntries(broker, synonym);
  return [{ name: key.name, value: key.default, source: ConfigSource.DEFAULT_CONFIG }];
}
