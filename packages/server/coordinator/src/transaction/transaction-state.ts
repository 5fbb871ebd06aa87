/**
 * The states of a transaction, by the names that tools display and filter by, and their IDs in the log.
 *
 * 1. A transactional ID starts as Empty, and becomes Ongoing when a transaction begins.
 * 2. A commit leads to PrepareCommit, then CompleteCommit. An abort leads to PrepareAbort, then CompleteAbort.
 * 3. After a completed transaction, the next transaction leads to Ongoing, and InitProducerId leads to Empty.
 *
 * Source: org.apache.kafka.coordinator.transaction.TransactionState.
 */

/** The values of `TransactionLogValue.transactionStatus`. */
export const transactionStateIds = {
  Empty: 0,
  Ongoing: 1,
  PrepareCommit: 2,
  PrepareAbort: 3,
  CompleteCommit: 4,
  CompleteAbort: 5,
  Dead: 6,
  PrepareEpochFence: 7,
} as const;

/** The states Dead and PrepareEpochFence are transient in JVM Kafka, and are never written to the log. */
export type TransactionState = keyof typeof transactionStateIds;

const statesById: ReadonlyMap<number, TransactionState> = new Map(
  Object.entries(transactionStateIds).map(([name, id]) => [id, name as TransactionState]),
);

export function transactionStateOf(id: number): TransactionState | undefined {
  return statesById.get(id);
}

export function transactionStateNamed(name: string): TransactionState | undefined {
  return Object.hasOwn(transactionStateIds, name) ? (name as TransactionState) : undefined;
}

/** True if markers must be written before the transactional ID can be used again. */
export function isPrepared(state: TransactionState): boolean {
  return state === 'PrepareCommit' || state === 'PrepareAbort';
}

/** True if a transactional ID in this state may expire. */
export function mayExpire(state: TransactionState): boolean {
  return state === 'Empty' || state === 'CompleteCommit' || state === 'CompleteAbort';
}
