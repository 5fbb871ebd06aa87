/**
 * Reports failures of records that were passed to `Producer.write`. A failure goes to `onError` if that is set, and
 * otherwise to the next call of `flush` or `close`.
 */
import type { Logger } from '@skarab/base';
import { type FailedWrites, WriteError } from './write-error.ts';

/** The largest number of failed batches that a `WriteError` lists. Further failures are only counted. */
const MAX_FAILURES = 100;

export class WriteFailures {
  readonly #onError: ((failed: FailedWrites) => void) | undefined;
  readonly #logger: Logger;
  #failures: FailedWrites[] = [];
  #unlisted = 0;

  constructor(onError: ((failed: FailedWrites) => void) | undefined, logger: Logger) {
    this.#onError = onError;
    this.#logger = logger;
  }

  add(failed: FailedWrites): void {
    if (this.#notify(failed)) return;
    const { topic, count, error } = failed;
    this.#logger.error({ topic, count, error: error.message }, 'records were not written');
    if (this.#failures.length < MAX_FAILURES) this.#failures.push(failed);
    else this.#unlisted += count;
  }

  /** @throws WriteError with the failures since the last call. */
  report(): void {
    const failures = this.#failures;
    const unlisted = this.#unlisted;
    this.#failures = [];
    this.#unlisted = 0;
    if (failures.length > 0) throw new WriteError(failures, unlisted);
  }

  /** Passes the failed records to `onError`. Returns whether `onError` has handled them. */
  #notify(failed: FailedWrites): boolean {
    try {
      this.#onError?.(failed);
    } catch (error) {
      this.#logger.error({ error: String(error) }, 'onError has failed');
      return false;
    }
    return this.#onError !== undefined;
  }
}
