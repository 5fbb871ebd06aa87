/** Metrics of client quota usage. Kafka's names: kafka.server:type=Produce, Fetch, Request, ControllerMutation. */
import type { MutationUsage } from '@skarab/metadata';
import type { Labels, MetricsRegistry } from '@skarab/telemetry';
import type { QuotaUsage } from '../quota/client-quota-manager.ts';
import type { ClientQuotas } from '../quota/client-quotas.ts';

const THROTTLE_TIME = 'Average recent throttle time in milliseconds (throttle-time).';

export function addQuotaMetrics(metrics: MetricsRegistry, quotas: ClientQuotas): void {
  const usage = [
    ['produce', 'byte_rate', 'Bytes per second that clients with a quota produce (byte-rate).'],
    ['fetch', 'byte_rate', 'Bytes per second that clients with a quota fetch (byte-rate).'],
    ['request', 'request_time', 'Percentage of event loop time that clients with a quota use (request-time).'],
  ] as const;
  for (const [kind, name, help] of usage) {
    const read = () => quotas.usage(kind);
    addQuotaMetric(metrics, `${kind}_${name}`, help, read, ({ perSecond }) => perSecond);
    addQuotaMetric(metrics, `${kind}_throttle_time`, THROTTLE_TIME, read, ({ throttleMs }) => throttleMs);
  }
}

/** Adds the metrics of controller mutation quotas. Only the active controller counts mutations against these quotas. */
export function addMutationMetrics(metrics: MetricsRegistry, usage: () => Iterable<MutationUsage>): void {
  const gauge = (name: string, help: string, read: (one: MutationUsage) => number): void =>
    addQuotaMetric(metrics, `controllermutation_${name}`, help, usage, read);
  gauge(
    'mutation_rate',
    'Partitions per second that clients with a quota create and delete (mutation-rate).',
    ({ perSecond }) => perSecond,
  );
  gauge(
    'tokens',
    'Partitions that clients may still create and delete at once; negative if they are throttled (tokens).',
    ({ tokens }) => tokens,
  );
  gauge('throttle_time', THROTTLE_TIME, ({ throttleMs }) => throttleMs);
}

function addQuotaMetric<Usage extends Pick<QuotaUsage, 'user' | 'clientId'>>(
  metrics: MetricsRegistry,
  name: string,
  help: string,
  usage: () => Iterable<Usage>,
  read: (one: Usage) => number,
): void {
  metrics.collected(`kafka_server_${name}`, help, 'gauge', ['user', 'client_id'], () =>
    Array.from(usage(), (one) => [labelsOf(one), read(one)] as const),
  );
}

/**
 * Returns the `user` and client ID labels. A label is omitted if the quota is shared by all users, or by all client
 * IDs.
 */
function labelsOf({ user, clientId }: Pick<QuotaUsage, 'user' | 'clientId'>): Labels {
  return { ...(user !== null && { user }), ...(clientId !== null && { client_id: clientId }) };
}
