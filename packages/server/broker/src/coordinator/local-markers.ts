/**
 * Appends transaction markers to the partitions that this broker leads, and waits until they are committed.
 *
 * Markers for `__consumer_offsets` go through the group coordinator, which applies or discards the pending offsets of
 * the transaction.
 * Source: KafkaApis.handleWriteTxnMarkersRequest.
 */
import type { Clock } from '@skarab/base';
import type { MarkerResult, TopicPartition, TransactionEnd } from '@skarab/coordinator';
import { ErrorCode } from '@skarab/protocol';
import { CONSUMER_OFFSETS_TOPIC } from '../metadata/internal-topics.ts';
import type { Purgatory } from '../replica/purgatory.ts';
import type { ReplicaSet } from '../replica/replica-set.ts';
import { buildMarkerBatch, type TransactionMarkers } from './transaction-markers.ts';

interface LocalMarkersOptions {
  readonly replicas: ReplicaSet;
  /** Writes a marker to a partition of `__consumer_offsets` through the group coordinator. */
  readonly endInOffsets: (partition: number, end: TransactionEnd) => Promise<ErrorCode>;
  readonly purgatory: Purgatory;
  /** `request.timeout.ms`: the time within which a marker must be committed. */
  readonly timeoutMs: () => number;
  readonly clock: Clock;
}

const ALL_REPLICAS = -1;
/**
 * Errors of a group coordinator that is not ready. They are replaced by NOT_LEADER_OR_FOLLOWER, after which the
 * transaction coordinator retries.
 */
const NOT_READY: ReadonlySet<number> = new Set([
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.NOT_COORDINATOR,
]);

export class LocalMarkers implements TransactionMarkers {
  readonly #options: LocalMarkersOptions;

  constructor(options: LocalMarkersOptions) {
    this.#options = options;
  }

  write(end: TransactionEnd, partitions: readonly TopicPartition[]): Promise<MarkerResult[]> {
    return Promise.all(
      partitions.map(async (at) => ({
        topic: at.topic,
        partition: at.partition,
        errorCode: await (at.topic === CONSUMER_OFFSETS_TOPIC ? this.#endInOffsets(end, at) : this.#append(end, at)),
      })),
    );
  }

  async #endInOffsets(end: TransactionEnd, { topic, partition }: TopicPartition): Promise<ErrorCode> {
    if (this.#options.replicas.get(topic, partition) === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    const errorCode = await this.#options.endInOffsets(partition, end);
    return NOT_READY.has(errorCode) ? ErrorCode.NOT_LEADER_OR_FOLLOWER : errorCode;
  }

  #append(end: TransactionEnd, { topic, partition: index }: TopicPartition): Promise<ErrorCode> {
    const { replicas, clock, purgatory, timeoutMs } = this.#options;
    const partition = replicas.get(topic, index);
    if (partition === undefined || partition.isOffline) return Promise.resolve(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    const { transactionVersion } = end;
    const result = partition.append(buildMarkerBatch(end, clock.nowMs()), ALL_REPLICAS, 'coordinator', {
      transactionVersion,
    });
    if ('errorMessage' in result) return Promise.resolve(result.errorCode);
    return new Promise((resolve) => {
      const parked = purgatory.park(timeoutMs(), () => resolve(ErrorCode.REQUEST_TIMED_OUT));
      partition.whenAcknowledged(ALL_REPLICAS, result.nextOffset, (errorCode) => {
        parked.complete();
        resolve(errorCode);
      });
    });
  }
}
