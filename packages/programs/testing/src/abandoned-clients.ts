/**
 * Cleans up after the clients that were connected when a broker snapshot was taken:
 *
 * - It removes their group memberships, because new consumers would wait for these members.
 * - It aborts their open transactions, because these would hide later messages.
 */
import type { LocalClient } from '@skarab/broker';
import {
  ErrorCode,
  initProducerIdApi,
  listGroupsApi,
  listTransactionsApi,
  newInitProducerIdRequest,
  newListGroupsRequest,
  newListTransactionsRequest,
} from '@skarab/protocol';
import { readGroups } from './inspect/group.ts';
import { removeMembers } from './inspect/group-removal.ts';
import type { LocalBrokers } from './inspect/local-brokers.ts';
import { waitFor } from './inspect/waiting.ts';

const TRANSACTION_TIMEOUT_MS = 60_000;

export async function removeAbandonedClients(brokers: LocalBrokers): Promise<void> {
  for (const { localClient } of brokers.servers().values()) {
    await repeat('load the groups', async () => {
      const { errorCode } = (await localClient.call(listGroupsApi, newListGroupsRequest()))!;
      return errorCode === ErrorCode.NONE ? true : undefined;
    });
    for (const transactionalId of await openTransactions(localClient)) await abort(localClient, transactionalId);
  }
  await Promise.all([...(await readGroups(brokers)).values()].map(removeMembers));
}

function openTransactions(client: LocalClient): Promise<string[]> {
  return repeat('load the transactions', async () => {
    const request = newListTransactionsRequest({ stateFilters: ['Ongoing'], durationFilter: -1n });
    const { errorCode, transactionStates } = (await client.call(listTransactionsApi, request))!;
    return errorCode === ErrorCode.NONE ? transactionStates.map((state) => state.transactionalId) : undefined;
  });
}

/** Aborts a transaction as a new producer with the same transactional ID would. */
function abort(client: LocalClient, transactionalId: string): Promise<true> {
  return repeat(`abort transaction '${transactionalId}'`, async () => {
    const request = newInitProducerIdRequest({ transactionalId, transactionTimeoutMs: TRANSACTION_TIMEOUT_MS });
    const { errorCode } = (await client.call(initProducerIdApi, request))!;
    return errorCode === ErrorCode.NONE ? true : undefined;
  });
}

function repeat<T>(action: string, attempt: () => Promise<T | undefined>): Promise<T> {
  return waitFor(attempt, {}, (within) => `cannot ${action} of a snapshot ${within}`);
}
