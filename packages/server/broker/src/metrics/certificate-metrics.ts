/** Reports when the certificates of the TLS listeners expire. JVM Kafka has no such metric. */
import type { MetricsRegistry } from '@skarab/telemetry';
import type { TlsUse } from '../security/tls-use.ts';

export function addCertificateMetrics(metrics: MetricsRegistry, uses: () => readonly TlsUse[]): void {
  metrics.collected(
    'skarab_listener_certificate_expiration_timestamp_seconds',
    'When the first certificate in the chain that a TLS listener serves expires, in seconds since the epoch.',
    'gauge',
    ['listener'],
    () =>
      uses().flatMap(({ listener, validUntilMs }) =>
        validUntilMs === undefined ? [] : [[{ listener }, validUntilMs / 1000] as const],
      ),
  );
}
