import { bytesOfKey } from '../formats/fields.ts';
import type { ByteKey } from '../state/byte-store.ts';
import { KeyValueStore } from '../state/key-value-store.ts';
import type { TableStore } from '../state/state-store.ts';
import type { ProcessorNode } from '../task/processor-node.ts';
import { createRecord, NO_HEADERS, type StreamRecord, storedContext } from '../task/stream-record.ts';
import type { StoreSpec } from '../topology/store-plan.ts';
import { RecordCache, type Update } from './record-cache.ts';

/**
 * Whether downstream processors need the old value with each update of a table. It can change until the topology is
 * fully built.
 */
export interface ForwardingOptions {
  sendsOldValues: boolean;
}

/**
 * Writes updates to a table's store immediately, and sends them to the changelog and downstream processors. If the
 * record cache is enabled, the sending is deferred until the cache is flushed.
 *
 * An update is sent even if it does not change the value, because after a crash, the store may already have the value
 * while the output topic does not.
 */
export class TableWriter<S extends TableStore = TableStore> {
  readonly store: S;
  readonly #node: ProcessorNode;
  readonly #sendsOldValues: boolean;
  readonly #forwards: boolean;
  readonly #cache: RecordCache | undefined;
  readonly #expiring: KeyValueStore | undefined;

  /**
   * Returns the task's writer for a store. The processors of a cogroup share one writer, because they have the same
   * store and the same child node. If `forwards` is false, updates go only to the changelog.
   */
  static of<S extends TableStore>(
    node: ProcessorNode,
    spec: StoreSpec,
    { sendsOldValues }: ForwardingOptions,
    forwards = true,
  ): TableWriter<S> {
    return node.task.shared(`writer ${spec.name}`, () => new TableWriter<S>(node, spec, sendsOldValues, forwards));
  }

  private constructor(node: ProcessorNode, spec: StoreSpec, sendsOldValues: boolean, forwards: boolean) {
    const { task } = node;
    const store = task.store<S>(spec);
    this.store = store;
    this.#node = node;
    this.#sendsOldValues = sendsOldValues;
    this.#forwards = forwards && node.children.length > 0;
    if (task.settings.cacheBytes > 0 && spec.layout.kind !== 'versioned') {
      this.#cache = new RecordCache(task, this.#forwards && task.keepsInputs, (update) => this.#publish(update));
      task.caches.unshift(this.#cache);
    }
    if (!(store instanceof KeyValueStore) || store.ttlMs === undefined) return;
    this.#expiring = store;
    task.sweeps.unshift(() => {
      for (const [id, timestamped] of store.sweep(task.streamTimeMs)) this.#expire(id, timestamped);
    });
  }

  /**
   * Returns the stored value that an update will replace. If its TTL has expired, the key is deleted first, so that
   * downstream processors see a tombstone.
   */
  read(id: ByteKey): Uint8Array | undefined {
    const timestamped = this.store.read(id);
    if (timestamped === undefined || !this.#expiring?.hasExpired(timestamped, this.#node.task.streamTimeMs))
      return timestamped;
    this.#expire(id, timestamped);
    return undefined;
  }

  encode(value: unknown, loggedAt: number): Uint8Array | null {
    return value === null ? null : this.store.value.encodeTimestamped(value, loggedAt);
  }

  /**
   * Applies one update. `before` is the result of `read`, and `loggedAt` is the timestamp for the changelog record.
   *
   * Code path: streams-record, step 4 — writes the store, and passes the update through the record cache to the
   * changelog and downstream processors.
   */
  update(
    id: ByteKey,
    before: Uint8Array | undefined,
    { key, value, timestamp, headers }: StreamRecord,
    loggedAt = timestamp,
    timestamped = this.encode(value, loggedAt),
  ): void {
    const { store } = this;
    const outcome = store.write(id, timestamped, loggedAt, before === undefined);
    if (this.#cache !== undefined) {
      this.#cache.put(id, before, timestamped, timestamp, loggedAt, headers);
      return;
    }
    store.log(id, timestamped, loggedAt);
    if (outcome === 'expired')
      this.#node.task.drop(this.#node.name, 'expired', timestamp, `it is older than the history of ${store.plan.name}`);
    else if (this.#forwards)
      this.#node.forward(createRecord(key, value, timestamp, headers, this.#oldOf(before), outcome === 'latest'));
  }

  /** Applies a record as an update of its key. */
  put(record: StreamRecord): void {
    const id = this.store.idOf(record.key);
    this.update(id, this.#sendsOldValues || this.#cache !== undefined ? this.read(id) : undefined, record);
  }

  #publish({ id, before, timestamped, timestamp, loggedAt, headers, topic, offset, record }: Update): void {
    const { store } = this;
    this.#node.resume({ topic, offset, record }, { timestamp, headers }, () => {
      store.log(id, timestamped, loggedAt);
      if (!this.#forwards) return;
      this.#node.forward(
        createRecord(
          store.keyOf(id),
          store.value.decodeTimestamped(timestamped),
          timestamp,
          headers,
          this.#oldOf(before),
        ),
      );
    });
  }

  #expire(id: ByteKey, timestamped: Uint8Array): void {
    const { streamTimeMs } = this.#node.task;
    const cause = { timestamp: streamTimeMs, headers: NO_HEADERS };
    this.#node.resume(
      storedContext({ topic: this.store.plan.serdeTopic, offset: -1 }, bytesOfKey(id), null, cause),
      cause,
      () => this.update(id, timestamped, createRecord(this.store.keyOf(id), null, streamTimeMs, NO_HEADERS)),
    );
  }

  #oldOf(before: Uint8Array | undefined): unknown {
    return this.#sendsOldValues ? this.store.value.decodeTimestamped(before) : null;
  }
}
