/** Recognizes the topics that Kafka and its platform keep for themselves. Kafka marks only its own as internal. */
import type { TopicOwner } from '../api/topics.ts';

const DEFAULT_NAMES: readonly (readonly [RegExp, TopicOwner])[] = [
  [/^_schemas$/, 'Schema Registry'],
  [/(^|[._-])connect[._-](.+[._-])?(configs?|offsets?|status(es)?)$/, 'Connect'],
  [/^mm2-.+\.internal$|\.checkpoints\.internal$/, 'Connect'],
  [/.-.+-(changelog|repartition)$/, 'Streams'],
  [/^__skarab-redrive-/, 'Console'],
  [/^__/, 'Kafka'],
];

/** Returns undefined for a topic of an application. */
export const ownerOf = (topic: { readonly name: string; readonly isInternal: boolean }): TopicOwner | undefined =>
  topic.isInternal ? 'Kafka' : DEFAULT_NAMES.find(([pattern]) => pattern.test(topic.name))?.[1];

/**
 * Like `ownerOf`, but leaves out repartition topics. They hold no state, but records that are still to be processed.
 */
export function stateOwnerOf(name: string): TopicOwner | undefined {
  const owner = ownerOf({ name, isInternal: false });
  return owner === 'Streams' && name.endsWith('-repartition') ? undefined : owner;
}
