/**
 * A cluster as one Kafka principal sees it. Results are cached briefly, and are never shared with another principal.
 */
import { type Clock, partitionName } from '@skarab/base';
import type { Admin, Kafka, LogDir, OffsetSpec, Producer, TopicDescription, TopicPartition } from '@skarab/client';
import type { CallerClient } from '@skarab/service/callers';
import { brokerCause } from '../core/health/findings.ts';
import { OffsetHistory } from '../core/history/offset-history.ts';
import { ifKnown, type Reading, Unknown } from '../core/reading.ts';
import { ConsoleError, partialResults, readEach, unlessKafkaError } from './console-error.ts';

/** How long a result stays cached, so that the requests of one page load can share it. */
const CACHE_TTL_MS = 2000;

export class ClusterView {
  readonly clock: Clock;
  readonly history: OffsetHistory;
  /** Aborted when the console stops. */
  readonly closed: AbortSignal;
  readonly #client: CallerClient;
  readonly #cached = new Map<string, Promise<unknown>>();

  constructor(client: CallerClient, clock: Clock, lagWarningMs: number, closed: AbortSignal) {
    this.#client = client;
    this.clock = clock;
    this.history = new OffsetHistory(lagWarningMs);
    this.closed = closed;
  }

  get kafka(): Kafka {
    return this.#client.kafka;
  }

  get admin(): Admin {
    // A sample that is still running must not open the closed client again.
    this.closed.throwIfAborted();
    return this.#client.admin();
  }

  get producer(): Producer {
    return this.#client.producer();
  }

  /** Returns the cached or pending result with this name, or else calls `load` and caches its result. */
  cached<Result>(name: string, load: () => Promise<Result>): Promise<Result> {
    const known = this.#cached.get(name);
    if (known !== undefined) return known as Promise<Result>;
    const result = load();
    const clearCache = (): void => void (this.#cached.get(name) === result && this.#cached.delete(name));
    this.#cached.set(name, result);
    void result.then(() => this.clock.after(CACHE_TTL_MS, clearCache), clearCache);
    return result;
  }

  /** Clears the cache. Call this after a change, so that the user sees its effect. */
  clearCache(): void {
    this.#cached.clear();
  }

  topicList() {
    return this.cached('topics', () => this.admin.listTopics({ includeInternal: true }));
  }

  groupList() {
    return this.cached('groups', () => this.admin.listGroups());
  }

  /** Describes the cluster. Fenced brokers are included if the cluster can list them, which requires Kafka 4.0. */
  description() {
    return this.cached('cluster', () =>
      this.admin.describeCluster({ includeAuthorizedOperations: true, includeFencedBrokers: 'if-supported' }),
    );
  }

  /**
   * Checks that the user has a permission on the cluster resource. The same check protects Kafka Connect and the
   * rebalancer, which have no Kafka ACLs of their own.
   *
   * @throws ConsoleError 403.
   */
  async requirePermission(operation: 'DESCRIBE' | 'ALTER'): Promise<void> {
    if (!(await this.hasPermission(operation)))
      throw new ConsoleError(
        403,
        `This needs the ${operation} permission on the cluster.`,
        'Ask its administrators for an ACL.',
      );
  }

  async hasPermission(operation: 'DESCRIBE' | 'ALTER'): Promise<boolean> {
    return (await this.description()).authorizedOperations?.includes(operation) === true;
  }

  /** Resolves with the log directories of each broker that is not fenced. */
  logDirs(): Promise<ReadonlyMap<number, Reading<readonly LogDir[]>>> {
    return this.cached('log dirs', async () => {
      await this.requirePermission('DESCRIBE');
      const alive = (await this.description()).nodes.filter(({ isFenced }) => !isFenced);
      const ids = alive.map(({ nodeId }) => nodeId);
      const found = await readEach(this.admin.describeLogDirs(ids), ({ brokerId }) => String(brokerId));
      const dirsOf = (id: number) => {
        const one = found(String(id));
        return one instanceof Unknown ? new Unknown(one.reason, one.code, [brokerCause(id)]) : one.logDirs;
      };
      return new Map(ids.map((id) => [id, dirsOf(id)]));
    });
  }

  /** Resolves with the size of each partition's largest replica, keyed by `TOPIC-PARTITION`. */
  sizes(): Promise<ReadonlyMap<string, number>> {
    return this.cached('sizes', async () => {
      const sizes = new Map<string, number>();
      for (const logDirs of (await unlessKafkaError(this.logDirs()))?.values() ?? [])
        for (const replica of ifKnown(logDirs)?.flatMap(({ replicas }) => replicas) ?? [])
          sizes.set(partitionName(replica), Math.max(replica.size, sizes.get(partitionName(replica)) ?? 0));
      return sizes;
    });
  }

  /**
   * Describes a topic, including the user's authorized operations on it.
   *
   * @throws ConsoleError 404.
   * @throws KafkaError
   */
  topic(name: string): Promise<TopicDescription> {
    return this.admin.describeTopics(name, { includeAuthorizedOperations: true }).catch((error: { code?: string }) => {
      if (!error.code?.startsWith('UNKNOWN_TOPIC')) throw error;
      throw new ConsoleError(
        404,
        `There is no topic ${name}.`,
        'It may have been deleted. Look for it in the list of topics.',
      );
    });
  }

  /**
   * Checks that a name still belongs to the topic that the user has seen.
   *
   * @throws ConsoleError 404, 409.
   * @throws KafkaError
   */
  async requireSameTopic(name: string, topicId: string): Promise<void> {
    if ((await this.topic(name)).topicId !== topicId)
      throw new ConsoleError(
        409,
        `The topic ${name} was deleted and created again since the page has shown it.`,
        'Load the page again, and look at the new topic.',
      );
  }

  describe(topics: Iterable<string>): Promise<readonly TopicDescription[]> {
    return partialResults(this.admin.describeTopics([...new Set(topics)]));
  }

  /**
   * Lists the offsets of the partitions, keyed by `TOPIC-PARTITION`. Partitions for which the request fails are left
   * out.
   */
  async offsets(
    partitions: readonly TopicPartition[],
    at: OffsetSpec,
    isCommitted = false,
  ): Promise<ReadonlyMap<string, number>> {
    const queries = partitions.map(({ topic, partition }) => ({ topic, partition, at }));
    const isolationLevel = isCommitted ? 'read_committed' : 'read_uncommitted';
    const found = await unlessKafkaError(partialResults(this.admin.listOffsets(queries, { isolationLevel })));
    return new Map(found?.map((one) => [partitionName(one), one.offset]));
  }
}

/** Returns the partitions that have a leader. A request for a partition without a leader would only time out. */
export const onlinePartitions = (topics: readonly TopicDescription[]): TopicPartition[] =>
  topics.flatMap(({ name, partitions }) =>
    partitions.filter(({ leader }) => leader !== null).map(({ partition }) => ({ topic: name, partition })),
  );
