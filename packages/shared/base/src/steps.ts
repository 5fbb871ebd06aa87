/**
 * Long tasks that yield to the event loop: generators that yield wherever they may be interrupted.
 */
import type { Clock } from './clock.ts';
import { nextTurn } from './waiting.ts';

/** A task that yields between steps and returns its result. */
export type Steps<Result> = Generator<void, Result>;

/**
 * Runs the task to completion without yielding to the event loop.
 *
 * @throws the errors of the task.
 */
export function finishNow<Result>(work: Steps<Result>): Result {
  for (;;) {
    const step = work.next();
    if (step.done) return step.value;
  }
}

/**
 * Runs the task one step per turn of the event loop, starting immediately.
 *
 * @throws the errors of the task.
 */
export async function finishInTurns<Result>(work: Steps<Result>, clock: Pick<Clock, 'soon'>): Promise<Result> {
  for (;;) {
    const step = work.next();
    if (step.done) return step.value;
    await nextTurn(clock);
  }
}
