/**
 * Decides which transactional IDs expire: those without an open transaction that have been unused for
 * `transactional.id.expiration.ms`.
 *
 * Source: kafka.coordinator.transaction.TransactionStateManager.removeExpiredTransactionalIds.
 */
import { type Decision, decidedNonAtomically } from '../runtime/decision.ts';
import type { TransactionRecord } from './records/transaction-record.ts';
import { recordOf, type TransactionDependencies } from './transaction-dependencies.ts';
import { mayExpire } from './transaction-state.ts';

/** Writes tombstones for expired IDs. */
export function expireIds(deps: TransactionDependencies, nowMs: number): Decision<null, TransactionRecord> {
  const latestMs = nowMs - deps.config.idExpirationMs;
  const records: TransactionRecord[] = [];
  for (const [transactionalId, { metadata, isPending }] of deps.store.entries()) {
    if (isPending || !mayExpire(metadata.state) || metadata.lastUpdateTimestampMs > latestMs) continue;
    records.push(recordOf(deps, transactionalId, null));
  }
  if (records.length > 0) deps.logger.info({ count: records.length }, 'expired transactional IDs');
  return decidedNonAtomically(records);
}
