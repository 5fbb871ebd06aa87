import { TIMER_CONTEXT } from './stream-record.ts';
import type { TaskContext } from './task-context.ts';

/** Fires a task's timers (Java's punctuators). */
export class TimerSchedule {
  readonly #task: TaskContext;
  /**
   * The next due time of each timer. As in Java, stream-time timers are aligned to the epoch, and wall-clock timers to
   * the start of the task.
   */
  readonly #dueMs: (number | undefined)[];

  constructor(task: TaskContext) {
    this.#task = task;
    this.#dueMs = task.timers.map(({ by }) => (by === 'clock' ? undefined : 0));
  }

  get deadlineMs(): number {
    let deadlineMs = Number.POSITIVE_INFINITY;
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
}
