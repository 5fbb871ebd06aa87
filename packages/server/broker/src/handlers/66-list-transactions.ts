/**
 * ListTransactions (66), versions 0-2: lists the transactional IDs that this broker coordinates, by state and producer
 * ID (KIP-664).
 *
 * v1 KIP-994 filter by duration; v2 KIP-1152 filter by a regular expression in the syntax of RE2.
 */
import { listTransactionsApi, newListTransactionsResponse } from '@skarab/protocol';
import type { TransactionCoordinatorHost } from '../coordinator/transaction-coordinator-host.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';

export function listTransactionsHandler(
  transactions: TransactionCoordinatorHost,
): HandlerOf<typeof listTransactionsApi> {
  return {
    api: listTransactionsApi,
    handle: async (context, request) => {
      const response = await transactions.send('listTransactions', request);
      const ids = response.transactionStates.map(({ transactionalId }) => transactionalId);
      const authorized = context.authorizedAmong('DESCRIBE', 'TRANSACTIONAL_ID', ids);
      const transactionStates = response.transactionStates.filter(({ transactionalId }) =>
        authorized.has(transactionalId),
      );
      return { ...response, transactionStates };
    },
    failure: (_request, errorCode) => newListTransactionsResponse({ errorCode }),
  };
}
