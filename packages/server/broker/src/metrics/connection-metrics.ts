/**
 * Counts queued requests and open connections. Connections are broken down by client software, and by TLS version and
 * cipher.
 *
 * Kafka's names: kafka.network:type=RequestChannel, kafka.server:type=socket-server-metrics.
 */
import type { PeerConnection } from '@skarab/network';
import type { MetricsRegistry } from '@skarab/telemetry';
import { counted } from './counted-series.ts';

export function addConnectionMetrics(
  metrics: MetricsRegistry,
  connections: () => Iterable<PeerConnection>,
  queuedRequests: () => number,
): void {
  metrics.gauge(
    'kafka_network_requestchannel_requestqueuesize',
    'Requests that wait for earlier ones of their connection (RequestQueueSize).',
    queuedRequests,
  );
  metrics.collected(
    'kafka_server_socketservermetrics_connections',
    "Open connections by the client's software (connections).",
    'gauge',
    ['client_software_name', 'client_software_version', 'listener'],
    () =>
      counted(connections(), ({ clientSoftware: { name, version }, listenerName }) => ({
        client_software_name: name,
        client_software_version: version,
        listener: listenerName,
      })),
  );
  metrics.collected(
    'kafka_server_socket_server_metrics_connections_tls_info',
    'Open connections by TLS version and cipher suite (connections).',
    'gauge',
    ['protocol', 'cipher', 'listener'],
    () =>
      counted(connections(), ({ tls, listenerName }) =>
        tls === undefined ? undefined : { protocol: tls.protocol, cipher: tls.cipher, listener: listenerName },
      ),
  );
}
