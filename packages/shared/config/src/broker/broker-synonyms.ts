/**
 * Looks up the synonyms and the type of a broker configuration.
 *
 * Source: DynamicBrokerConfig.brokerConfigSynonyms, KafkaConfig.configType.
 */

import type { ConfigType } from '../config-key.ts';
import { listenerMechanismConfigs } from '../generated/broker-configs.ts';
import { brokerConfigDef, brokerQuotaConfigDef } from '../resource-defs.ts';

/** Returns the part of a name after `listener.name.<name>.`; undefined if it has no such prefix. */
export function nameWithoutListener(name: string): string | undefined {
  return /^listener\.name\.[^.]*\.(.*)$/.exec(name)?.[1];
}

/**
 * Returns the names from which a value can come, in order of precedence. A listener's or mechanism's override comes
 * before the plain name.
 */
export function brokerConfigSynonyms(name: string): readonly string[] {
  const chain = synonymsOf(name);
  const base = nameWithoutListener(name);
  if (chain.length > 1 || base === undefined) return chain;
  const ofMechanism = [...listenerMechanismConfigs].find((one) => base.endsWith(one));
  return [name, ofMechanism ?? base];
}

/** Like `brokerConfigSynonyms`, but ignores listener prefixes. */
export function synonymsOf(name: string): readonly string[] {
  const synonyms = brokerConfigDef.get(name)?.synonyms ?? [];
  return synonyms.length === 0 ? [name] : synonyms.map((one) => one.name);
}

/** Returns the type of a broker configuration; undefined if it is not defined. */
export function brokerConfigType(name: string): ConfigType | undefined {
  const exact = brokerConfigDef.get(name) ?? brokerQuotaConfigDef.get(name);
  if (exact !== undefined) return exact.type;
  return brokerConfigSynonyms(name)
    .map((one) => brokerConfigDef.get(one)?.type)
    .find((type) => type !== undefined);
}
