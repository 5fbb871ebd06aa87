/**
 * Sends the ISR changes that this broker proposes as a partition leader to the controller. Proposals are batched, and
 * one AlterPartition request is in flight at a time.
 *
 * A request that fails as a whole is retried until a controller accepts it. An error for a single partition is passed
 * to that partition's callback. Each partition has at most one proposal pending.
 * Source: org.apache.kafka.server.AlterPartitionManager (DefaultAlterPartitionManager); KIP-497.
 */
import { type Clock, type Logger, partitionKeyOf, type Timer } from '@skarab/base';
import { withMinLeaderEpoch } from '@skarab/metadata';
import {
  type AlterPartitionRequest,
  type AlterPartitionResponse,
  ErrorCode,
  errorName,
  newAlterPartitionRequest,
  newAlterPartitionRequestPartitionData,
} from '@skarab/protocol';
import type { IsrProposal, IsrProposalResult } from './isr-state.ts';

interface AlterPartitionManagerOptions {
  readonly nodeId: number;
  readonly brokerEpoch: () => number;
  /** Sends an AlterPartition request to the controller. Rejects if the request fails as a whole. */
  readonly send: (request: AlterPartitionRequest) => Promise<AlterPartitionResponse>;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface PendingProposal {
  readonly proposal: IsrProposal;
  readonly onResult: (result: IsrProposalResult) => void;
}

const RETRY_MS = 50;
/** `leaderRecoveryState` of a leader that has finished recovery. */
const RECOVERED = 0;

export class AlterPartitionManager {
  readonly #options: AlterPartitionManagerOptions;
  /** The proposals that have no result yet, whether they are queued or in flight. */
  readonly #pending = new Map<string, PendingProposal>();
  #isSending = false;
  #isStopped = false;
  #retry: Timer | undefined;

  constructor(options: AlterPartitionManagerOptions) {
    this.#options = options;
  }

  /** Queues a proposal. The result is OPERATION_NOT_ATTEMPTED if the partition already has a pending proposal. */
  submit(proposal: IsrProposal, onResult: (result: IsrProposalResult) => void): void {
    const key = partitionKeyOf(proposal);
    if (this.#pending.has(key)) {
      this.#options.clock.soon(() => onResult({ errorCode: ErrorCode.OPERATION_NOT_ATTEMPTED }));
      return;
    }
    this.#pending.set(key, { proposal, onResult });
    if (this.#isSending || this.#retry !== undefined) return;
    // Deferred, so that proposals made in the same turn of the event loop share a request.
    this.#isSending = true;
    this.#options.clock.soon(() => void this.#send());
  }

  /** Stops sending. Pending proposals never get a result. */
  stop(): void {
    this.#isStopped = true;
    this.#retry?.cancel();
  }

  async #send(): Promise<void> {
    const sent = [...this.#pending.values()];
    let errorCode: ErrorCode;
    try {
      const response = await this.#options.send(this.#request(sent));
      errorCode = response.errorCode;
      if (errorCode === ErrorCode.NONE && !this.#isStopped) this.#deliver(sent, response);
    } catch (error) {
      errorCode = ErrorCode.NETWORK_EXCEPTION;
      this.#options.logger.debug({ error: String(error) }, 'cannot send AlterPartition to the controller');
    }

    if (this.#isStopped) return;
    this.#isSending = false;
    if (errorCode !== ErrorCode.NONE) {
      if (errorCode !== ErrorCode.NETWORK_EXCEPTION)
        this.#options.logger.warn({ error: errorName(errorCode) }, 'controller rejected AlterPartition');
      this.#retry = this.#options.clock.after(RETRY_MS, () => {
        this.#retry = undefined;
        this.#sendPending();
      });
    } else this.#sendPending();
  }

  #sendPending(): void {
    if (this.#isSending || this.#pending.size === 0) return;
    this.#isSending = true;
    void this.#send();
  }

  #request(proposals: readonly PendingProposal[]): AlterPartitionRequest {
    const { nodeId, brokerEpoch } = this.#options;
    const request = newAlterPartitionRequest({ brokerId: nodeId, brokerEpoch: BigInt(brokerEpoch()) });

    for (const { proposal } of proposals) {
      let topic = request.topics.find(({ topicId }) => topicId === proposal.topicId);
      if (topic === undefined) {
        topic = { topicId: proposal.topicId, partitions: [] };
        request.topics.push(topic);
      }

      topic.partitions.push(
        newAlterPartitionRequestPartitionData({
          partitionIndex: proposal.partition,
          leaderEpoch: proposal.leaderEpoch,
          partitionEpoch: proposal.partitionEpoch,
          leaderRecoveryState: RECOVERED,
          newIsrWithEpochs: proposal.isr.map((member) => ({
            brokerId: member.brokerId,
            brokerEpoch: BigInt(member.brokerEpoch),
          })),
          ...(proposal.minLeaderEpoch !== undefined && withMinLeaderEpoch(proposal.minLeaderEpoch)),
        }),
      );
    }

    return request;
  }

  /**
   * Passes each partition's result to the callback of its proposal. Proposals that the response omits stay pending and
   * are sent again.
   */
  #deliver(sent: readonly PendingProposal[], response: AlterPartitionResponse): void {
    const results = new Map<string, IsrProposalResult>();
    for (const { topicId, partitions } of response.topics) {
      for (const { partitionIndex, errorCode, leaderEpoch, partitionEpoch, isr } of partitions) {
        const result =
          errorCode === ErrorCode.NONE ? { errorCode: 0 as const, leaderEpoch, partitionEpoch, isr } : { errorCode };
        results.set(partitionKeyOf({ topicId, partition: partitionIndex }), result);
      }
    }
    for (const { proposal, onResult } of sent) {
      const key = partitionKeyOf(proposal);
      const result = results.get(key);
      if (result === undefined) continue;
      // Remove the proposal before calling its callback, because the callback may submit the partition's next proposal.
      this.#pending.delete(key);
      onResult(result);
    }
  }
}
