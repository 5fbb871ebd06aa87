/**
 * Handles errors that reach the process uncaught.
 *
 * A node exits. Requests and periodic tasks catch their own errors, so an uncaught one has interrupted a change of
 * state that all partitions share. The node could stay ready and serve nothing, whereas a restart takes seconds.
 *
 * A service logs the error and keeps running, because the error usually comes from one connector or its libraries. It
 * exits only for a broken invariant, or if it can no longer write to standard output.
 */
import { AssertionError, type Logger, stackOf } from '@skarab/base';

/** Handles uncaught errors until it is disposed of. */
export interface UncaughtErrorHandler extends Disposable {
  /** Resolves with the first fatal error. */
  readonly fatal: Promise<unknown>;
}

/** Starts to handle the uncaught errors and unhandled rejections of this process. */
export function handleUncaughtErrors(logger: Logger, kind: 'node' | 'service'): UncaughtErrorHandler {
  const { promise, resolve } = Promise.withResolvers<unknown>();
  const onFault = (fault: unknown): void => {
    const isFatal = kind === 'node' || fault instanceof AssertionError || isStdoutError(fault);
    // The test harness looks for the start of this message.
    if (!isStdoutError(fault))
      logger.error({ error: stackOf(fault) }, `Uncaught error; the process ${isFatal ? 'exits' : 'keeps running'}.`);
    if (isFatal) resolve(fault);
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
