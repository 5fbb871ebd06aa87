/** Builds the `AnomalyDetectorState` section of the `state` endpoint's response. */
import { keyOf } from '../core/anomalies/anomalies.ts';
import type { AnomalyKind } from '../core/anomalies/find-anomalies.ts';
import { resolveGoalName } from '../core/goals/catalogue.ts';
import { balancednessScore } from './proposal-json.ts';
import type { RestContext } from './rest-context.ts';

/** Maps each kind of anomaly to Cruise Control's anomaly type, and to the response field that lists it. */
const TYPES: Readonly<Record<AnomalyKind, readonly [string, string]>> = {
  'dead-broker': ['BROKER_FAILURE', 'recentBrokerFailures'],
  'failed-disk': ['DISK_FAILURE', 'recentDiskFailures'],
  'full-disk': ['DISK_FAILURE', 'recentDiskFailures'],
  'under-replication': ['TOPIC_ANOMALY', 'recentTopicAnomalies'],
  'slow-broker': ['METRIC_ANOMALY', 'recentMetricAnomalies'],
  'violated-goal': ['GOAL_VIOLATION', 'recentGoalViolations'],
};

const KINDS = Object.keys(TYPES) as AnomalyKind[];

export function detectorState(rest: RestContext): object {
  const { anomalies } = rest.monitor;
  const typesWith = (heals: boolean) => [
    ...new Set(KINDS.filter((kind) => anomalies.mayHeal(kind) === heals).map((kind) => TYPES[kind][0])),
  ];

  const lists = Object.fromEntries(KINDS.map((kind): [string, object[]] => [TYPES[kind][1], []]));
  for (const { finding, sinceMs, healing } of anomalies.reported) {
    const waiting = anomalies.mayHeal(finding.kind) && finding.fix !== undefined ? 'CHECK_WITH_DELAY' : 'IGNORED';
    lists[TYPES[finding.kind][1]]!.push({
      anomalyId: keyOf(finding),
      description: finding.text,
      detectionMs: sinceMs,
      statusUpdateMs: healing?.atMs ?? sinceMs,
      status: healing === undefined ? waiting : healing.hasStarted ? 'FIX_STARTED' : 'FIX_FAILED_TO_START',
    });
  }

  return {
    selfHealingEnabled: typesWith(true),
    selfHealingDisabled: typesWith(false),
    ...lists,
    recentMaintenanceEvents: [],
    selfHealingEnabledRatio: byType((kinds) => Number(kinds.some((kind) => anomalies.mayHeal(kind)))),
    balancednessScore: rest.monitor.reasonNotReady === undefined ? scoreOf(rest) : undefined,
    metrics: metricsOf(rest),
  };
}

/**
 * Returns one number for each Cruise Control anomaly type. `read` computes the number from the anomaly kinds that
 * belong to that type.
 */
function byType(read: (kinds: readonly AnomalyKind[]) => number): Record<string, number> {
  const groups = Map.groupBy(KINDS, (kind) => TYPES[kind][0]);
  return Object.fromEntries([['MAINTENANCE_EVENT', 0], ...[...groups].map(([type, kinds]) => [type, read(kinds)])]);
}

function scoreOf({ monitor, rebalancer: { settings } }: RestContext): number {
  const hard = settings.hardGoals.map(resolveGoalName);
  const violated = new Set(monitor.anomalies.reported.map(({ finding }) => keyOf(finding)));
  const names = [...new Set([...hard, ...settings.defaultGoals.map(resolveGoalName)])];
  return balancednessScore(
    names.map((name) => ({ isHard: hard.includes(name), isMet: !violated.has(`violated-goal/${name}`) })),
  );
}

function metricsOf({ monitor: { anomalies }, context: { clock } }: RestContext): object {
  const { started, failed, waitedMs } = anomalies.healings;
  const nowMs = clock.nowMs();
  return {
    meanTimeBetweenAnomaliesMs: byType((kinds) => {
      const seen = kinds.flatMap((kind) => anomalies.history.get(kind) ?? []);
      const count = seen.reduce((sum, one) => sum + one.count, 0);
      if (count < 2) return 0;
      return (Math.max(...seen.map((one) => one.lastMs)) - Math.min(...seen.map((one) => one.firstMs))) / (count - 1);
    }),
    meanTimeToStartFixMs: waitedMs / Math.max(1, started),
    numSelfHealingStarted: started,
    numSelfHealingFailedToStart: failed,
    ongoingAnomalyDurationMs: anomalies.reported.reduce((most, { sinceMs }) => Math.max(most, nowMs - sinceMs), 0),
  };
}
