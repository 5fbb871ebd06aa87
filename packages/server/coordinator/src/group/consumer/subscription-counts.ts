/**
 * The counters of a consumer group, which are reverted if a write fails. They count the members per assignor, per
 * regular expression and per classic protocol, and the subscriptions per topic.
 *
 * Source: org.apache.kafka.coordinator.group.modern.SubscriptionCount, Utils.incValue, Utils.decValue.
 */
import type { Timeline } from '../../runtime/timeline.ts';
import { TimelineMap } from '../../runtime/timeline-map.ts';

/** Maps each key to a count. A key whose count is 0 has no entry. */
export interface Counts<K> {
  get(key: K): number | undefined;
  set(key: K, count: number): void;
  delete(key: K): unknown;
}

export function increment<K>(counts: Counts<K>, key: K): void {
  counts.set(key, (counts.get(key) ?? 0) + 1);
}

export function decrement<K>(counts: Counts<K>, key: K): void {
  const count = counts.get(key);
  if (count === undefined) return;
  if (count === 1) counts.delete(key);
  else counts.set(key, count - 1);
}

/** How many members subscribe to a topic by name, and how many regular expressions match it. */
interface SubscriptionCount {
  readonly byName: number;
  readonly byRegex: number;
}

/** Maps each topic to its subscription counts. Topics without subscriptions are left out. */
export class TopicSubscriptions {
  readonly #counts: TimelineMap<string, SubscriptionCount> | Map<string, SubscriptionCount>;

  private constructor(counts: TimelineMap<string, SubscriptionCount> | Map<string, SubscriptionCount>) {
    this.#counts = counts;
  }

  static onTimeline(timeline: Timeline): TopicSubscriptions {
    return new TopicSubscriptions(new TimelineMap(timeline));
  }

  /** Returns a copy that can be changed without affecting the group or its timeline. */
  copy(): TopicSubscriptions {
    return new TopicSubscriptions(new Map(this.#counts));
  }

  has(topic: string): boolean {
    return this.#counts.has(topic);
  }

  topics(): MapIterator<string> {
    return this.#counts.keys();
  }

  counts(): MapIterator<SubscriptionCount> {
    return this.#counts.values();
  }

  addNames(topics: Iterable<string>): void {
    for (const topic of topics) this.#add(topic, 1, 0);
  }

  removeNames(topics: Iterable<string>): void {
    for (const topic of topics) this.#add(topic, -1, 0);
  }

  /** Adds the topics that a regular expression matches. */
  addRegex(topics: Iterable<string>): void {
    for (const topic of topics) this.#add(topic, 0, 1);
  }

  removeRegex(topics: Iterable<string>): void {
    for (const topic of topics) this.#add(topic, 0, -1);
  }

  #add(topic: string, names: number, regexes: number): void {
    const { byName, byRegex } = this.#counts.get(topic) ?? { byName: 0, byRegex: 0 };
    const changed = { byName: byName + names, byRegex: byRegex + regexes };
    if (changed.byName <= 0 && changed.byRegex <= 0) this.#counts.delete(topic);
    else this.#counts.set(topic, changed);
  }
}
