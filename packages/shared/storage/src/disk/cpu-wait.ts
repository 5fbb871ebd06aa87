/**
 * Measures how long this thread was runnable but had to wait for a CPU. Source: Documentation/scheduler/sched-stats.rst
 * of Linux.
 */
import { Buffer } from 'node:buffer';
import { openSync, readSync } from 'node:fs';

const line = Buffer.alloc(64);
/** The statistics file stays open, because opening it takes several times as long as reading it. */
let descriptor: number | undefined;
let isAvailable = true;

/**
 * Returns how many milliseconds this thread has waited for a CPU since it started, or 0 if the operating system does
 * not report it.
 */
export function cpuWaitMs(): number {
  if (!isAvailable) return 0;
  try {
    descriptor ??= openSync('/proc/thread-self/schedstat', 'r');
    const [, waitNs = 0] = line.toString('latin1', 0, readSync(descriptor, line, 0, line.length, 0)).split(' ');
    return Number(waitNs) / 1e6;
  } catch {
    isAvailable = false;
    return 0;
  }
}
