/**
 * Runs the transaction coordinator in this broker. Offers its requests as async methods, and writes the transaction
 * markers that it asks for.
 *
 * Source: kafka.coordinator.transaction.TransactionCoordinator.
 */
import type { Clock, Logger } from '@skarab/base';
import type {
  TransactionCoordinator,
  TransactionRequest,
  TransactionRequestKind,
  TransactionResponse,
  WriteMarkersEffect,
} from '@skarab/coordinator';
import { ErrorCode } from '@skarab/protocol';
import type { ProducerIds } from '../controller/producer-ids.ts';
import { CoordinatorDriver } from './coordinator-driver.ts';
import type { CoordinatorLog } from './coordinator-log.ts';
import type { TransactionMarkers } from './transaction-markers.ts';

interface TransactionCoordinatorHostOptions {
  readonly transactions: TransactionCoordinator;
  readonly log: CoordinatorLog;
  readonly markers: TransactionMarkers;
  readonly producerIds: ProducerIds;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class TransactionCoordinatorHost {
  readonly #options: TransactionCoordinatorHostOptions;
  /** The driver, to which the broker reports elections, commits and the shutdown. */
  readonly driver: CoordinatorDriver<WriteMarkersEffect>;

  constructor(options: TransactionCoordinatorHostOptions) {
    const { transactions, log, clock, logger } = options;
    this.#options = options;
    this.driver = new CoordinatorDriver<WriteMarkersEffect>({
      coordinator: transactions,
      log,
      name: 'transaction coordinator',
      // JVM Kafka never compresses the records of `__transaction_state`, regardless of the topic's configuration.
      compression: 'none',
      execute: (effect) => void this.#writeMarkers(effect),
      clock,
      logger,
    });
  }

  /** Returns the partition of `__transaction_state` that holds a transactional ID. */
  partitionFor(transactionalId: string): number {
    return this.#options.transactions.partitionFor(transactionalId);
  }

  /**
   * Sends a request to the transaction coordinator and resolves with its response. The response has NOT_COORDINATOR
   * errors if this broker is not the coordinator.
   */
  async send<K extends TransactionRequestKind>(
    kind: K,
    request: TransactionRequest<K>,
  ): Promise<TransactionResponse<K>> {
    if (kind === 'initProducerId') await this.#awaitProducerId();
    return this.driver.request((token, nowMs) => this.#options.transactions.handleRequest(kind, request, token, nowMs));
  }

  /**
   * Waits until a producer ID is available, so that a new producer does not have to retry. If no ID can be allocated,
   * the coordinator returns the error to the producer.
   */
  async #awaitProducerId(): Promise<void> {
    const { producerIds, logger } = this.#options;
    try {
      await producerIds.whenAvailable();
    } catch (error) {
      logger.warn({ error: String(error) }, 'cannot allocate producer IDs');
    }
  }

  async #writeMarkers(effect: WriteMarkersEffect): Promise<void> {
    const { markers, transactions, logger } = this.#options;
    const { end, partitions } = effect;
    const results = await markers.write(end, partitions).catch((error: unknown) => {
      logger.error(
        { transactionalId: effect.transactionalId, error: String(error) },
        'cannot write transaction markers',
      );
      return partitions.map((partition) => ({ ...partition, errorCode: ErrorCode.UNKNOWN_SERVER_ERROR }));
    });
    this.driver.apply((nowMs) => transactions.onMarkersWritten(effect, results, nowMs));
  }
}
