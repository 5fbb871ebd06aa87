/**
 * Schedules connections that send large amounts round-robin: one of them continues in each turn of the event loop. As a
 * result, many consumers of old data delay small requests no more than a single such consumer does.
 */
import { realTimers } from '@skarab/base';

/** The connections that wait for their turn. `continueOne` is scheduled while the list is not empty. */
const waiting: (() => void)[] = [];

/** Resolves in a later turn of the event loop. */
export function nextSendingTurn(): Promise<void> {
  return new Promise((resolve) => {
    if (waiting.push(resolve) === 1) realTimers.setImmediate(continueOne);
  });
}

function continueOne(): void {
  waiting.shift()?.();
  if (waiting.length > 0) realTimers.setImmediate(continueOne);
}
