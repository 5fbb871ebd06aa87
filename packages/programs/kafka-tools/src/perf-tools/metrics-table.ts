/**
 * Formats a client's metrics for `--print-metrics`, using the metric names of the Java clients. This file does no
 * I/O. Source: org.apache.kafka.tools.ToolsUtils.
 */
import type { ClientMetric } from '@skarab/client';

const PREFIX = 'org.apache.kafka.';
/**
 * The metric groups of Java's clients, without their suffix `-metrics`. A metric belongs to the group whose name is the
 * longest prefix of the metric's name.
 */
const GROUPS = [
  'producer-node',
  'producer',
  'consumer-fetch-manager',
  'consumer-coordinator',
  'consumer-node',
  'consumer',
];

/** Formats the table, starting with an empty line. Returns '' if there are no metrics. */
export function metricsTable(metrics: readonly ClientMetric[], clientId: string): string {
  const rows = metrics
    .map(({ name, value, attributes }) => [`${javaName(name)}:${tags(clientId, attributes)}`, value] as const)
    .sort(([a], [b]) => (a < b ? -1 : 1));
  if (rows.length === 0) return '';
  const width = Math.max(...rows.map(([name]) => name.length));
  const lines = rows.map(([name, value]) => `${name.padEnd(width)} : ${value.toFixed(3)}\n`);
  return `\n${'Metric Name'.padEnd(width)}   Value\n${lines.join('')}`;
}

/** Turns `org.apache.kafka.producer.record.send.total` into `producer-metrics:record-send-total`. */
function javaName(name: string): string {
  const words = name.slice(PREFIX.length).replaceAll('.', '-');
  const group = GROUPS.find((candidate) => words.startsWith(`${candidate}-`))!;
  return `${group}-metrics:${words.slice(group.length + 1)}`;
}

function tags(clientId: string, attributes: ClientMetric['attributes']): string {
  const own = Object.entries(attributes).map(([name, value]) => `${name.replaceAll('_', '-')}=${value}`);
  return `{${[`client-id=${clientId}`, ...own].join(', ')}}`;
}
