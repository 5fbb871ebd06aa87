/**
 * A share session with one broker. Its requests acquire new records and acknowledge records that were acquired earlier.
 *
 * Only one request is in flight at a time. After an error or a missing response, a new session replaces this one. The
 * broker then releases the records that the old session had acquired.
 *
 * This class does no I/O, and gets the time as an argument.
 * Source: KIP-932, org.apache.kafka.clients.consumer.internals.ShareSessionHandler, ShareConsumeRequestManager.
 */
import {
  type ExponentialBackoff,
  getOrInsert,
  type KafkaError,
  partitionName,
  type TopicPartition,
  type Uuid,
} from '@skarab/base';
import type { BrokerCall, ClusterMetadata, PartitionLeader } from '@skarab/connections';
import {
  ApiError,
  ErrorCode,
  newShareAcknowledgeRequest,
  newShareFetchRequest,
  newShareFetchRequestFetchPartition,
  type ShareAcknowledgeRequest,
  type ShareAcknowledgeResponse,
  type ShareFetchRequest,
  type ShareFetchResponse,
  type ShareFetchResponsePartitionData,
  shareAcknowledgeApi,
  shareFetchApi,
  withVersions,
} from '@skarab/protocol';
import type { RecordSource } from '../consumer/consumer-record.ts';
import { acknowledgementBatches } from './acknowledgements.ts';
import { acquiredRecords } from './acquired-records.ts';
import { AcknowledgeType, type ShareRecord } from './share-record.ts';

export type AnyShareRecord = ShareRecord<unknown, unknown>;

export interface ShareFetchSettings {
  readonly groupId: string;
  readonly memberId: string;
  readonly fetchMinBytes: number;
  readonly fetchMaxBytes: number;
  readonly checkCrcs: boolean;
}

/** Limits how many records a ShareFetch request may acquire. */
export interface AcquireLimit {
  readonly maxRecords: number;
  readonly maxWaitMs: number;
  /**
   * Whether the broker must not exceed `maxRecords`. Otherwise, it may exceed the limit to return whole batches.
   * Brokers before Kafka 4.2 always return whole batches.
   */
  readonly isStrict: boolean;
}

/** A partition that this broker leads. */
export interface SharedPartition {
  readonly source: RecordSource;
  readonly leader: PartitionLeader;
}

export interface ShareSessionEvents {
  onRecords(records: readonly AnyShareRecord[]): void;
  /** Called after an authentication or authorization error, which retrying cannot fix. */
  onRefused(error: KafkaError): void;
  /** Called when the session is lost. The records that it had acquired may now go to other members. */
  onReset(): void;
  /**
   * Called when the broker has responded to the acknowledgements for a partition. If the response has an error, the
   * acknowledgements had no effect, and the records will be delivered again.
   */
  onAcknowledged(partition: TopicPartition, types: ReadonlyMap<number, AcknowledgeType>, errorCode: ErrorCode): void;
}

type Types = Map<number, AcknowledgeType>;
const FINAL_EPOCH = -1;
/**
 * The errors that are passed to the application. The consumer recovers from all other errors with a new session or a
 * new leader.
 */
const APPLICATION_ERRORS: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.GROUP_AUTHORIZATION_FAILED,
]);
/** Source: org.apache.kafka.clients.consumer.ShareAcquireMode. */
const AcquireMode = { BATCH_OPTIMIZED: 0, RECORD_LIMIT: 1 } as const;
const withRenewal = withVersions(shareAcknowledgeApi, { min: 2 });

export class ShareSession {
  readonly nodeId: number;
  readonly #settings: ShareFetchSettings;
  readonly #metadata: ClusterMetadata;
  readonly #backoff: ExponentialBackoff;
  readonly #events: ShareSessionEvents;
  #epoch = 0;
  #isBusy = false;
  #failures = 0;
  #retryAtMs = 0;
  /** Partitions that the broker fetches for this session, by `partitionName`. */
  #fetched: ReadonlyMap<string, SharedPartition> = new Map();
  /**
   * All partitions that were fetched since the session started. Only records from these partitions can be acknowledged.
   */
  readonly #known = new Map<string, SharedPartition>();
  readonly #topics = new Map<Uuid, string>();
  /** Acknowledgements that were not sent yet, by `partitionName`. */
  readonly #pending = new Map<string, Types>();
  #canRenew = true;
  /** How long acquired records stay locked. */
  lockTimeoutMs = 0;
  /** The time of the last successful fetch. */
  lastFetchMs = Number.NEGATIVE_INFINITY;

  constructor(
    nodeId: number,
    settings: ShareFetchSettings,
    metadata: ClusterMetadata,
    backoff: ExponentialBackoff,
    events: ShareSessionEvents,
  ) {
    this.nodeId = nodeId;
    this.#settings = settings;
    this.#metadata = metadata;
    this.#backoff = backoff;
    this.#events = events;
  }

  get isBusy(): boolean {
    return this.#isBusy;
  }

  /** False once the broker has turned out to be too old to extend locks. */
  get canRenew(): boolean {
    return this.#canRenew;
  }

  /** When the next request may be sent. */
  get readyAtMs(): number {
    return this.#isBusy ? Number.POSITIVE_INFINITY : this.#retryAtMs;
  }

  /**
   * Queues an acknowledgement. Has no effect if the record's partition has not been fetched since the session was last
   * reset.
   */
  acknowledge(record: AnyShareRecord, type: AcknowledgeType): void {
    const name = partitionName(record);
    if (this.#known.has(name)) this.#typesOf(name).set(record.offset, type);
  }

  /**
   * Returns a call that acquires records from these partitions and also carries the pending acknowledgements.
   *
   * Some acknowledgements may belong to partitions that are no longer assigned. These are sent first, in a request that
   * acquires nothing.
   */
  fetch(partitions: readonly SharedPartition[], limit: AcquireLimit): BrokerCall {
    const { groupId, memberId, fetchMinBytes: minBytes, fetchMaxBytes: maxBytes } = this.#settings;
    const { maxRecords, maxWaitMs, isStrict } = limit;
    const wanted = new Map(partitions.map((partition) => [partitionName(partition.source), partition]));
    if ([...this.#pending.keys()].some((name) => !wanted.has(name))) {
      const acknowledgement = this.flush([]);
      if (acknowledgement !== undefined) return acknowledgement;
    }

    for (const { source, leader } of partitions) this.#topics.set(leader.topicId, source.topic);
    const forgotten = [...this.#fetched.values()].filter((partition) => !wanted.has(partitionName(partition.source)));
    const sent = this.#takePending();
    const topics = byTopic([...wanted.values()], (partition) =>
      newShareFetchRequestFetchPartition({
        partitionIndex: partition.source.partition,
        acknowledgementBatches: acknowledgementBatches(sent.get(partitionName(partition.source)) ?? new Map()),
      }),
    );

    const request = newShareFetchRequest({
      groupId,
      memberId,
      shareSessionEpoch: this.#epoch,
      maxWaitMs,
      minBytes,
      maxBytes,
      maxRecords,
      batchSize: maxRecords,
      shareAcquireMode: isStrict ? AcquireMode.RECORD_LIMIT : AcquireMode.BATCH_OPTIMIZED,
      topics,
      forgottenTopicsData: this.#epoch === 0 ? [] : byTopic(forgotten, ({ source }) => source.partition),
    });

    this.#fetched = wanted;
    for (const [name, partition] of wanted) this.#known.set(name, partition);
    this.#isBusy = true;

    return {
      nodeId: this.nodeId,
      api: shareFetchApi,
      request,
      waitMs: maxWaitMs,
      onResponse: (response, nowMs) => this.#onFetched(response, sent, nowMs),
      onFailure: (error, nowMs) => this.#onFailure(error, nowMs),
    } satisfies BrokerCall<ShareFetchRequest, ShareFetchResponse>;
  }

  /**
   * Returns a call that sends the pending acknowledgements without acquiring records, or undefined if there is nothing
   * to send. The call also extends the locks of the `renewed` records. If `isLast` is true, it closes the session, and
   * the broker releases all unacknowledged records.
   */
  flush(
    renewed: readonly AnyShareRecord[],
    isLast = false,
  ): BrokerCall<ShareAcknowledgeRequest, ShareAcknowledgeResponse> | undefined {
    if (this.#epoch === 0 || this.#isBusy) return undefined;
    if (this.#canRenew) for (const record of renewed) this.acknowledge(record, AcknowledgeType.RENEW);
    const sent = this.#takePending();
    if (sent.size === 0 && !isLast) return undefined;

    const isRenewal = this.#canRenew && renewed.length > 0;
    const { groupId, memberId } = this.#settings;
    const partitions = [...this.#known.values()].filter((partition) => sent.has(partitionName(partition.source)));

    const request = newShareAcknowledgeRequest({
      groupId,
      memberId,
      shareSessionEpoch: isLast ? FINAL_EPOCH : this.#epoch,
      isRenewAck: isRenewal,
      topics: byTopic(partitions, (partition) => ({
        partitionIndex: partition.source.partition,
        acknowledgementBatches: acknowledgementBatches(sent.get(partitionName(partition.source))!),
      })),
    });
    this.#isBusy = true;

    return {
      nodeId: this.nodeId,
      api: isRenewal ? withRenewal : shareAcknowledgeApi,
      request,
      onResponse: ({ errorCode, responses }, nowMs) => {
        if (!this.#accept(errorCode, nowMs)) return;
        const results = responses.flatMap(({ topicId, partitions: those }) =>
          those.map((one) => [this.#nameOf(topicId, one.partitionIndex), one.errorCode] as const),
        );
        this.#onAcknowledged(sent, new Map(results));
        if (isLast) this.#forget();
      },
      onFailure: (error, nowMs) => {
        if (error.code !== 'UNSUPPORTED_VERSION' || renewed.length === 0) this.#onFailure(error, nowMs);
        else this.#onRenewUnsupported(sent);
      },
    };
  }

  /** Requeues the acknowledgements of a request that was never sent, because the broker is too old to extend locks. */
  #onRenewUnsupported(sent: ReadonlyMap<string, Types>): void {
    this.#isBusy = false;
    this.#canRenew = false;
    for (const [name, types] of sent)
      for (const [offset, type] of types) if (type !== AcknowledgeType.RENEW) this.#typesOf(name).set(offset, type);
  }

  #nameOf(topicId: Uuid, partition: number): string {
    return partitionName({ topic: this.#topics.get(topicId) ?? '', partition });
  }

  #onFetched(response: ShareFetchResponse, sent: ReadonlyMap<string, Types>, nowMs: number): void {
    if (!this.#accept(response.errorCode, nowMs)) return;
    this.lastFetchMs = nowMs;
    this.lockTimeoutMs = response.acquisitionLockTimeoutMs;
    const results = new Map<string, ErrorCode>();
    for (const { topicId, partitions } of response.responses) {
      for (const data of partitions) {
        const name = this.#nameOf(topicId, data.partitionIndex);
        results.set(name, data.acknowledgeErrorCode);
        const partition = this.#known.get(name);
        if (partition !== undefined) this.#onPartition(partition, data, response, nowMs);
      }
    }
    this.#onAcknowledged(sent, results);
  }

  #onPartition(
    { source, leader }: SharedPartition,
    data: ShareFetchResponsePartitionData,
    { nodeEndpoints }: ShareFetchResponse,
    nowMs: number,
  ): void {
    if (data.errorCode !== ErrorCode.NONE) {
      if (APPLICATION_ERRORS.has(data.errorCode))
        this.#events.onRefused(new ApiError(data.errorCode, `no permission to read ${source.topic}`));
      this.#retryAtMs = nowMs + this.#backoff.delayMs(0);
      this.#metadata.markStale(leader);
      this.#metadata.applyLeader(source.topic, source.partition, data.currentLeader, nodeEndpoints);
      return;
    }
    const { records, others } = acquiredRecords(source, data, this.#settings.checkCrcs);
    const types = this.#typesOf(partitionName(source));
    for (const [offset, type] of others) types.set(offset, type);
    if (records.length > 0) this.#events.onRecords(records);
  }

  #accept(errorCode: ErrorCode, nowMs: number): boolean {
    this.#isBusy = false;
    if (errorCode === ErrorCode.NONE) {
      this.#epoch++;
      this.#failures = 0;
      return true;
    }
    this.#reset(nowMs);
    if (APPLICATION_ERRORS.has(errorCode)) this.#events.onRefused(new ApiError(errorCode));
    return false;
  }

  #onFailure(error: KafkaError, nowMs: number): void {
    this.#isBusy = false;
    this.#reset(nowMs);
    if (error.code === 'AUTHENTICATION') this.#events.onRefused(error);
  }

  /** Lets the next fetch open a new session. */
  #forget(): void {
    this.#epoch = 0;
    this.#fetched = new Map();
    this.#known.clear();
    this.#pending.clear();
  }

  #reset(nowMs: number): void {
    this.#forget();
    this.#retryAtMs = nowMs + this.#backoff.delayMs(this.#failures++);
    this.#events.onReset();
  }

  /**
   * Reports the results of acknowledgements. A partition without a result counts as failed.
   * Source: ShareConsumeRequestManager.handleShareFetchSuccess.
   */
  #onAcknowledged(sent: ReadonlyMap<string, Types>, results: ReadonlyMap<string, ErrorCode>): void {
    for (const [name, types] of sent) {
      const errorCode = results.get(name) ?? ErrorCode.INVALID_RECORD_STATE;
      const partition = this.#known.get(name);
      if (partition !== undefined) this.#events.onAcknowledged(partition.source, types, errorCode);
    }
  }

  #typesOf(name: string): Types {
    return getOrInsert(this.#pending, name, () => new Map());
  }

  #takePending(): Map<string, Types> {
    const pending = new Map([...this.#pending].filter(([, types]) => types.size > 0));
    this.#pending.clear();
    return pending;
  }
}

function byTopic<T>(
  partitions: readonly SharedPartition[],
  convert: (partition: SharedPartition) => T,
): { topicId: Uuid; partitions: T[] }[] {
  const groups = Map.groupBy(partitions, ({ leader }) => leader.topicId);
  return [...groups].map(([topicId, those]) => ({ topicId, partitions: those.map(convert) }));
}
