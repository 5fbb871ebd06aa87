/**
 * Combines the partitions of topics that occur several times in a response.
 */

/** Adds a topic, or its partitions to the topic that already has this key. */
export function mergeTopic<T extends { partitions: unknown[] }>(topics: Map<string, T>, key: string, topic: T): void {
  const known = topics.get(key);
  if (known === undefined) topics.set(key, { ...topic, partitions: [...topic.partitions] });
  else for (const partition of topic.partitions) known.partitions.push(partition);
}
