/**
 * Runs cleanings on the event loop, in time slices of a few milliseconds. This runner is used for in-memory storage,
 * for small logs, and if no thread can be started.
 */
import type { Clock } from '@skarab/base';
import type { Storage } from '@skarab/storage';
import type { CleaningOutcome, CleaningTask } from '../../core/cleaner/cleaning-task.ts';
import { type CleaningRunner, type CommitCleaned, runCleaning } from './run-cleaning.ts';

const SLICE_MS = 2;
/** Maximum number of bytes read and processed in one step. */
const STEP_BYTES = 64 * 1024;

export class LoopRunner implements CleaningRunner {
  readonly #storage: Storage;
  readonly #clock: Clock;

  constructor(storage: Storage, clock: Clock) {
    this.#storage = storage;
    this.#clock = clock;
  }

  run(task: CleaningTask, commit: CommitCleaned, signal: AbortSignal): Promise<CleaningOutcome> {
    const { limits } = task;
    const readBufferBytes = Math.min(limits.readBufferBytes, STEP_BYTES);
    return runCleaning(
      { ...task, limits: { ...limits, readBufferBytes } },
      { storage: this.#storage, clock: this.#clock, sliceMs: SLICE_MS, readsSynchronously: false },
      commit,
      signal,
    );
  }

  async close(): Promise<void> {}
}
