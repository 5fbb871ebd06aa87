/**
 * The replication policy: how remote topics and internal topics are named. Source: DefaultReplicationPolicy,
 * IdentityReplicationPolicy.
 */

export interface ReplicationPolicyOptions {
  /** The alias of the source cluster. */
  readonly source: string;
  /** Whether remote topics keep the names of their source topics. Heartbeat topics always get a prefix. */
  readonly isIdentity: boolean;
  readonly separator: string;
  /** The separator within the names of internal topics. */
  readonly internalSeparator: string;
}

export const HEARTBEATS_TOPIC = 'heartbeats';

/** One replication hop in a topic's history: the cluster that it came from, and its name in that cluster. */
export interface UpstreamTopic {
  readonly cluster: string;
  readonly topic: string;
}

export class ReplicationPolicy {
  readonly #rules: ReplicationPolicyOptions;

  constructor(rules: ReplicationPolicyOptions) {
    this.#rules = rules;
  }

  /** Returns the name of the remote topic for a source topic, such as `A.orders`. */
  remote(topic: string): string {
    const { source, separator } = this.#rules;
    return this.#keepsName(topic) ? topic : `${source}${separator}${topic}`;
  }

  /**
   * Returns the hops that a topic's name reveals, most recent first. For `B.A.orders`, they are `A.orders` in B and
   * `orders` in A.
   */
  upstreamTopics(topic: string): UpstreamTopic[] {
    return this.#keepsName(topic) ? [] : this.prefixes(topic);
  }

  /**
   * Like `upstreamTopics`, but it parses prefixes even under the identity policy, because an earlier flow may have
   * added them.
   */
  prefixes(topic: string): UpstreamTopic[] {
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
    return (this.upstreamTopics(topic).at(-1)?.topic ?? topic) === HEARTBEATS_TOPIC;
  }

  /** Whether a topic is internal to Kafka or MirrorMaker. Such topics are never replicated. */
  isInternal(topic: string): boolean {
    if (topic.startsWith('__') || topic.startsWith('.') || topic.endsWith(this.checkpointsTopic(''))) return true;
    return topic.startsWith('mm2') && topic.endsWith(this.#internal(''));
  }

  checkpointsTopic(source: string): string {
    return this.#internal(source, 'checkpoints');
  }

  /**
   * Returns the name of the offset-syncs topic. `other` is the alias of the flow's other cluster, the one that does not
   * host this topic.
   */
  syncsTopic(other: string): string {
    return this.#internal('mm2-offset-syncs', other);
  }

  /**
   * Returns the name of the topic with a flow's offset map, which is in its target. JVM MirrorMaker does not use this
   * topic or the next two, but their names make it treat them as internal and not replicate them.
   */
  mapTopic(source: string): string {
    return this.#internal('mm2-offset-map', source);
  }

  stateTopic(source: string): string {
    return this.#internal('mm2-state', source);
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
