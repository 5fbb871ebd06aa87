/** Counts authentications by listener. Kafka's names: kafka.server:type=socket-server-metrics. */
import type { Counter, MetricsRegistry } from '@skarab/telemetry';
import type { OnAuthenticated } from '../dispatch/authentication-step.ts';

const PREFIX = 'kafka_server_socket_server_metrics';

interface Counters {
  readonly successful: Counter;
  readonly failed: Counter;
}

/**
 * Returns a callback that counts authentications. The counters of `listeners` are reported as 0 before the first
 * authentication.
 */
export function countAuthentications(metrics: MetricsRegistry, listeners: readonly string[]): OnAuthenticated {
  for (const listener of listeners) countersOf(metrics, listener);
  return ({ listenerName }, failure) => {
    const { successful, failed } = countersOf(metrics, listenerName);
    (failure === undefined ? successful : failed).add();
  };
}

function countersOf(metrics: MetricsRegistry, listener: string): Counters {
  return {
    successful: metrics.counter(
      `${PREFIX}_successful_authentication_total`,
      'Successful SASL authentications and TLS handshakes (successful-authentication-total).',
      { listener },
    ),
    failed: metrics.counter(
      `${PREFIX}_failed_authentication_total`,
      'Failed SASL authentications and TLS handshakes (failed-authentication-total).',
      { listener },
    ),
  };
}
