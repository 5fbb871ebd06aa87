/**
 * Runs long work without blocking the event loop, by waiting for each read that it yields.
 */
import type { Steps } from '../core/steps.ts';

/** Runs the generator to completion. Rejects with the errors that it throws. */
export async function runSteps<Result>(steps: Steps<Result>): Promise<Result> {
  let step = steps.next(0);
  while (!step.done) {
    const { file, target, position } = step.value;
    step = steps.next(await file.readAsync(target, position));
  }
  return step.value;
}
