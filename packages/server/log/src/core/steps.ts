/**
 * Long-running work as a generator that yields the reads it needs, so that the same code runs synchronously or without
 * blocking the event loop.
 *
 * The host resumes the generator with the number of bytes read: `runSteps` in `host` waits for each read, `runStepsNow`
 * reads synchronously.
 */
import type { StorageFile } from '@skarab/storage';

/** A read that the generator needs. It is resumed with the number of bytes read. */
interface ReadStep {
  readonly file: StorageFile;
  readonly target: Uint8Array;
  readonly position: number;
}

/** A sync that the generator waits for. `runStepsNow` cannot wait, so it skips the sync. */
interface SyncStep {
  readonly sync: StorageFile;
}

/** A generator that returns a `Result`. */
export type Steps<Result> = Generator<ReadStep | SyncStep, Result, number>;

/** Runs to completion synchronously, blocking the event loop during reads. */
export function runStepsNow<Result>(steps: Steps<Result>): Result {
  let step = steps.next(0);
  while (!step.done) {
    const { value } = step;
    step = steps.next('sync' in value ? 0 : value.file.read(value.target, value.position));
  }
  return step.value;
}
