/**
 * Schedules connections that send large amounts round-robin: one of them continues in each turn of the event loop. As a
 * result, many consumers of old data delay small requests no more than a single such consumer does.
 *
 * While other clients get short responses, the thread also yields the CPU before each turn. Otherwise it would keep the
 * CPU for milliseconds, and clients on the same machine could not run. Without such clients, yielding would only cost
 * throughput.
 */
import { realTimers } from '@skarab/base';
import { yieldCpu } from './sendfile.ts';

/**
 * After a short response, the thread yields the CPU before each of this many event loop turns. Together they last a few
 * milliseconds.
 */
const YIELDING_TURNS = 64;

/** The connections that wait for their turn. `continueOne` is scheduled while the list is not empty. */
const waiting: (() => void)[] = [];
let turnsToYield = 0;

/** Resolves in a later turn of the event loop. */
export function nextSendingTurn(): Promise<void> {
  return new Promise((resolve) => {
    if (waiting.push(resolve) === 1) realTimers.setImmediate(continueOne);
  });
}

/** Must be called for each response without file bytes. */
export function onShortResponse(): void {
  turnsToYield = YIELDING_TURNS;
}

function continueOne(): void {
  if (turnsToYield > 0) {
    turnsToYield--;
    yieldCpu();
  }
  waiting.shift()?.();
  if (waiting.length > 0) realTimers.setImmediate(continueOne);
}
