/** Runs a `Steps` generator without blocking the event loop: each read that it yields is performed asynchronously. */
import type { StorageFile } from '@skarab/storage';
import type { Steps } from '../core/steps.ts';

/** Runs the generator to completion. Rejects with the errors that it throws. */
export async function runSteps<Result>(steps: Steps<Result, Pick<StorageFile, 'readAsync'>>): Promise<Result> {
  let step = steps.next(0);
  while (!step.done) {
    const { value } = step;
    const work = 'sync' in value ? value.sync.sync() : value.file.readAsync(value.target, value.position);
    step = await work.then(
      (length) => steps.next(length ?? 0),
      (error: unknown) => steps.throw(error),
    );
  }
  return step.value;
}
