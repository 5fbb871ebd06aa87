/**
 * Sends the broker's own requests to the controller: registration, heartbeats, internal topics and producer IDs.
 *
 * Source: kafka.server.BrokerServer, kafka.coordinator.transaction.RPCProducerIdManager; KIP-631.
 */
import type { ControllerApi, RequestOrigin } from '@skarab/metadata';
import {
  ApiError,
  type AssignReplicasToDirsRequest,
  type AssignReplicasToDirsResponse,
  type BrokerHeartbeatRequest,
  type BrokerHeartbeatResponse,
  type BrokerRegistrationRequest,
  type BrokerRegistrationResponse,
  type CreateTopicsRequest,
  type CreateTopicsResponse,
  ErrorCode,
} from '@skarab/protocol';

/**
 * The API versions used to call the controller in this process. Requests to other nodes use the highest version that
 * both sides support.
 */
const VERSIONS = { registerBroker: 4, heartbeat: 2, createTopics: 7 } as const;

export class BrokerRequests {
  readonly #controller: ControllerApi;
  readonly #brokerId: number;

  constructor(controller: ControllerApi, brokerId: number) {
    this.#controller = controller;
    this.#brokerId = brokerId;
  }

  registerBroker(request: BrokerRegistrationRequest): Promise<BrokerRegistrationResponse> {
    return this.#controller.registerBroker({ requestVersion: VERSIONS.registerBroker }, request);
  }

  heartbeat(request: BrokerHeartbeatRequest): Promise<BrokerHeartbeatResponse> {
    return this.#controller.processBrokerHeartbeat({ requestVersion: VERSIONS.heartbeat }, request);
  }

  assignReplicasToDirs(request: AssignReplicasToDirsRequest): Promise<AssignReplicasToDirsResponse> {
    return this.#controller.assignReplicasToDirs({ requestVersion: 0 }, request);
  }

  /**
   * Creates topics. This method does not authorize, so the caller must already have done so.
   * `client` is the client that needs the topics, and its controller mutation quota applies. For internal topics,
   * `client` is undefined.
   */
  createTopics(request: CreateTopicsRequest, client: RequestOrigin | undefined): Promise<CreateTopicsResponse> {
    const access = { mayCreate: () => true, mayDescribeConfigs: () => true };
    const context = { requestVersion: VERSIONS.createTopics, ...(client !== undefined && { origin: client }) };
    return this.#controller.createTopics(context, request, access);
  }

  /**
   * Allocates a block of producer IDs.
   *
   * @throws ApiError
   */
  async allocateProducerIds(brokerEpoch: number): Promise<{ first: number; length: number }> {
    const request = { brokerId: this.#brokerId, brokerEpoch: BigInt(brokerEpoch) };
    const response = await this.#controller.allocateProducerIds({ requestVersion: 0 }, request);
    if (response.errorCode !== ErrorCode.NONE) throw new ApiError(response.errorCode);
    return { first: Number(response.producerIdStart), length: response.producerIdLen };
  }
}
