/**
 * Logs each request and records its duration. Query parameters and headers are never recorded, because they can contain
 * secrets.
 */

import { getOrInsert, type Logger } from '@skarab/base';
import { formatPrincipal } from '@skarab/security';
import type { Histogram, MetricsRegistry } from '@skarab/telemetry';
import type { Exchange } from './exchange.ts';
import { READINESS_PATH } from './health-routes.ts';

const DURATION = 'http_server_request_duration_seconds';

export class RequestLog {
  readonly #logger: Logger;
  readonly #metrics: MetricsRegistry | undefined;
  /** The histograms of durations, by status, method and route. */
  readonly #durations = new Map<string, Histogram>();

  constructor(logger: Logger, metrics: MetricsRegistry | undefined) {
    this.#logger = logger;
    this.#metrics = metrics;
  }

  /**
   * Records a finished request. `isSent` is false if the client disconnected before receiving the whole response.
   * `durationMs` is measured up to the last byte of the response.
   */
  add({ incoming, address, path, route, caller }: Exchange, status: number, isSent: boolean, durationMs: number): void {
    const { method = '' } = incoming;
    const fields = {
      method,
      path,
      status,
      isSent,
      durationMs: Math.round(durationMs),
      caller: formatPrincipal(caller.principal),
      address,
    };

    // 503 is the readiness probe's normal response while the service starts or stops.
    if (status >= 500 && !(status === 503 && route === READINESS_PATH))
      this.#logger.warn(fields, 'HTTP request served');
    else this.#logger.debug(fields, 'HTTP request served');

    const metrics = this.#metrics;
    if (metrics === undefined) return;

    // Record the method only if a route matched. Clients can invent any number of methods, and each would create a time
    // series.
    const key = `${status} ${route === '' ? '' : method} ${route}`;
    const durations = getOrInsert(this.#durations, key, () => {
      const labels = { method: route === '' ? '' : method, route, status: String(status) };
      return metrics.histogram(DURATION, 'Time from a request to the end of its response', labels);
    });
    durations.observe(durationMs / 1000);
  }
}
