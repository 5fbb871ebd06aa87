/**
 * Combines the partitions of topics that occur several times in a response.
 */

/** Adds a topic to the map. If the map already has a topic with this key, adds the partitions to that topic instead. */
export function mergeTopic<T extends { partitions: unknown[] }>(topics: Map<string, T>, key: string, topic: T): void {
  const known = topics.get(key);
  if (known === undefined) topics.set(key, { ...topic, partitions: [...topic.partitions] });
  else for (const partition of topic.partitions) known.partitions.push(partition);
}
