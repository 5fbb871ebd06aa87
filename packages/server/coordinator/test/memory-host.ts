/**
 * Common part of the coordinators' test hosts: partition logs in memory, and a clock that the test advances.
 */
import type { RecordBatch } from '@skarab/records';
import type { LoadEffect } from '../src/index.ts';

/** One partition of a coordinator's topic. */
export interface TestLog {
  readonly batches: RecordBatch[];
  logEndOffset: number;
  highWatermark: number;
}

/** The methods of a coordinator that the host calls by itself. `E` are the coordinator's effects. */
interface HostedCoordinator<E> {
  onTimer(nowMs: number): void;
  onCommitted(partition: number, highWatermark: number, nowMs: number): void;
  nextDeadlineMs(): number | null;
  takeEffects(): E[];
}

export abstract class MemoryHost<E> {
  abstract readonly coordinator: HostedCoordinator<E>;
  readonly logs = new Map<number, TestLog>();
  nowMs = 1_000_000;

  protected abstract execute(effect: E): void;

  log(partition = 0): TestLog {
    let log = this.logs.get(partition);
    if (log === undefined) {
      log = { batches: [], logEndOffset: 0, highWatermark: 0 };
      this.logs.set(partition, log);
    }
    return log;
  }

  /** Advances the clock and fires each timer at its deadline. */
  advance(ms: number): void {
    const endMs = this.nowMs + ms;
    for (;;) {
      const deadlineMs = this.coordinator.nextDeadlineMs();
      if (deadlineMs === null || deadlineMs > endMs) break;
      this.nowMs = Math.max(this.nowMs, deadlineMs);
      this.coordinator.onTimer(this.nowMs);
      this.settle();
    }
    this.nowMs = endMs;
  }

  /** Executes effects until none are left. */
  settle(): void {
    for (;;) {
      const effects = this.coordinator.takeEffects();
      if (effects.length === 0) return;
      for (const effect of effects) this.execute(effect);
    }
  }

  /** Advances the high watermark to the end of the log. */
  protected commitLog(partition: number): void {
    const log = this.log(partition);
    log.highWatermark = log.logEndOffset;
    this.coordinator.onCommitted(partition, log.highWatermark, this.nowMs);
  }

  protected loadLog({ partition, load }: LoadEffect): void {
    const log = this.log(partition);
    for (const batch of log.batches) load.replay(batch, log.highWatermark);
    load.complete(log.highWatermark, log.logEndOffset, this.nowMs);
  }
}
