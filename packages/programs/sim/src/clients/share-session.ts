/**
 * The share session between a group member and one broker. The member uses it to acquire records and to acknowledge
 * them.
 *
 * If a request gets no response, a new session is started.
 * Source: org.apache.kafka.clients.consumer.internals.ShareSessionHandler (KIP-932).
 */
import type { ClusterClient, PartitionLeader } from '@skarab/connections';
import {
  ErrorCode,
  newShareAcknowledgeRequest,
  newShareAcknowledgeRequestAcknowledgementBatch,
  newShareFetchRequest,
  newShareFetchRequestAcknowledgementBatch,
  newShareFetchRequestFetchPartition,
  type ShareFetchResponsePartitionData,
  shareAcknowledgeApi,
  shareFetchApi,
} from '@skarab/protocol';

const MAX_WAIT_MS = 100;
const MAX_BYTES = 10_000;
const MAX_RECORDS = 20;
const FINAL_EPOCH = -1;

/** The errors after which the member must start a new share session. */
const SESSION_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.SHARE_SESSION_NOT_FOUND,
  ErrorCode.INVALID_SHARE_SESSION_EPOCH,
]);

/** The acknowledgement types of a partition's records, by offset. */
export type Acknowledgements = ReadonlyMap<number, number>;

export interface SessionResult {
  /** Errors of acknowledgements, by partition. */
  readonly acknowledged: ReadonlyMap<number, number>;
  readonly fetched: readonly ShareFetchResponsePartitionData[];
}

export class ShareSession {
  readonly #cluster: ClusterClient;
  readonly #identity: { readonly groupId: string; readonly memberId: string };
  readonly #nodeId: number;
  readonly #topicId: string;
  readonly partitions: readonly number[];
  #epoch = 0;

  constructor(
    cluster: ClusterClient,
    identity: { readonly groupId: string; readonly memberId: string },
    { nodeId, topicId, partitions }: PartitionLeader & { readonly partitions: number[] },
  ) {
    this.#cluster = cluster;
    this.#identity = identity;
    this.#nodeId = nodeId;
    this.#topicId = topicId;
    this.partitions = partitions;
  }

  /** True once the session is established. Only then can its requests carry acknowledgements. */
  get hasBegun(): boolean {
    return this.#epoch > 0;
  }

  /**
   * Sends acknowledgements and acquires more records. Resolves with undefined if there is no response, and 'refused' if
   * the request had no effect.
   */
  async fetch(acknowledgements: ReadonlyMap<number, Acknowledgements>): Promise<SessionResult | 'refused' | undefined> {
    const partitions = this.partitions.map((partitionIndex) =>
      newShareFetchRequestFetchPartition({
        partitionIndex,
        acknowledgementBatches: batchesOf(acknowledgements.get(partitionIndex)).map(
          newShareFetchRequestAcknowledgementBatch,
        ),
      }),
    );

    const request = newShareFetchRequest({
      ...this.#identity,
      shareSessionEpoch: this.#epoch,
      maxWaitMs: MAX_WAIT_MS,
      minBytes: 1,
      maxBytes: MAX_BYTES,
      maxRecords: MAX_RECORDS,
      batchSize: MAX_RECORDS,
      topics: [{ topicId: this.#topicId, partitions }],
    });
    const response = await this.#cluster.send(this.#nodeId, shareFetchApi, request).catch(() => undefined);
    if (!this.#accept('ShareFetch', response?.errorCode)) return response && 'refused';

    const fetched = response!.responses.flatMap((topic) => topic.partitions);
    this.#markStale(fetched);
    const acknowledged = fetched
      .filter(({ partitionIndex }) => acknowledgements.has(partitionIndex))
      .map((one) => [one.partitionIndex, one.acknowledgeErrorCode] as const);
    return { acknowledged: new Map(acknowledged), fetched };
  }

  /** As `fetch`, but acquires nothing. `isLast` closes the session. */
  async acknowledge(
    acknowledgements: ReadonlyMap<number, Acknowledgements>,
    isLast = false,
  ): Promise<SessionResult | 'refused' | undefined> {
    const partitions = [...acknowledgements].map(([partitionIndex, types]) => ({
      partitionIndex,
      acknowledgementBatches: batchesOf(types).map(newShareAcknowledgeRequestAcknowledgementBatch),
    }));
    const request = newShareAcknowledgeRequest({
      ...this.#identity,
      shareSessionEpoch: isLast ? FINAL_EPOCH : this.#epoch,
      topics: partitions.length === 0 ? [] : [{ topicId: this.#topicId, partitions }],
    });
    const response = await this.#cluster.send(this.#nodeId, shareAcknowledgeApi, request).catch(() => undefined);
    if (!this.#accept('ShareAcknowledge', response?.errorCode)) return response && 'refused';

    const acknowledged = response!.responses.flatMap((topic) => topic.partitions);
    this.#markStale(acknowledged);
    return {
      acknowledged: new Map(acknowledged.map(({ partitionIndex, errorCode }) => [partitionIndex, errorCode])),
      fetched: [],
    };
  }

  /** Marks the leaders as stale if a partition has an error, because the broker may no longer lead it. */
  #markStale(partitions: readonly { readonly errorCode: number }[]): void {
    if (partitions.some(({ errorCode }) => errorCode !== ErrorCode.NONE))
      this.#cluster.metadata.markUnavailable(this.#nodeId);
  }

  /**
   * Returns true for a response without an error.
   *
   * @throws Error for an error code that breaks the protocol.
   */
  #accept(what: string, errorCode: number | undefined): boolean {
    if (errorCode === ErrorCode.NONE) {
      this.#epoch++;
      return true;
    }
    if (errorCode !== undefined && !SESSION_ERRORS.has(errorCode)) throw new Error(`${what} failed with ${errorCode}`);
    this.#epoch = 0;
    return false;
  }
}

/** Returns one acknowledgement batch per record, sorted by offset. */
function batchesOf(types: Acknowledgements = new Map()) {
  return [...types]
    .toSorted(([a], [b]) => a - b)
    .map(([offset, type]) => ({
      firstOffset: BigInt(offset),
      lastOffset: BigInt(offset),
      acknowledgeTypes: [type],
    }));
}
