/**
 * Registers every metric that a node can have, so that docs/metrics.md can be generated. No node runs behind these
 * metrics, so their values cannot be read.
 */
import { systemClock } from '@skarab/base';
import { type AnyApi, produceApi } from '@skarab/protocol';
import { MetricsRegistry } from '@skarab/telemetry';
import { RequestMetrics } from '../dispatch/request-metrics.ts';
import { networkProbe } from '../node/network-probe.ts';
import { watchEventLoop } from '../observability/event-loop-monitor.ts';
import { watchProcess } from '../observability/process-metrics.ts';
import { ChannelTraffic } from '../quorum/channel-traffic.ts';
import { addTieringMetrics, type TieringMetricsDependencies } from '../tiering/tiering-metrics.ts';
import { countAuthentications } from './authentication-metrics.ts';
import { addBrokerMetrics, type BrokerMetricsDependencies } from './broker-metrics.ts';
import { addCertificateMetrics } from './certificate-metrics.ts';
import { countClientMetrics } from './client-metrics-counts.ts';
import { addConnectionMetrics } from './connection-metrics.ts';
import { ControllerMetrics } from './controller-metrics.ts';
import { opaMetrics } from './opa-metrics.ts';
import { addQuorumMetrics } from './quorum-metrics.ts';
import { addMutationMetrics } from './quota-metrics.ts';
import { addThreadMetrics } from './thread-metrics.ts';

export function metricsCatalogue(): MetricsRegistry {
  const metrics = new MetricsRegistry();
  const nothing = {
    logs: { cleaner: { metrics: {} } },
    coordinators: { groups: {}, transactions: {} },
    clock: systemClock,
  } as unknown as BrokerMetricsDependencies;
  addBrokerMetrics(metrics, nothing);
  addTieringMetrics(metrics, {} as TieringMetricsDependencies);

  new ControllerMetrics(metrics, {
    nodeId: 0,
    image: () => undefined as never,
    leaderId: () => -1,
    clock: systemClock,
  });

  addMutationMetrics(metrics, () => []);
  addQuorumMetrics(metrics, () => ({ statistics: {} }) as never, new ChannelTraffic(), systemClock);
  networkProbe(metrics, 'PLAINTEXT', systemClock);
  countAuthentications(metrics, ['SASL_SSL']);
  countClientMetrics(metrics, () => 0);
  addConnectionMetrics(
    metrics,
    () => [],
    () => 0,
  );

  addCertificateMetrics(metrics, () => []);
  addThreadMetrics(metrics, () => []);
  opaMetrics(metrics);
  const requests = new RequestMetrics(metrics);
  requests.onCompleted(produceApi.key, 0);
  requests.onPhases(produceApi.key, 0, false, 0, 0, 0, 0);
  requests.onResponse(produceApi as unknown as AnyApi, { responses: [{ partitionResponses: [{ errorCode: 0 }] }] });
  watchEventLoop(metrics)();
  watchProcess(metrics)();
  return metrics;
}
