import type { ByteKey } from '../state/byte-store.ts';
import { KeyValueStore } from '../state/key-value-store.ts';
import type { TableStore } from '../state/stored.ts';
import { NO_HEADERS, type Row, rowOf } from '../task/row.ts';
import type { Step } from '../task/step.ts';
import type { StoreSpec } from '../topology/store-plan.ts';
import { RecordCache, type Update } from './record-cache.ts';

/** Whether downstream processors need the old value with each update of a table. It can change until the topology is fully built. */
export interface Demand {
  sendsOld: boolean;
}

/**
 * Writes updates to a table's store immediately, and sends them to the changelog and downstream, through the record cache if that is enabled.
 *
 * An update that does not change the value is sent, too: after a crash, the store may already have it while the output topic does not.
 */
export class TableWriter<S extends TableStore = TableStore> {
  readonly store: S;
  readonly #step: Step;
  readonly #sendsOld: boolean;
  readonly #forwards: boolean;
  readonly #cache: RecordCache | undefined;
  readonly #expiring: KeyValueStore | undefined;

  /** Returns the task's writer for a store. The processors of a cogroup share one store and one child, and so one writer. If `forwards` is false, updates go only to the changelog. */
  static of<S extends TableStore>(step: Step, spec: StoreSpec, { sendsOld }: Demand, forwards = true): TableWriter<S> {
    return step.task.shared(`writer ${spec.name}`, () => new TableWriter<S>(step, spec, sendsOld, forwards));
  }

  private constructor(step: Step, spec: StoreSpec, sendsOld: boolean, forwards: boolean) {
    const { task } = step;
    const store = task.store<S>(spec);
    this.store = store;
    this.#step = step;
    this.#sendsOld = sendsOld;
    this.#forwards = forwards && step.children.length > 0;
    if (task.settings.cacheBytes > 0 && spec.layout.kind !== 'versioned') {
      this.#cache = new RecordCache(task, (update) => this.#publish(update));
      task.caches.unshift(this.#cache);
    }
    if (!(store instanceof KeyValueStore) || store.ttlMs === undefined) return;
    this.#expiring = store;
    task.sweeps.unshift(() => {
      for (const [id, stamped] of store.sweep(task.streamTimeMs)) this.#expire(id, stamped);
    });
  }

  /** Returns the stored value that an update will replace. If its TTL has expired, the key is deleted first, so that downstream processors see a tombstone. */
  read(id: ByteKey): Uint8Array | undefined {
    const stamped = this.store.read(id);
    if (stamped === undefined || !this.#expiring?.hasExpired(stamped, this.#step.task.streamTimeMs)) return stamped;
    this.#expire(id, stamped);
    return undefined;
  }

  encode(value: unknown, loggedAt: number): Uint8Array | null {
    return value === null ? null : this.store.value.encodeStamped(value, loggedAt);
  }

  /**
   * Applies one update. `before` is the result of `read`, and `loggedAt` is the timestamp for the changelog record.
   *
   * Walk: streams-record 4 — writes the store, and passes the update through the record cache to the changelog and downstream processors.
   */
  update(
    id: ByteKey,
    before: Uint8Array | undefined,
    { key, value, timestamp, headers }: Row,
    loggedAt = timestamp,
    stamped = this.encode(value, loggedAt),
  ): void {
    const { store } = this;
    const outcome = store.write(id, stamped, loggedAt, before === undefined);
    if (this.#cache !== undefined) {
      this.#cache.put(id, before, stamped, timestamp, loggedAt, headers);
      return;
    }
    store.log(id, stamped, loggedAt);
    if (outcome === 'expired')
      this.#step.task.drop(this.#step.name, 'expired', timestamp, `it is older than the history of ${store.plan.name}`);
    else if (this.#forwards)
      this.#step.forward(rowOf(key, value, timestamp, headers, this.#oldOf(before), outcome === 'latest'));
  }

  /** Applies a record as an update of its key. */
  put(row: Row): void {
    const id = this.store.idOf(row.key);
    this.update(id, this.#sendsOld || this.#cache !== undefined ? this.read(id) : undefined, row);
  }

  #publish({ id, before, stamped, timestamp, loggedAt, headers, topic, offset }: Update): void {
    const { store } = this;
    this.#step.resume({ topic, offset, record: undefined }, { timestamp, headers }, () => {
      store.log(id, stamped, loggedAt);
      if (!this.#forwards) return;
      this.#step.forward(
        rowOf(store.keyOf(id), store.value.decodeStamped(stamped), timestamp, headers, this.#oldOf(before)),
      );
    });
  }

  #expire(id: ByteKey, stamped: Uint8Array): void {
    const { origin, streamTimeMs } = this.#step.task;
    this.#step.resume(origin, { timestamp: streamTimeMs, headers: NO_HEADERS }, () =>
      this.update(id, stamped, rowOf(this.store.keyOf(id), null, streamTimeMs, NO_HEADERS)),
    );
  }

  #oldOf(before: Uint8Array | undefined): unknown {
    return this.#sendsOld ? this.store.value.decodeStamped(before) : null;
  }
}
