import type { WindowStore } from '../state/window-store.ts';
import type { EventTime } from '../task/event-time.ts';
import type { ProcessorNode } from '../task/processor-node.ts';
import { NO_HEADERS, type StreamRecord } from '../task/stream-record.ts';
import type { AggregateSpec } from './aggregate.ts';
import { type Closing, FinalResults } from './final-results.ts';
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
  readonly #time: EventTime;
  readonly #final: FinalResults | undefined;

  constructor(node: ProcessorNode, spec: WindowSpec, closing: Closing) {
    this.writer = TableWriter.of<WindowStore>(node, spec.store, spec.forwarding, !spec.isFinal);
    this.store = this.writer.store;
    this.#node = node;
    this.#graceMs = spec.graceMs;

    const time = node.eventTime(`${spec.store.name}#${spec.index}`);
    this.#time = time;
    time.recover(this.store.observedMs);
    time.idleMs = spec.idleMs;
    time.onAdvanced = () => this.finish(NO_HEADERS);
    this.store.users.push(time);
    if (spec.isFinal) this.#final = new FinalResults(node, this.store, time, spec.graceMs, closing);
  }

  /**
   * Advances the processor's stream time, and returns the window close time: the stream time minus the grace period.
   */
  observe(timestamp: number): number {
    return this.#time.observe(timestamp) - this.#graceMs;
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
    if (this.#final === undefined) this.store.expire();
    else this.#final.emitClosed(headers);
  }
}
