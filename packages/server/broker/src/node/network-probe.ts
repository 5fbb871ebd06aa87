/**
 * Counts the connections and bytes of a listener. Kafka's names: kafka.server:type=socket-server-metrics.
 */
import type { Clock } from '@skarab/base';
import type { NetworkProbe } from '@skarab/network';
import { type MetricsRegistry, recentRate } from '@skarab/telemetry';
import { socketServerName } from '../metrics/kafka-names.ts';

const TOTALS = 'kafka_server_socket_server_metrics';

export function networkProbe(metrics: MetricsRegistry, listener: string, clock: Clock): NetworkProbe {
  const labels = { listener };
  const accepted = metrics.counter(
    ['kafka_network_connections_accepted_total', `${TOTALS}_connection_creation_total`],
    'Connections accepted (connection-creation-total).',
    labels,
  );

  const refused = metrics.counter(
    'kafka_network_connections_refused_total',
    'Connections refused because of the address limit or a full backlog.',
    labels,
  );
  const bytesIn = metrics.counter(
    ['kafka_network_bytes_in_total', `${TOTALS}_incoming_byte_total`],
    'Bytes received (incoming-byte-total).',
    labels,
  );

  const bytesOut = metrics.counter(
    ['kafka_network_bytes_out_total', `${TOTALS}_outgoing_byte_total`],
    'Bytes sent (outgoing-byte-total).',
    labels,
  );
  const closed = metrics.counter(
    `${TOTALS}_connection_close_total`,
    'Connections closed (connection-close-total).',
    labels,
  );

  metrics.gauge(
    ['kafka_network_connections', ...socketServerName('connection_count')],
    'Connections open (connection-count).',
    () => accepted.value - closed.value,
    labels,
  );

  const monotonicMs = (): number => clock.monotonicMs();
  metrics.gauge(
    socketServerName('connection_creation_rate'),
    'Connections accepted per second (connection-creation-rate).',
    recentRate(() => accepted.value, monotonicMs),
    labels,
  );
  metrics.gauge(
    socketServerName('connection_close_rate'),
    'Connections closed per second (connection-close-rate).',
    recentRate(() => closed.value, monotonicMs),
    labels,
  );

  return {
    onAccepted: () => accepted.add(),
    onRefused: () => refused.add(),
    onClosed: () => closed.add(),
    onBytesIn: (bytes) => bytesIn.add(bytes),
    onBytesOut: (bytes) => bytesOut.add(bytes),
  };
}
