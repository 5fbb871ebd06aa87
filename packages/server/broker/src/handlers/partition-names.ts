/**
 * A set of topic partitions, from a request. Keys of name and number would copy the name for each partition, and a client can choose a long one.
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
