/** A transactional producer with a consumer group, for transaction version 2 or 1. */
import { type ClusterClient, CoordinatorType } from '@skarab/connections';
import {
  ApiError,
  ErrorCode,
  endTxnApi,
  findCoordinatorApi,
  newEndTxnRequest,
  newFindCoordinatorRequest,
} from '@skarab/protocol';
import { CoordinatorClient, GroupOffsets, TransactionalProducer } from '@skarab/sim/clients';

/** From version 2 on brokers add partitions to a transaction, before that the producer does. */
const TRANSACTION_VERSIONS = { addedByBrokers: 2, addedByClient: 1 };
export type Protocol = keyof typeof TRANSACTION_VERSIONS;

const TRANSACTION_TIMEOUT_MS = 60_000;

export class TransactionClient {
  readonly producer: TransactionalProducer;
  readonly #cluster: ClusterClient;

  constructor(cluster: ClusterClient, transactionalId: string, protocol: Protocol) {
    this.#cluster = cluster;
    this.producer = new TransactionalProducer(cluster, transactionalId, {
      timeoutMs: TRANSACTION_TIMEOUT_MS,
      transactionVersion: TRANSACTION_VERSIONS[protocol],
    });
  }

  /** Resolves with the committed offset of a group, -1 if there is none. Waits for open transactions. */
  async committedOffset(groupId: string, topic: string, partition: number): Promise<number> {
    const coordinator = new CoordinatorClient(this.#cluster, CoordinatorType.GROUP, groupId);
    const { errorCode, offset } = await new GroupOffsets(coordinator, topic).committed(partition);
    if (errorCode !== ErrorCode.NONE) throw new ApiError(errorCode);
    return offset;
  }

  /**
   * Returns the coordinator as one broker reports it.
   *
   * @throws ApiError if the broker does not know it.
   */
  async coordinatorNamedBy(brokerId: number, keyType: CoordinatorType, key: string): Promise<number> {
    const request = newFindCoordinatorRequest({ keyType, coordinatorKeys: [key] });
    const { errorCode, nodeId } = (await this.#cluster.send(brokerId, findCoordinatorApi, request)).coordinators[0]!;
    if (errorCode !== ErrorCode.NONE) throw new ApiError(errorCode);
    return nodeId;
  }

  /** Sends a commit to a broker that may not be the coordinator. Returns the error code. */
  async endAt(brokerId: number): Promise<ErrorCode> {
    const { transactionalId } = this.producer;
    const request = newEndTxnRequest({ transactionalId, committed: true });
    return (await this.#cluster.send(brokerId, endTxnApi, request)).errorCode;
  }

  close(): void {
    this.#cluster.close();
  }
}
