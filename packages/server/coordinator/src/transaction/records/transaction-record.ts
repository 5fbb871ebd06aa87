/**
 * The record type of `__transaction_state`: the state of a transactional ID, or its tombstone.
 */
import type { TransactionMetadata } from '../transaction-metadata.ts';

export interface TransactionRecord {
  readonly transactionalId: string;
  /** The new state; null for a tombstone. */
  readonly metadata: TransactionMetadata | null;
  readonly valueVersion: number;
}

/** Returns the version of the record value to write, given the finalized level of the feature transaction.version. */
export function valueVersionFor(transactionVersion: number): number {
  return transactionVersion >= 1 ? 1 : 0;
}
