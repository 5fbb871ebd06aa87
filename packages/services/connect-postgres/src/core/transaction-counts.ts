/** Counts the changes of one transaction, for `provide.transaction.metadata`. */
import { inHashSetOrder } from '@skarab/base/java';
import type { SourceKey } from '@skarab/connector';
import type { Lsn } from './lsn.ts';
import type { Row } from './row-decoder.ts';

export class TransactionCounts {
  readonly #xid: number;
  readonly #commitTimeMs: bigint;
  readonly #byTable = new Map<string, bigint>();
  #total = 0n;

  constructor(xid: number, commitTimeMs: bigint) {
    this.#xid = xid;
    this.#commitTimeMs = commitTimeMs;
  }

  /**
   * Returns the value of the BEGIN record. As in Debezium, the transaction ID is `xid:lsn`, with the LSN of the current
   * message.
   */
  begin(lsn: Lsn): Row {
    return {
      status: 'BEGIN',
      id: `${this.#xid}:${lsn}`,
      event_count: null,
      data_collections: null,
      ts_ms: this.#commitTimeMs,
    };
  }

  /** Counts a change, and returns the `transaction` field for its record. */
  add(tableId: string, lsn: Lsn): Row {
    const order = (this.#byTable.get(tableId) ?? 0n) + 1n;
    this.#byTable.set(tableId, order);
    return { id: `${this.#xid}:${lsn}`, total_order: ++this.#total, data_collection_order: order };
  }

  /** Returns the value of the END record, with the event count of each table. */
  end(lsn: Lsn): Row {
    const tables = inHashSetOrder(this.#byTable.keys()).map((id) => ({
      data_collection: id,
      event_count: this.#byTable.get(id),
    }));
    return { ...this.begin(lsn), status: 'END', event_count: this.#total, data_collections: tables };
  }

  /**
   * Returns the counts as offset fields, so that Debezium can resume counting after a switch. This connector does not
   * read them; it recounts the whole transaction.
   */
  offsetFields(): SourceKey {
    const counts = [...this.#byTable].map(([id, count]) => [`transaction_data_collection_order_${id}`, Number(count)]);
    return { transaction_id: String(this.#xid), ...Object.fromEntries(counts) };
  }
}
