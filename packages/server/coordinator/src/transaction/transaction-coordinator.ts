/**
 * The transaction coordinator of one broker: the entry point for all requests about transactions.
 *
 * It validates requests and routes them to the shard of their transactional ID. Its host drives it the same way as the
 * group coordinator (see the package's README).
 * Source: kafka.coordinator.transaction.TransactionCoordinator.
 */
import type { Logger } from '@skarab/base';
import { ErrorCode } from '@skarab/protocol';
import { partitionForGroup } from '../group/group-partition.ts';
import { Coordinator } from '../runtime/coordinator.ts';
import { CoordinatorRuntime } from '../runtime/coordinator-runtime.ts';
import { onMarkersWritten } from './complete-transaction.ts';
import type { TransactionRecord } from './records/transaction-record.ts';
import { transactionRecordSerde } from './records/transaction-record-serde.ts';
import { type TransactionRouter, transactionHandlers } from './router.ts';
import type { TransactionCoordinatorConfig } from './transaction-coordinator-config.ts';
import type { MarkerResult, TransactionCoordinatorEffect, TransactionRespondEffect } from './transaction-effects.ts';
import type { TransactionRequest, TransactionRequestKind, TransactionResponse } from './transaction-requests.ts';
import { TransactionShard } from './transaction-shard.ts';

export interface TransactionCoordinatorOptions {
  readonly config: TransactionCoordinatorConfig;
  /** The number of partitions that `__transaction_state` has or will have; fixed once the topic exists. */
  readonly partitionCount: () => number;
  /** `max.message.bytes` of `__transaction_state`; read for each batch. */
  readonly maxBatchBytes: () => number;
  /** Allocates a new producer ID; null if none is available at the moment. */
  readonly takeProducerId: () => number | null;
  /** The finalized level of the feature transaction.version; read for each request. */
  readonly transactionVersion: () => number;
  readonly logger: Logger;
}

export class TransactionCoordinator extends Coordinator<
  TransactionShard,
  TransactionRecord,
  TransactionCoordinatorEffect
> {
  protected override readonly runtime: CoordinatorRuntime<TransactionShard, TransactionRecord>;
  readonly #router: TransactionRouter;
  readonly #partitionCount: () => number;

  constructor(options: TransactionCoordinatorOptions) {
    super();
    const { config, takeProducerId, transactionVersion, maxBatchBytes, logger } = options;
    this.#partitionCount = options.partitionCount;
    const emit = (effect: TransactionCoordinatorEffect): void => this.emit(effect);
    let lastMarkerAttempt = 0;
    const nextMarkerAttempt = (): number => ++lastMarkerAttempt;

    this.runtime = new CoordinatorRuntime({
      createShard: (environment) =>
        new TransactionShard(environment, { config, takeProducerId, transactionVersion, nextMarkerAttempt, emit }),
      serde: transactionRecordSerde,
      writeTimeoutMs: config.writeTimeoutMs,
      appendLingerMs: -1,
      maxBatchBytes,
      emit,
      logger,
    });

    const partitionFor = (transactionalId: string): number => this.partitionFor(transactionalId);
    this.#router = { runtime: this.runtime, config, partitionFor };
  }

  /** Returns the partition of `__transaction_state` whose leader coordinates `transactionalId`. */
  partitionFor(transactionalId: string): number {
    return partitionForGroup(transactionalId, this.#partitionCount());
  }

  /** Accepts a request. Exactly one 'respond' effect with the same token follows, immediately or later. */
  handleRequest<K extends TransactionRequestKind>(
    kind: K,
    request: TransactionRequest<K>,
    token: number,
    nowMs: number,
  ): void {
    const { handle, failure } = transactionHandlers[kind];
    const respond = (response: TransactionResponse<K>): void => {
      // The cast is safe: the parameter types pair `kind` with `response`, which the compiler cannot infer for the
      // union.
      this.emit({ type: 'respond', kind, token, response } as TransactionRespondEffect);
    };
    const fail = (error: ErrorCode): void => respond(failure(request, error));
    if (this.isShutDown) fail(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    else handle({ router: this.#router, nowMs, respond, fail }, request);
  }

  /** Reports the results of a 'writeMarkers' effect, one per partition. */
  onMarkersWritten(
    effect: { readonly partition: number; readonly transactionalId: string; readonly attempt: number },
    results: readonly MarkerResult[],
    nowMs: number,
  ): void {
    const { partition, transactionalId, attempt } = effect;
    this.runtime.submit(
      partition,
      ({ deps }) => onMarkersWritten(deps, transactionalId, attempt, results, nowMs),
      nowMs,
    );
  }
}
