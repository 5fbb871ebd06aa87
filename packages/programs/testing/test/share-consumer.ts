/** A consumer of a share group with one topic, for tests: the npm clients don't support share groups yet. */
import { systemClock, systemRandom } from '@skarab/base';
import { NodeChannel, tcpDialer } from '@skarab/connections';
import {
  ErrorCode,
  findCoordinatorApi,
  newFindCoordinatorRequest,
  newShareFetchRequest,
  newShareFetchRequestAcknowledgementBatch,
  newShareFetchRequestFetchPartition,
  newShareFetchRequestFetchTopic,
  newShareGroupHeartbeatRequest,
  type ShareFetchResponse,
  shareFetchApi,
  shareGroupHeartbeatApi,
} from '@skarab/protocol';
import { until } from '../../../../tests/harness/eventually.ts';

export class ShareConsumer {
  readonly #groupId: string;
  readonly #channel: NodeChannel;
  readonly #memberId = 'AAAAAAAAAAAAAAAAAAAAAQ';
  #memberEpoch = 0;
  #sessionEpoch = 0;
  #topicId = '';

  constructor(port: number, groupId: string) {
    this.#groupId = groupId;
    this.#channel = new NodeChannel({
      node: 'broker',
      address: () => ({ host: '127.0.0.1', port }),
      clientId: 'share-consumer',
      dialer: tcpDialer,
      maxInFlight: 5,
      maxResponseBytes: 1 << 20,
      setupTimeout: { initialMs: 1000, maxMs: 1000 },
      reconnect: { initialMs: 10, maxMs: 10 },
      requestTimeoutMs: 10_000,
      clock: systemClock,
      random: systemRandom,
    });
  }

  /** Sends heartbeats until the consumer has its partitions. */
  async join(topic: string): Promise<void> {
    // Creates the topic that the coordinator needs.
    await this.#channel.send(findCoordinatorApi, newFindCoordinatorRequest({ coordinatorKeys: [this.#groupId] }));
    this.#topicId = await until(async () => {
      const { errorCode, memberEpoch, assignment } = await this.#channel.send(
        shareGroupHeartbeatApi,
        newShareGroupHeartbeatRequest({
          groupId: this.#groupId,
          memberId: this.#memberId,
          memberEpoch: this.#memberEpoch,
          subscribedTopicNames: this.#memberEpoch === 0 ? [topic] : null,
        }),
      );
      if (errorCode === ErrorCode.NONE) this.#memberEpoch = memberEpoch;
      return assignment?.topicPartitions[0]?.topicId;
    }, 'the assignment of a partition');
  }

  /** Returns the number of records received from partition 0, after accepting the offsets `accepted`. */
  async fetch(accepted?: { readonly first: number; readonly last: number }): Promise<number> {
    const acknowledged = accepted && {
      firstOffset: BigInt(accepted.first),
      lastOffset: BigInt(accepted.last),
      acknowledgeTypes: [1],
    };
    const acknowledgementBatches = acknowledged ? [newShareFetchRequestAcknowledgementBatch(acknowledged)] : [];
    const partitions = [newShareFetchRequestFetchPartition({ partitionIndex: 0, acknowledgementBatches })];

    const response: ShareFetchResponse = await this.#channel.send(
      shareFetchApi,
      newShareFetchRequest({
        groupId: this.#groupId,
        memberId: this.#memberId,
        shareSessionEpoch: this.#sessionEpoch++,
        maxWaitMs: 2000,
        minBytes: 1,
        maxRecords: 100,
        batchSize: 100,
        topics: [newShareFetchRequestFetchTopic({ topicId: this.#topicId, partitions })],
      }),
    );
    const acquired = response.responses[0]?.partitions[0]?.acquiredRecords ?? [];
    return acquired.reduce((sum, { firstOffset, lastOffset }) => sum + Number(lastOffset - firstOffset) + 1, 0);
  }

  close(): void {
    this.#channel.close();
  }
}
