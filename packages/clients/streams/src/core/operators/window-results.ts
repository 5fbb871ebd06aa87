import { timestampOf } from '../formats/fields.ts';
import type { ByteKey } from '../state/byte-store.ts';
import { DueEntries } from '../state/due-entries.ts';
import type { WindowStore } from '../state/window-store.ts';
import type { ProcessorNode } from '../task/processor-node.ts';
import { createRecord, NO_HEADERS, type StreamRecord } from '../task/stream-record.ts';
import type { CommittedTime } from '../task/task-context.ts';
import type { AggregateSpec } from './aggregate.ts';
import { TableWriter } from './table-writer.ts';

export interface WindowSpec extends AggregateSpec {
  /** The index of this processor within a cogroup, or 0. Each processor tracks its stream time under its own index. */
  readonly index: number;
  /**
   * Windows close when the stream time is this far past their end. For session windows, it includes the inactivity gap.
   */
  readonly graceMs: number;
  readonly isFinal: boolean;
  readonly idleMs: number | undefined;
}

/**
 * The logic that all windowed aggregations share: tracking stream time, emitting final results, and deleting expired
 * windows. A window is never deleted before its final result is emitted.
 */
export class WindowResults {
  readonly writer: TableWriter<WindowStore>;
  readonly store: WindowStore;
  readonly #node: ProcessorNode;
  readonly #graceMs: number;
  readonly #lagMs: number;
  readonly #time: CommittedTime;
  readonly #final: { readonly due: DueEntries; readonly closeTime: CommittedTime } | undefined;
  #headers = NO_HEADERS;

  /**
   * `lagMs` says when a window closes: once `stream time - grace` is at least `lagMs` past the window's timestamp in
   * the store. That timestamp is the start for a time window, and the end for a session.
   */
  constructor(node: ProcessorNode, spec: WindowSpec, lagMs: number) {
    const { task } = node;
    const { name } = spec.store;
    this.writer = TableWriter.of<WindowStore>(node, spec.store, spec.forwarding, !spec.isFinal);
    this.store = this.writer.store;
    this.#node = node;
    this.#graceMs = spec.graceMs;
    this.#lagMs = lagMs;
    const time = task.time(`${name}#${spec.index}`);
    this.#time = time;

    // Java does not commit a processor's stream time. After a migration from Java, recover it from the store and from
    // the last emitted final results.
    time.ms = Math.max(time.ms, this.store.observedMs);
    if (spec.isFinal) {
      const closeTime = task.time(name);
      if (closeTime.ms >= 0) time.ms = Math.max(time.ms, closeTime.ms + spec.graceMs);
      this.store.watcher = new DueEntries(this.store.bytes, 't', closeTime.ms - lagMs + 1);
      this.#final = { due: this.store.watcher, closeTime };
    }

    if (spec.idleMs !== undefined)
      task.idleTimes.unshift({ afterMs: spec.idleMs, time, onAdvanced: () => this.finish(NO_HEADERS) });
  }

  /**
   * Advances the processor's stream time, and returns the window close time: the stream time minus the grace period.
   */
  observe(timestamp: number): number {
    if (timestamp > this.#time.ms) this.#time.ms = timestamp;
    return this.#time.ms - this.#graceMs;
  }

  dropLate(record: StreamRecord, start: number, end: number): void {
    this.#node.drop(
      'late',
      record,
      `its window from ${start} to ${end} had closed at the stream time ${this.#time.ms}; a longer grace would accept it`,
    );
  }

  /**
   * Emits the final results that are due and deletes expired windows. Call it after each record. Final results get the
   * headers of the record that closed their window.
   */
  finish(headers: StreamRecord['headers']): void {
    this.#headers = headers;
    if (this.#final === undefined) this.store.expire();
    else this.#node.task.start(this.#emitClosed);
  }

  readonly #emitClosed = (): boolean => {
    const { due, closeTime } = this.#final!;
    const closeMs = this.#time.ms - this.#graceMs;
    const upToMs = closeMs - this.#lagMs;
    if (due.mayHaveDue(upToMs)) for (const entry of due.take(upToMs)) this.#emit(...this.store.resolve(entry));
    if (due.mayHaveDue(upToMs)) return true;
    if (upToMs >= 0) closeTime.ms = closeMs;
    this.store.expire();
    return false;
  };

  #emit(id: ByteKey, timestamped: Uint8Array | undefined): void {
    if (timestamped === undefined) return;
    const { store } = this;
    const node = this.#node;
    const timestamp = store.plan.layout.kind === 'session' ? store.timeOf(id) : timestampOf(timestamped);
    const headers = this.#headers;
    node.resume(node.task.recordContext, { timestamp, headers }, () =>
      node.forward(createRecord(store.keyOf(id), store.value.decodeTimestamped(timestamped), timestamp, headers)),
    );
  }
}
