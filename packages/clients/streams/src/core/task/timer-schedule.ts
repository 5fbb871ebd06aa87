import { TIMER_CONTEXT } from './stream-record.ts';
import type { TaskContext } from './task-context.ts';

/**
 * The interval at which stream time advances while the inputs are idle. If `closeIdleAfter` is shorter, that interval
 * is used instead.
 */
const IDLE_TICK_MS = 1000;

/**
 * Fires a task's timers (Java's punctuators), and advances stream time by the wall clock for processors that have
 * `closeIdleAfter`.
 */
export class TimerSchedule {
  readonly #task: TaskContext;
  /**
   * The next due time of each timer. As in Java, stream-time timers are aligned to the epoch, and wall-clock timers to
   * the start of the task.
   */
  readonly #dueMs: (number | undefined)[];
  #idle: { readonly sinceMs: number; readonly startsMs: number[]; dueMs: number } | undefined;

  constructor(task: TaskContext) {
    this.#task = task;
    this.#dueMs = task.timers.map(({ by }) => (by === 'clock' ? undefined : 0));
  }

  get deadlineMs(): number {
    let deadlineMs = this.#idle?.dueMs ?? Number.POSITIVE_INFINITY;
    for (const [index, { by }] of this.#task.timers.entries())
      if (by === 'clock') deadlineMs = Math.min(deadlineMs, this.#dueMs[index] ?? 0);
    return deadlineMs;
  }

  /**
   * Fires the due timers of one kind, and returns how many fired. A timer that has missed several intervals fires only
   * once.
   */
  fire(by: 'stream-time' | 'clock', timeMs: number): number {
    const task = this.#task;
    let fired = 0;
    for (let index = 0; index < task.timers.length; index++) {
      const timer = task.timers[index]!;
      if (timer.by !== by) continue;
      this.#dueMs[index] ??= timeMs + timer.everyMs;
      const dueMs = this.#dueMs[index]!;
      if (dueMs > timeMs) continue;
      this.#dueMs[index] = dueMs + (Math.floor((timeMs - dueMs) / timer.everyMs) + 1) * timer.everyMs;
      task.recordContext = TIMER_CONTEXT;
      task.isDirty = true;
      timer.fire(timeMs);
      fired++;
    }
    return fired;
  }

  /** Ends the idle period. Call it when a record arrives, or when an input's lag is positive or unknown. */
  endIdling(): void {
    this.#idle = undefined;
  }

  /**
   * Advances stream time by the wall clock. Call it when all inputs are fully processed. Stream time advances by the
   * idle duration minus `afterMs`, so that the next records are not late.
   */
  idle(): void {
    const task = this.#task;
    const { idleTimes, nowMs } = task;
    if (idleTimes.length === 0) return;

    const shortestMs = Math.min(...idleTimes.map(({ afterMs }) => afterMs));
    this.#idle ??= { sinceMs: nowMs, startsMs: idleTimes.map(({ time }) => time.ms), dueMs: nowMs + shortestMs };
    const { sinceMs, startsMs, dueMs } = this.#idle;
    if (nowMs < dueMs) return;

    this.#idle.dueMs = nowMs + Math.min(shortestMs, IDLE_TICK_MS);
    task.recordContext = TIMER_CONTEXT;
    for (const [index, { afterMs, time, onAdvanced }] of idleTimes.entries()) {
      // A processor may get its first record from upstream during the idle period, and so have had no stream time when
      // the period began. In that case, advance its time from that record's timestamp.
      const startMs = startsMs[index]! < 0 ? time.ms : startsMs[index]!;
      startsMs[index] = startMs;
      const timeMs = startMs + Math.floor(nowMs - sinceMs) - afterMs;
      if (startMs < 0 || timeMs <= time.ms) continue;
      time.ms = timeMs;
      onAdvanced();
    }
  }

  /** Whether a call of `idle` would advance stream time now. If so, flush the record caches before calling it. */
  get isIdleDue(): boolean {
    return this.#idle !== undefined && this.#task.nowMs >= this.#idle.dueMs;
  }
}
