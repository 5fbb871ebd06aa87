/**
 * Completes a prepared transaction. Once the decision to commit or abort is committed to the log, the markers are
 * written. Once all markers are written, the transaction is complete.
 *
 * Source: kafka.coordinator.transaction.TransactionMarkerChannelManager, TransactionMarkerRequestCompletionHandler.
 */
import { ErrorCode, errorName } from '@skarab/protocol';
import { type Decision, decided, nothing, type Verdict } from '../runtime/decision.ts';
import { MARKER_RETRY_MS } from './pending-markers.ts';
import type { TransactionRecord } from './records/transaction-record.ts';
import { recordOf, type TransactionDependencies } from './transaction-dependencies.ts';
import type { MarkerResult } from './transaction-effects.ts';
import { completed, type TransactionMetadata } from './transaction-metadata.ts';
import { isPrepared } from './transaction-state.ts';

/**
 * Marker errors that mean that the producer or the coordinator was superseded. The newer producer or coordinator then
 * ends the transaction.
 */
const fencedErrors: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.TRANSACTION_COORDINATOR_FENCED,
]);
/**
 * The results after which a partition needs no further marker: NONE, and the errors of partitions that cannot hold
 * transactional records.
 */
const doneErrors: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.NONE,
  ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT,
  ErrorCode.UNSUPPORTED_VERSION,
]);

/**
 * Writes the PrepareCommit or PrepareAbort state. Once that state is committed, sends the response and starts writing
 * the markers.
 */
export function decideEnd<R>(
  deps: TransactionDependencies,
  transactionalId: string,
  metadata: TransactionMetadata,
  response: R,
  onFailed?: () => void,
): Decision<R, TransactionRecord> {
  return {
    ...decided([recordOf(deps, transactionalId, metadata)], response),
    onWritten: (error, nowMs) => {
      if (error === ErrorCode.NONE) startMarkers(deps, transactionalId, nowMs);
      else onFailed?.();
    },
  };
}

/**
 * Starts writing the markers of a transaction whose prepared state is committed. Does nothing if they are already being
 * written.
 */
function startMarkers(deps: TransactionDependencies, transactionalId: string, nowMs: number): void {
  const { store, markers } = deps;
  const metadata = store.getCommitted(transactionalId);
  if (metadata === undefined || !isPrepared(metadata.state) || markers.has(transactionalId, metadata)) return;
  // If the newest state differs, the record that completes this transaction is already in the log. No further marker
  // may be written then, because it could end the producer's next transaction.
  if (store.getNewest(transactionalId) !== metadata) return;
  store.dropFailedFence(transactionalId);
  markers.begin(transactionalId, metadata);
  if (metadata.partitions.isEmpty) scheduleCompletion(deps, transactionalId, metadata, nowMs);
  else markers.send(transactionalId);
}

/**
 * Starts the markers of all prepared transactions whose markers are not being written yet. There are two such cases:
 * - The partition has just been loaded.
 * - The write of a commit or abort decision timed out, but was committed later.
 */
export function startAllMarkers(deps: TransactionDependencies, nowMs: number): void {
  for (const [transactionalId, { metadata }] of deps.store.entries())
    if (isPrepared(metadata.state)) startMarkers(deps, transactionalId, nowMs);
}

/**
 * Handles the results of an attempt to write markers. Completes the transaction if all markers are written. Otherwise
 * schedules a retry, unless a marker was fenced.
 */
export function onMarkersWritten(
  deps: TransactionDependencies,
  transactionalId: string,
  attempt: number,
  results: readonly MarkerResult[],
  nowMs: number,
): Verdict<null, TransactionRecord> {
  const { markers, timers, logger } = deps;
  const done = results.filter(({ errorCode }) => doneErrors.has(errorCode));
  const metadata = markers.onWritten(transactionalId, attempt, done);
  if (metadata === null) return nothing;

  const fenced = results.find(({ errorCode }) => fencedErrors.has(errorCode));
  if (fenced !== undefined) {
    const { topic, partition, errorCode } = fenced;
    logger.warn(
      { transactionalId, topic, partition, error: errorName(errorCode) },
      'transaction marker was fenced; giving up',
    );
    markers.giveUp(transactionalId);
    return nothing;
  }

  if (markers.remaining(transactionalId, metadata).isEmpty)
    return completeTransaction(deps, transactionalId, metadata, nowMs);
  timers.schedule(markersTimer(transactionalId), nowMs + MARKER_RETRY_MS, null, () => {
    markers.send(transactionalId);
    return nothing;
  });
  return nothing;
}

/**
 * Decides the record that completes a transaction after all its markers are written. Does nothing if the transaction is
 * already complete, or if its prepared state was reverted.
 */
function completeTransaction(
  deps: TransactionDependencies,
  transactionalId: string,
  metadata: TransactionMetadata,
  nowMs: number,
): Verdict<null, TransactionRecord> {
  if (deps.store.getNewest(transactionalId) !== metadata) return nothing;
  return {
    ...decided([recordOf(deps, transactionalId, completed(metadata, nowMs))], null),
    onWritten: (error, endMs) => {
      if (error === ErrorCode.NONE) deps.markers.end(transactionalId, metadata);
      else scheduleCompletion(deps, transactionalId, metadata, endMs + MARKER_RETRY_MS);
    },
  };
}

function scheduleCompletion(
  deps: TransactionDependencies,
  transactionalId: string,
  metadata: TransactionMetadata,
  atMs: number,
): void {
  deps.timers.schedule(markersTimer(transactionalId), atMs, null, (nowMs) => {
    const verdict = completeTransaction(deps, transactionalId, metadata, nowMs);
    // The transaction may already be complete: an earlier write of its completion timed out, but reached the log. In
    // that case, only stop tracking its markers.
    if (verdict === nothing) deps.markers.end(transactionalId, metadata);
    return verdict;
  });
}

const markersTimer = (transactionalId: string): string => `markers of ${transactionalId}`;
