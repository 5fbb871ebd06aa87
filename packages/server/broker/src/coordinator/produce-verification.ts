/**
 * Verifies the transactional batches of a produce request by asking the transaction coordinator (KIP-890). Translates
 * the coordinator's errors to Produce errors.
 *
 * Source: kafka.server.ReplicaManager.handleProduceAppend.
 */
import { partitionName } from '@skarab/base';
import type { VerificationGuard } from '@skarab/log';
import { ErrorCode, errorName } from '@skarab/protocol';
import { RecordBatch } from '@skarab/records';
import {
  type BatchToVerify,
  supportOfProduce,
  type TransactionalProducer,
  type TransactionVerification,
} from './transaction-verification.ts';

/** Header fields of a transactional batch. */
export interface TransactionalBatch extends BatchToVerify {
  readonly producerId: number;
  readonly producerEpoch: number;
}

/**
 * The result of verifying a batch: either the verification guard to append it with (null if the batch needs none), or
 * the error for the producer.
 */
export type ProduceVerdict =
  | { readonly errorCode: 0; readonly guard: VerificationGuard | null }
  | { readonly errorCode: ErrorCode; readonly message: string | null };

/**
 * Errors that old producers do not retry. They are replaced by NOT_ENOUGH_REPLICAS, which producers retry without a
 * metadata update.
 */
const replacedErrors: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.NETWORK_EXCEPTION,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
]);

/** Returns the header fields of a batch, or null if it is not transactional. */
export function transactionalBatchOf(topic: string, partition: number, records: Uint8Array): TransactionalBatch | null {
  const batch = new RecordBatch(records, 0);
  if (!batch.isTransactional || batch.producerId < 0) return null;
  const { producerId, producerEpoch, baseSequence } = batch;
  return { topic, partition, producerId, producerEpoch, baseSequence };
}

/** Checks that all batches come from the same producer. If so, returns one of the batches. Otherwise returns null. */
export function soleProducerOf(batches: readonly TransactionalBatch[]): TransactionalBatch | null {
  const [first] = batches;
  const isSame = ({ producerId, producerEpoch }: TransactionalBatch): boolean =>
    producerId === first?.producerId && producerEpoch === first.producerEpoch;
  return first !== undefined && batches.every(isSame) ? first : null;
}

/**
 * Verifies the batches of one producer. Returns a map from `partitionName` to the result for that partition.
 */
export async function verifyProduce(
  verification: TransactionVerification,
  producer: TransactionalProducer,
  batches: readonly TransactionalBatch[],
  apiVersion: number,
): Promise<ReadonlyMap<string, ProduceVerdict>> {
  const support = supportOfProduce(apiVersion);
  const verified = await verification.verifyWithRetries(producer, batches, support);
  const verdicts = verified.map(({ errorCode, guard }): ProduceVerdict => {
    if (errorCode === ErrorCode.NONE) return { errorCode, guard };
    if (errorCode === ErrorCode.INVALID_TXN_STATE)
      return { errorCode, message: 'Partition was not added to the transaction' };
    const isReplaced =
      replacedErrors.has(errorCode) || (errorCode === ErrorCode.CONCURRENT_TRANSACTIONS && support !== 'addPartitions');
    if (!isReplaced) return { errorCode, message: null };
    const message = `Unable to verify the partition has been added to the transaction. Underlying error: ${errorName(errorCode)}`;
    return { errorCode: ErrorCode.NOT_ENOUGH_REPLICAS, message };
  });
  return new Map(batches.map(({ topic, partition }, index) => [partitionName({ topic, partition }), verdicts[index]!]));
}
