/** The windowed stream-stream join. Each side keeps its records in a window store, and looks for matches in the other side's store. */
import { timeAt } from '../formats/fields.ts';
import { isLeftKey, readUnmatched, recordKeyOf, unmatchedKey, withUnmatched } from '../formats/unmatched.ts';
import type { ByteKey } from '../state/byte-store.ts';
import { PAGE_LENGTH, type Stored } from '../state/stored.ts';
import type { WindowStore } from '../state/window-store.ts';
import { Backlog } from '../task/backlog.ts';
import { NO_HEADERS, type Row, rowOf } from '../task/row.ts';
import type { Operator, Step } from '../task/step.ts';
import type { CommittedTime } from '../task/task-scope.ts';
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

/** Forwards a record to its side of the join, and then puts it into that side's window store. The value is serialized first, because the joiner may mutate it. */
export function joinWindow(spec: StreamJoinSpec, isLeft: boolean): Operator {
  return (step) => {
    const store = step.task.store<WindowStore>(isLeft ? spec.left : spec.right);
    return Backlog.of(step, spec.left.name).inOrder(step, (row) => {
      const { key, value, timestamp } = row;
      if (key === null) return step.forward(row);
      const keyBytes = store.key.encodeKey(key);
      const stamped = value === null ? null : store.value.encodeStamped(value, timestamp);
      step.forward(row);
      const id = store.nextId(keyBytes, timestamp);
      store.log(id, stamped, timestamp, row.headers);
      if (stamped === null) return;
      if (timestamp < store.liveFromMs)
        return step.drop('expired', row, 'it is too old to wait for partners; a longer grace would keep it');
      store.write(id, stamped, timestamp, true);
      store.expire();
    });
  };
}

export function joinSide(spec: StreamJoinSpec, isLeft: boolean): Operator {
  const { joiner, kind } = spec;
  const [backMs, aheadMs] = isLeft ? [spec.beforeMs, spec.afterMs] : [spec.afterMs, spec.beforeMs];
  const isOuter = kind === 'outer' || (kind === 'left' && isLeft);
  const join: Joiner = isLeft ? joiner : (own, other, key) => joiner(other, own, key);
  return (step) => {
    const others = step.task.store<WindowStore>(isLeft ? spec.right : spec.left);
    const unmatched =
      spec.unmatched && step.task.shared(`join ${spec.unmatched.name}`, () => new Unmatched(spec, step));
    const backlog = Backlog.of(step, spec.left.name);
    return (row) => {
      const { key, value, timestamp, headers } = row;
      const timeMs = unmatched?.observe(timestamp) ?? timestamp;
      if (isOuter && key === null && value !== null)
        return step.forward(rowOf(key, join(value, null, key) ?? null, timestamp, headers));
      if (step.dropsNull(row, true)) return;
      if (timestamp === timeMs) unmatched?.emitClosed(row, aheadMs);
      const keyBytes = others.key.encodeKey(key);
      let isAlone = true;
      backlog.forEach(step, row, others.fetch(keyBytes, timestamp - backMs, timestamp + aheadMs), ([id, stamped]) => {
        const otherMs = others.timeOf(id);
        isAlone = false;
        unmatched?.remove(unmatchedKey(otherMs, !isLeft, keyBytes), timestamp);
        step.forward(
          rowOf(
            key,
            join(value, others.value.decodeStamped(stamped), key) ?? null,
            Math.max(timestamp, otherMs),
            headers,
          ),
        );
      });
      if (!isAlone || !isOuter) return;
      if (timestamp + aheadMs < timeMs) step.forward(rowOf(key, join(value, null, key) ?? null, timestamp, headers));
      else unmatched!.add(keyBytes, isLeft, row);
    };
  };
}

/** The records of a left or outer join that have no match yet. When a record's join window closes, it is emitted once, joined with null. */
class Unmatched {
  readonly #spec: StreamJoinSpec;
  readonly #step: Step;
  readonly #store: Stored;
  readonly #time: CommittedTime;
  /** The timestamp at which the last scan of the store stopped, or that of an earlier record added since. As in Java, the next scan starts when the join window of this timestamp closes. */
  #searchFromMs: number;
  #search:
    | { cursor: ByteKey; isLeftOpen: boolean; isRightOpen: boolean; readonly cause: Pick<Row, 'timestamp' | 'headers'> }
    | undefined;

  constructor(spec: StreamJoinSpec, step: Step) {
    const { task } = step;
    this.#spec = spec;
    this.#step = step;
    this.#store = task.store(spec.unmatched!);
    const [first] = this.#store.bytes.range('', undefined, false, 1);
    this.#searchFromMs = first === undefined ? Number.POSITIVE_INFINITY : timeAt(first[0], 0);
    const time = task.time(`${spec.unmatched!.name}#0`);
    this.#time = time;
    if (spec.idleMs !== undefined)
      task.idleTimes.unshift({
        afterMs: spec.idleMs,
        time,
        onAdvanced: () => this.#begin({ timestamp: time.ms, headers: NO_HEADERS }),
      });
  }

  /** Advances the join's stream time to `timestamp` if that is later, and returns the stream time. */
  observe(timestamp: number): number {
    this.#time.ms = Math.max(this.#time.ms, timestamp);
    return this.#time.ms;
  }

  add(key: ByteKey, isLeft: boolean, { value, timestamp }: Row): void {
    const id = unmatchedKey(timestamp, isLeft, key);
    const list = withUnmatched(this.#store.bytes.get(id), isLeft, this.#sideOf(isLeft).value.encode(value));
    this.#store.bytes.put(id, list);
    this.#store.send(id, list, timestamp);
    this.#searchFromMs = Math.min(this.#searchFromMs, timestamp);
  }

  remove(id: ByteKey, timestamp: number): void {
    if (this.#store.bytes.get(id) === undefined) return;
    this.#store.bytes.put(id, null);
    this.#store.send(id, null, timestamp);
  }

  emitClosed(cause: Row, aheadMs: number): void {
    if (this.#searchFromMs + aheadMs + this.#spec.graceMs < this.#time.ms) this.#begin(cause);
  }

  #begin(cause: Pick<Row, 'timestamp' | 'headers'>): void {
    this.#searchFromMs = Number.POSITIVE_INFINITY;
    this.#search = { cursor: '', isLeftOpen: false, isRightOpen: false, cause };
    this.#step.task.start(this.#searchPage);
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

  #emit(id: ByteKey, list: Uint8Array, cause: Pick<Row, 'timestamp' | 'headers'>): void {
    const step = this.#step;
    const isLeft = isLeftKey(id);
    const side = this.#sideOf(isLeft);
    const [timestamp, { headers }] = [timeAt(id, 0), cause];
    for (const bytes of readUnmatched(list))
      step.resume({ ...step.task.origin, record: undefined }, { timestamp, headers }, () => {
        const [key, value] = [side.key.decodeKey(recordKeyOf(id)), side.value.decode(bytes)];
        const joined = isLeft ? this.#spec.joiner(value, null, key) : this.#spec.joiner(null, value, key);
        step.forward(rowOf(key, joined ?? null, timestamp, headers));
      });
    this.remove(id, cause.timestamp);
  }

  #sideOf(isLeft: boolean): Stored {
    return this.#step.task.store(isLeft ? this.#spec.left : this.#spec.right);
  }
}
