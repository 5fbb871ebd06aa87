/**
 * The operator behind `suppress`. It buffers the updates of a table, and emits only the latest update of each key when
 * its time limit expires.
 */
import { type BufferedRecord, readBuffered, SUPPRESS_HEADERS, writeBuffered } from '../formats/buffered-record.ts';
import { bytesOf, bytesOfKey, timeAt } from '../formats/fields.ts';
import type { Windowed } from '../formats/serdes.ts';
import type { ByteKey } from '../state/byte-store.ts';
import { DueEntries } from '../state/due-entries.ts';
import { scan } from '../state/state-store.ts';
import type { SuppressStore } from '../state/suppress-store.ts';
import type { EventTime } from '../task/event-time.ts';
import type { Operator, ProcessorNode } from '../task/processor-node.ts';
import { createRecord, type StreamRecord, storedContext } from '../task/stream-record.ts';
import type { Cache } from '../task/task-context.ts';
import type { StoreSpec } from '../topology/store-plan.ts';
import type { ValueGetterSupplier } from './value-getter.ts';

export interface SuppressSpec {
  readonly store: StoreSpec;
  /**
   * True for `window-closes`: the time limit counts from the window end instead of the key's first update, and
   * tombstones are not emitted.
   */
  readonly isFinal: boolean;
  readonly waitMs: number;
  readonly maxKeys: number | undefined;
  readonly idleMs: number | undefined;
}

/** The number of changed keys above which the buffer writes to its changelog without waiting for the commit. */
const MAX_UNLOGGED = 50_000;

export function suppress(spec: SuppressSpec): Operator {
  return (node) => {
    const buffer = new SuppressBuffer(spec, node);
    return (record) => buffer.add(record);
  };
}

/**
 * Returns the value getter of a suppressed table. For a buffered key, it returns the last value that was emitted, not
 * the buffered one.
 */
export function suppressValueGetter(parent: ValueGetterSupplier, spec: StoreSpec): ValueGetterSupplier {
  return {
    stores: [spec, ...parent.stores],
    open(task, seesExpired) {
      const lookUp = parent.open(task, seesExpired);
      const store = task.store<SuppressStore>(spec);
      return (key) => {
        const buffered = store.read(store.key.encodeKey(key));
        if (buffered === undefined) return lookUp(key);
        const { prior } = readBuffered(buffered);
        return prior === null ? undefined : { value: store.value.decode(prior), timestamp: -1 };
      };
    },
  };
}

class SuppressBuffer implements Cache {
  readonly #spec: SuppressSpec;
  readonly #node: ProcessorNode;
  readonly #store: SuppressStore;
  readonly #due: DueEntries;
  readonly #time: EventTime;
  readonly #unlogged = new Set<ByteKey>();
  /** The number of buffered keys. Restored keys are counted only if `maxKeys` is set. */
  #keyCount = 0;

  constructor(spec: SuppressSpec, node: ProcessorNode) {
    const { task } = node;
    this.#spec = spec;
    this.#node = node;
    this.#store = task.store(spec.store);
    this.#due = new DueEntries(this.#store.bytes, 't', 0);
    this.#time = node.eventTime(`${spec.store.name}#0`);
    if (spec.maxKeys !== undefined) for (const _ of scan(this.#store.bytes, 't', 'u')) this.#keyCount++;
    task.caches.unshift(this);
    task.addResumable(this.#emitDue);
    this.#time.idleMs = spec.idleMs;
    this.#time.onAdvanced = () => task.start(this.#emitDue);
    this.#time.findOldestHeld = () => this.#findOldestHeld();
  }

  get isEmpty(): boolean {
    return this.#unlogged.size === 0;
  }

  add(record: StreamRecord): void {
    const store = this.#store;
    const { task } = this.#node;
    const { timestamp, headers } = record;
    this.#time.observe(timestamp);
    const key = store.key.encodeKey(record.key);
    const before = store.read(key);
    const earlier = before && readBuffered(before);
    const value = record.value === null ? null : bytesOf(store.value.encode(record.value));

    const old = record.old === null ? null : bytesOf(store.value.encode(record.old));
    const prior = earlier === undefined ? old : earlier.prior;
    const bufferTime = earlier?.bufferTime ?? (this.#spec.isFinal ? (record.key as Windowed<unknown>).end : timestamp);
    const { topic, offset } = task.recordContext;
    store.write(
      key,
      writeBuffered({ timestamp, offset, topic, partition: task.partition, headers, prior, old, value, bufferTime }),
      before,
    );

    this.#unlogged.add(key);
    if (before === undefined) this.#keyCount++;
    this.#due.notice(bufferTime);
    task.start(this.#emitDue);
    if (this.#unlogged.size > MAX_UNLOGGED) this.flush(1024);
  }

  flush(count: number): number {
    let flushed = 0;
    for (const key of this.#unlogged) {
      if (flushed === count) break;
      const buffered = this.#store.read(key) ?? null;
      this.#store.send(
        key,
        buffered,
        Math.floor(this.#node.task.nowMs),
        buffered === null ? undefined : SUPPRESS_HEADERS,
      );
      this.#unlogged.delete(key);
      flushed++;
    }
    return flushed;
  }

  #findOldestHeld(): number {
    const [first] = this.#store.bytes.range('t', 'u', false, 1);
    if (first === undefined) return Number.POSITIVE_INFINITY;
    return this.#spec.isFinal
      ? (this.#store.key.decodeKey(first[0].slice(9)) as Windowed<unknown>).start
      : timeAt(first[0], 1);
  }

  readonly #emitDue = (): boolean => {
    const { waitMs, maxKeys = Number.POSITIVE_INFINITY } = this.#spec;
    const upToMs = this.#time.ms - waitMs;
    for (const [indexKey] of this.#due.take(upToMs)) this.#emit(indexKey);
    if (this.#due.mayHaveDue(upToMs)) return true;
    if (this.#keyCount > maxKeys)
      for (const [indexKey] of this.#store.bytes.range('t', 'u', false, this.#keyCount - maxKeys)) this.#emit(indexKey);
    return false;
  };

  #emit(indexKey: ByteKey): void {
    const store = this.#store;
    const key = indexKey.slice(9);
    const buffered = store.read(key)!;
    store.write(key, null, buffered);
    this.#unlogged.add(key);
    this.#keyCount--;
    this.#node.task.isDirty = true;
    const entry = readBuffered(buffered);
    if (entry.value === null && this.#spec.isFinal) return;
    this.#node.resume(storedContext(entry, bytesOfKey(key), entry.value, entry), entry, () =>
      this.#forward(key, entry),
    );
  }

  /**
   * Emits a buffered update. As the old value, it sends the last value that was emitted for the key.
   *
   * Java sends the old value of the latest buffered update instead, which makes a downstream aggregation subtract a
   * value that it never added.
   */
  #forward(key: ByteKey, { value, prior, timestamp, headers }: BufferedRecord): void {
    const store = this.#store;
    const decode = (bytes: Uint8Array | null) => bytes && store.value.decode(bytes);
    this.#node.forward(createRecord(store.key.decodeKey(key), decode(value), timestamp, headers, decode(prior)));
  }
}
