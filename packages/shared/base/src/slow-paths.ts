/** Lets code that has no logger report that a fast path is unavailable. The program logs each report once. */
import type { Logger } from './logger.ts';

interface SlowPath {
  /** `info` if the platform or the version of Node has no fast path; `warn` if the installation is faulty. */
  readonly level: 'info' | 'warn';
  /** What is slower or missing. */
  readonly message: string;
  readonly reason: string;
}

const reported = new Map<string, SlowPath>();
const loggers = new Set<Logger>();

const log = (logger: Logger, { level, message, reason }: SlowPath): void => logger[level]({ reason }, message);

/** Records that a fast path is unavailable. A report that repeats an earlier message is ignored. */
export function reportSlowPath(path: SlowPath): void {
  if (reported.has(path.message)) return;
  reported.set(path.message, path);
  for (const logger of loggers) log(logger, path);
}

/** Returns the slow paths that have been reported in this thread so far. */
export function slowPaths(): SlowPath[] {
  return [...reported.values()];
}

/**
 * Logs the slow paths that were already reported in this thread. It also logs later reports, until the returned object
 * is disposed.
 */
export function logSlowPaths(logger: Logger): Disposable {
  for (const path of reported.values()) log(logger, path);
  loggers.add(logger);
  return { [Symbol.dispose]: () => loggers.delete(logger) };
}
