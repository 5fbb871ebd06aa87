/**
 * Expresses long-running work as a generator that yields each file read that it needs. The same code can then run
 * either synchronously or without blocking the event loop.
 *
 * The runner performs the read, and resumes the generator with the number of bytes read. `runSteps` in `host` reads
 * asynchronously, and `runStepsNow` reads synchronously.
 */
import type { StorageFile } from '@skarab/storage';

/** A read that the generator needs. The generator is resumed with the number of bytes read. */
interface ReadStep<File> {
  readonly file: File;
  readonly target: Uint8Array;
  readonly position: number;
}

/** A sync that the generator waits for. `runStepsNow` cannot wait, so it skips the sync. */
interface SyncStep {
  readonly sync: StorageFile;
}

/** A generator that returns a `Result`. */
export type Steps<Result, File = StorageFile> = Generator<ReadStep<File> | SyncStep, Result, number>;

/** Runs to completion synchronously, blocking the event loop during reads. */
export function runStepsNow<Result>(steps: Steps<Result>): Result {
  let step = steps.next(0);
  while (!step.done) {
    const { value } = step;
    step = steps.next('sync' in value ? 0 : value.file.read(value.target, value.position));
  }
  return step.value;
}
