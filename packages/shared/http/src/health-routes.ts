/**
 * The routes for monitoring. `/healthz` shows that the process responds. `/readyz` shows that it serves clients, or
 * else responds with 503 and the reason. `/metrics` returns metrics in Prometheus' format.
 */
import type { Clock } from '@skarab/base';
import { type MetricsRegistry, PROMETHEUS_CONTENT_TYPE, renderPrometheus } from '@skarab/telemetry';
import type { HttpRequest } from './http-request.ts';
import { text } from './http-response.ts';
import type { Route } from './route-table.ts';

export const READINESS_PATH = '/readyz';

/**
 * Returns the routes `/healthz`, `/readyz` and `/metrics`. `reasonNotReady` returns undefined when the service is
 * ready.
 */
export function healthRoutes(
  metrics: MetricsRegistry,
  reasonNotReady: () => string | undefined | Promise<string | undefined>,
  clock: Clock,
  authorizeMetrics?: (request: HttpRequest) => Promise<void> | undefined,
): readonly Route[] {
  return [
    {
      method: 'GET',
      path: '/healthz',
      summary: 'Returns whether the process responds',
      isPublic: true,
      handle: () => text(200, 'ok\n'),
    },
    {
      method: 'GET',
      path: READINESS_PATH,
      summary: 'Returns whether clients are served',
      isPublic: true,
      handle: async () => {
        const reason = await reasonNotReady();
        return reason === undefined ? text(200, 'ready\n') : text(503, `${reason}\n`);
      },
    },
    {
      method: 'GET',
      path: '/metrics',
      summary: "Returns metrics in Prometheus' format",
      handle: async (request) => {
        await authorizeMetrics?.(request);
        await metrics.prepare();
        return text(
          200,
          renderPrometheus(metrics, () => clock.monotonicMs()),
          PROMETHEUS_CONTENT_TYPE,
        );
      },
    },
  ];
}
