/** Asks the brokers about topics: their IDs, their configurations, and whether they have records. */
import { KafkaError, partitionName, type Uuid } from '@skarab/base';
import { type Cluster, createAdmin, type TopicPartition } from '@skarab/client';
import { type AssignedPartition, type ClientContext, PartitionReader } from '@skarab/client/internal';
import { ErrorCode, metadataApi, newMetadataRequest, newMetadataRequestTopic } from '@skarab/protocol';
import type { TopicConfigs } from '../core/topology/plan.ts';

export interface TopicDescription {
  readonly topicId: Uuid;
  readonly partitions: readonly TopicPartition[];
}

/** The records of a partition from `offset` on, or all of them. */
export interface LogRange extends TopicPartition {
  readonly offset?: number | undefined;
}

const CONFIGS_MAX_AGE_MS = 60_000;

export class TopicInspector {
  readonly #cluster: Cluster;
  readonly #context: ClientContext;
  readonly #configs = new Map<string, { readonly configs: TopicConfigs | undefined; readonly untilMs: number }>();

  constructor(cluster: Cluster, context: ClientContext) {
    this.#cluster = cluster;
    this.#context = context;
  }

  /**
   * Describes those of the topics that exist. It always sends a request, because cached metadata may be stale.
   *
   * @throws KafkaError
   */
  async describe(names: readonly string[]): Promise<Map<string, TopicDescription>> {
    if (names.length === 0) return new Map();
    const topics = names.map((name) => newMetadataRequestTopic({ name }));
    const request = newMetadataRequest({ topics, allowAutoTopicCreation: false });
    const response = await this.#context.cluster.sendToAny(metadataApi, request);
    if (response.brokers.length === 0)
      throw new KafkaError('LEADER_NOT_AVAILABLE', 'the broker has only just started', { retriable: true });

    const found = response.topics.filter(({ errorCode }) => errorCode === ErrorCode.NONE);
    return new Map(
      found.map(({ name, topicId, partitions }) => [
        name!,
        { topicId, partitions: partitions.map((_, partition) => ({ topic: name!, partition })) },
      ]),
    );
  }

  /**
   * Like `describe`, for topics that must exist.
   *
   * @throws KafkaError, which is retriable if a topic is missing.
   */
  async describeAll(names: readonly string[]): Promise<Map<string, TopicDescription>> {
    const topics = await this.describe(names);
    const missing = names.find((name) => !topics.has(name));
    if (missing === undefined) return topics;
    throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', `${missing} is missing`, { retriable: true });
  }

  /**
   * Returns the configurations of each topic, or undefined for a topic about which the brokers do not tell.
   *
   * @throws KafkaError, which is retriable.
   */
  async configsOf(names: readonly string[]): Promise<(TopicConfigs | undefined)[]> {
    const { clock, settings } = this.#context;
    const nowMs = clock.monotonicMs();
    const stale = names.filter((name) => nowMs >= (this.#configs.get(name)?.untilMs ?? Number.NEGATIVE_INFINITY));
    if (stale.length > 0) {
      await using admin = createAdmin(this.#cluster, { clientId: settings.clientId, metricsPush: false });
      const load = async (name: string): Promise<void> => {
        const described = await admin
          .describeConfigs({ type: 'TOPIC', name }, { timeoutMs: settings.requestTimeoutMs })
          .catch((error: KafkaError) => {
            if (error.code === 'UNKNOWN_TOPIC_OR_PARTITION' || error.retriable) throw error;
          });
        const configs = described && Object.fromEntries(described.configs.map((one) => [one.name, one.value ?? '']));
        this.#configs.set(name, { configs: configs ?? undefined, untilMs: nowMs + CONFIGS_MAX_AGE_MS });
      };
      await Promise.all(stale.map(load));
    }
    return names.map((name) => this.#configs.get(name)!.configs);
  }

  /**
   * Returns one of the ranges that has a committed record, or undefined if none has. Offsets do not show that, because
   * markers and aborted records have offsets, too. It waits for open transactions.
   *
   * @throws KafkaError
   * @throws the signal's abort reason.
   */
  async findRecords(ranges: readonly LogRange[], signal: AbortSignal): Promise<LogRange | undefined> {
    if (ranges.length === 0) return undefined;
    const { promise, resolve, reject } = Promise.withResolvers<LogRange | undefined>();
    const open = new Map<AssignedPartition, { readonly range: LogRange; readonly endOffset: number }>();
    const onChanged = (assigned: AssignedPartition): void =>
      reject(new KafkaError('OFFSET_OUT_OF_RANGE', `${partitionName(assigned)} has changed`, { retriable: true }));
    const onStepped = (): void => {
      for (const [assigned, { range, endOffset }] of open) {
        try {
          if (assigned.takeFinished(1).length > 0) resolve(range);
        } catch (error) {
          reject(error);
        }
        if (assigned.position!.offset >= endOffset && open.delete(assigned) && open.size === 0) resolve(undefined);
      }
    };

    const reader = new PartitionReader(
      this.#cluster,
      { clientId: this.#context.settings.clientId, isolationLevel: 'read_committed', metricsPush: false },
      {
        onError: (_, error) => reject(error),
        onOutOfRange: onChanged,
        onRecreated: onChanged,
        onTruncated: onChanged,
        onStepped,
      },
    );
    const abort = (): void => reject(signal.reason);
    try {
      const [firsts, ends] = await Promise.all([
        reader.offsetsAt('earliest', ranges, { signal }),
        reader.offsetsAt('latest', ranges, { signal }, 'read_uncommitted'),
      ]);
      signal.throwIfAborted();
      signal.addEventListener('abort', abort);
      for (const [index, range] of ranges.entries()) {
        const offset = Math.max(range.offset ?? 0, firsts[index]!);
        const endOffset = ends[index]!;
        if (offset < endOffset) open.set(reader.seek(range, offset), { range, endOffset });
      }
      return open.size === 0 ? undefined : await promise;
    } finally {
      signal.removeEventListener('abort', abort);
      await reader.close();
    }
  }
}
