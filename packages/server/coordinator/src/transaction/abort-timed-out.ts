/**
 * Decides the aborts of transactions that are open longer than their timeout. Two-phase commit transactions have no
 * timeout.
 *
 * Source: TransactionCoordinator.abortTimedOutTransactions.
 */
import { type Decision, decidedNonAtomically } from '../runtime/decision.ts';
import { startAllMarkers } from './complete-transaction.ts';
import { fenceAndAbort } from './fence-and-abort.ts';
import type { TransactionRecord } from './records/transaction-record.ts';
import type { TransactionDependencies } from './transaction-dependencies.ts';
import { NO_TIMEOUT_MS } from './transaction-metadata.ts';
import type { TransactionView } from './transaction-store.ts';

/**
 * Fences the producers of timed-out transactions, and aborts those transactions.
 * Also starts writing the markers of any prepared transaction that has no marker writes in progress. Such a transaction
 * exists if the write of its commit or abort decision timed out, but was committed later.
 */
export function abortTimedOut(deps: TransactionDependencies, nowMs: number): Decision<null, TransactionRecord> {
  startAllMarkers(deps, nowMs);
  const records: TransactionRecord[] = [];
  const listeners: Decision<null, TransactionRecord>['onWritten'][] = [];

  for (const [transactionalId, view] of deps.store.entries()) {
    if (!isTimedOut(view, nowMs)) continue;
    const verdict = fenceAndAbort(deps, transactionalId, view, null, nowMs);
    // No producer ID is available. The abort is retried at the next periodic check.
    if (verdict.kind === 'rejection') continue;
    deps.logger.info({ transactionalId, producerId: view.metadata.producerId }, 'aborting timed-out transaction');
    records.push(...verdict.records);
    listeners.push(verdict.onWritten);
  }

  return {
    ...decidedNonAtomically(records),
    onWritten: (error, endMs) => {
      for (const listener of listeners) listener?.(error, endMs);
    },
  };
}

function isTimedOut({ metadata, isPending }: TransactionView, nowMs: number): boolean {
  const { state, timeoutMs, startTimestampMs } = metadata;
  return !isPending && state === 'Ongoing' && timeoutMs !== NO_TIMEOUT_MS && startTimestampMs + timeoutMs < nowMs;
}
