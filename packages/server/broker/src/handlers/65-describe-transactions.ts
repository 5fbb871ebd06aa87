/**
 * DescribeTransactions (65), version 0: returns the transactions of transactional IDs that this broker coordinates
 * (KIP-664).
 *
 * The response omits topics that the client is not authorized to DESCRIBE.
 */
import {
  describeTransactionsApi,
  ErrorCode,
  newDescribeTransactionsResponse,
  newDescribeTransactionsResponseTransactionState,
} from '@skarab/protocol';
import type { TransactionCoordinatorHost } from '../coordinator/transaction-coordinator-host.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import { handleEach } from '../dispatch/handle-each.ts';

export function describeTransactionsHandler(
  transactions: TransactionCoordinatorHost,
): HandlerOf<typeof describeTransactionsApi> {
  const failed = (transactionalId: string, errorCode: ErrorCode) =>
    newDescribeTransactionsResponseTransactionState({ transactionalId, errorCode });

  return {
    api: describeTransactionsApi,
    handle: async (context, { transactionalIds }) => {
      const transactionStates = await handleEach(
        context,
        transactionalIds,
        async (transactionalId) => {
          if (!context.isAuthorized('DESCRIBE', 'TRANSACTIONAL_ID', transactionalId))
            return failed(transactionalId, ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
          const state = await transactions.send('describeTransaction', transactionalId);
          const topics = state.topics.filter(({ topic }) => context.isAuthorized('DESCRIBE', 'TOPIC', topic));
          return { ...state, topics };
        },
        failed,
      );
      return newDescribeTransactionsResponse({ transactionStates });
    },
    failure: ({ transactionalIds }, errorCode) =>
      newDescribeTransactionsResponse({ transactionStates: transactionalIds.map((id) => failed(id, errorCode)) }),
  };
}
