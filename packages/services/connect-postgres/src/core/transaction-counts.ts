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

  /** Returns the value of the record that starts the transaction. As in Debezium, each id ends with the position of its own message. */
  begin(lsn: Lsn): Row {
    return {
      status: 'BEGIN',
      id: `${this.#xid}:${lsn}`,
      event_count: null,
      data_collections: null,
      ts_ms: this.#commitTimeMs,
    };
  }

  /** Counts a change, and returns its field `transaction`. */
  add(tableId: string, lsn: Lsn): Row {
    const order = (this.#byTable.get(tableId) ?? 0n) + 1n;
    this.#byTable.set(tableId, order);
    return { id: `${this.#xid}:${lsn}`, total_order: ++this.#total, data_collection_order: order };
  }

  /** Returns the value of the record that ends the transaction. */
  end(lsn: Lsn): Row {
    const tables = inHashSetOrder(this.#byTable.keys()).map((id) => ({
      data_collection: id,
      event_count: this.#byTable.get(id),
    }));
    return { ...this.begin(lsn), status: 'END', event_count: this.#total, data_collections: tables };
  }

  /** Returns the fields of an offset from which Debezium continues to count. This source counts the whole transaction again. */
  offsetFields(): SourceKey {
    const counts = [...this.#byTable].map(([id, count]) => [`transaction_data_collection_order_${id}`, Number(count)]);
    return { transaction_id: String(this.#xid), ...Object.fromEntries(counts) };
  }
}
