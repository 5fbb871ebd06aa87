/**
 * The state and services that the deciders of a transaction shard share.
 */
import type { Logger } from '@skarab/base';
import type { ShardTimers } from '../runtime/coordinator-shard.ts';
import type { PendingMarkers } from './pending-markers.ts';
import { type TransactionRecord, valueVersionFor } from './records/transaction-record.ts';
import type { TransactionCoordinatorConfig } from './transaction-coordinator-config.ts';
import type { TransactionMetadata } from './transaction-metadata.ts';
import type { TransactionStore } from './transaction-store.ts';

export interface TransactionDependencies {
  readonly store: TransactionStore;
  readonly markers: PendingMarkers;
  readonly timers: ShardTimers<TransactionRecord>;
  readonly config: TransactionCoordinatorConfig;
  /** Allocates a new producer ID. Null if none is available at the moment; the client must then retry. */
  readonly takeProducerId: () => number | null;
  /** The finalized level of the feature transaction.version. */
  readonly transactionVersion: () => number;
  readonly logger: Logger;
}

/** Returns the record that stores `metadata`. If `metadata` is null, returns a tombstone. */
export function recordOf(
  deps: TransactionDependencies,
  transactionalId: string,
  metadata: TransactionMetadata | null,
): TransactionRecord {
  return { transactionalId, metadata, valueVersion: valueVersionFor(deps.transactionVersion()) };
}
