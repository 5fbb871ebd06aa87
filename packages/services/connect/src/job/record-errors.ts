/**
 * Error handling for failed records. A record is retried and reported. Then it is skipped, or the task fails.
 * Source: KIP-298.
 */
import { backoffMs, KafkaError, type LogFields, messageOf, sleep } from '@skarab/base';
import { PermanentError, readSettings, type SettingsOf } from '@skarab/connector';
import { isRetriable } from '../core/connect-error.ts';
import { commonConfig } from '../core/connector-config.ts';
import type { JobScope } from './job-scope.ts';
import type { Eventually, Stage } from './record-stages.ts';

export interface ErrorReporter<Item> {
  /** Returns the log fields that describe a record if `errors.log.include.messages` is set. */
  describe(item: Item): LogFields;
  /** Identifies a record in a failed task's trace, without quoting any of its content. */
  identify(item: Item): string;
  /** Writes the record to the dead letter queue. */
  report?(item: Item, stage: Stage, error: unknown): void;
}

const FIRST_DELAY_MS = 300;
/** Without `errors.log.enable`, at most one warning about skipped records is logged per interval. */
const WARNING_INTERVAL_MS = 60_000;

export class RecordErrors<Item> {
  readonly #scope: JobScope;
  readonly #route: ErrorReporter<Item>;
  readonly #settings: SettingsOf<typeof commonConfig>;
  #errors = 0;
  #skipped = 0;
  #retries = 0;
  #warnedMs = Number.NEGATIVE_INFINITY;

  constructor(scope: JobScope, route: ErrorReporter<Item>) {
    this.#scope = scope;
    this.#route = route;
    this.#settings = readSettings(commonConfig, scope.spec.config);
    const count = (name: string, help: string, read: () => number): void =>
      scope.addMetric('counter', `kafka_connect_task_error_${name}_total`, help, read);
    count('record_errors', 'Records that failed after all retries', () => this.#errors);
    count('records_skipped', 'Records that errors.tolerance has skipped', () => this.#skipped);
    count('retries', 'Retries of converters and transforms', () => this.#retries);
  }

  /**
   * Wraps `convert` with retries and error tolerance. The wrapper returns null for a skipped record.
   *
   * @throws the errors of `handleFailure`.
   * @throws AbortError
   */
  guard<Result>(
    stages: { readonly current: Stage },
    convert: (item: Item) => Eventually<Result | null>,
  ): (item: Item) => Eventually<Result | null> {
    const recover = (item: Item, first: unknown): Promise<Result | null> =>
      retry(item, first).finally(() => this.#scope.stalls.report('conversion', undefined));

    const retry = async (item: Item, first: unknown): Promise<Result | null> => {
      const { clock, signal, stalls } = this.#scope;
      const { 'errors.retry.timeout': timeoutMs, 'errors.retry.delay.max.ms': maxMs } = this.#settings;
      const endMs = timeoutMs < 0 ? Number.POSITIVE_INFINITY : clock.monotonicMs() + timeoutMs;
      let error = first;

      for (let attempt = 0; isRetriable(error) && clock.monotonicMs() < endMs; attempt++) {
        this.#scope.logger.warn({ stage: stages.current.name, error: messageOf(error) }, 'retrying a record');
        stalls.report('conversion', `Retrying the stage ${stages.current.name} of a record: ${messageOf(error)}`);
        await sleep(
          clock,
          Math.min(backoffMs({ initialMs: FIRST_DELAY_MS, maxMs }, attempt), endMs - clock.monotonicMs()),
          signal,
        );

        signal.throwIfAborted();
        this.#retries++;
        try {
          return await convert(item);
        } catch (next) {
          error = next;
        }
      }

      this.handleFailure(item, stages.current, error);
      return null;
    };

    return (item) => {
      try {
        const result = convert(item);
        return result instanceof Promise ? result.catch((error: unknown) => recover(item, error)) : result;
      } catch (error) {
        return recover(item, error);
      }
    };
  }

  /** Whether records that fail are skipped. */
  get isTolerant(): boolean {
    return this.#settings['errors.tolerance'] === 'all';
  }

  /**
   * Logs and reports a failed record, and returns normally if `errors.tolerance` allows skipping it.
   *
   * @throws KafkaError TOLERANCE, with `error` as its cause.
   */
  handleFailure(item: Item, stage: Stage, error: unknown): void {
    // Never tolerate these errors, because they would affect every record. An example is a schema registry that rejects
    // the converter's credentials.
    if (error instanceof PermanentError || (error as Error | undefined)?.name === 'PatternLimitError') throw error;
    const { logger, clock } = this.#scope;
    const where = { stage: stage.name, class: stage.className };
    const isLogged = this.#settings['errors.log.enable'];
    this.#errors++;
    if (isLogged) {
      const details = this.#settings['errors.log.include.messages'] && this.#route.describe(item);
      logger.error({ ...where, ...details, error }, 'a record has failed');
    }

    this.#route.report?.(item, stage, error);
    if (!this.isTolerant) {
      const message = `Tolerance exceeded in error handler, at the stage ${stage.name} of ${stage.className}, for ${this.#route.identify(item)}`;
      throw new KafkaError('TOLERANCE', message, { cause: error });
    }

    this.#skipped++;
    if (isLogged || clock.monotonicMs() - this.#warnedMs < WARNING_INTERVAL_MS) return;
    this.#warnedMs = clock.monotonicMs();
    logger.warn(
      { ...where, skipped: this.#skipped },
      'skipping bad records: errors.log.enable=true logs each with its reason',
    );
  }
}
