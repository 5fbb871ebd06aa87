/** The internal topics that Kafka Streams creates for an application: changelog topics and repartition topics. */

import { KafkaError } from '@skarab/base';
import { allResults, deleteTopics as deleteThem, describeStreamsGroups, onlyResult } from '@skarab/client/admin';
import type { Output } from '@skarab/command-line';
import type { AdminClient } from '../client/admin-client.ts';

const NAME =
  /-(?:changelog|repartition|subscription-registration-topic|subscription-response-topic)$|.-KTABLE-FK-JOIN-SUBSCRIPTION-(?:REGISTRATION|RESPONSE)-\d+-topic$/;

/** Whether a topic has the name of an internal topic of this application. */
export const isInternalTopic = (applicationId: string, topic: string): boolean =>
  topic.startsWith(`${applicationId}-`) && NAME.test(topic);

/**
 * Returns the internal topics of a group. A topic whose name does not look like that of an internal topic is reported
 * and omitted.
 *
 * @throws ApiError
 */
export async function internalTopicsOf(client: AdminClient, groupId: string, stdout: Output): Promise<string[]> {
  const { subtopologies } = onlyResult(await describeStreamsGroups(client, [groupId]));
  const sources = subtopologies.flatMap(({ sourceTopics }) => sourceTopics);
  const topics = subtopologies
    .flatMap(({ repartitionSourceTopics, stateChangelogTopics }) => [
      ...repartitionSourceTopics,
      ...stateChangelogTopics,
    ])
    .map(({ name }) => name)
    .filter((name) => !sources.includes(name));
  return topics.filter((topic) => {
    if (isInternalTopic(groupId, topic)) return true;
    stdout.write(
      `\nError: The internal topic '${topic}' is not inferred as internal and thus will not be deleted with the group '${groupId}'.\n`,
    );
    return false;
  });
}

/**
 * Deletes topics. `onRefused` is called for each topic that the cluster refuses to delete.
 *
 * @throws the `ApiError` of the first such topic.
 */
export async function deleteTopics(
  client: AdminClient,
  names: readonly string[],
  onRefused: (topic: string) => void = () => {},
): Promise<void> {
  const outcomes = await deleteThem(client, names);
  for (const [name, outcome] of outcomes) if (outcome instanceof KafkaError) onRefused(name);
  allResults(outcomes);
}
