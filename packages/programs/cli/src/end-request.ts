/** Handles SIGINT and SIGTERM, which ask the process to stop. */
import { constants } from 'node:os';

/** A promise that records whether anything has awaited it. */
class WatchedPromise<Value> extends Promise<Value> {
  isAwaited = false;

  // biome-ignore lint/suspicious/noThenProperty: this is a promise
  override then<Result, Other>(
    onValue?: ((value: Value) => Result | PromiseLike<Result>) | null,
    onError?: ((error: unknown) => Other | PromiseLike<Other>) | null,
  ): Promise<Result | Other> {
    this.isAwaited = true;
    return super.then(onValue, onError);
  }
}

/**
 * Resolves with the name of the first SIGINT or SIGTERM. If the program does not await this promise and `isService` is
 * false, the first signal exits the process at once. A second signal always exits it.
 *
 * The process must exit explicitly. In a container, it may be the first process (PID 1), for which signals have no
 * default action.
 */
export function endRequest(isService: boolean): Promise<string> {
  const requested: WatchedPromise<string> = new WatchedPromise((resolve) => {
    for (const signal of ['SIGINT', 'SIGTERM'] as const) {
      process.once(signal, () => {
        if (!isService && !requested.isAwaited) process.exit(128 + constants.signals[signal]);
        process.once(signal, () => process.exit(130));
        resolve(signal);
      });
    }
  });
  return requested;
}
