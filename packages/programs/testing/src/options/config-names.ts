/** Rejects misspelled configuration names. A broker would ignore them and only log a message. */
import { nearest } from '@skarab/base';
import { brokerConfigDef, isBrokerConfig, topicConfigDef } from '@skarab/config';

type Configs = Readonly<Record<string, unknown>>;

/** Matches the configurations of the tiered storage plugins, which the broker validates itself. */
const OF_TIERED_STORAGE = /^(rsm|rlmm)\.config\./;

/** @throws TypeError if a name is not a broker configuration. */
export function checkBrokerConfigs(configs: Configs): void {
  const unknown = Object.keys(configs).find((name) => !isBrokerConfig(name) && !OF_TIERED_STORAGE.test(name));
  if (unknown === undefined) return;
  const ofTopics = topicConfigDef.get(unknown)?.synonyms[0]?.name;
  throw unknownConfig('broker', unknown, ofTopics ?? nearest(unknown, namesOf(brokerConfigDef)));
}

/** @throws TypeError if a name is not a topic configuration. */
export function checkTopicConfigs(configs: Configs): void {
  const unknown = Object.keys(configs).find((name) => !topicConfigDef.has(name));
  if (unknown === undefined) return;
  const ofBrokers = topicConfigDef.keys.find(({ synonyms }) => synonyms.some(({ name }) => name === unknown))?.name;
  throw unknownConfig('topic', unknown, ofBrokers ?? nearest(unknown, namesOf(topicConfigDef)));
}

function namesOf({ keys }: typeof brokerConfigDef): string[] {
  return keys.map(({ name }) => name);
}

function unknownConfig(kind: string, name: string, suggestion: string | undefined): TypeError {
  const hint = suggestion === undefined ? '' : `; did you mean '${suggestion}'?`;
  return new TypeError(`unknown ${kind} configuration '${name}'${hint}`);
}
