/** Counts the metrics that clients push (KIP-714). Kafka's names: kafka.server:type=client-metrics. */
import type { Counter, MetricsRegistry } from '@skarab/telemetry';

const PREFIX = 'kafka_server_client_metrics';

export interface ClientMetricsCounts {
  readonly exported: Counter;
  readonly malformed: Counter;
  readonly throttled: Counter;
  readonly unknownSubscription: Counter;
  readonly dropped: Counter;
}

export function countClientMetrics(metrics: MetricsRegistry, instanceCount: () => number): ClientMetricsCounts {
  metrics.gauge(
    `${PREFIX}_instance_count`,
    'Clients that push metrics or have a subscription (instance-count).',
    instanceCount,
  );

  return {
    exported: metrics.counter(
      `${PREFIX}_plugin_export_count`,
      'Accepted pushes of client metrics (plugin-export-count).',
    ),
    malformed: metrics.counter(
      `${PREFIX}_plugin_error_count`,
      'Pushes of client metrics that could not be decoded (plugin-error-count).',
    ),
    throttled: metrics.counter(
      `${PREFIX}_throttle_count`,
      'Requests for client metrics that arrived before the interval had passed (throttle-count).',
    ),
    unknownSubscription: metrics.counter(
      `${PREFIX}_unknown_subscription_request_count`,
      'Pushes of client metrics with an outdated subscription (unknown-subscription-request-count).',
    ),
    dropped: metrics.counter(
      'skarab_client_metrics_dropped_total',
      'Accepted pushes of client metrics that the collector rejected, or that were dropped because it was unreachable.',
    ),
  };
}
