/**
 * AddOffsetsToTxn (25), versions 0-4: adds the committed offsets of a group to a transaction.
 *
 * v2 PRODUCER_FENCED; v3 flexible; v4 TRANSACTION_ABORTABLE. Producers of transaction version 2 do not send this
 * request, because TxnOffsetCommit adds their offsets implicitly.
 */
import {
  type AddOffsetsToTxnResponse,
  addOffsetsToTxnApi,
  ErrorCode,
  newAddOffsetsToTxnResponse,
} from '@skarab/protocol';
import type { TransactionCoordinatorHost } from '../coordinator/transaction-coordinator-host.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import { CONSUMER_OFFSETS_TOPIC } from '../metadata/internal-topics.ts';

const PRODUCER_FENCED_VERSION = 2;

export function addOffsetsToTxnHandler(
  transactions: TransactionCoordinatorHost,
  partitionForGroup: (groupId: string) => number,
): HandlerOf<typeof addOffsetsToTxnApi> {
  return {
    api: addOffsetsToTxnApi,
    handle: async (context, request) => {
      const { transactionalId, groupId, producerId, producerEpoch } = request;
      const respond = (errorCode: ErrorCode): AddOffsetsToTxnResponse => newAddOffsetsToTxnResponse({ errorCode });
      if (!context.isAuthorized('WRITE', 'TRANSACTIONAL_ID', transactionalId))
        return respond(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
      if (!context.isAuthorized('READ', 'GROUP', groupId)) return respond(ErrorCode.GROUP_AUTHORIZATION_FAILED);
      const error = await transactions.send('addPartitions', {
        transactionalId,
        producerId: Number(producerId),
        producerEpoch,
        partitions: [{ topic: CONSUMER_OFFSETS_TOPIC, partition: partitionForGroup(groupId) }],
        transactionVersion: 0,
      });
      const isForOld = error === ErrorCode.PRODUCER_FENCED && context.apiVersion < PRODUCER_FENCED_VERSION;
      return respond(isForOld ? ErrorCode.INVALID_PRODUCER_EPOCH : error);
    },
    failure: (_request, errorCode) => newAddOffsetsToTxnResponse({ errorCode }),
  };
}
