/**
 * The IDs of the existing topics that a member subscribes to, looked up on first use.
 *
 * Source: org.apache.kafka.coordinator.group.modern.TopicIds.
 */
import type { Uuid } from '@skarab/base';
import type { ClusterImage } from '../metadata/cluster-image.ts';

export class SubscribedTopicIds {
  readonly #names: readonly string[];
  readonly #image: ClusterImage;
  #ids: readonly Uuid[] | null = null;
  #idSet: ReadonlySet<Uuid> | null = null;

  constructor(names: readonly string[], image: ClusterImage) {
    this.#names = names;
    this.#image = image;
  }

  /** The number of subscribed topic names, including names of topics that do not exist. */
  get nameCount(): number {
    return this.#names.length;
  }

  /** The topic IDs, in the order of the subscribed topic names. */
  get ids(): readonly Uuid[] {
    this.#ids ??= this.#names.flatMap((name) => this.#image.topicByName(name)?.id ?? []);
    return this.#ids;
  }

  has(topicId: Uuid): boolean {
    this.#idSet ??= new Set(this.ids);
    return this.#idSet.has(topicId);
  }
}

/** Returns the union of two sets of strings. As in JVM Kafka, the elements of the larger set come first. */
export function unionInOrder(a: readonly string[], b: readonly string[]): readonly string[] {
  if (a.length === 0) return b;
  if (b.length === 0) return a;
  const [large, small] = a.length > b.length ? [a, b] : [b, a];
  return [...new Set([...large, ...small])];
}
