/** The `topic.creation.*` settings, with which the worker creates a source connector's topics. Source: KIP-158. */
import type { NewTopic } from '@skarab/client';
import { JavaPattern, type Properties, setting, withoutPrefix } from '@skarab/connector';
import { aliasesIn, checkPatterns } from './connector-config.ts';

const PREFIX = 'topic.creation.';
const check = (count: number): string | undefined =>
  count > 0 || count === -1 ? undefined : "Must be positive, or -1 to use the broker's default";
const PARTITIONS = setting.int('The partition count of a new topic.', { check });
const REPLICAS = setting.short('The replication factor of a new topic.', { check });
const PATTERNS = setting.list('Patterns of topic names.', { default: '', check: (texts) => checkPatterns(...texts) });

export const createsTopics = (config: Properties): boolean =>
  Object.keys(config).some((name) => name.startsWith(PREFIX));

/**
 * Returns a function that gives a new topic the settings of the first topic creation group that matches its name.
 *
 * @throws ConfigError
 */
export function topicCreation(config: Properties): (name: string) => NewTopic {
  const defaults = withoutPrefix(config, `${PREFIX}default.`);

  const groupOf = (alias: string) => {
    const prefix = `${PREFIX}${alias}.`;
    const { include, exclude, partitions, 'replication.factor': replicas, ...configs } = withoutPrefix(config, prefix);
    const patterns = (name: string, text: string | undefined): JavaPattern[] =>
      PATTERNS.read(prefix + name, text).map((pattern) => new JavaPattern(pattern));
    const included = patterns('include', include);
    const excluded = patterns('exclude', exclude);
    return {
      matches: (name: string) => included.some((one) => one.test(name)) && !excluded.some((one) => one.test(name)),
      topic: {
        replicationFactor: REPLICAS.read(`${prefix}replication.factor`, replicas ?? defaults['replication.factor']),
        partitions: PARTITIONS.read(`${prefix}partitions`, partitions ?? defaults['partitions']),
        configs,
      },
    };
  };

  const fallback = groupOf('default');
  const aliases = aliasesIn('topic.creation.groups', config).filter((alias) => alias !== 'default');
  const groups = aliases.map(groupOf);
  return (name) => ({ name, ...(groups.find((group) => group.matches(name)) ?? fallback).topic });
}
