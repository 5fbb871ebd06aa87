/**
 * Measures how long each controller operation blocks the event loop while it decides on records, writes them and
 * replays them. Very slow operations are logged immediately, and the average duration is logged once per sample period.
 *
 * Source: org.apache.kafka.controller.EventPerformanceMonitor; `controller.performance.always.log.threshold.ms`,
 * `….sample.period.ms`.
 */
import type { Clock, Logger, Timer } from '@skarab/base';
import { type AnyControllerCall, type ControllerApi, createControllerApi } from '@skarab/metadata';

interface EventPerformanceOptions {
  readonly alwaysLogThresholdMs: number;
  readonly samplePeriodMs: number;
  /** Called after every operation, for metrics. */
  readonly onEvent: (name: string, elapsedMs: number) => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class EventPerformance {
  readonly #options: EventPerformanceOptions;
  #count = 0;
  #totalMs = 0;
  #slowest: { readonly name: string; readonly elapsedMs: number } | undefined;
  #timer: Timer | undefined;

  constructor(options: EventPerformanceOptions) {
    this.#options = options;
    this.#arm();
  }

  /** Wraps the controller so that the duration of each operation is measured. */
  timed(controller: ControllerApi): ControllerApi {
    const { clock } = this.#options;
    return createControllerApi((name) => (...args) => {
      const startMs = clock.monotonicMs();
      const response = (controller[name] as AnyControllerCall)(...args);
      this.#observe(name, clock.monotonicMs() - startMs);
      return response;
    });
  }

  /** Stops logging the periodic summary of operation durations. */
  stop(): void {
    this.#timer?.cancel();
  }

  #observe(name: string, elapsedMs: number): void {
    const { alwaysLogThresholdMs, onEvent, logger } = this.#options;
    this.#count++;
    this.#totalMs += elapsedMs;
    if (this.#slowest === undefined || this.#slowest.elapsedMs < elapsedMs) this.#slowest = { name, elapsedMs };
    if (elapsedMs >= alwaysLogThresholdMs)
      logger.error({ event: name, elapsedMs }, 'exceptionally slow controller event');
    onEvent(name, elapsedMs);
  }

  #arm(): void {
    const { clock, samplePeriodMs, logger } = this.#options;
    this.#timer = clock.after(samplePeriodMs, () => {
      if (this.#count > 0) {
        const averageMs = this.#totalMs / this.#count;
        logger.info({ events: this.#count, averageMs, slowest: this.#slowest }, 'controller events of the last period');
      }
      this.#count = 0;
      this.#totalMs = 0;
      this.#slowest = undefined;
      this.#arm();
    });
  }
}
