/**
 * Reads and writes `__remote_log_metadata`, as a client of the brokers that lead its partitions.
 *
 * Reading a partition starts when the partition is first needed. One fetch is in flight for each leader. The known
 * state of the segments changes only when records are read back from the topic, even for records that this broker wrote
 * itself. Source: TopicBasedRemoteLogMetadataManager, ConsumerTask, ProducerManager.
 */
import { backoffMs, getOrInsert, nextTurn, StateError, sleep, toBytes, withDeadline } from '@skarab/base';
import {
  ApiError,
  ErrorCode,
  fetchApi,
  listOffsetsApi,
  newFetchRequest,
  newFetchRequestFetchPartition,
  newListOffsetsPartition,
  newListOffsetsRequest,
  newProduceRequest,
  produceApi,
} from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import { encodeSegmentEvent, metadataPartitionOf, REMOTE_LOG_METADATA_TOPIC } from '../core/metadata-records.ts';
import type { RemoteSegment, TopicIdPartition } from '../core/remote-segment.ts';
import type { Brokers, TieringEnvironment } from '../ports.ts';
import { MetadataPartition, type MetadataPartitionOptions } from './metadata-partition.ts';

export interface MetadataTopicOptions
  extends MetadataPartitionOptions,
    Pick<TieringEnvironment, 'config' | 'cluster' | 'signal'> {
  /**
   * The expected partition count of the metadata topic. It determines which partition each record goes to, so a topic
   * with a different count is not used.
   */
  readonly partitionCount: number;
  /** The timeout of an append, including reading its records back. */
  readonly appendTimeoutMs: number;
  /**
   * The connections that are used for fetches. Appends have separate connections, because a waiting fetch delays the
   * requests behind it.
   */
  readonly readers: Brokers;
  readonly writers: Brokers;
}

const EARLIEST = -2n;
const LATEST = -1n;
const FETCH_WAIT_MS = 500;
const FETCH_BYTES = 1 << 20;
const PRODUCE_TIMEOUT_MS = 10_000;
const RETRY = { initialMs: 50, maxMs: 1000 };
/** While fetches keep failing, a warning is logged once every this many failures. */
const FAILURES_PER_WARNING = 30;

export class MetadataTopic {
  readonly #options: MetadataTopicOptions;
  readonly #partitions = new Map<number, MetadataPartition>();
  /** The brokers that are being fetched from. */
  readonly #followed = new Set<number>();
  #topic: ReturnType<TieringEnvironment['cluster']['metadataTopic']>;

  constructor(options: MetadataTopicOptions) {
    this.#options = options;
  }

  /** The partitions of the metadata topic that this broker leads. */
  get led(): MetadataPartition[] {
    const { nodeId } = this.#options.config();
    return (this.#topic?.leaders ?? []).flatMap((leader, index) => (leader === nodeId ? this.#partition(index) : []));
  }

  /** The partitions of the metadata topic that this broker has read to their end. */
  get ready(): MetadataPartition[] {
    return [...this.#partitions.values()].filter(({ isReady }) => isReady);
  }

  /** Must be called when the cluster metadata has changed. */
  onClusterChanged(): void {
    const { cluster, partitionCount } = this.#options;
    const topic = cluster.metadataTopic();
    const usable = topic?.leaders.length === partitionCount ? topic : undefined;
    if (usable?.id !== this.#topic?.id) this.#partitions.clear();
    this.#topic = usable;
    for (const { index } of this.#partitions.values()) void this.#follow(usable!.leaders[index]!);
  }

  /**
   * Returns the metadata partition that holds the records about the partition `at`, and starts reading it. Returns
   * undefined while the metadata topic does not exist.
   */
  partitionFor({ topicId, partition }: TopicIdPartition): MetadataPartition | undefined {
    return this.#topic && this.#partition(metadataPartitionOf(topicId, partition, this.#options.partitionCount));
  }

  /**
   * Publishes the current state of each segment to the metadata topic. The segments must belong to one partition.
   * Resolves once the records have been read back and applied. If `signal` is aborted, rejects with its reason.
   *
   * @throws KafkaError if the append fails. The records may still take effect.
   */
  async append(segments: readonly RemoteSegment[], signal: AbortSignal): Promise<void> {
    const { config, appendTimeoutMs, clock } = this.#options;
    const partition = this.partitionFor(segments[0]!);
    if (partition === undefined) throw new StateError(`The topic ${REMOTE_LOG_METADATA_TOPIC} does not exist`);

    const timestamp = clock.nowMs();
    const { nodeId } = config();
    const batch = buildBatch({
      records: segments.map((one) => ({ timestamp, key: null, value: encodeSegmentEvent(one, nodeId, timestamp) })),
    });
    const ended = new AbortController();
    const both = AbortSignal.any([signal, ended.signal]);

    const attempt: { error?: unknown } = {};
    const applied = this.#produceUntilAcknowledged(partition, batch, both, attempt).then((baseOffset) =>
      partition.whenApplied(baseOffset + segments.length - 1, both),
    );
    await withDeadline(clock, appendTimeoutMs, applied, () => {
      ended.abort();
      const reason = attempt.error ?? 'its records were not read back';
      throw new StateError(`Cannot write to ${REMOTE_LOG_METADATA_TOPIC} within ${appendTimeoutMs} ms: ${reason}`);
    });
  }

  /** Writes the metadata snapshots, which speed up the next start. */
  async save(): Promise<void> {
    for (const partition of this.#partitions.values()) await partition.save();
  }

  #partition(index: number): MetadataPartition {
    const { id, leaders } = this.#topic!;
    return getOrInsert(this.#partitions, index, () => {
      void this.#follow(leaders[index]!);
      return new MetadataPartition(index, id, this.#options);
    });
  }

  /**
   * Produces a batch until it is acknowledged, and returns its base offset. A retry may duplicate the records, which is
   * harmless.
   */
  async #produceUntilAcknowledged(
    { index, topicId }: MetadataPartition,
    records: Uint8Array,
    signal: AbortSignal,
    attempt: { error?: unknown },
  ): Promise<number> {
    const { writers, clock } = this.#options;
    const topicData = [{ name: REMOTE_LOG_METADATA_TOPIC, topicId, partitionData: [{ index, records }] }];
    const request = newProduceRequest({ acks: -1, timeoutMs: PRODUCE_TIMEOUT_MS, topicData });

    for (let failures = 0; ; failures++) {
      signal.throwIfAborted();
      try {
        const leader = this.#topic?.leaders[index] ?? -1;
        if (leader < 0) throw new ApiError(ErrorCode.LEADER_NOT_AVAILABLE);
        const { responses } = await writers.send(leader, produceApi, request);
        return Number(checked(responses[0]?.partitionResponses[0]).baseOffset);
      } catch (error) {
        if (error instanceof ApiError && error.errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED) throw error;
        attempt.error = error;
        await sleep(clock, backoffMs(RETRY, failures), signal);
      }
    }
  }

  /** Fetches from a broker for as long as that broker leads one of the metadata partitions that are being read. */
  async #follow(brokerId: number): Promise<void> {
    const { signal, clock, logger } = this.#options;
    if (brokerId < 0 || this.#followed.has(brokerId)) return;
    this.#followed.add(brokerId);
    await nextTurn(clock);
    for (let failures = 0; !signal.aborted; ) {
      const led = [...this.#partitions.values()].filter(({ index }) => this.#topic?.leaders[index] === brokerId);
      if (led.length === 0) break;
      try {
        await this.#read(brokerId, led);
        failures = 0;
      } catch (error) {
        if (++failures % FAILURES_PER_WARNING === 0)
          logger.warn({ brokerId, error: String(error) }, `cannot read ${REMOTE_LOG_METADATA_TOPIC}, so tiering waits`);
        await sleep(clock, backoffMs(RETRY, failures - 1), signal);
      }
    }
    this.#followed.delete(brokerId);
  }

  /**
   * Reads the partitions from their leader. If a partition has an error, the other partitions are still processed, and
   * then the first error is thrown.
   */
  async #read(brokerId: number, partitions: readonly MetadataPartition[]): Promise<void> {
    const errorCodes = await this.#findBounds(
      brokerId,
      partitions.filter(({ needsBounds }) => needsBounds),
    );
    const fetched = partitions.filter(({ needsBounds }) => !needsBounds);
    if (fetched.length > 0) errorCodes.push(...(await this.#fetch(brokerId, fetched)));
    if (errorCodes[0] !== undefined) checked({ errorCode: errorCodes[0] });
  }

  /**
   * Looks up the start offsets and high watermarks of partitions, and returns their error codes. A new leader responds
   * with an error until its high watermark is up to date.
   */
  async #findBounds(brokerId: number, partitions: readonly MetadataPartition[]): Promise<ErrorCode[]> {
    if (partitions.length === 0) return [];
    const list = async (timestamp: bigint) => {
      const requested = partitions.map(({ index }) => newListOffsetsPartition({ partitionIndex: index, timestamp }));
      const topics = [{ name: REMOTE_LOG_METADATA_TOPIC, partitions: requested }];
      const request = newListOffsetsRequest({ replicaId: -1, topics });
      return (await this.#options.readers.send(brokerId, listOffsetsApi, request)).topics[0]?.partitions ?? [];
    };
    const results = [await list(EARLIEST), await list(LATEST)];
    return partitions.flatMap((partition) => {
      const [start, end] = results.map((all) => all.find(({ partitionIndex }) => partitionIndex === partition.index));
      if (start === undefined || end === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      const errorCode = start.errorCode || end.errorCode;
      if (errorCode !== ErrorCode.NONE) return errorCode;
      partition.onBounds(Number(start.offset), Number(end.offset));
      return [];
    });
  }

  /** Fetches and applies records, and returns the error codes of the partitions. */
  async #fetch(brokerId: number, fetched: readonly MetadataPartition[]): Promise<ErrorCode[]> {
    const partitions = fetched.map(({ index, state }) =>
      newFetchRequestFetchPartition({
        partition: index,
        fetchOffset: BigInt(state.nextOffset),
        lastFetchedEpoch: state.lastEpoch,
        partitionMaxBytes: FETCH_BYTES,
      }),
    );
    const topics = [{ topic: REMOTE_LOG_METADATA_TOPIC, topicId: fetched[0]!.topicId, partitions }];
    const request = newFetchRequest({ maxWaitMs: FETCH_WAIT_MS, minBytes: 1, maxBytes: 4 * FETCH_BYTES, topics });
    const { responses } = checked(await this.#options.readers.send(brokerId, fetchApi, request));
    const errorCodes: ErrorCode[] = [];

    for (const { partitionIndex, errorCode, records, divergingEpoch } of responses.flatMap(
      (topic) => topic.partitions,
    )) {
      const partition = fetched.find(({ index }) => index === partitionIndex);
      if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) partition?.onOutOfRange();
      if (errorCode !== ErrorCode.NONE) errorCodes.push(errorCode);
      else if (divergingEpoch.endOffset >= 0n) partition?.onDiverged();
      else if (records !== null && records.byteLength > 0) await partition?.apply(toBytes(records));
    }

    return errorCodes;
  }
}

/**
 * Returns the result if it is a success.
 *
 * @throws ApiError if the result is missing or has an error code.
 */
function checked<Result extends { readonly errorCode: ErrorCode }>(result: Result | undefined): Result {
  if (result?.errorCode === ErrorCode.NONE) return result;
  const errorCode = result?.errorCode ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  const isDenied = errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  const denial = `The principal of this broker needs permission to read and write the topic ${REMOTE_LOG_METADATA_TOPIC}`;
  throw new ApiError(errorCode, isDenied ? denial : null);
}
