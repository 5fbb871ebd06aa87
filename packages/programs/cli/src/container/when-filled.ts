import { statSync } from 'node:fs';
import { type Logger, sleep, systemClock } from '@skarab/base';

const CHECK_INTERVAL_MS = 100;

/** Waits until a file has content. Resolves with false if the process is asked to stop before that. */
export async function whenFilled(path: string, endRequested: Promise<unknown>, logger: Logger): Promise<boolean> {
  const isFilled = (): boolean => (statSync(path, { throwIfNoEntry: false })?.size ?? 0) > 0;
  let isEnding = false;
  void endRequested.then(() => {
    isEnding = true;
  });
  if (!isFilled()) logger.info({}, `Waiting for ${path}`);
  while (!isFilled()) {
    if (isEnding) return false;
    await sleep(systemClock, CHECK_INTERVAL_MS);
  }
  return true;
}
