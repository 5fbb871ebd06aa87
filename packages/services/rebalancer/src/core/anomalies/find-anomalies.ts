/** Detects the anomalies in one cluster snapshot, each with the rebalance request that would fix it. */
import { listed, type Steps } from '@skarab/base';
import type { AnomalySettings } from '../anomaly-settings.ts';
import { type BrokerState, type ClusterSnapshot, freeBytesOn, targetReplicasOf } from '../cluster/snapshot.ts';
import { formatCount, formatPercent } from '../format.ts';
import { resolveGoalName } from '../goals/catalogue.ts';
import { assessGoals, type ProposalInputs } from '../proposal/propose.ts';
import type { RebalanceRequest } from '../proposal/request.ts';

export const ANOMALY_KINDS = [
  'dead-broker',
  'failed-disk',
  'full-disk',
  'under-replication',
  'slow-broker',
  'violated-goal',
] as const;
export type AnomalyKind = (typeof ANOMALY_KINDS)[number];

export interface DetectedAnomaly {
  readonly kind: AnomalyKind;
  /** What is affected, such as the broker ID `3`. Together with `kind`, it identifies the anomaly. */
  readonly subject: string;
  readonly text: string;
  /** The request that self-healing would execute; undefined if self-healing cannot fix the anomaly now. */
  readonly fix?: RebalanceRequest | undefined;
}

/**
 * `given.request` must be a plain rebalance request; the fixes are derived from it. Goal violations are not reported
 * while any partition is being reassigned.
 */
export function* findAnomalies(given: ProposalInputs, settings: AnomalySettings): Steps<DetectedAnomaly[]> {
  const inputs = withGoals(given, settings.healingGoals);
  const { snapshot, request } = inputs;
  const stats = yield* collectReplicaStats(snapshot, settings.targetFactor ?? 0, inputs.settings.stateTopic);
  const dead = snapshot.brokers.filter(({ id, isAlive }) => !isAlive && stats.holders.has(id));
  const isOutage = dead.length > snapshot.brokers.length * settings.maxDeadShare;

  const findings = dead.map(({ id }): DetectedAnomaly => {
    const fix: RebalanceRequest = { ...request, operation: { kind: 'remove-brokers', brokers: [id] } };
    return {
      kind: 'dead-broker',
      subject: String(id),
      text: `Broker ${id} is dead.`,
      fix: isOutage ? undefined : fix,
    };
  });

  const others = [
    ...snapshot.brokers.flatMap((broker) => diskFindings(broker, stats, inputs)),
    ...replicationFindings(stats, request, settings.targetFactor ?? 0),
    ...slowBrokers(snapshot, request, settings),
    ...(stats.isMoving ? [] : yield* violatedGoals(given, settings, request)),
  ];
  // Do not fix other anomalies while a broker is dead. The broker may only be restarting, and other fixes would treat
  // the cluster as smaller than it is.
  return [...findings, ...others.map((finding) => (dead.length === 0 ? finding : { ...finding, fix: undefined }))];
}

const withGoals = (inputs: ProposalInputs, goals: readonly string[]): ProposalInputs =>
  goals.length === 0 ? inputs : { ...inputs, request: { ...inputs.request, goals } };

interface ReplicaStats {
  readonly holders: Set<number>;
  readonly holdersOfOffline: Set<number>;
  readonly outOfSync: string[];
  readonly tooFewReplicas: Set<string>;
  isMoving: boolean;
}

function* collectReplicaStats(
  { topics }: ClusterSnapshot,
  targetFactor: number,
  stateTopic: string,
): Steps<ReplicaStats> {
  const stats: ReplicaStats = {
    holders: new Set(),
    holdersOfOffline: new Set(),
    outOfSync: [],
    tooFewReplicas: new Set(),
    isMoving: false,
  };

  for (const { name, partitions } of topics) {
    for (const state of partitions) {
      const { partition, replicas, isr, offline, reassignment } = state;
      for (const id of replicas) stats.holders.add(id);
      for (const id of offline) stats.holdersOfOffline.add(id);
      if (reassignment !== undefined) stats.isMoving = true;
      if (replicas.some((id) => !isr.includes(id) && !reassignment?.adding.includes(id)))
        stats.outOfSync.push(`${name}-${partition}`);
      if (targetReplicasOf(state).length < targetFactor && name !== stateTopic) stats.tooFewReplicas.add(name);
    }
    yield;
  }

  return stats;
}

function diskFindings(
  { id, disks }: BrokerState,
  stats: ReplicaStats,
  { request, settings }: ProposalInputs,
): DetectedAnomaly[] {
  return disks.flatMap((disk): DetectedAnomaly[] => {
    const subject = `${id}:${disk.path}`;
    const name = `The disk ${disk.path} of broker ${id}`;
    if (!disk.isOnline) {
      const fix: RebalanceRequest = { ...request, operation: { kind: 'fix-offline-replicas' } };
      const text = `${name} has failed.`;
      return [{ kind: 'failed-disk', subject, text, fix: stats.holdersOfOffline.has(id) ? fix : undefined }];
    }
    if (freeBytesOn(disk, settings.diskCapacityThreshold) >= 0) return [];
    const text = `${name} is ${formatPercent(disk.usedBytes / disk.totalBytes)} full.`;
    return [{ kind: 'full-disk', subject, text, fix: { ...request, goals: [] } }];
  });
}

function replicationFindings(
  { outOfSync, tooFewReplicas }: ReplicaStats,
  request: RebalanceRequest,
  factor: number,
): DetectedAnomaly[] {
  const findings: DetectedAnomaly[] = [];
  const kind = 'under-replication';
  if (outOfSync.length > 0) {
    const text = `Replicas are out of sync in ${formatCount(outOfSync.length, 'partition')}: ${listed(outOfSync, ', ')}.`;
    findings.push({ kind, subject: 'in-sync-replicas', text });
  }

  if (tooFewReplicas.size > 0) {
    const names = [...tooFewReplicas];
    const changes = [{ topics: names.map((name) => name.replaceAll('.', '\\.')).join('|'), factor }];
    const fix: RebalanceRequest = { ...request, operation: { kind: 'change-replication-factor', changes } };
    const text = `These topics have fewer than ${factor} replicas: ${listed(names, ', ')}.`;
    findings.push({ kind, subject: 'replication-factor', text, fix });
  }

  return findings;
}

function slowBrokers(
  { brokers }: ClusterSnapshot,
  request: RebalanceRequest,
  settings: AnomalySettings,
): DetectedAnomaly[] {
  const latencies = brokers.flatMap(({ latencyMs }) => latencyMs ?? []).sort((a, b) => a - b);
  if (latencies.length === 0) return [];
  // Round the median's index down. A slow broker is in the upper half of the sorted latencies, so rounding down gives
  // the median of the other brokers.
  const median = latencies[Math.max(0, Math.floor(latencies.length / 2) - 1)]!;
  return brokers.flatMap(({ id, isAlive, disks, latencyMs = 0 }): DetectedAnomaly[] => {
    const isSilent = isAlive && disks.length === 0;
    if (!isSilent && latencyMs <= Math.max(settings.slowLatencyMs, median * settings.slowMultiplier)) return [];
    const text = isSilent
      ? `Broker ${id} is registered, but does not respond.`
      : `Broker ${id} takes ${Math.round(latencyMs)} ms for a request, and the others ${Math.round(median)} ms.`;
    const fix: RebalanceRequest = { ...request, operation: { kind: 'demote-brokers', brokers: [id] } };
    return [{ kind: 'slow-broker', subject: String(id), text, fix }];
  });
}

/**
 * Detects violated goals, using wider bounds than a proposal does. A rebalance may leave brokers exactly at a
 * proposal's bounds. With the same bounds, any small change in load would then be an anomaly.
 */
function* violatedGoals(
  given: ProposalInputs,
  { violationMultiplier: multiplier, detectionGoals }: AnomalySettings,
  fix: RebalanceRequest,
): Steps<DetectedAnomaly[]> {
  const inputs = withGoals(given, detectionGoals);
  const watched = detectionGoals.map(resolveGoalName);
  const settings = { ...inputs.settings };
  for (const name of ['replica', 'leader', 'topic', 'disk', 'networkIn', 'networkOut', 'cpu'] as const)
    settings[`${name}Balance`] = 1 + (settings[`${name}Balance`] - 1) * multiplier;
  for (const name of ['topicMinGap', 'topicMaxGap', 'diskMinGap', 'networkMinGap', 'cpuMinGap'] as const)
    settings[name] *= multiplier;
  const goals = yield* assessGoals({ ...inputs, settings });
  return [...goals].flatMap(([name, { worst }]): DetectedAnomaly[] => {
    if (worst === undefined || (watched.length > 0 && !watched.includes(name))) return [];
    return [{ kind: 'violated-goal', subject: name, text: `${name} is violated: ${worst.text}.`, fix }];
  });
}
