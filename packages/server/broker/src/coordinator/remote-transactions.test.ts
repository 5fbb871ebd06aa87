import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger, TransportError } from '@skarab/base';
import type { NodeChannels } from '@skarab/connections';
import {
  type AddPartitionsToTxnRequest,
  type AddPartitionsToTxnResponse,
  ErrorCode,
  newAddPartitionsToTxnResponse,
} from '@skarab/protocol';
import { remoteTransactions, type TransactionPartitions } from './remote-transactions.ts';

const TRANSACTION: TransactionPartitions = {
  transactionalId: 'id',
  producerId: 7,
  producerEpoch: 2,
  partitions: [
    { topic: 'a', partition: 0 },
    { topic: 'b', partition: 3 },
    { topic: 'a', partition: 1 },
  ],
  verifyOnly: true,
};

/** `respond` returns the responses of the coordinator. */
function fixture(respond: (request: AddPartitionsToTxnRequest) => AddPartitionsToTxnResponse) {
  const requests: AddPartitionsToTxnRequest[] = [];
  const send = async (_brokerId: number, _api: unknown, request: unknown): Promise<unknown> => {
    requests.push(request as AddPartitionsToTxnRequest);
    return respond(request as AddPartitionsToTxnRequest);
  };
  return { requests, addPartitions: remoteTransactions({ send } as Pick<NodeChannels, 'send'>, silentLogger) };
}

test('batches transactions into one request and returns an error code for each partition', async () => {
  const { requests, addPartitions } = fixture(({ transactions }) =>
    newAddPartitionsToTxnResponse({
      resultsByTransaction: transactions.map(({ transactionalId, topics }) => ({
        transactionalId,
        topicResults: topics.map(({ name, partitions }) => ({
          name,
          resultsByPartition: partitions.map((partitionIndex) => ({
            partitionIndex,
            partitionErrorCode: name === 'b' ? ErrorCode.TRANSACTION_ABORTABLE : ErrorCode.NONE,
          })),
        })),
      })),
    }),
  );

  const errorCodes = await Promise.all([
    addPartitions(2, TRANSACTION),
    addPartitions(2, {
      ...TRANSACTION,
      transactionalId: 'other',
      verifyOnly: false,
      partitions: [{ topic: 'c', partition: 0 }],
    }),
  ]);
  assert.deepEqual(errorCodes, [[ErrorCode.NONE, ErrorCode.TRANSACTION_ABORTABLE, ErrorCode.NONE], [ErrorCode.NONE]]);
  assert.equal(requests.length, 1);

  assert.deepEqual(requests[0]!.transactions[0], {
    transactionalId: 'id',
    producerId: 7n,
    producerEpoch: 2,
    verifyOnly: true,
    topics: [
      { name: 'a', partitions: [0, 1] },
      { name: 'b', partitions: [3] },
    ],
  });
  assert.equal(requests[0]!.transactions[1]!.verifyOnly, false);
});

test('maps request-level errors to partition errors as Kafka does', async () => {
  const errorsFor = async (respond: () => AddPartitionsToTxnResponse): Promise<readonly ErrorCode[]> =>
    fixture(respond).addPartitions(2, TRANSACTION);
  const all = (errorCode: ErrorCode): ErrorCode[] => TRANSACTION.partitions.map(() => errorCode);
  const failing = (code: string) => (): never => {
    throw new TransportError(code, 'it failed');
  };
  const rejecting = (errorCode: ErrorCode) => () => newAddPartitionsToTxnResponse({ errorCode });
  assert.deepEqual(await errorsFor(failing('TIMEOUT')), all(ErrorCode.NETWORK_EXCEPTION));
  assert.deepEqual(await errorsFor(failing('UNSUPPORTED_VERSION')), all(ErrorCode.NONE));
  assert.deepEqual(
    await errorsFor(rejecting(ErrorCode.CLUSTER_AUTHORIZATION_FAILED)),
    all(ErrorCode.INVALID_TXN_STATE),
  );
  assert.deepEqual(await errorsFor(rejecting(ErrorCode.NOT_COORDINATOR)), all(ErrorCode.NOT_COORDINATOR));
  assert.deepEqual(await errorsFor(() => newAddPartitionsToTxnResponse()), all(ErrorCode.NETWORK_EXCEPTION));
});
