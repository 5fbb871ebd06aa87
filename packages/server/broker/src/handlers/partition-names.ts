/** A set of topic partitions from a request. It is nested by topic, because flat keys would copy the topic name, which a client can make long, for each partition. */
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
