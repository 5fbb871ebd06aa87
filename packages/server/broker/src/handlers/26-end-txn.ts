/**
 * EndTxn (26), versions 0-5: commits or aborts a transaction. Responds once the decision is durable, before the markers
 * are written.
 *
 * v2 PRODUCER_FENCED; v3 flexible; v4 TRANSACTION_ABORTABLE; v5 KIP-890 returns the producer ID and epoch of the next
 * transaction.
 */
import { ErrorCode, endTxnApi, newEndTxnResponse } from '@skarab/protocol';
import type { TransactionCoordinatorHost } from '../coordinator/transaction-coordinator-host.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';

const PRODUCER_FENCED_VERSION = 2;
const EPOCH_BUMP_VERSION = 5;

export function endTxnHandler(transactions: TransactionCoordinatorHost): HandlerOf<typeof endTxnApi> {
  return {
    api: endTxnApi,
    handle: async (context, request) => {
      const { transactionalId, producerId, producerEpoch, committed } = request;
      if (!context.isAuthorized('WRITE', 'TRANSACTIONAL_ID', transactionalId))
        return newEndTxnResponse({ errorCode: ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED });
      const result = await transactions.send('endTransaction', {
        transactionalId,
        producerId: Number(producerId),
        producerEpoch,
        isCommit: committed,
        transactionVersion: context.apiVersion >= EPOCH_BUMP_VERSION ? 2 : 0,
      });
      const isForOld = result.errorCode === ErrorCode.PRODUCER_FENCED && context.apiVersion < PRODUCER_FENCED_VERSION;
      const hasProducer = context.apiVersion >= EPOCH_BUMP_VERSION;
      return newEndTxnResponse({
        errorCode: isForOld ? ErrorCode.INVALID_PRODUCER_EPOCH : result.errorCode,
        ...(hasProducer && { producerId: BigInt(result.producerId), producerEpoch: result.producerEpoch }),
      });
    },
    failure: (_request, errorCode) => newEndTxnResponse({ errorCode }),
  };
}
