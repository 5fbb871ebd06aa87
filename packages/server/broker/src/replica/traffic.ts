/** Counts the requests, records and bytes of a partition since the broker started or the replica was created. */
import { ErrorCode } from '@skarab/protocol';

export class Traffic {
  messagesIn = 0;
  bytesIn = 0;
  bytesOut = 0;
  produceRequests = 0;
  failedProduceRequests = 0;
  fetchRequests = 0;
  failedFetchRequests = 0;

  add(other: Traffic): void {
    this.messagesIn += other.messagesIn;
    this.bytesIn += other.bytesIn;
    this.bytesOut += other.bytesOut;
    this.produceRequests += other.produceRequests;
    this.failedProduceRequests += other.failedProduceRequests;
    this.fetchRequests += other.fetchRequests;
    this.failedFetchRequests += other.failedFetchRequests;
  }

  onProduced(records: number, bytes: number): void {
    this.produceRequests++;
    this.messagesIn += records;
    this.bytesIn += bytes;
  }

  onRejectedProduce(errorCode: ErrorCode): void {
    this.produceRequests++;
    if (!EXPECTED.has(errorCode)) this.failedProduceRequests++;
  }

  onFailedFetch(errorCode: ErrorCode): void {
    if (!EXPECTED.has(errorCode)) this.failedFetchRequests++;
  }
}

/** The name of one of the counters in `Traffic`. */
export type TrafficCount = { [K in keyof Traffic]: Traffic[K] extends number ? K : never }[keyof Traffic];

/**
 * Errors that do not count as failed requests, because clients cause them or resolve them by finding the new leader.
 * Source: ReplicaManager.appendToLocalLog, readFromLog.
 */
const EXPECTED: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.CORRUPT_MESSAGE,
  ErrorCode.KAFKA_STORAGE_ERROR,
  ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.UNKNOWN_LEADER_EPOCH,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.REPLICA_NOT_AVAILABLE,
  ErrorCode.INCONSISTENT_TOPIC_ID,
  ErrorCode.OFFSET_OUT_OF_RANGE,
]);
