/**
 * Sends requests to the coordinator of one group or transactional ID.
 *
 * A failed request is not repeated, but the next one looks for the coordinator again.
 * Source: org.apache.kafka.clients.consumer.internals.AbstractCoordinator, CoordinatorRequestManager.
 */
import { type Api, ApiError, ErrorCode, findCoordinatorApi, newFindCoordinatorRequest } from '@skarab/protocol';
import { Attempts } from './attempts.ts';
import type { ClusterClient } from './cluster-client.ts';

/** Source: org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType. */
export const CoordinatorType = { GROUP: 0, TRANSACTION: 1 } as const;
export type CoordinatorType = (typeof CoordinatorType)[keyof typeof CoordinatorType];

export class CoordinatorChannel {
  /** The group ID or transactional ID. */
  readonly key: string;
  readonly #cluster: ClusterClient;
  readonly #type: CoordinatorType;
  readonly #searches: Attempts;
  #search: Promise<number> | undefined;
  #nodeId: number | undefined;

  constructor(cluster: ClusterClient, type: CoordinatorType, key: string) {
    const { settings } = cluster;
    this.key = key;
    this.#cluster = cluster;
    this.#type = type;
    this.#searches = new Attempts(settings.retry, settings);
  }

  /** The coordinator's node ID, or undefined while the coordinator is unknown. */
  get nodeId(): number | undefined {
    return this.#nodeId;
  }

  /**
   * Sends a request to the coordinator. If the coordinator is unknown, looks it up first.
   * Call `forget` if the response says that the broker is not the coordinator. For `isLongPoll`, see
   * `ClusterClient.sendLongPoll`.
   *
   * @throws the same errors as `NodeChannel.send`.
   * @throws ApiError when no coordinator is found within `request.timeout.ms`.
   */
  async send<Request, Response>(
    api: Api<Request, Response>,
    request: NoInfer<Request>,
    timeoutMs?: number,
    isLongPoll = false,
  ): Promise<Response> {
    this.#nodeId ??= await this.#find();
    try {
      if (isLongPoll) return await this.#cluster.sendLongPoll(this.#nodeId, api, request, timeoutMs);
      return await this.#cluster.sendUrgent(this.#nodeId, api, request, timeoutMs);
    } catch (error) {
      this.forget();
      throw error;
    }
  }

  /** Forgets the coordinator, so that the next request looks it up again. */
  forget(): void {
    this.#nodeId = undefined;
  }

  #find(): Promise<number> {
    const request = newFindCoordinatorRequest({ keyType: this.#type, coordinatorKeys: [this.key] });
    this.#search ??= this.#searches
      .repeat(async () => {
        const { coordinators } = await this.#cluster.sendToAny(findCoordinatorApi, request);
        const found = coordinators[0]!;
        if (found.errorCode === ErrorCode.NONE) return found.nodeId;
        const error = new ApiError(found.errorCode, found.errorMessage);
        // Try to discover other brokers. Otherwise, all further requests would go to the bootstrap server, which may be
        // cut off from the cluster.
        if (error.retriable && this.#cluster.metadata.brokerIds.length === 0) await this.#cluster.refreshMetadata();
        throw error;
      }, this.#cluster.settings.requestTimeoutMs)
      .finally(() => {
        this.#search = undefined;
      });
    return this.#search;
  }
}
