/**
 * The producers known to a partition, and the transactions that hold back its last stable offset.
 *
 * A `read_committed` consumer must not see a record before it is known whether its transaction commits. Suppose that
 * producer A begins a transaction at offset 10, and producer B writes offsets 11 to 14 and commits. The last stable
 * offset stays at 10, so even B's records are invisible. A then writes its marker at offset 16. Once the high watermark
 * has reached 17, no failover can lose that marker, and the last stable offset moves to 17.
 *
 * ```
 *  first record ──► ongoing ──marker──► unreplicated ──high watermark passes the marker──► removed
 *                      └────────────────────┴── both are unstable: `read_committed` consumers stop at the first of them
 * ```
 * In memory only; `ProducerSnapshots` persists it. `mapEndOffset` is the offset up to which the log has been applied.
 * Source: org.apache.kafka.storage.internals.log.ProducerStateManager.
 */
import { assert } from '@skarab/base';
import type { AppendOrigin } from '@skarab/records';
import { type CompletedTxn, ProducerAppend } from './producer-append.ts';
import { ProducerStateEntry } from './producer-state-entry.ts';
import { VerificationGuard, VerificationState } from './verification-state.ts';

/** How long after `transaction.max.timeout.ms` an open transaction is considered late. */
const LATE_TRANSACTION_BUFFER_MS = 5 * 60 * 1000;

/** A transaction in this partition. */
interface Txn {
  readonly producerId: number;
  readonly firstOffset: number;
  /** Offset of its marker; -1 until it is written. */
  lastOffset: number;
}

export class ProducerState {
  readonly #topicPartition: string;
  readonly #producers = new Map<number, ProducerStateEntry>();
  readonly #verifications = new Map<number, VerificationState>();
  /** The open transactions. Both this list and `#unreplicated` are sorted by first offset. */
  readonly #ongoing: Txn[] = [];
  #unreplicated: Txn[] = [];
  mapEndOffset = 0;

  constructor(topicPartition: string) {
    this.#topicPartition = topicPartition;
  }

  /** Active producers by ID. */
  get producers(): ReadonlyMap<number, ProducerStateEntry> {
    return this.#producers;
  }

  get isEmpty(): boolean {
    return this.#producers.size === 0 && this.#unreplicated.length === 0;
  }

  /**
   * First offset of the oldest transaction that is open or whose marker is not replicated yet; null if there is none.
   */
  get firstUnstableOffset(): number | null {
    const ongoing = this.#ongoing[0]?.firstOffset;
    const unreplicated = this.#unreplicated[0]?.firstOffset;
    if (ongoing === undefined) return unreplicated ?? null;
    return unreplicated === undefined ? ongoing : Math.min(ongoing, unreplicated);
  }

  /** The first offset of the oldest open transaction, or null. */
  get firstUndecidedOffset(): number | null {
    return this.#ongoing[0]?.firstOffset ?? null;
  }

  /** Returns a `ProducerAppend` that validates the producer's next batches and collects their changes. */
  prepareUpdate(producerId: number, origin: AppendOrigin): ProducerAppend {
    const current = this.#producers.get(producerId) ?? new ProducerStateEntry(producerId);
    return new ProducerAppend(this.#topicPartition, current, origin, this.#verifications.get(producerId));
  }

  /** Applies prepared changes. */
  update(append: ProducerAppend): void {
    const current = this.#producers.get(append.producerId);
    if (current === undefined) this.#producers.set(append.producerId, append.updated);
    else current.update(append.updated);
    for (const firstOffset of append.startedTxns) this.#begin(append.producerId, firstOffset);
  }

  /** Returns what the last stable offset will be once this transaction's marker is replicated. */
  lastStableOffset(completed: CompletedTxn): number {
    const next = this.#ongoing.find((txn) => txn.producerId !== completed.producerId);
    return next?.firstOffset ?? completed.lastOffset + 1;
  }

  /** Applies the marker of a transaction. */
  completeTxn(completed: CompletedTxn): void {
    const index = this.#ongoing.findIndex((txn) => txn.firstOffset === completed.firstOffset);
    assert(index >= 0, `no transaction begins at ${completed.firstOffset} in ${this.#topicPartition}`);
    const [txn] = this.#ongoing.splice(index, 1);
    txn!.lastOffset = completed.lastOffset;
    insertSorted(this.#unreplicated, txn!);
  }

  /** Removes completed transactions whose markers are below the high watermark. */
  onHighWatermark(highWatermark: number): void {
    if (this.#unreplicated.length === 0) return;
    this.#unreplicated = this.#unreplicated.filter((txn) => txn.lastOffset >= highWatermark);
  }

  onLogStartOffset(logStartOffset: number): void {
    this.onHighWatermark(logStartOffset);
    this.mapEndOffset = Math.max(this.mapEndOffset, logStartOffset);
  }

  /** Adds an entry from a snapshot. */
  load(entry: ProducerStateEntry): void {
    this.#producers.set(entry.producerId, entry);
    if (entry.currentTxnFirstOffset !== null) this.#begin(entry.producerId, entry.currentTxnFirstOffset);
  }

  /** Removes all producers and transactions. Pending transaction verifications are kept. */
  clear(mapEndOffset: number): void {
    this.#producers.clear();
    this.#ongoing.length = 0;
    this.#unreplicated = [];
    this.mapEndOffset = mapEndOffset;
  }

  /**
   * Removes producers that have no open transaction and have been inactive for `expirationMs`. Also removes
   * verifications that are older than `expirationMs`.
   */
  removeExpired(nowMs: number, expirationMs: number): void {
    for (const [producerId, entry] of this.#producers) {
      if (isExpired(entry, nowMs, expirationMs)) this.#producers.delete(producerId);
    }
    for (const [producerId, verification] of this.#verifications) {
      if (nowMs - verification.createdMs >= expirationMs) this.#verifications.delete(producerId);
    }
  }

  /** True if the oldest open transaction should have been ended by its coordinator long ago. */
  hasLateTransaction(nowMs: number, maxTransactionTimeoutMs: number): boolean {
    const oldest = this.#ongoing[0];
    const lastTimestamp = oldest === undefined ? -1 : (this.#producers.get(oldest.producerId)?.lastTimestamp ?? -1);
    return lastTimestamp > 0 && nowMs - lastTimestamp > maxTransactionTimeoutMs + LATE_TRANSACTION_BUFFER_MS;
  }

  hasOngoingTransaction(producerId: number, producerEpoch: number): boolean {
    const entry = this.#producers.get(producerId);
    return entry !== undefined && entry.currentTxnFirstOffset !== null && entry.producerEpoch === producerEpoch;
  }

  /** Starts the verification of a producer's transaction. If a verification is already pending, reuses it. */
  startVerification(
    producerId: number,
    sequence: number,
    epoch: number,
    supportsEpochBump: boolean,
    nowMs: number,
  ): VerificationGuard {
    let verification = this.#verifications.get(producerId);
    if (verification === undefined) {
      verification = new VerificationState(nowMs, sequence, epoch, supportsEpochBump);
      this.#verifications.set(producerId, verification);
    }
    verification.onSequence(sequence, epoch);
    return verification.guard;
  }

  /** True if `guard` belongs to the pending verification. */
  isVerifiedBy(producerId: number, guard: VerificationGuard): boolean {
    return guard !== VerificationGuard.none && this.#verifications.get(producerId)?.guard === guard;
  }

  /**
   * Ends the producer's pending verification when a transactional batch is accepted. There is one exception: a marker
   * does not end a verification that belongs to the producer's next transaction.
   */
  onTransactionalBatch(producerId: number, producerEpoch: number, isControlBatch: boolean): void {
    const verification = this.#verifications.get(producerId);
    if (verification === undefined) return;
    const isForNext = verification.supportsEpochBump && isControlBatch && producerEpoch === verification.epoch;
    if (!isForNext) this.#verifications.delete(producerId);
  }

  #begin(producerId: number, firstOffset: number): void {
    insertSorted(this.#ongoing, { producerId, firstOffset, lastOffset: -1 });
  }
}

/** True if a producer has no open transaction and has been inactive for `expirationMs`. */
export function isExpired(entry: ProducerStateEntry, nowMs: number, expirationMs: number): boolean {
  return entry.currentTxnFirstOffset === null && nowMs - entry.lastTimestamp >= expirationMs;
}

function insertSorted(txns: Txn[], txn: Txn): void {
  let index = txns.length;
  while (index > 0 && txns[index - 1]!.firstOffset > txn.firstOffset) index--;
  txns.splice(index, 0, txn);
}
