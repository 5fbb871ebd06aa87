/**
 * A member of a group of the consumer protocol (KIP-848). It takes over assigned partitions and gives up revoked ones
 * immediately.
 */
import { randomUUID } from 'node:crypto';
import type { ClientConnection } from '@skarab/connections';
import { consumerGroupHeartbeatApi, ErrorCode, errorName, newConsumerGroupHeartbeatRequest } from '@skarab/protocol';

const REBALANCE_TIMEOUT_MS = 60_000;

type Owned = NonNullable<Parameters<typeof newConsumerGroupHeartbeatRequest>[0]>['topicPartitions'];

export class ConsumerMember {
  readonly #client: ClientConnection;
  readonly #groupId: string;
  readonly #memberId = randomUUID();
  #owned: NonNullable<Owned> = [];
  /** True until the next heartbeat has reported `#owned`. */
  #mustReportOwned = true;
  epoch = 0;

  constructor(client: ClientConnection, groupId: string) {
    this.#client = client;
    this.#groupId = groupId;
  }

  get ownedPartitions(): number {
    return this.#owned.reduce((sum, { partitions }) => sum + partitions.length, 0);
  }

  /**
   * Sends a heartbeat. The first one joins the group and needs the subscribed topic.
   *
   * @throws Error with the error code's name.
   */
  async heartbeat(topic?: string): Promise<void> {
    const response = await this.#client.send(
      consumerGroupHeartbeatApi,
      newConsumerGroupHeartbeatRequest({
        groupId: this.#groupId,
        memberId: this.#memberId,
        memberEpoch: this.epoch,
        rebalanceTimeoutMs: topic === undefined ? -1 : REBALANCE_TIMEOUT_MS,
        subscribedTopicNames: topic === undefined ? null : [topic],
        topicPartitions: this.#mustReportOwned ? this.#owned : null,
      }),
    );
    if (response.errorCode !== ErrorCode.NONE) throw new Error(`heartbeat: ${errorName(response.errorCode)}`);
    this.epoch = response.memberEpoch;
    this.#mustReportOwned = response.assignment !== null;
    if (response.assignment !== null) this.#owned = response.assignment.topicPartitions;
  }
}
