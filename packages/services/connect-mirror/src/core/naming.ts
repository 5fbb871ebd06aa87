/** The names of copied and internal topics. Source: DefaultReplicationPolicy, IdentityReplicationPolicy. */

export interface NamingRules {
  /** The alias of the cluster that topics are copied from. */
  readonly source: string;
  /** Whether copies keep their names. Heartbeats get a prefix nevertheless. */
  readonly isIdentity: boolean;
  readonly separator: string;
  /** The separator within the names of internal topics. */
  readonly internalSeparator: string;
}

export const HEARTBEATS_TOPIC = 'heartbeats';

/** One step of a topic's way: the cluster that it was copied from, and its name there. */
export interface Origin {
  readonly cluster: string;
  readonly topic: string;
}

export class Naming {
  readonly #rules: NamingRules;

  constructor(rules: NamingRules) {
    this.#rules = rules;
  }

  /** Returns the name of a topic's copy. */
  remote(topic: string): string {
    const { source, separator } = this.#rules;
    return this.#keepsName(topic) ? topic : `${source}${separator}${topic}`;
  }

  /** Returns where a topic has been before, as far as its name shows, the latest cluster first. */
  origins(topic: string): Origin[] {
    return this.#keepsName(topic) ? [] : this.prefixes(topic);
  }

  /** Like `origins`, but also for a flow that keeps names, because an earlier flow may have added a prefix. */
  prefixes(topic: string): Origin[] {
    const { separator } = this.#rules;
    if (separator === '') return [];
    const parts = topic.split(separator);
    const count = Math.max(
      0,
      parts.findLastIndex((part) => part !== ''),
    );
    return parts.slice(0, count).map((cluster, i) => ({ cluster, topic: parts.slice(i + 1).join(separator) }));
  }

  isHeartbeats(topic: string): boolean {
    return (this.origins(topic).at(-1)?.topic ?? topic) === HEARTBEATS_TOPIC;
  }

  /** Returns whether a topic belongs to Kafka or to a replicator. Such a topic is never copied. */
  isInternal(topic: string): boolean {
    if (topic.startsWith('__') || topic.startsWith('.') || topic.endsWith(this.checkpointsTopic(''))) return true;
    return topic.startsWith('mm2') && topic.endsWith(this.#internal(''));
  }

  checkpointsTopic(source: string): string {
    return this.#internal(source, 'checkpoints');
  }

  /** `other` is the alias of the cluster that does not have the topic. */
  syncsTopic(other: string): string {
    return this.#internal('mm2-offset-syncs', other);
  }

  /** The JVM does not know this topic and the next, but their names keep it from copying them. */
  runsTopic(other: string): string {
    return this.#internal('mm2-offset-runs', other);
  }

  gapsTopic(source: string): string {
    return this.#internal('mm2-gaps', source);
  }

  #internal(...parts: string[]): string {
    return [...parts, 'internal'].join(this.#rules.internalSeparator);
  }

  #keepsName(topic: string): boolean {
    return this.#rules.isIdentity && !topic.endsWith(HEARTBEATS_TOPIC);
  }
}
