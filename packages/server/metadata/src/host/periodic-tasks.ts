/**
 * Periodic tasks of the active controller. A task with remaining work runs again after a short delay.
 *
 * Source: org.apache.kafka.controller.PeriodicTaskControlManager.
 */
import type { Clock, Logger, Timer } from '@skarab/base';

export interface PeriodicTask {
  readonly name: string;
  readonly periodMs: number;
  /** Returns true if work remains, so that the task runs again soon. */
  readonly run: () => boolean;
}

const SOON_MS = 10;
const AFTER_ERROR_MS = 300_000;

export class PeriodicTasks {
  readonly #tasks: readonly PeriodicTask[];
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #timers = new Map<PeriodicTask, Timer>();

  constructor(tasks: readonly PeriodicTask[], clock: Clock, logger: Logger) {
    this.#tasks = tasks;
    this.#clock = clock;
    this.#logger = logger;
  }

  /** Starts all tasks; each runs for the first time after its period. */
  start(): void {
    for (const task of this.#tasks) this.#schedule(task, task.periodMs);
  }

  stop(): void {
    for (const timer of this.#timers.values()) timer.cancel();
    this.#timers.clear();
  }

  /** Runs a task immediately, unless the tasks have been stopped. */
  runSoon(name: string): void {
    const task = this.#tasks.find((each) => each.name === name);
    if (task !== undefined && this.#timers.has(task)) this.#reschedule(task, 0);
  }

  #schedule(task: PeriodicTask, delayMs: number): void {
    this.#timers.set(
      task,
      this.#clock.after(delayMs, () => this.#run(task)),
    );
  }

  #run(task: PeriodicTask): void {
    try {
      this.#schedule(task, task.periodMs);
      if (!task.run() || !this.#timers.has(task)) return;
      this.#reschedule(task, SOON_MS);
    } catch (error) {
      this.#logger.error({ error, task: task.name }, 'periodic task failed');
      if (this.#timers.has(task)) this.#reschedule(task, AFTER_ERROR_MS);
    }
  }

  #reschedule(task: PeriodicTask, delayMs: number): void {
    this.#timers.get(task)?.cancel();
    this.#schedule(task, delayMs);
  }
}
