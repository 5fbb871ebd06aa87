/**
 * InitProducerId (22), versions 0-5: assigns a producer ID to an idempotent producer, or the next epoch to a
 * transactional one.
 *
 * v2 flexible; v3 KIP-360 current ID and epoch; v4 PRODUCER_FENCED; v6 (unstable) KIP-939 two-phase commit, if
 * transaction.two.phase.commit.enable is set. As in Kafka, keeping a prepared transaction fails with
 * UNSUPPORTED_VERSION.
 *
 * Two-phase commit also needs TWO_PHASE_COMMIT on the transactional ID.
 */
import {
  ErrorCode,
  type InitProducerIdRequest,
  type InitProducerIdResponse,
  initProducerIdApi,
  newInitProducerIdResponse,
} from '@skarab/protocol';
import type { ProducerIds } from '../controller/producer-ids.ts';
import type { TransactionCoordinatorHost } from '../coordinator/transaction-coordinator-host.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import type { RequestContext } from '../dispatch/request-context.ts';

const NO_ID = -1n;
const NO_EPOCH = -1;
const PRODUCER_FENCED_VERSION = 4;

export function initProducerIdHandler(
  producerIds: ProducerIds,
  transactions: TransactionCoordinatorHost,
): HandlerOf<typeof initProducerIdApi> {
  return {
    api: initProducerIdApi,
    handle: async (context, request) => {
      const { transactionalId, producerId, producerEpoch } = request;
      const error = authorizationError(context, request);
      if (error !== ErrorCode.NONE) return failed(error);
      if ((producerId === NO_ID) !== (producerEpoch === NO_EPOCH)) return failed(ErrorCode.INVALID_REQUEST);
      if (transactionalId === null)
        return newInitProducerIdResponse({ producerId: BigInt(await producerIds.next()), producerEpoch: 0 });

      const result = await transactions.send('initProducerId', {
        transactionalId,
        timeoutMs: request.transactionTimeoutMs,
        expected: producerId === NO_ID ? null : { producerId: Number(producerId), producerEpoch },
        enableTwoPhaseCommit: request.enable2Pc,
        keepPreparedTransaction: request.keepPreparedTxn,
      });

      const isForOld = result.errorCode === ErrorCode.PRODUCER_FENCED && context.apiVersion < PRODUCER_FENCED_VERSION;
      return newInitProducerIdResponse({
        errorCode: isForOld ? ErrorCode.INVALID_PRODUCER_EPOCH : result.errorCode,
        producerId: BigInt(result.producerId),
        producerEpoch: result.producerEpoch,
      });
    },
    failure: (_request, errorCode) => failed(errorCode),
  };
}

function failed(errorCode: ErrorCode): InitProducerIdResponse {
  return newInitProducerIdResponse({ errorCode, producerId: NO_ID, producerEpoch: NO_EPOCH });
}

function authorizationError(context: RequestContext, { transactionalId, enable2Pc }: InitProducerIdRequest): ErrorCode {
  if (transactionalId === null) {
    const mayWrite =
      context.isAuthorizedForCluster('IDEMPOTENT_WRITE', 'if allowed') || context.isAuthorizedForAny('WRITE', 'TOPIC');
    return mayWrite ? ErrorCode.NONE : ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
  }
  const isAllowed =
    context.isAuthorized('WRITE', 'TRANSACTIONAL_ID', transactionalId) &&
    (!enable2Pc || context.isAuthorized('TWO_PHASE_COMMIT', 'TRANSACTIONAL_ID', transactionalId));
  return isAllowed ? ErrorCode.NONE : ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
}
