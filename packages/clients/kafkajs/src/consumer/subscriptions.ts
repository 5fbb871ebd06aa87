/**
 * Tracks the topics that a consumer has subscribed to, by name or by pattern, and whether each topic is read from the
 * beginning.
 */
import { KafkaJSNonRetriableError } from '../errors.ts';

/**
 * The argument of `subscribe`: topics by name or by pattern. `fromBeginning` applies to partitions without a committed
 * offset.
 */
export interface ConsumerSubscribeTopics {
  topics: (string | RegExp)[];
  fromBeginning?: boolean;
}

/** The older argument of `subscribe`, for one topic or pattern. */
export interface ConsumerSubscribeTopic {
  topic: string | RegExp;
  fromBeginning?: boolean;
}

export class Subscriptions {
  readonly #names = new Map<string, boolean>();
  readonly #patterns: { readonly pattern: RegExp; readonly fromBeginning: boolean }[] = [];

  /** @throws KafkaJSNonRetriableError */
  add(subscription: ConsumerSubscribeTopics | ConsumerSubscribeTopic): void {
    const { topic, topics, fromBeginning = false } = subscription as ConsumerSubscribeTopics & ConsumerSubscribeTopic;
    if (!topic && !topics) throw new KafkaJSNonRetriableError('Missing required argument "topics"');
    if (topics !== undefined && topics !== null && !Array.isArray(topics))
      throw new KafkaJSNonRetriableError('Argument "topics" must be an array');

    const added: readonly unknown[] = topics ?? [topic];
    const index = added.findIndex((one) => typeof one !== 'string' && !(one instanceof RegExp));
    const invalid = added[index];
    if (index >= 0)
      throw new KafkaJSNonRetriableError(
        `Invalid topic ${invalid} (${typeof invalid}), the topic name has to be a String or a RegExp`,
      );

    for (const one of added as readonly (string | RegExp)[])
      if (typeof one === 'string') this.#names.set(one, Boolean(fromBeginning));
      // Drop the flags that make a pattern remember its last match.
      else
        this.#patterns.push({
          pattern: new RegExp(one.source, one.flags.replace(/[gy]/g, '')),
          fromBeginning: Boolean(fromBeginning),
        });
  }

  /**
   * The subscribed topic names. If any subscription is a pattern, this is instead a single pattern that covers all
   * subscriptions. Without subscriptions, it is a pattern that matches nothing.
   */
  get topics(): string[] | RegExp {
    if (this.#patterns.length === 0 && this.#names.size > 0) return this.names;
    return new TopicPattern(this);
  }

  /** The topics that were subscribed by name. */
  get names(): string[] {
    return [...this.#names.keys()];
  }

  /** A regular expression in RE2 syntax that matches the topics of all subscriptions. */
  get expression(): string {
    const names = this.names.map((name) => `^${name.replaceAll('.', '\\.')}$`);
    const patterns = this.#patterns.map(({ pattern: { source, ignoreCase } }) =>
      ignoreCase ? `(?i:${source})` : `(?:${source})`,
    );
    // Without subscriptions, `^$` matches nothing, because no topic has an empty name.
    return [...names, ...patterns].join('|') || '^$';
  }

  /** True if all subscriptions start at the beginning, false if none does, and undefined if they differ. */
  get fromBeginning(): boolean | undefined {
    const all = new Set([...this.#names.values(), ...this.#patterns.map(({ fromBeginning }) => fromBeginning)]);
    return all.size > 1 ? undefined : all.has(true);
  }

  /**
   * Returns whether to read a topic from its beginning, or undefined if the consumer is not subscribed to the topic.
   */
  startOf(topic: string): boolean | undefined {
    return this.#names.get(topic) ?? this.#patterns.findLast(({ pattern }) => pattern.test(topic))?.fromBeginning;
  }
}

/**
 * Matches the topics of all subscriptions. The client calls `test`, and sends `source` to brokers that match patterns
 * themselves.
 */
class TopicPattern extends RegExp {
  readonly #subscriptions: Subscriptions;

  constructor(subscriptions: Subscriptions) {
    super('');
    this.#subscriptions = subscriptions;
  }

  override get source(): string {
    return this.#subscriptions.expression;
  }

  override test(topic: string): boolean {
    return this.#subscriptions.startOf(topic) !== undefined;
  }
}
