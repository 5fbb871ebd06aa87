import { realTimers } from './real-timers.ts';

/**
 * Runs `action` and keeps the process alive until it settles. The timers of the system clock do not keep the process
 * alive by themselves.
 */
export async function keepingAlive<T>(action: () => Promise<T>): Promise<T> {
  const timer = realTimers.setInterval(() => {}, 1000);
  try {
    return await action();
  } finally {
    realTimers.clearInterval(timer);
  }
}
