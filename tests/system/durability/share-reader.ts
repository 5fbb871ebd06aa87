/**
 * A member of a share group that reads one partition: joins the group, acquires records and acknowledges them.
 */
import { randomUUID } from 'node:crypto';
import {
  ApiKey,
  ErrorCode,
  errorName,
  newAcknowledgePartition,
  newAcknowledgeTopic,
  newShareAcknowledgeRequest,
  newShareFetchRequest,
  newShareFetchRequestFetchPartition,
  newShareFetchRequestFetchTopic,
  newShareGroupHeartbeatRequest,
  type ShareAcknowledgeResponse,
  type ShareFetchResponse,
  type ShareGroupHeartbeatResponse,
} from '@skarab/protocol';
import { until } from '../../harness/eventually.ts';
import type { RawClient } from '../../harness/raw-client/raw-client.ts';

const MAX_BYTES = 1 << 20;

/** Kafka's acknowledgement types. */
export const Acknowledge = { ACCEPT: 1, RELEASE: 2, REJECT: 3 } as const;

/** A range of acquired records: the first and last offset, and the delivery count. */
export type Acquired = readonly [first: number, last: number, deliveries: number];

export class ShareReader {
  readonly #client: RawClient;
  readonly #group: string;
  readonly #memberId = randomUUID();
  #topicId = '';
  #sessionEpoch = 0;

  constructor(client: RawClient, group: string) {
    this.#client = client;
    this.#group = group;
  }

  /**
   * Joins the group and waits until partition 0 of the topic is assigned.
   *
   * @throws Error after a timeout.
   */
  async join(topic: string): Promise<void> {
    let memberEpoch = 0;
    this.#topicId = await until(async () => {
      const request = newShareGroupHeartbeatRequest({
        groupId: this.#group,
        memberId: this.#memberId,
        memberEpoch,
        subscribedTopicNames: memberEpoch === 0 ? [topic] : null,
      });
      const response = await this.#client.call<ShareGroupHeartbeatResponse>(ApiKey.SHARE_GROUP_HEARTBEAT, 1, request);
      if (response.errorCode !== ErrorCode.NONE) return undefined;
      memberEpoch = response.memberEpoch;
      return response.assignment?.topicPartitions[0]?.topicId;
    }, 'the assignment of the partition');
  }

  /**
   * Fetches until `count` records are acquired.
   *
   * @throws Error after a timeout.
   */
  async acquire(count: number): Promise<Acquired[]> {
    const all: Acquired[] = [];
    let total = 0;
    const hasEnough = async (): Promise<boolean> => {
      for (const [first, last, deliveries] of await this.#fetch()) {
        all.push([first, last, deliveries]);
        total += last - first + 1;
      }
      return total >= count;
    };
    await until(hasEnough, { what: () => `${count} records, of which ${total} were acquired` });
    return all.sort(([a], [b]) => a - b);
  }

  async acknowledge(offset: number, type: number): Promise<void> {
    const batch = { firstOffset: BigInt(offset), lastOffset: BigInt(offset), acknowledgeTypes: [type] };
    const partition = newAcknowledgePartition({ partitionIndex: 0, acknowledgementBatches: [batch] });
    const request = newShareAcknowledgeRequest({
      groupId: this.#group,
      memberId: this.#memberId,
      shareSessionEpoch: this.#nextEpoch(),
      topics: [newAcknowledgeTopic({ topicId: this.#topicId, partitions: [partition] })],
    });
    const response = await this.#client.call<ShareAcknowledgeResponse>(ApiKey.SHARE_ACKNOWLEDGE, 1, request);
    const errorCode = response.errorCode || (response.responses[0]?.partitions[0]?.errorCode ?? ErrorCode.NONE);
    if (errorCode !== ErrorCode.NONE) throw new Error(`acknowledge ${offset}: ${errorName(errorCode)}`);
  }

  async #fetch(): Promise<Acquired[]> {
    const isFirst = this.#sessionEpoch === 0;
    const partitions = [newShareFetchRequestFetchPartition({ partitionIndex: 0 })];
    const request = newShareFetchRequest({
      groupId: this.#group,
      memberId: this.#memberId,
      shareSessionEpoch: this.#nextEpoch(),
      maxWaitMs: 500,
      minBytes: 1,
      maxBytes: MAX_BYTES,
      maxRecords: 500,
      batchSize: 500,
      topics: isFirst ? [newShareFetchRequestFetchTopic({ topicId: this.#topicId, partitions })] : [],
    });
    const { errorCode, responses } = await this.#client.call<ShareFetchResponse>(ApiKey.SHARE_FETCH, 1, request);
    if (errorCode !== ErrorCode.NONE) throw new Error(`share fetch: ${errorName(errorCode)}`);

    const acquired = responses[0]?.partitions[0]?.acquiredRecords ?? [];
    return acquired.map(({ firstOffset, lastOffset, deliveryCount }): Acquired => {
      return [Number(firstOffset), Number(lastOffset), deliveryCount];
    });
  }

  #nextEpoch(): number {
    return this.#sessionEpoch++;
  }
}
