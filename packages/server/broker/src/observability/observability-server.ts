/**
 * Serves `/metrics`, `/healthz` and `/readyz` over HTTP, on a separate address.
 *
 * `/healthz` succeeds whenever the process responds. `/readyz` succeeds if the node serves its listeners and has
 * rejoined its cluster (`nodeReadiness`). Otherwise it returns 503 and the reason.
 */
import { type Logger, systemClock } from '@skarab/base';
import { HttpServer, healthRoutes, text } from '@skarab/http';
import type { MetricsRegistry } from '@skarab/telemetry';

interface ObservabilityOptions {
  readonly host: string;
  readonly port: number;
  /** See `HttpServerOptions`. */
  readonly allowedHosts?: readonly string[];
  /** The host names that the node advertises. */
  readonly ownHosts?: readonly string[];
  readonly metrics: MetricsRegistry;
  /** Why the node is not ready, or undefined when it is. */
  readonly reasonNotReady: () => string | undefined;
  readonly logger: Logger;
}

/** Returns the server, not yet started. */
export function observabilityServer({ metrics, reasonNotReady, ...server }: ObservabilityOptions): HttpServer {
  return new HttpServer({
    ...server,
    allowedHostsSetting: '--metrics-allowed-hosts or SKARAB_METRICS_ALLOWED_HOSTS',
    limits: { requestMs: 5_000 },
    routes: healthRoutes(metrics, reasonNotReady, systemClock),
    renderError: ({ status, message }) =>
      text(status, status === 404 ? 'not found: try /metrics, /healthz or /readyz\n' : `${message}\n`),
  });
}
