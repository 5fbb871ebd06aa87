/**
 * Metrics for request queues, delayed requests and fetch sessions.
 *
 * Kafka's names: kafka.network:type=RequestChannel, Acceptor; kafka.server:type=DelayedOperationPurgatory,
 * FetchSessionCache. Some of Kafka's queues do not exist here. Their metrics are reported as 0, because an empty panel
 * on a dashboard looks like an outage.
 */
import type { MetricName, MetricsRegistry } from '@skarab/telemetry';
import type { FetchSessionCache } from '../fetch/fetch-session-cache.ts';
import type { ClientQuotas } from '../quota/client-quotas.ts';
import type { Purgatory } from '../replica/purgatory.ts';
import { meterName } from './kafka-names.ts';
import { addQuotaMetrics } from './quota-metrics.ts';

export interface RequestPathDependencies {
  readonly purgatory: Purgatory;
  readonly sessions: FetchSessionCache;
  readonly quotas: ClientQuotas;
}

export function addRequestPathMetrics(
  metrics: MetricsRegistry,
  { purgatory, sessions, quotas }: RequestPathDependencies,
): void {
  metrics.gauge(
    'kafka_server_delayedoperationpurgatory_purgatorysize',
    'Parked produce and fetch requests (PurgatorySize).',
    () => purgatory.size,
  );
  metrics.gauge(
    'kafka_server_fetchsessioncache_numincrementalfetchsessions',
    'Incremental fetch sessions (NumIncrementalFetchSessions).',
    () => sessions.size,
  );
  metrics.collected(
    meterName('server_fetchsessioncache', 'incrementalfetchsessionevictions'),
    'Fetch sessions that were evicted for new ones (IncrementalFetchSessionEvictionsPerSec).',
    'counter',
    [],
    () => [[{}, sessions.evictions]],
  );
  addQuotaMetrics(metrics, quotas);
  addAbsent(metrics);
}

function addAbsent(metrics: MetricsRegistry): void {
  const zero = (name: MetricName, help: string): void => metrics.gauge(name, `Always 0: ${help}.`, () => 0);
  zero(
    'kafka_network_requestchannel_responsequeuesize',
    'responses are sent by the code that completes them (ResponseQueueSize)',
  );
  zero('kafka_network_acceptor_acceptorblockedpercent', 'no queue can block new connections (AcceptorBlockedPercent)');
  for (const api of ['produce', 'fetch'])
    zero(
      meterName('server_brokertopicmetrics', `${api}messageconversions`),
      'old message formats are not supported and not converted (…MessageConversionsPerSec)',
    );
}
