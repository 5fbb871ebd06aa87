/**
 * Effects: the work that the runtime asks its host to do.
 */
import type { SimpleRecord } from '@skarab/records';
import type { PartitionLoad } from './partition-load.ts';

/** The transactional producer of a batch. */
export interface BatchProducer {
  readonly producerId: number;
  readonly producerEpoch: number;
  /**
   * The verification guard, which proves that the host has verified the transaction with the transaction coordinator
   * (KIP-890). Null if no verification is needed.
   */
  readonly verificationGuard: object | null;
}

/** The end of a producer's transaction in one partition. */
export interface TransactionEnd {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly coordinatorEpoch: number;
  readonly isCommit: boolean;
  readonly transactionVersion: number;
}

/**
 * Tells the host to append one batch with acks=all, as the leader in `leaderEpoch`. The host must then call
 * `onAppended` or `onAppendFailed`, and need not fsync the batch first. It must execute the appends of a partition in
 * the order of their effects.
 */
export interface AppendEffect {
  readonly type: 'append';
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly appendId: number;
  /** The offset that the first record is expected to get. */
  readonly baseOffset: number;
  readonly records: readonly SimpleRecord[];
  /** Null if the records are not part of a transaction. */
  readonly producer: BatchProducer | null;
}

/**
 * Tells the host to append the marker that ends a transaction. The host must execute it in order with the 'append'
 * effects, and then call `onAppended` or `onAppendFailed`.
 */
export interface AppendMarkerEffect {
  readonly type: 'appendMarker';
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly appendId: number;
  readonly baseOffset: number;
  readonly end: TransactionEnd;
}

/** Tells the host to read the partition from start to end, and to pass the batches to `load`. */
export interface LoadEffect {
  readonly type: 'load';
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly load: PartitionLoad;
}

/** The effects that the runtime itself emits. Each coordinator defines additional effects for its responses. */
export type RuntimeEffect = AppendEffect | AppendMarkerEffect | LoadEffect;
