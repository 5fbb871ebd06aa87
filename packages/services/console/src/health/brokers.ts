/** Checks that all brokers are registered, not fenced, and respond to the console. */
import { KafkaError } from '@skarab/base';
import type { BrokerRow } from '../api/cluster.ts';
import type { CheckResult } from '../api/health.ts';
import { buildCheckResult } from '../core/health/findings.ts';
import { brokerFindings, silentBrokerFinding } from '../core/health/node-rules.ts';
import { counted } from '../core/health/wording.ts';
import type { ClusterView } from '../host/cluster-view.ts';
import { allTopics } from '../host/survey.ts';

type Broker = Pick<BrokerRow, 'id' | 'address' | 'isFenced'>;

/** Resolves with the reason for each broker that is not fenced, but does not respond. */
export async function silentBrokers({ admin }: ClusterView, brokers: readonly Broker[]): Promise<Map<number, string>> {
  const reasons = new Map<number, string>();
  // Only that broker can serve this request. A rejection is a response too, so it needs no permission.
  const probe = ({ id }: Broker) =>
    admin.describeConfigs({ type: 'BROKER', name: String(id), configs: ['node.id'] }).catch((error: unknown) => {
      if (!(error instanceof KafkaError)) throw error;
      if (error.retriable) reasons.set(id, error.message);
    });
  await Promise.all(brokers.filter(({ isFenced }) => !isFenced).map(probe));
  return reasons;
}

export async function checkBrokers(view: ClusterView, brokers: readonly Broker[]): Promise<CheckResult> {
  const [{ described }, reasons] = await Promise.all([allTopics(view), silentBrokers(view, brokers)]);
  const holders = new Set(described.flatMap(({ partitions }) => partitions.flatMap(({ replicas }) => replicas)));
  const silent = brokers
    .filter(({ id }) => reasons.has(id))
    .map((one) => silentBrokerFinding(one, reasons.get(one.id)!));
  const down = [...brokerFindings(brokers, holders), ...silent];
  const up = brokers.filter(({ isFenced }) => !isFenced).length - silent.length;
  return buildCheckResult(down.length === 0 ? counted(up, 'broker') : `${up} of ${up + down.length} up`, down);
}
