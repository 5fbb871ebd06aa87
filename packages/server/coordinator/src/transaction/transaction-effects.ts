/**
 * The effects of the transaction coordinator, in addition to those of the runtime.
 */
import type { TopicPartition } from '@skarab/base';
import type { ErrorCode } from '@skarab/protocol';
import type { RuntimeEffect, TransactionEnd } from '../runtime/effects.ts';
import type { TransactionRequestKind, TransactionResponse } from './transaction-requests.ts';

/**
 * Tells the host to send the markers that end a transaction to the leaders of these partitions. The host must then call
 * `onMarkersWritten` with one result per partition.
 *
 * The decision to commit or abort is already committed. A marker may be written twice, but not after the transaction
 * has completed. Before transaction version 2, such a late marker would end the producer's next transaction.
 */
export interface WriteMarkersEffect {
  readonly type: 'writeMarkers';
  /** Partition of `__transaction_state`. */
  readonly partition: number;
  readonly transactionalId: string;
  /** Distinguishes this attempt from earlier ones. */
  readonly attempt: number;
  readonly end: TransactionEnd;
  readonly partitions: readonly TopicPartition[];
}

/** The result of writing the marker to one partition. The error code is also NONE if the partition no longer exists. */
export interface MarkerResult extends TopicPartition {
  readonly errorCode: ErrorCode;
}

/** Tells the host to send the response to the request that has this token. */
export type TransactionRespondEffect = {
  [K in TransactionRequestKind]: {
    readonly type: 'respond';
    readonly kind: K;
    readonly token: number;
    readonly response: TransactionResponse<K>;
  };
}[TransactionRequestKind];

export type TransactionCoordinatorEffect = RuntimeEffect | WriteMarkersEffect | TransactionRespondEffect;
