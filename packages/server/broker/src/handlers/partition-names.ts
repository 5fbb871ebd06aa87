/**
 * A set of topic partitions from a request. The partitions are grouped by topic, so each topic name is stored once. A
 * separate key for each partition would repeat the topic name, and a client can send very long names.
 */
export class PartitionNames {
  readonly #byTopic = new Map<string, Set<number>>();

  has(topic: string, partition: number): boolean {
    return this.#byTopic.get(topic)?.has(partition) === true;
  }

  add(topic: string, partition: number): void {
    const known = this.#byTopic.get(topic);
    if (known === undefined) this.#byTopic.set(topic, new Set([partition]));
    else known.add(partition);
  }
}
