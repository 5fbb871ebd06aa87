/**
 * Runs one cleaning. It executes the steps of `Cleaning` within the I/O rate limit, and syncs and commits each new
 * segment.
 *
 * This code runs both in worker threads and on the main thread, where it yields to the event loop every few
 * milliseconds.
 */
import { assert, type Clock, nextTurn, sleep } from '@skarab/base';
import type { Storage } from '@skarab/storage';
import type { CleanedSegmentWriter } from '../../core/cleaner/cleaned-segment-writer.ts';
import { ioBytesOf } from '../../core/cleaner/cleaner-stats.ts';
import { Cleaning } from '../../core/cleaner/cleaning.ts';
import type {
  CleanedSegment,
  CleaningOutcome,
  CleaningTask,
  SegmentToClean,
} from '../../core/cleaner/cleaning-task.ts';
import { Throttle } from '../../core/cleaner/throttle.ts';
import type { Steps } from '../../core/steps.ts';

/** Replaces old segments with a new one. Returns false if the log has changed and the cleaning must end. */
export type CommitCleaned = (cleaned: CleanedSegment) => Promise<boolean>;

export interface CleaningRunner {
  /**
   * Runs one cleaning. Rejects if the cleaning fails, for example because of a storage error or damaged data. A
   * cancelled cleaning resolves with an incomplete outcome.
   */
  run(task: CleaningTask, commit: CommitCleaned, signal: AbortSignal): Promise<CleaningOutcome>;
  /** Stops the threads. No cleaning may be running. */
  close(): Promise<void>;
}

interface CleaningEnvironment {
  readonly storage: Storage;
  readonly clock: Clock;
  /** How long to run before yielding to the event loop. */
  readonly sliceMs: number;
  /** True to read synchronously. */
  readonly readsSynchronously: boolean;
}

/** Thrown to end a cancelled cleaning. */
class CleaningAborted extends Error {}

/** Cleans a log; resolves with an incomplete outcome if it is cancelled or a commit fails. */
export async function runCleaning(
  task: CleaningTask,
  environment: CleaningEnvironment,
  commit: CommitCleaned,
  signal: AbortSignal,
): Promise<CleaningOutcome> {
  const run = new CleaningRun(task, environment, signal);
  let isComplete = true;
  try {
    await run.clean(commit);
  } catch (error) {
    if (!(error instanceof CleaningAborted)) throw error;
    isComplete = false;
  }
  return run.outcome(isComplete);
}

class CleaningRun {
  readonly #environment: CleaningEnvironment;
  readonly #signal: AbortSignal;
  readonly #cleaning: Cleaning;
  readonly #throttle: Throttle;
  readonly #startMs: number;
  #sliceStartMs: number;
  #observedBytes = 0;

  constructor(task: CleaningTask, environment: CleaningEnvironment, signal: AbortSignal) {
    this.#environment = environment;
    this.#signal = signal;
    this.#cleaning = new Cleaning(environment.storage, task);
    this.#startMs = this.#nowMs();
    this.#sliceStartMs = this.#startMs;
    this.#throttle = new Throttle(task.limits.maxIoBytesPerSecond, this.#startMs);
  }

  async clean(commit: CommitCleaned): Promise<void> {
    await this.#drive(this.#cleaning.buildMap());
    this.#cleaning.stats.mapMs = this.#nowMs() - this.#startMs;
    for (const group of this.#cleaning.groups()) {
      this.#checkWanted();
      const target = this.#cleaning.newSegment(group);
      try {
        await this.#cleanGroup(group, target, commit);
      } catch (error) {
        deleteIfPossible(target);
        throw error;
      }
    }
  }

  outcome(isComplete: boolean): CleaningOutcome {
    const { stats, checkpointOffset: endOffset } = this.#cleaning;
    stats.elapsedMs = this.#nowMs() - this.#startMs;
    return { isComplete, endOffset, stats };
  }

  async #cleanGroup(
    group: readonly SegmentToClean[],
    target: CleanedSegmentWriter,
    commit: CommitCleaned,
  ): Promise<void> {
    await this.#drive(this.#cleaning.clean(group, target));
    this.#checkWanted();
    await Promise.all(target.files.map((file) => file.sync()));
    this.#checkWanted();
    target.setModifiedMs(group.at(-1)!.modifiedMs);
    target.closeFiles();
    const { size, hasTxnIndex } = target;
    const replaces = group.map(({ baseOffset }) => baseOffset);
    if (!(await commit({ baseOffset: replaces[0]!, size, hasTxnIndex, replaces }))) throw new CleaningAborted();
  }

  async #drive(steps: Steps<void>): Promise<void> {
    try {
      let step = steps.next(0);
      while (!step.done) {
        await this.#pause();
        assert(!('sync' in step.value), 'compaction syncs its segments only when they are complete');
        const { file, target, position } = step.value;
        const { readsSynchronously } = this.#environment;
        const length = readsSynchronously ? file.read(target, position) : await file.readAsync(target, position);
        this.#checkWanted();
        step = steps.next(length);
      }
      await this.#pause();
    } finally {
      steps.return();
    }
  }

  /** Waits as required by the throttle, and yields to the event loop when the slice is used up. */
  async #pause(): Promise<void> {
    const { clock, sliceMs } = this.#environment;
    const ioBytes = ioBytesOf(this.#cleaning.stats);
    const waitMs = this.#throttle.observe(ioBytes - this.#observedBytes, this.#nowMs());
    this.#observedBytes = ioBytes;
    if (waitMs > 0) {
      await sleep(this.#environment.clock, waitMs, this.#signal);
      this.#throttle.onWaited(this.#nowMs());
      this.#sliceStartMs = this.#nowMs();
    } else if (this.#nowMs() - this.#sliceStartMs >= sliceMs) {
      await nextTurn(clock);
      this.#sliceStartMs = this.#nowMs();
    }
    this.#checkWanted();
  }

  /**
   * Throws if the cleaning was cancelled. Call this after each `await` and before changing a file. If the log has been
   * deleted, its directory has been renamed. A write to the old path would then fail, and be mistaken for a disk
   * failure.
   */
  #checkWanted(): void {
    if (this.#signal.aborted) throw new CleaningAborted();
  }

  #nowMs(): number {
    return this.#environment.clock.monotonicMs();
  }
}

/** Deletes the files of an uncommitted segment. If that fails, the files are deleted when the log is next loaded. */
function deleteIfPossible(target: CleanedSegmentWriter): void {
  try {
    target.closeFiles();
    target.delete();
  } catch {}
}
