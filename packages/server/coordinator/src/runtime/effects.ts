/**
 * Effects: the work that the runtime asks its host to do.
 */
import type { SimpleRecord } from '@skarab/records';
import type { PartitionLoad } from './partition-load.ts';

/** The transactional producer of a batch. */
export interface BatchProducer {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** Proof from the host that the transaction coordinator knows the transaction (KIP-890); null if none is needed. */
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
 * Append one batch as the leader of `leaderEpoch` with acks=all, then call `onAppended` or `onAppendFailed`.
 * The batch need not be fsynced before that call. The appends of a partition must be executed in the order of their
 * effects.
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
 * Append the marker that ends a transaction. It must be executed in order with the 'append' effects, and is also
 * completed with `onAppended` or `onAppendFailed`.
 */
export interface AppendMarkerEffect {
  readonly type: 'appendMarker';
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly appendId: number;
  readonly baseOffset: number;
  readonly end: TransactionEnd;
}

/** Read the partition from start to end and pass the batches to `load`. */
export interface LoadEffect {
  readonly type: 'load';
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly load: PartitionLoad;
}

/** Effects of the runtime itself; a coordinator adds its responses. */
export type RuntimeEffect = AppendEffect | AppendMarkerEffect | LoadEffect;
