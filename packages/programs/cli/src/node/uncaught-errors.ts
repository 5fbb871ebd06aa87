/**
 * Handles errors that reach the process uncaught.
 *
 * Such an error is a bug that affects one request, connection or task. So it is logged, and the node keeps running. The
 * JVM behaves similarly: an uncaught exception ends a thread, not the server.
 *
 * Two kinds of error are fatal:
 *
 * - A broken invariant, because it may have corrupted other state.
 * - A failed write to standard output, because nothing can be logged afterwards.
 */
import { AssertionError, type Logger, stackOf } from '@skarab/base';

/** Handles uncaught errors until it is disposed of. */
export interface UncaughtErrorHandler extends Disposable {
  /** Resolves with the first fatal error. */
  readonly fatal: Promise<unknown>;
}

/** Starts to handle the uncaught errors and unhandled rejections of this process. */
export function handleUncaughtErrors(logger: Logger): UncaughtErrorHandler {
  const { promise, resolve } = Promise.withResolvers<unknown>();
  const onFault = (fault: unknown): void => {
    if (fault instanceof AssertionError || isStdoutError(fault)) resolve(fault);
    else logger.error({ error: stackOf(fault) }, 'Uncaught error; the process keeps running.');
  };
  process.on('uncaughtException', onFault).on('unhandledRejection', onFault);
  return {
    fatal: promise,
    [Symbol.dispose]: () => {
      process.off('uncaughtException', onFault).off('unhandledRejection', onFault);
    },
  };
}

/** True for a failed write to standard output. Logging it would fail in the same way. */
function isStdoutError(fault: unknown): boolean {
  const { syscall, code } = (fault ?? {}) as NodeJS.ErrnoException;
  return syscall === 'write' && (code === 'EPIPE' || code === 'EIO');
}
