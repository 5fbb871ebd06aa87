/** Detects the anomalies in one cluster snapshot, each with the rebalance request that would fix it. */
import { listed, type Steps } from '@skarab/base';
import { countText, percentText } from '../amounts.ts';
import type { AnomalySettings } from '../anomaly-settings.ts';
import { type BrokerState, type ClusterSnapshot, roomOn, targetReplicasOf } from '../cluster/snapshot.ts';
import { goalNamed } from '../goals/catalogue.ts';
import { assessGoals, type Inputs } from '../proposal/propose.ts';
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

export interface Finding {
  readonly kind: AnomalyKind;
  /** What is affected, such as the broker ID `3`. Together with `kind`, it identifies the anomaly. */
  readonly subject: string;
  readonly text: string;
  /** The request that self-healing would execute; undefined if self-healing cannot fix the anomaly now. */
  readonly remedy?: RebalanceRequest | undefined;
}

/** `given.request` must be a plain rebalance request; the fixes are derived from it. Goal violations are not reported while any partition is being reassigned. */
export function* findAnomalies(given: Inputs, settings: AnomalySettings): Steps<Finding[]> {
  const inputs = withGoals(given, settings.healingGoals);
  const { snapshot, request } = inputs;
  const census = yield* takeCensus(snapshot, settings.targetFactor ?? 0, inputs.settings.stateTopic);
  const dead = snapshot.brokers.filter(({ id, isAlive }) => !isAlive && census.holders.has(id));
  const isOutage = dead.length > snapshot.brokers.length * settings.maxDeadShare;
  const findings = dead.map(({ id }): Finding => {
    const remedy: RebalanceRequest = { ...request, operation: { kind: 'remove-brokers', brokers: [id] } };
    return {
      kind: 'dead-broker',
      subject: String(id),
      text: `Broker ${id} is dead.`,
      remedy: isOutage ? undefined : remedy,
    };
  });
  const others = [
    ...snapshot.brokers.flatMap((broker) => diskFindings(broker, census, inputs)),
    ...replicationFindings(census, request, settings.targetFactor ?? 0),
    ...slowBrokers(snapshot, request, settings),
    ...(census.isMoving ? [] : yield* violatedGoals(given, settings, request)),
  ];
  // Fix nothing else while a broker is dead. It may only be restarting, and other fixes would treat the cluster as smaller than it is.
  return [...findings, ...others.map((finding) => (dead.length === 0 ? finding : { ...finding, remedy: undefined }))];
}

const withGoals = (inputs: Inputs, goals: readonly string[]): Inputs =>
  goals.length === 0 ? inputs : { ...inputs, request: { ...inputs.request, goals } };

interface Census {
  readonly holders: Set<number>;
  readonly holdersOfOffline: Set<number>;
  readonly outOfSync: string[];
  readonly tooFewReplicas: Set<string>;
  isMoving: boolean;
}

function* takeCensus({ topics }: ClusterSnapshot, targetFactor: number, stateTopic: string): Steps<Census> {
  const census: Census = {
    holders: new Set(),
    holdersOfOffline: new Set(),
    outOfSync: [],
    tooFewReplicas: new Set(),
    isMoving: false,
  };
  for (const { name, partitions } of topics) {
    for (const state of partitions) {
      const { partition, replicas, isr, offline, reassignment } = state;
      for (const id of replicas) census.holders.add(id);
      for (const id of offline) census.holdersOfOffline.add(id);
      if (reassignment !== undefined) census.isMoving = true;
      if (replicas.some((id) => !isr.includes(id) && !reassignment?.adding.includes(id)))
        census.outOfSync.push(`${name}-${partition}`);
      if (targetReplicasOf(state).length < targetFactor && name !== stateTopic) census.tooFewReplicas.add(name);
    }
    yield;
  }
  return census;
}

function diskFindings({ id, disks }: BrokerState, census: Census, { request, settings }: Inputs): Finding[] {
  return disks.flatMap((disk): Finding[] => {
    const [subject, name] = [`${id}:${disk.path}`, `The disk ${disk.path} of broker ${id}`];
    if (!disk.isOnline) {
      const remedy: RebalanceRequest = { ...request, operation: { kind: 'fix-offline-replicas' } };
      const text = `${name} has failed.`;
      return [{ kind: 'failed-disk', subject, text, remedy: census.holdersOfOffline.has(id) ? remedy : undefined }];
    }
    if (roomOn(disk, settings.diskCapacityThreshold) >= 0) return [];
    const text = `${name} is ${percentText(disk.usedBytes / disk.totalBytes)} full.`;
    return [{ kind: 'full-disk', subject, text, remedy: { ...request, goals: [] } }];
  });
}

function replicationFindings(
  { outOfSync, tooFewReplicas }: Census,
  request: RebalanceRequest,
  factor: number,
): Finding[] {
  const findings: Finding[] = [];
  const kind = 'under-replication';
  if (outOfSync.length > 0) {
    const text = `Replicas are out of sync in ${countText(outOfSync.length, 'partition')}: ${listed(outOfSync, ', ')}.`;
    findings.push({ kind, subject: 'in-sync-replicas', text });
  }
  if (tooFewReplicas.size > 0) {
    const names = [...tooFewReplicas];
    const changes = [{ topics: names.map((name) => name.replaceAll('.', '\\.')).join('|'), factor }];
    const remedy: RebalanceRequest = { ...request, operation: { kind: 'change-replication-factor', changes } };
    const text = `These topics have fewer than ${factor} replicas: ${listed(names, ', ')}.`;
    findings.push({ kind, subject: 'replication-factor', text, remedy });
  }
  return findings;
}

function slowBrokers({ brokers }: ClusterSnapshot, request: RebalanceRequest, settings: AnomalySettings): Finding[] {
  const latencies = brokers.flatMap(({ latencyMs }) => latencyMs ?? []).sort((a, b) => a - b);
  if (latencies.length === 0) return [];
  // Round the median's index down: a slow broker is in the upper half, so this gives the median of the other brokers.
  const median = latencies[Math.max(0, Math.floor(latencies.length / 2) - 1)]!;
  return brokers.flatMap(({ id, isAlive, disks, latencyMs = 0 }): Finding[] => {
    const isSilent = isAlive && disks.length === 0;
    if (!isSilent && latencyMs <= Math.max(settings.slowLatencyMs, median * settings.slowMultiplier)) return [];
    const text = isSilent
      ? `Broker ${id} is registered, but does not respond.`
      : `Broker ${id} takes ${Math.round(latencyMs)} ms for a request, and the others ${Math.round(median)} ms.`;
    const remedy: RebalanceRequest = { ...request, operation: { kind: 'demote-brokers', brokers: [id] } };
    return [{ kind: 'slow-broker', subject: String(id), text, remedy }];
  });
}

/** Detects violated goals with wider bounds than a proposal uses. A proposal leaves brokers right at their bounds, so any drift of the load would otherwise be an anomaly. */
function* violatedGoals(
  given: Inputs,
  { violationMultiplier: multiplier, detectionGoals }: AnomalySettings,
  remedy: RebalanceRequest,
): Steps<Finding[]> {
  const inputs = withGoals(given, detectionGoals);
  const watched = detectionGoals.map(goalNamed);
  const settings = { ...inputs.settings };
  for (const name of ['replica', 'leader', 'topic', 'disk', 'networkIn', 'networkOut', 'cpu'] as const)
    settings[`${name}Balance`] = 1 + (settings[`${name}Balance`] - 1) * multiplier;
  for (const name of ['topicMinGap', 'topicMaxGap', 'diskMinGap', 'networkMinGap', 'cpuMinGap'] as const)
    settings[name] *= multiplier;
  const goals = yield* assessGoals({ ...inputs, settings });
  return [...goals].flatMap(([name, { worst }]): Finding[] => {
    if (worst === undefined || (watched.length > 0 && !watched.includes(name))) return [];
    return [{ kind: 'violated-goal', subject: name, text: `${name} is violated: ${worst.text}.`, remedy }];
  });
}
