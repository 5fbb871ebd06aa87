/**
 * Tracks transactions while compaction reads through a log: which data was aborted, and which markers are still needed.
 *
 * Suppose that key K has a committed value at offset 3, and a value at offset 7 in a transaction whose abort marker is
 * at offset 8. If compaction kept the last value of K, it would delete the only value that `read_committed` consumers
 * can see. So offset 7 is removed, and offset 3 stays. If the marker were removed before offset 7, consumers could not
 * tell that this record was aborted.
 *
 * Data of aborted transactions is removed immediately. A marker is needed as long as data of its transaction precedes
 * it. Each abort marker that is retained gets an entry in the new `.txnindex`.
 * Source: org.apache.kafka.storage.internals.log.CleanedTransactionMetadata.
 */
import { ControlRecordType, parseControlRecordType, type RecordBatch } from '@skarab/records';
import type { AbortedTxn } from '../transaction-index.ts';

interface OpenAbortedTxn {
  readonly txn: AbortedTxn;
  hasData: boolean;
}

export class CleanedTransactions {
  /**
   * The aborted transactions that begin after the current read position, in reverse order: the next transaction is the
   * last element.
   */
  readonly #upcoming: AbortedTxn[];
  readonly #aborted = new Map<number, OpenAbortedTxn>();
  /** The producers for which transactional data has been read, but not yet the marker that ends the transaction. */
  readonly #committed = new Set<number>();
  #retained: AbortedTxn[] = [];

  /** `abortedTransactions` must contain all aborted transactions that overlap the offsets to be read, in any order. */
  constructor(abortedTransactions: readonly AbortedTxn[]) {
    this.#upcoming = abortedTransactions.toSorted((a, b) => b.firstOffset - a.firstOffset);
  }

  /** Processes a data batch; returns true if its transaction was aborted. */
  onData({ lastOffset, isTransactional, producerId }: RecordBatch): boolean {
    this.onOffset(lastOffset);
    if (!isTransactional) return false;
    const open = this.#aborted.get(producerId);
    if (open === undefined) {
      this.#committed.add(producerId);
      return false;
    }
    open.hasData = true;
    return true;
  }

  /** Processes a control batch; returns true if it is no longer needed. */
  onControl(batch: RecordBatch): boolean {
    this.onOffset(batch.lastOffset);
    const { value: record } = batch.records().next();
    // The batch has no record, because a previous cleaning has emptied it.
    if (!record) return true;
    switch (parseControlRecordType(record.key)) {
      case ControlRecordType.ABORT:
        return this.#onAbort(batch.producerId);
      case ControlRecordType.COMMIT:
        return !this.#committed.delete(batch.producerId);
      default:
        return false;
    }
  }

  /**
   * Advances the read position to `lastOffset`, which activates the aborted transactions that begin at or before that
   * offset.
   */
  onOffset(lastOffset: number): void {
    for (let next = this.#upcoming.at(-1); next !== undefined; next = this.#upcoming.at(-1)) {
      if (next.firstOffset > lastOffset) return;
      this.#upcoming.pop();
      if (!this.#aborted.has(next.producerId)) this.#aborted.set(next.producerId, { txn: next, hasData: false });
    }
  }

  /** Returns the aborted transactions whose markers were retained since the last call. */
  takeRetained(): readonly AbortedTxn[] {
    const retained = this.#retained;
    this.#retained = [];
    return retained;
  }

  #onAbort(producerId: number): boolean {
    const open = this.#aborted.get(producerId);
    this.#aborted.delete(producerId);
    if (open?.hasData !== true) return true;
    this.#retained.push(open.txn);
    return false;
  }
}
