/**
 * Cleans in worker threads, so that decompression and hashing do not block the event loop.
 *
 * Threads are started on demand and stopped after a few idle seconds. Small logs are cleaned on the event loop, unless
 * one of their batches would block it. If no thread can be started, all logs are cleaned on the event loop.
 */

import { CorruptDataError, type Logger, realTimers, startThread } from '@skarab/base';
import { ONE_TURN } from '@skarab/records';
import { CallableThread } from '@skarab/threads/calls';
import { CleanerStats } from '../../core/cleaner/cleaner-stats.ts';
import type { CleanedSegment, CleaningOutcome, CleaningTask } from '../../core/cleaner/cleaning-task.ts';
import type { CleanerMethods, MainThreadMethods } from './cleaner-contract.ts';
import type { CleaningRunner, CommitCleaned } from './run-cleaning.ts';

/** A log whose total size is below this is cleaned on the event loop. */
const MIN_THREAD_BYTES = 4 * 1024 * 1024;
const IDLE_MS = 5000;

export interface ThreadRunnerOptions {
  /** Runs the cleanings that do not use a thread. */
  readonly loop: CleaningRunner;
  readonly logger: Logger;
  /** The name of a thread's entry point; default: `cleaner-thread`. */
  readonly entry?: string;
  /** Minimum size of a log to be cleaned in a thread. */
  readonly minBytes?: number;
}

export class ThreadRunner implements CleaningRunner {
  readonly #options: ThreadRunnerOptions;
  readonly #idle: CleanerThread[] = [];
  /** The small logs that must nevertheless be cleaned in a thread, because they contain a large batch. */
  readonly #heavy = new Set<string>();
  #isAvailable = true;

  constructor(options: ThreadRunnerOptions) {
    this.#options = options;
  }

  async run(task: CleaningTask, commit: CommitCleaned, signal: AbortSignal): Promise<CleaningOutcome> {
    const { loop, logger, minBytes = MIN_THREAD_BYTES } = this.#options;
    if (!this.#isAvailable) return loop.run(task, commit, signal);

    const size = task.segments.reduce((sum, segment) => sum + segment.size, 0);
    if (size < minBytes && !this.#heavy.has(task.name)) {
      const outcome = await this.#runSmall(task, commit, signal);
      if (outcome !== null) return outcome;
    }

    const thread = this.#idle.pop() ?? new CleanerThread(this.#options.entry ?? 'cleaner-thread');
    const failure = await thread.ready;
    if (failure !== null) {
      this.#isAvailable = false;
      logger.warn({ error: failure.message }, 'cannot start a cleaner thread, cleaning logs on the event loop');
      return loop.run(task, commit, signal);
    }

    try {
      return await thread.run(task, commit, signal);
    } finally {
      if (thread.isAlive) this.#park(thread);
    }
  }

  /**
   * Tries to clean on the event loop. Returns null if it finds a batch that is too large or damaged, provided that no
   * segment has been committed yet. The caller must then clean the log in a thread.
   */
  async #runSmall(task: CleaningTask, commit: CommitCleaned, signal: AbortSignal): Promise<CleaningOutcome | null> {
    const limits = { ...task.limits, batchBytes: ONE_TURN.decompressedBytes };
    let hasCommitted = false;
    const noteAndCommit: CommitCleaned = (cleaned) => {
      hasCommitted = true;
      return commit(cleaned);
    };
    try {
      return await this.#options.loop.run({ ...task, limits }, noteAndCommit, signal);
    } catch (error) {
      if (!(error instanceof CorruptDataError)) throw error;
      if (!hasCommitted) return null;
      // Some cleaned segments were already committed, so the plan no longer matches the log. The next cleaning starts
      // over, in a thread.
      this.#heavy.add(task.name);
      return { isComplete: false, endOffset: task.firstDirtyOffset, stats: new CleanerStats() };
    }
  }

  async close(): Promise<void> {
    await Promise.all(this.#idle.splice(0).map((thread) => thread.end()));
  }

  #park(thread: CleanerThread): void {
    this.#idle.push(thread);
    thread.endIfIdle(IDLE_MS, () => {
      const index = this.#idle.indexOf(thread);
      if (index >= 0) this.#idle.splice(index, 1);
    });
  }
}

/** A worker thread and its current task. */
class CleanerThread {
  /** Resolves with null once the thread is ready, or with the error if it could not be started. */
  readonly ready: Promise<Error | null>;
  readonly #thread: CallableThread<CleanerMethods>;
  #commit: CommitCleaned | undefined;
  #idleTimer: NodeJS.Timeout | undefined;

  constructor(entry: string) {
    const methods: MainThreadMethods = { commit: (cleaned) => this.#commit!(cleaned) };
    const worker = startThread(entry, import.meta.url, { name: 'log-cleaner' });
    this.#thread = new CallableThread(worker, { methods, unrefsWhenIdle: true });
    this.ready = this.#thread.call('ping').then(
      () => null,
      (error: Error) => error,
    );
  }

  get isAlive(): boolean {
    return !this.#thread.isClosed;
  }

  async run(task: CleaningTask, commit: CommitCleaned, signal: AbortSignal): Promise<CleaningOutcome> {
    realTimers.clearTimeout(this.#idleTimer);
    // If a commit fails, keep its error in the main thread. Throw it only after the worker thread has removed its
    // temporary files.
    let commitFailure: { readonly error: unknown } | undefined;
    this.#commit = async (cleaned: CleanedSegment) => {
      try {
        return await commit(cleaned);
      } catch (error) {
        commitFailure = { error };
        return false;
      }
    };

    const cleaning = this.#thread.call('clean', task);
    const cancel = (): void => this.#thread.send('cancel');
    signal.addEventListener('abort', cancel);
    if (signal.aborted) cancel();

    const outcome = await cleaning.finally(() => signal.removeEventListener('abort', cancel));
    if (commitFailure !== undefined) throw commitFailure.error;
    return outcome;
  }

  /** After `delayMs`, stops the thread and calls back, unless the thread receives a task first. */
  endIfIdle(delayMs: number, onEnd: () => void): void {
    this.#idleTimer = realTimers.setTimeout(() => {
      onEnd();
      void this.end();
    }, delayMs);
    this.#idleTimer.unref();
  }

  async end(): Promise<void> {
    realTimers.clearTimeout(this.#idleTimer);
    await this.#thread.terminate();
  }
}
