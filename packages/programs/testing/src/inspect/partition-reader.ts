/**
 * Reads the messages of one partition step by step, as a consumer sees them: without control records and aborted
 * transactions.
 */
import { toBytes } from '@skarab/base';
import type { LocalClient } from '@skarab/broker';
import type { TopicImage } from '@skarab/metadata';
import {
  ApiError,
  ErrorCode,
  type FetchResponsePartitionData,
  fetchApi,
  listOffsetsApi,
  newFetchRequest,
  newFetchRequestFetchPartition,
  newFetchRequestFetchTopic,
  newListOffsetsPartition,
  newListOffsetsRequest,
  newListOffsetsTopic,
} from '@skarab/protocol';
import { ControlRecordType, iterateBatches, parseControlRecordType, type RecordBatch } from '@skarab/records';
import { StoredMessage } from './stored-message.ts';

/** `read_uncommitted` includes messages of open and aborted transactions. */
export type IsolationLevel = 'read_committed' | 'read_uncommitted';

const EARLIEST = -2n;
const MAX_FETCH_BYTES = 16 << 20;

export class PartitionReader {
  readonly #topic: TopicImage;
  readonly #partition: number;
  #position: number;

  constructor(topic: TopicImage, partition: number, position = 0) {
    this.#topic = topic;
    this.#partition = partition;
    this.#position = position;
  }

  /**
   * Returns the next messages. An empty array means that there are no new messages yet.
   *
   * @throws ApiError if the fetch fails. The error is retriable during a leader change.
   */
  async read(leader: LocalClient, isolationLevel: IsolationLevel): Promise<StoredMessage[]> {
    for (;;) {
      const fetched = await this.#fetch(leader, isolationLevel);
      if (fetched.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
        this.#position = await this.#startOffset(leader);
        continue;
      }
      if (fetched.errorCode !== ErrorCode.NONE) throw new ApiError(fetched.errorCode);
      const from = this.#position;
      const messages = this.#decode(fetched, isolationLevel);
      if (messages.length > 0 || this.#position === from) return messages;
    }
  }

  #decode({ records, abortedTransactions }: FetchResponsePartitionData, isolation: IsolationLevel): StoredMessage[] {
    const messages: StoredMessage[] = [];
    const aborted = new AbortedProducers(isolation === 'read_committed' ? (abortedTransactions ?? []) : []);
    const from = this.#position;
    for (const batch of iterateBatches(records === null ? new Uint8Array(0) : toBytes(records))) {
      this.#position = Math.max(from, batch.nextOffset);
      if (aborted.includes(batch) || batch.isControlBatch) continue;
      for (const record of batch.records())
        if (record.offset >= from) messages.push(new StoredMessage(this.#topic.name, this.#partition, record));
    }
    return messages;
  }

  async #fetch(leader: LocalClient, isolationLevel: IsolationLevel): Promise<FetchResponsePartitionData> {
    const partition = newFetchRequestFetchPartition({
      partition: this.#partition,
      fetchOffset: BigInt(this.#position),
      partitionMaxBytes: MAX_FETCH_BYTES,
    });
    const response = await leader.call(
      fetchApi,
      newFetchRequest({
        isolationLevel: isolationLevel === 'read_committed' ? 1 : 0,
        topics: [newFetchRequestFetchTopic({ topicId: this.#topic.id, partitions: [partition] })],
      }),
    );
    return response!.responses[0]!.partitions[0]!;
  }

  async #startOffset(leader: LocalClient): Promise<number> {
    const partition = newListOffsetsPartition({ partitionIndex: this.#partition, timestamp: EARLIEST });
    const topic = newListOffsetsTopic({ name: this.#topic.name, partitions: [partition] });
    const response = await leader.call(listOffsetsApi, newListOffsetsRequest({ replicaId: -1, topics: [topic] }));
    const { errorCode, offset } = response!.topics[0]!.partitions[0]!;
    if (errorCode !== ErrorCode.NONE) throw new ApiError(errorCode);
    return Number(offset);
  }
}

/** Tracks the producers that are inside an aborted transaction, as the batches of a response are read in order. */
class AbortedProducers {
  readonly #transactions: { readonly producerId: bigint; readonly firstOffset: bigint }[];
  readonly #producerIds = new Set<number>();

  constructor(transactions: readonly { readonly producerId: bigint; readonly firstOffset: bigint }[]) {
    this.#transactions = [...transactions].sort((a, b) => Number(a.firstOffset - b.firstOffset));
  }

  /** Returns whether the batch belongs to an aborted transaction. Must be called for every batch. */
  includes(batch: RecordBatch): boolean {
    while (this.#transactions.length > 0 && this.#transactions[0]!.firstOffset <= batch.lastOffset)
      this.#producerIds.add(Number(this.#transactions.shift()!.producerId));
    if (!batch.isControlBatch) return batch.isTransactional && this.#producerIds.has(batch.producerId);
    const [marker] = batch.records();
    if (marker !== undefined && parseControlRecordType(marker.key) === ControlRecordType.ABORT)
      this.#producerIds.delete(batch.producerId);
    return false;
  }
}
