/**
 * The windowed stream-stream join. Each side keeps its records in a window store, and looks for matches in the other
 * side's store.
 */
import { bytesOfKey, sizeOfHeaders, timeAt } from '../formats/fields.ts';
import { isLeftKey, readUnmatched, recordKeyOf, unmatchedKey, withUnmatched } from '../formats/unmatched.ts';
import type { ByteKey } from '../state/byte-store.ts';
import { PAGE_LENGTH, type StateStore } from '../state/state-store.ts';
import type { WindowStore } from '../state/window-store.ts';
import { Backlog } from '../task/backlog.ts';
import type { EventTime } from '../task/event-time.ts';
import type { Operator, ProcessorNode } from '../task/processor-node.ts';
import { createRecord, NO_HEADERS, type StreamRecord, storedContext } from '../task/stream-record.ts';
import type { StoreSpec } from '../topology/store-plan.ts';

export type Joiner = (left: unknown, right: unknown, key: unknown) => unknown;
export type JoinKind = 'inner' | 'left' | 'outer';

export interface StreamJoinSpec {
  readonly kind: JoinKind;
  readonly joiner: Joiner;
  /** A right record matches a left record if it is at most `beforeMs` earlier or `afterMs` later. */
  readonly beforeMs: number;
  readonly afterMs: number;
  readonly graceMs: number;
  readonly idleMs: number | undefined;
  readonly left: StoreSpec;
  readonly right: StoreSpec;
  /** The store for records that have no match yet. Only left and outer joins have one. */
  readonly unmatched: StoreSpec | undefined;
}

/**
 * Forwards a record to the join processor of its side, and then puts it into that side's window store. The value is
 * serialized first, because the joiner may mutate it.
 */
export function joinWindow(spec: StreamJoinSpec, isLeft: boolean): Operator {
  return (node) => {
    const store = node.task.store<WindowStore>(isLeft ? spec.left : spec.right);
    return Backlog.of(node, spec.left.name).inOrder(node, (record) => {
      const { key, value, timestamp } = record;
      if (key === null) return node.forward(record);
      const keyBytes = store.key.encodeKey(key);
      const timestamped = value === null ? null : store.value.encodeTimestamped(value, timestamp);
      const id = store.nextId(keyBytes, timestamp);
      store.checkSize(id.length + (timestamped?.length ?? 0) + sizeOfHeaders(record.headers));
      node.forward(record);
      store.log(id, timestamped, timestamp, record.headers);
      if (timestamped === null) return;
      if (timestamp < store.liveFromMs)
        return node.drop('expired', record, 'it is too old to wait for partners; a longer grace would keep it');
      store.write(id, timestamped, timestamp, true);
      store.expire();
    });
  };
}

export function joinSide(spec: StreamJoinSpec, isLeft: boolean): Operator {
  const { joiner, kind } = spec;
  const [backMs, aheadMs] = isLeft ? [spec.beforeMs, spec.afterMs] : [spec.afterMs, spec.beforeMs];
  const isOuter = kind === 'outer' || (kind === 'left' && isLeft);
  const join: Joiner = isLeft ? joiner : (own, other, key) => joiner(other, own, key);

  return (node) => {
    const others = node.task.store<WindowStore>(isLeft ? spec.right : spec.left);
    const time = node.eventTime(`${(spec.unmatched ?? spec.left).name}#0`);
    others.users.push(time);
    const unmatched =
      spec.unmatched && node.task.shared(`join ${spec.unmatched.name}`, () => new UnmatchedRecords(spec, node, time));
    const backlog = Backlog.of(node, spec.left.name);

    return (record) => {
      const { key, value, timestamp, headers } = record;
      const timeMs = time.observe(timestamp);
      if (isOuter && key === null && value !== null)
        return node.forward(createRecord(key, join(value, null, key) ?? null, timestamp, headers));
      if (node.dropIfNull(record, true)) return;

      if (timestamp >= timeMs) unmatched?.emitClosed(record, aheadMs);
      const keyBytes = others.key.encodeKey(key);
      let isUnmatched = true;

      backlog.forEach(
        node,
        record,
        others.fetch(keyBytes, timestamp - backMs, timestamp + aheadMs),
        ([id, timestamped]) => {
          const otherMs = others.timeOf(id);
          isUnmatched = false;
          unmatched?.remove(unmatchedKey(otherMs, !isLeft, keyBytes), timestamp);
          node.forwardOneOfMany(
            createRecord(
              key,
              join(value, others.value.decodeTimestamped(timestamped), key) ?? null,
              Math.max(timestamp, otherMs),
              headers,
            ),
          );
        },
      );

      if (!isUnmatched || !isOuter) return;
      if (timestamp + aheadMs < timeMs)
        node.forward(createRecord(key, join(value, null, key) ?? null, timestamp, headers));
      else unmatched!.add(keyBytes, isLeft, record);
    };
  };
}

/** A scan for unmatched records whose windows have closed. */
interface Search {
  cursor: ByteKey;
  isLeftOpen: boolean;
  isRightOpen: boolean;
  readonly cause: Pick<StreamRecord, 'timestamp' | 'headers'>;
}

const newSearch = (cause: Search['cause']): Search => ({ cursor: '', isLeftOpen: false, isRightOpen: false, cause });

/**
 * The records of a left or outer join that have no match yet. When a record's join window closes, it is emitted once,
 * joined with null.
 */
class UnmatchedRecords {
  readonly #spec: StreamJoinSpec;
  readonly #node: ProcessorNode;
  readonly #store: StateStore;
  readonly #time: EventTime;
  /**
   * The timestamp from which the next scan of the store continues. It moves back when a record with an earlier
   * timestamp is added. As in Java, the next scan runs once the join window of this timestamp has closed.
   */
  #searchFromMs: number;
  #search: Search | undefined;

  constructor(spec: StreamJoinSpec, node: ProcessorNode, time: EventTime) {
    const { task } = node;
    this.#spec = spec;
    this.#node = node;
    this.#store = task.store(spec.unmatched!);
    this.#searchFromMs = this.#findOldest();
    this.#time = time;
    time.idleMs = spec.idleMs;
    time.findOldestHeld = () => this.#findOldest();
    time.onAdvanced = () => this.#begin({ timestamp: time.ms, headers: NO_HEADERS });
    if (time.ms >= 0) this.#search = newSearch({ timestamp: time.ms, headers: NO_HEADERS });
    task.addResumable(this.#searchPage);
  }

  add(key: ByteKey, isLeft: boolean, { value, timestamp }: StreamRecord): void {
    const id = unmatchedKey(timestamp, isLeft, key);
    const list = withUnmatched(this.#store.bytes.get(id), isLeft, this.#windowStore(isLeft).value.encode(value));
    this.#store.bytes.put(id, list);
    this.#store.send(id, list, timestamp);
    this.#searchFromMs = Math.min(this.#searchFromMs, timestamp);
  }

  remove(id: ByteKey, timestamp: number): void {
    if (this.#store.bytes.get(id) === undefined) return;
    this.#store.bytes.put(id, null);
    this.#store.send(id, null, timestamp);
  }

  emitClosed(cause: StreamRecord, aheadMs: number): void {
    if (this.#searchFromMs + aheadMs + this.#spec.graceMs < this.#time.ms) this.#begin(cause);
  }

  #findOldest(): number {
    const [first] = this.#store.bytes.range('', undefined, false, 1);
    return first === undefined ? Number.POSITIVE_INFINITY : timeAt(first[0], 0);
  }

  #begin(cause: Pick<StreamRecord, 'timestamp' | 'headers'>): void {
    this.#searchFromMs = Number.POSITIVE_INFINITY;
    this.#search = newSearch(cause);
    this.#node.task.start(this.#searchPage);
  }

  readonly #searchPage = (): boolean => {
    const search = this.#search;
    if (search === undefined) return false;

    const { kind, afterMs, beforeMs, graceMs } = this.#spec;
    const { bytes } = this.#store;
    const page = bytes.range(search.cursor, undefined, false, PAGE_LENGTH);

    for (const [id, list] of page) {
      const isLeft = isLeftKey(id);
      this.#searchFromMs = timeAt(id, 0);
      if (search.isLeftOpen && search.isRightOpen) return this.#end();
      if (this.#searchFromMs + (isLeft ? afterMs : beforeMs) + graceMs < this.#time.ms) {
        this.#emit(id, list, search.cause);
        continue;
      }

      search[isLeft ? 'isLeftOpen' : 'isRightOpen'] = true;
      if (search.isLeftOpen && search.isRightOpen && readUnmatched(list).length > 1) return this.#end();
      if (kind === 'outer') continue;
      this.#searchFromMs = timeAt(bytes.range('', undefined, true, 1)[0]![0], 0);
      return this.#end();
    }

    if (page.length < PAGE_LENGTH) return this.#end();
    search.cursor = `${page.at(-1)![0]}\0`;
    return true;
  };

  #end(): false {
    this.#search = undefined;
    return false;
  }

  #emit(id: ByteKey, list: Uint8Array, cause: Pick<StreamRecord, 'timestamp' | 'headers'>): void {
    const node = this.#node;
    const isLeft = isLeftKey(id);
    const side = this.#windowStore(isLeft);
    const timestamp = timeAt(id, 0);
    const { headers } = cause;
    const place = { topic: side.plan.serdeTopic, offset: -1 };
    const entry = { timestamp, headers };
    for (const bytes of readUnmatched(list))
      node.resume(storedContext(place, bytesOfKey(recordKeyOf(id)), bytes, entry), entry, () => {
        const key = side.key.decodeKey(recordKeyOf(id));
        const value = side.value.decode(bytes);
        const joined = isLeft ? this.#spec.joiner(value, null, key) : this.#spec.joiner(null, value, key);
        node.forward(createRecord(key, joined ?? null, timestamp, headers));
      });
    this.remove(id, cause.timestamp);
  }

  #windowStore(isLeft: boolean): StateStore {
    return this.#node.task.store(isLeft ? this.#spec.left : this.#spec.right);
  }
}
