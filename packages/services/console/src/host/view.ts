/** A cluster as one Kafka principal sees it, with a short-lived cache. Cached results are never shared with another principal. */
import type { Clock } from '@skarab/base';
import type { Admin, Kafka, OffsetSpec, Producer, TopicDescription, TopicPartition } from '@skarab/client';
import { nameOf } from '@skarab/client/parts';
import type { CallerClient } from '@skarab/service/callers';
import { optional, partial, Refusal } from './failure.ts';

/** How long a result stays cached, so that the requests of one page load can share it. */
const FRESH_MS = 2000;

export class View {
  readonly clock: Clock;
  readonly #client: CallerClient;
  readonly #recent = new Map<string, Promise<unknown>>();

  constructor(client: CallerClient, clock: Clock) {
    this.#client = client;
    this.clock = clock;
  }

  get kafka(): Kafka {
    return this.#client.kafka;
  }

  get admin(): Admin {
    return this.#client.admin();
  }

  get producer(): Producer {
    return this.#client.producer();
  }

  /** Returns the cached or pending result with this name, or else calls `load` and caches its result. */
  recent<Result>(name: string, load: () => Promise<Result>): Promise<Result> {
    const known = this.#recent.get(name);
    if (known !== undefined) return known as Promise<Result>;
    const result = load();
    const forget = (): void => void (this.#recent.get(name) === result && this.#recent.delete(name));
    this.#recent.set(name, result);
    void result.then(() => this.clock.after(FRESH_MS, forget), forget);
    return result;
  }

  /** Clears the cache. Call this after a change, so that the user sees its effect. */
  forget(): void {
    this.#recent.clear();
  }

  topicList() {
    return this.recent('topics', () => this.admin.listTopics({ includeInternal: true }));
  }

  groupList() {
    return this.recent('groups', () => this.admin.listGroups());
  }

  /** Describes the cluster, including fenced brokers if it can list them, which needs Kafka 4.0. */
  description() {
    const options = { includeAuthorizedOperations: true };
    return this.recent('cluster', () =>
      this.admin.describeCluster({ ...options, includeFencedBrokers: true }).catch((error: { code?: string }) => {
        if (!error.code?.startsWith('UNSUPPORTED')) throw error;
        return this.admin.describeCluster(options);
      }),
    );
  }

  /** Requires an ACL on the cluster resource. It also guards Kafka Connect and the rebalancer, which have no Kafka ACLs of their own. Errors: ConsoleError 403. */
  async requireRight(operation: 'DESCRIBE' | 'ALTER'): Promise<void> {
    if (!(await this.hasRight(operation)))
      throw new Refusal(403, `This needs the right ${operation} on the cluster.`, 'Ask its administrators for an ACL.');
  }

  async hasRight(operation: 'DESCRIBE' | 'ALTER'): Promise<boolean> {
    return (await this.description()).authorizedOperations?.includes(operation) === true;
  }

  logDirs() {
    return this.recent('log dirs', async () => {
      await this.requireRight('DESCRIBE');
      const alive = (await this.description()).nodes.filter(({ isFenced }) => !isFenced);
      return partial(this.admin.describeLogDirs(alive.map(({ nodeId }) => nodeId)));
    });
  }

  /** Resolves with the size of each partition's largest replica, keyed by `TOPIC-PARTITION`. */
  sizes(): Promise<ReadonlyMap<string, number>> {
    return this.recent('sizes', async () => {
      const sizes = new Map<string, number>();
      for (const { logDirs } of (await optional(this.logDirs())) ?? [])
        for (const replica of logDirs.flatMap(({ replicas }) => replicas))
          sizes.set(nameOf(replica), Math.max(replica.size, sizes.get(nameOf(replica)) ?? 0));
      return sizes;
    });
  }

  /** Describes a topic, including the user's authorized operations on it. Errors: ConsoleError 404; KafkaError. */
  topic(name: string): Promise<TopicDescription> {
    return this.admin.describeTopics(name, { includeAuthorizedOperations: true }).catch((error: { code?: string }) => {
      if (!error.code?.startsWith('UNKNOWN_TOPIC')) throw error;
      throw new Refusal(
        404,
        `There is no topic ${name}.`,
        'It may have been deleted. Look for it in the list of topics.',
      );
    });
  }

  describe(topics: Iterable<string>): Promise<readonly TopicDescription[]> {
    return partial(this.admin.describeTopics([...new Set(topics)]));
  }

  /** Lists the offsets of the partitions, keyed by `TOPIC-PARTITION`. Partitions for which the request fails are left out. */
  async offsets(
    partitions: readonly TopicPartition[],
    at: OffsetSpec,
    isCommitted = false,
  ): Promise<ReadonlyMap<string, number>> {
    const queries = partitions.map(({ topic, partition }) => ({ topic, partition, at }));
    const isolationLevel = isCommitted ? 'read_committed' : 'read_uncommitted';
    const found = await optional(partial(this.admin.listOffsets(queries, { isolationLevel })));
    return new Map(found?.map((one) => [nameOf(one), one.offset]));
  }
}

/** Returns the partitions that have a leader. A request for any other would only wait for its timeout. */
export const onlinePartitions = (topics: readonly TopicDescription[]): TopicPartition[] =>
  topics.flatMap(({ name, partitions }) =>
    partitions.filter(({ leader }) => leader !== null).map(({ partition }) => ({ topic: name, partition })),
  );
