/** The topics that the options of `skarab topics` select. */
import { StateError } from '@skarab/base';
import { type MetadataResponseTopic, metadataApi, newMetadataRequest } from '@skarab/protocol';
import type { AdminClient } from '../client/admin-client.ts';
import { topicPattern } from '../topic-pattern.ts';
import type { TopicsArguments } from './topics-options.ts';

/** Returns the topics of a cluster, sorted by name. */
export async function allTopics(client: AdminClient): Promise<(MetadataResponseTopic & { name: string })[]> {
  const { topics } = await client.send(metadataApi, newMetadataRequest({ topics: null }));
  return topics.map((topic) => ({ ...topic, name: topic.name ?? '' })).sort((a, b) => (a.name < b.name ? -1 : 1));
}

/**
 * Returns the topic names that match --topic.
 *
 * @throws StateError if no topic matches, unless `isOptional` is set.
 */
export async function findTopics(
  client: AdminClient,
  args: TopicsArguments,
  isOptional: boolean = args.has('if-exists'),
): Promise<string[]> {
  const wanted = args.value('topic');
  const matches = wanted === undefined ? () => true : topicPattern(wanted);
  const found = (await allTopics(client))
    .filter(({ name, isInternal }) => matches(name) && !(isInternal && args.has('exclude-internal')))
    .map(({ name }) => name);
  if (found.length === 0 && wanted && !isOptional) throw new StateError(`Topic '${wanted}' does not exist as expected`);
  return found;
}
