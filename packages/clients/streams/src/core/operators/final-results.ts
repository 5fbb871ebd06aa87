/**
 * Emits the result of each window once it has closed (`emit: 'final'`).
 *
 * One record can close millions of windows, so the task may commit in between. The committed *close time* then ends
 * just before the window time that is being emitted, and a count says how many of its keys are done. Closed windows
 * never change, so the next owner skips exactly those.
 */
import { bytesOfKey, timeAt, timeKey, timestampOf, withoutTimestamp } from '../formats/fields.ts';
import type { ByteEntry } from '../state/byte-store.ts';
import { DueEntries } from '../state/due-entries.ts';
import type { WindowStore } from '../state/window-store.ts';
import type { CommittedTime, EventTime } from '../task/event-time.ts';
import type { ProcessorNode } from '../task/processor-node.ts';
import { createRecord, NO_HEADERS, type StreamRecord, storedContext } from '../task/stream-record.ts';

/**
 * Says when windows close. The *close time* is the stream time minus the grace period. A *window time* is a window's
 * timestamp in the store: the start of a time window, or the end of a session.
 */
export interface Closing {
  /** Returns the close time at which a window closes. */
  closeOf(windowMs: number): number;
  /** Returns the window time up to which all windows have closed. */
  lastClosed(closeMs: number): number;
}

export function closingAfter(lagMs: number): Closing {
  return { closeOf: (windowMs) => windowMs + lagMs, lastClosed: (closeMs) => closeMs - lagMs };
}

export class FinalResults {
  /** The stream time up to which all results are emitted. The store keeps the windows that were open then. */
  limitMs: number;
  readonly #node: ProcessorNode;
  readonly #store: WindowStore;
  readonly #time: EventTime;
  readonly #graceMs: number;
  readonly #closing: Closing;
  readonly #due: DueEntries;
  /** Java commits the close time under the same name. */
  readonly #closeTime: CommittedTime;
  /** The window time that is partly emitted, and the number of its keys that are. Both are -1 if there is none. */
  readonly #partTime: CommittedTime;
  readonly #partCount: CommittedTime;
  /** The keys of `#partTime` that an earlier owner has emitted, and that this task has yet to pass. */
  #toSkip: number;
  #headers = NO_HEADERS;

  constructor(node: ProcessorNode, store: WindowStore, time: EventTime, graceMs: number, closing: Closing) {
    const { task } = node;
    const { name } = store.plan;
    this.#node = node;
    this.#store = store;
    this.#time = time;
    this.#graceMs = graceMs;
    this.#closing = closing;
    this.#closeTime = task.time(name);
    this.#partTime = task.time(`${name}#part`);
    this.#partCount = task.time(`${name}#emitted`);
    this.#toSkip = this.#partCount.ms;

    this.limitMs = this.#closeTime.ms < 0 ? -1 : this.#closeTime.ms + graceMs;
    time.raise(this.limitMs);
    time.findOldestHeld = () => this.#findOldestOpen();
    this.#due = new DueEntries(store.bytes, 't', this.#openFromMs);
    store.watcher = this.#due;
    store.users.push(this);
    task.addResumable(this.#emitPage);
  }

  /** Emits the results that are due. They get the headers of the record that has closed their window. */
  emitClosed(headers: StreamRecord['headers']): void {
    this.#headers = headers;
    this.#node.task.start(this.#emitPage);
  }

  /** The earliest window time whose results are not all emitted. */
  get #openFromMs(): number {
    return Math.max(this.#closing.lastClosed(this.#closeTime.ms) + 1, 0);
  }

  #findOldestOpen(): number {
    const [first] = this.#store.bytes.range(`t${timeKey(this.#openFromMs)}`, 'u', false, 1);
    return first === undefined ? Number.POSITIVE_INFINITY : timeAt(first[0], 1);
  }

  readonly #emitPage = (): boolean => {
    const due = this.#due;
    const closeMs = this.#time.ms - this.#graceMs;
    const upToMs = this.#closing.lastClosed(closeMs);
    if (due.mayHaveDue(upToMs)) for (const entry of due.take(upToMs)) this.#pass(entry);
    if (due.mayHaveDue(upToMs)) return true;

    if (upToMs >= 0) this.#closeTime.ms = closeMs;
    this.#partTime.ms = this.#partCount.ms = -1;
    this.limitMs = this.#time.ms;
    this.#store.expire();
    return false;
  };

  #pass(entry: ByteEntry): void {
    const windowMs = timeAt(entry[0], 1);
    // Where a clock jumps ahead, several windows end together, so the close time does not show which are done.
    if (windowMs < this.#partTime.ms) return;
    if (windowMs !== this.#partTime.ms) {
      this.#closeTime.ms = Math.max(this.#closeTime.ms, this.#closing.closeOf(windowMs) - 1);
      this.#partTime.ms = windowMs;
      this.#partCount.ms = this.#toSkip = 0;
    }

    if (this.#toSkip-- > 0) return;
    this.#partCount.ms++;
    this.#node.task.isDirty = true;
    this.#emit(entry);
  }

  #emit(entry: ByteEntry): void {
    const store = this.#store;
    const node = this.#node;
    const [id, timestamped] = store.resolve(entry);
    if (timestamped === undefined) return;
    const timestamp = store.plan.layout.kind === 'session' ? store.timeOf(id) : timestampOf(timestamped);
    const cause = { timestamp, headers: this.#headers };
    const place = { topic: store.plan.serdeTopic, offset: -1 };

    node.resume(
      storedContext(place, bytesOfKey(store.windowedKeyOf(id)), withoutTimestamp(timestamped), cause),
      cause,
      () =>
        node.forward(
          createRecord(store.keyOf(id), store.value.decodeTimestamped(timestamped), timestamp, cause.headers),
        ),
    );
  }
}
