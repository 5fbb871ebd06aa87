/**
 * The immutable state of one transactional ID, and the functions that derive the next state.
 *
 * Source: org.apache.kafka.coordinator.transaction.TransactionMetadata.
 */
import { assert, type TopicPartition } from '@skarab/base';
import { PartitionSet } from './partition-set.ts';
import type { TransactionState } from './transaction-state.ts';

export const NO_PRODUCER_ID = -1;
export const NO_PRODUCER_EPOCH = -1;
/** The highest producer epoch. It is never given to a client; only the coordinator uses it, to fence a producer. */
export const MAX_PRODUCER_EPOCH = 0x7fff;
/** The timeout of a two-phase commit transaction, which never times out. */
export const NO_TIMEOUT_MS = 0x7fffffff;

export interface TransactionMetadata {
  readonly producerId: number;
  /**
   * The producer ID before the last state change. After the ID has been replaced, the coordinator uses this value to
   * recognize a repeated EndTxn.
   */
  readonly previousProducerId: number;
  /**
   * If the epochs of the current producer ID are exhausted, this is the ID that replaces it when the transaction
   * completes. Otherwise it is -1.
   */
  readonly nextProducerId: number;
  readonly producerEpoch: number;
  /** The epoch before the last InitProducerId or EndTxn; not written to the log. */
  readonly lastProducerEpoch: number;
  readonly timeoutMs: number;
  readonly state: TransactionState;
  readonly partitions: PartitionSet;
  /** -1 if no transaction has begun. */
  readonly startTimestampMs: number;
  readonly lastUpdateTimestampMs: number;
  /** The transaction version of the client's last request. */
  readonly clientTransactionVersion: number;
}

/** Whether the epoch is raised at the end of each transaction (KIP-890). */
export function supportsEpochBump(transactionVersion: number): boolean {
  return transactionVersion >= 2;
}

/** True if the epoch is the highest one that a client can get, so that the producer needs a new producer ID. */
export function isEpochExhausted(producerEpoch: number): boolean {
  return producerEpoch >= MAX_PRODUCER_EPOCH - 1;
}

/** Returns the initial state of a transactional ID. */
export function newTransactionMetadata(producerId: number, timeoutMs: number, nowMs: number): TransactionMetadata {
  return {
    producerId,
    previousProducerId: NO_PRODUCER_ID,
    nextProducerId: NO_PRODUCER_ID,
    producerEpoch: NO_PRODUCER_EPOCH,
    lastProducerEpoch: NO_PRODUCER_EPOCH,
    timeoutMs,
    state: 'Empty',
    partitions: PartitionSet.empty,
    startTimestampMs: -1,
    lastUpdateTimestampMs: nowMs,
    clientTransactionVersion: 0,
  };
}

/** Returns the state after InitProducerId. */
export function initialized(
  current: TransactionMetadata,
  fields: Pick<TransactionMetadata, 'producerId' | 'producerEpoch' | 'lastProducerEpoch' | 'timeoutMs'>,
  nowMs: number,
): TransactionMetadata {
  return change(current, {
    ...fields,
    state: 'Empty',
    partitions: PartitionSet.empty,
    startTimestampMs: -1,
    lastUpdateTimestampMs: nowMs,
  });
}

/** Returns the state after adding partitions, which begins a transaction unless one is open. */
export function extended(
  current: TransactionMetadata,
  partitions: readonly TopicPartition[],
  clientTransactionVersion: number,
  nowMs: number,
): TransactionMetadata {
  return change(current, {
    state: 'Ongoing',
    partitions: current.partitions.with(partitions),
    startTimestampMs: current.state === 'Ongoing' ? current.startTimestampMs : nowMs,
    lastUpdateTimestampMs: nowMs,
    clientTransactionVersion,
  });
}

/**
 * Returns the state after the decision to commit or abort. The producer epoch is raised if the transaction version uses
 * epoch bump.
 */
export function prepared(
  current: TransactionMetadata,
  end: {
    readonly isCommit: boolean;
    readonly transactionVersion: number;
    readonly nextProducerId: number;
    /**
     * True if an abort was requested while no transaction was open. The transaction's start time is then set to the
     * time of the abort.
     */
    readonly isWithoutPartition: boolean;
  },
  nowMs: number,
): TransactionMetadata {
  const { producerEpoch } = current;
  const isLastEpoch = producerEpoch === MAX_PRODUCER_EPOCH;
  assert(end.isCommit ? !isLastEpoch : true, 'cannot commit in the last epoch');

  const epochs = supportsEpochBump(end.transactionVersion)
    ? { producerEpoch: isLastEpoch ? producerEpoch : producerEpoch + 1, lastProducerEpoch: producerEpoch }
    : {};

  return change(current, {
    ...epochs,
    state: end.isCommit ? 'PrepareCommit' : 'PrepareAbort',
    nextProducerId: end.nextProducerId,
    startTimestampMs: end.isWithoutPartition ? nowMs : current.startTimestampMs,
    lastUpdateTimestampMs: nowMs,
    clientTransactionVersion: end.transactionVersion,
  });
}

/** Returns the state after all markers were written. */
export function completed(current: TransactionMetadata, nowMs: number): TransactionMetadata {
  const isReplaced = supportsEpochBump(current.clientTransactionVersion) && current.nextProducerId !== NO_PRODUCER_ID;
  return change(current, {
    ...(isReplaced && { producerId: current.nextProducerId, producerEpoch: 0 }),
    state: current.state === 'PrepareCommit' ? 'CompleteCommit' : 'CompleteAbort',
    nextProducerId: NO_PRODUCER_ID,
    partitions: PartitionSet.empty,
    lastUpdateTimestampMs: nowMs,
  });
}

function change(current: TransactionMetadata, fields: Partial<TransactionMetadata>): TransactionMetadata {
  return { ...current, previousProducerId: current.producerId, ...fields };
}
