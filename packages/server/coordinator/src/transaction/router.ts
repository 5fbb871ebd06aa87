/**
 * The request handlers of the transaction coordinator. A handler validates a request and routes it to its shard. If the
 * write fails, the handler converts the error to a response.
 *
 * Source: kafka.coordinator.transaction.TransactionCoordinator, TransactionStateManager.appendTransactionToLog (error
 * codes).
 */

import {
  ErrorCode,
  type ListTransactionsRequest,
  type ListTransactionsResponse,
  newDescribeTransactionsResponseTransactionState,
  newListTransactionsResponse,
} from '@skarab/protocol';
import { compileRe2 } from '../group/consumer/topic-regex.ts';
import type { CoordinatorRuntime } from '../runtime/coordinator-runtime.ts';
import type { Verdict } from '../runtime/decision.ts';
import { addPartitions, verifyPartitions } from './add-partitions.ts';
import { describeTransaction, listTransactions, type TransactionFilter } from './describe-transactions.ts';
import { endTransaction } from './end-transaction.ts';
import { initProducerId, noProducer } from './init-producer-id.ts';
import type { TransactionRecord } from './records/transaction-record.ts';
import type { TransactionCoordinatorConfig } from './transaction-coordinator-config.ts';
import type { TransactionDependencies } from './transaction-dependencies.ts';
import type {
  InitProducerIdCall,
  TransactionRequest,
  TransactionRequestKind,
  TransactionResponse,
} from './transaction-requests.ts';
import type { TransactionShard } from './transaction-shard.ts';
import { transactionStateNamed } from './transaction-state.ts';

/** Dependencies of the request handlers. */
export interface TransactionRouter {
  readonly runtime: CoordinatorRuntime<TransactionShard, TransactionRecord>;
  readonly config: TransactionCoordinatorConfig;
  partitionFor(transactionalId: string): number;
}

/** Serves one kind of request. `failure` returns the response for a request that cannot be handled. */
export interface TransactionHandler<K extends TransactionRequestKind> {
  handle(exchange: Exchange<TransactionResponse<K>>, request: TransactionRequest<K>): void;
  failure(request: TransactionRequest<K>, errorCode: ErrorCode): TransactionResponse<K>;
}

/** The context of one request that is being handled. The handler must call either `respond` or `fail`, exactly once. */
interface Exchange<Response> {
  readonly router: TransactionRouter;
  readonly nowMs: number;
  readonly respond: (response: Response) => void;
  /** Sends the error response that the handler's `failure` function builds. */
  readonly fail: (error: ErrorCode) => void;
}

export const transactionHandlers: { readonly [K in TransactionRequestKind]: TransactionHandler<K> } = {
  initProducerId: {
    handle: (exchange, call) => {
      const error = validateInit(exchange.router.config, call);
      if (error !== ErrorCode.NONE) exchange.fail(error);
      else write(exchange, call, initProducerId);
    },
    failure: (_call, errorCode) => noProducer(errorCode),
  },
  addPartitions: {
    handle: (exchange, call) => write(exchange, call, addPartitions),
    failure: (_call, errorCode) => errorCode,
  },
  verifyPartitions: {
    handle: (exchange, call) => read(exchange, call.transactionalId, (deps) => verifyPartitions(deps, call)),
    failure: ({ partitions }, errorCode) => partitions.map(() => errorCode),
  },
  endTransaction: {
    handle: (exchange, call) => write(exchange, call, endTransaction),
    failure: (_call, errorCode) => noProducer(errorCode),
  },
  describeTransaction: {
    handle: (exchange, id) => read(exchange, id, (deps) => describeTransaction(deps, id)),
    failure: (transactionalId, errorCode) =>
      newDescribeTransactionsResponseTransactionState({ transactionalId, errorCode }),
  },
  listTransactions: {
    handle: ({ router, respond, nowMs }, request) => respond(list(router, request, nowMs)),
    failure: (_request, errorCode) => newListTransactionsResponse({ errorCode }),
  },
};

function validateInit(config: TransactionCoordinatorConfig, call: InitProducerIdCall): ErrorCode {
  if (call.transactionalId === '') return ErrorCode.INVALID_REQUEST;
  if (call.enableTwoPhaseCommit && !config.isTwoPhaseCommitEnabled)
    return ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
  // Kafka does not support keeping prepared transactions yet.
  if (call.keepPreparedTransaction) return ErrorCode.UNSUPPORTED_VERSION;
  const isTimeoutValid = call.enableTwoPhaseCommit || (call.timeoutMs > 0 && call.timeoutMs <= config.maxTimeoutMs);
  return isTimeoutValid ? ErrorCode.NONE : ErrorCode.INVALID_TRANSACTION_TIMEOUT;
}

function write<Call extends { readonly transactionalId: string }, R>(
  { router, respond, fail, nowMs }: Exchange<R>,
  call: Call,
  decide: (deps: TransactionDependencies, call: Call, nowMs: number) => Verdict<R, TransactionRecord>,
): void {
  if (call.transactionalId === '') fail(ErrorCode.INVALID_REQUEST);
  else
    router.runtime.write(
      router.partitionFor(call.transactionalId),
      ({ deps }) => decide(deps, call, nowMs),
      (error, response) => (response === null ? fail(toClient(error)) : respond(response)),
      nowMs,
    );
}

function read<R>(
  { router, respond, fail, nowMs }: Exchange<R>,
  transactionalId: string,
  decide: (deps: TransactionDependencies) => R,
): void {
  if (transactionalId === '') fail(ErrorCode.INVALID_REQUEST);
  else
    router.runtime.read(
      router.partitionFor(transactionalId),
      ({ deps }) => decide(deps),
      (error, response) => (response === null ? fail(error) : respond(response)),
      nowMs,
    );
}

function list(
  { runtime }: TransactionRouter,
  request: ListTransactionsRequest,
  nowMs: number,
): ListTransactionsResponse {
  if (runtime.isLoading) return newListTransactionsResponse({ errorCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS });
  const { stateFilters, producerIdFilters, durationFilter, transactionalIdPattern } = request;
  const unknownStateFilters = [...new Set(stateFilters)].filter((name) => transactionStateNamed(name) === undefined);
  const states = stateFilters.flatMap((name) => transactionStateNamed(name) ?? []);
  const pattern =
    transactionalIdPattern === null || transactionalIdPattern === '' ? null : compileRe2(transactionalIdPattern);
  if (typeof pattern === 'string')
    return newListTransactionsResponse({ errorCode: ErrorCode.INVALID_REGULAR_EXPRESSION, unknownStateFilters: [] });

  const filter: TransactionFilter = {
    states: stateFilters.length === 0 ? null : new Set(states),
    producerIds: producerIdFilters.length === 0 ? null : new Set(producerIdFilters.map(Number)),
    longerThanMs: durationFilter < 0n ? null : Number(durationFilter),
    pattern,
  };
  const response = newListTransactionsResponse({ unknownStateFilters });

  for (const partition of runtime.partitions()) {
    runtime.read(
      partition,
      ({ deps }) => listTransactions(deps, filter, nowMs),
      (_error, listed) => response.transactionStates.push(...(listed ?? [])),
      nowMs,
    );
  }

  return response;
}

/** Maps the error of a failed write to one that clients can handle. */
function toClient(error: ErrorCode): ErrorCode {
  switch (error) {
    case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
    case ErrorCode.NOT_ENOUGH_REPLICAS:
    case ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND:
    case ErrorCode.REQUEST_TIMED_OUT:
      return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    case ErrorCode.NOT_LEADER_OR_FOLLOWER:
    case ErrorCode.KAFKA_STORAGE_ERROR:
      return ErrorCode.NOT_COORDINATOR;
    case ErrorCode.MESSAGE_TOO_LARGE:
    case ErrorCode.RECORD_LIST_TOO_LARGE:
      return ErrorCode.UNKNOWN_SERVER_ERROR;
    default:
      return error;
  }
}
