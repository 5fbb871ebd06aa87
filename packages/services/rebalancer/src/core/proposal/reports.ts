/** Computes the goal states, broker loads, totals and warnings that a proposal reports. */
import { getOrInsert, listed, partitionName, type Steps } from '@skarab/base';
import { type ClusterSnapshot, isEstimated, NO_BROKER } from '../cluster/snapshot.ts';
import { Bandwidth, demandsOf, HEADROOM, keyOf, NO_FOREIGN_RATES } from '../execution/bandwidth.ts';
import { HIDDEN_ADVICE } from '../execution/outcome.ts';
import type { ExecutionSettings } from '../execution-settings.ts';
import { formatCount, formatRate } from '../format.ts';
import type { Goal, Problem } from '../goals/goal.ts';
import type { Broker } from '../model/brokers.ts';
import type { ClusterModel } from '../model/model.ts';
import { Resource, WHOLE_CPU } from '../model/resources.ts';
import type { BrokerLoad, BrokerReport, GoalState, Move, Proposal, Totals } from './proposal.ts';
import type { RebalanceRequest } from './request.ts';

const CHECKS_PER_STEP = 64;
/**
 * The estimated minimum duration of a batch of moves, even if it copies nothing. It covers the requests, and the time
 * until the new replicas join the ISR.
 */
const BATCH_MS = 1000;

export function* evaluateGoal(model: ClusterModel, goal: Goal): Steps<GoalState> {
  let problems = 0;
  let violation = 0;
  let worst: Problem | undefined;
  for (let place = 0; place < goal.checkCount; place++) {
    for (const problem of goal.problemsAt(place)) {
      problems++;
      violation += problem.amount();
      if (worst === undefined || problem.amount() > worst.amount()) worst = problem;
    }
    if (place % CHECKS_PER_STEP === 0) yield;
  }
  if (worst === undefined) return { problems, violation };
  return { problems, violation, worst: { brokerId: model.brokers[worst.broker]!.state.id, text: worst.text() } };
}

export function loadOf(model: ClusterModel, broker: number): BrokerLoad {
  return {
    replicas: model.load(broker, Resource.REPLICAS),
    leaders: model.load(broker, Resource.LEADERS),
    diskBytes: model.load(broker, Resource.DISK),
    bytesIn: model.load(broker, Resource.NETWORK_IN),
    leaderBytesIn: model.load(broker, Resource.LEADER_BYTES_IN),
    bytesOut: model.load(broker, Resource.NETWORK_OUT),
    potentialBytesOut: model.load(broker, Resource.POTENTIAL_OUT),
    cpu: model.load(broker, Resource.CPU) / WHOLE_CPU,
  };
}

export function buildBrokerReport({ state }: Broker, before: BrokerLoad, after: BrokerLoad): BrokerReport {
  const { id, host, rack, isAlive, counters, latencyMs, disks, networkIn, networkOut } = state;
  return {
    id,
    host,
    rack,
    isAlive,
    isEstimated: counters === undefined,
    latencyMs,
    diskCapacity: disks.reduce((sum, { totalBytes }) => sum + totalBytes, 0),
    networkIn,
    networkOut,
    hasFailedDisk: disks.some(({ isOnline }) => !isOnline),
    before,
    after,
  };
}

export function loadSourceOf(snapshot: ClusterSnapshot): Proposal['load'] {
  if (snapshot.observedMs === 0) return 'none';
  return isEstimated(snapshot) ? 'estimated' : 'measured';
}

/**
 * Counts the moves and estimates the execution time. The broker that has the most bytes to send, receive or copy
 * determines that time. The producers use up a part of its throttle.
 */
export function* computeTotals(moves: readonly Move[], settings: ExecutionSettings): Steps<Totals> {
  const totals = { replicaMoves: 0, replicaBytes: 0, diskMoves: 0, diskBytes: 0, leaderMoves: 0, estimatedMs: 0 };
  const spareRates = yield* computeSpareRates(moves, settings);
  const busyMs = new Map<string, number>();
  const spend = (who: string, size: number, atOnce: number): void => {
    const total =
      (busyMs.get(who) ?? 0) + (size / (spareRates.get(who) ?? settings.maxThrottle)) * 1000 + BATCH_MS / atOnce;
    busyMs.set(who, total);
    totals.estimatedMs = Math.max(totals.estimatedMs, Math.ceil(total));
  };

  for (const [index, { from, to, copies, size, oldLeader }] of moves.entries()) {
    if (copies.length === 0 && from.length === to.length) totals.leaderMoves++;
    if (copies.length === 0) spend('controller', 0, settings.leaderMoves);

    for (const { brokerId } of copies) {
      if (from.includes(brokerId)) {
        totals.diskMoves++;
        totals.diskBytes += size;
        spend(`disks ${brokerId}`, size, settings.diskMovesPerBroker);
      } else {
        totals.replicaMoves++;
        totals.replicaBytes += size;
        spend(`follower ${brokerId}`, size, settings.movesPerBroker);
        spend(`leader ${oldLeader}`, size, settings.movesPerBroker);
      }
    }

    if (index % 512 === 0) yield;
  }

  return totals;
}

/** Estimates how much of each throttle is left for copying old records, keyed by `keyOf`. */
function* computeSpareRates(
  moves: readonly Move[],
  { maxThrottle, movesPerBroker }: ExecutionSettings,
): Steps<Map<string, number>> {
  const sums = new Map<string, { count: number; rate: number }>();
  for (const [index, move] of moves.entries()) {
    for (const demand of demandsOf(move)) {
      const sum = getOrInsert(sums, keyOf(demand), () => ({ count: 0, rate: 0 }));
      sum.count++;
      sum.rate += demand.rate;
    }
    if (index % 512 === 0) yield;
  }

  return new Map(
    [...sums].map(([key, { count, rate }]) => {
      const together = Math.min((rate / count) * Math.min(count, movesPerBroker), maxThrottle / HEADROOM);
      return [key, Math.max(maxThrottle - Math.max(together, rate / count), maxThrottle / 100)];
    }),
  );
}

/** Returns a warning if some moves could never catch up with their producers. */
export function warnOfThrottle(moves: readonly Move[], { maxThrottle }: ExecutionSettings): string[] {
  const bandwidth = new Bandwidth(maxThrottle, NO_FOREIGN_RATES);
  const stuck = moves.filter((move) => move.bytesIn > 0 && bandwidth.findTooLow(demandsOf(move)) !== undefined);
  if (stuck.length === 0) return [];
  const needed = stuck.reduce((most, move) => Math.max(most, demandsOf(move)[0]!.rate), 0) * HEADROOM;
  return [
    `The throttle is too low for the new records of ${listed(stuck.map(partitionName), ', ')}. Raise it to ${formatRate(needed)}.`,
  ];
}

export function* collectWarnings(
  model: ClusterModel,
  { removedBrokers, demotedBrokers }: RebalanceRequest,
): Steps<string[]> {
  const warnings: string[] = [];
  for (const { state, isFrozen, isMember, canLead, index } of model.brokers) {
    const advice = `To use it again, add it: skarab rebalance add ${state.id}`;
    if (isFrozen && state.isAlive && removedBrokers?.includes(state.id)) {
      warnings.push(`Broker ${state.id} was removed earlier, so proposals give it no replicas. ${advice}`);
      const count = model.load(index, Resource.REPLICAS);
      if (count > 0)
        warnings.push(`Broker ${state.id} has ${formatCount(count, 'replica')}. Remove it again before you stop it.`);
    }
    if (isMember && !canLead && demotedBrokers?.includes(state.id))
      warnings.push(`Broker ${state.id} was demoted earlier, so it gets no leaders. ${advice}`);
  }

  for (const { state, isFrozen, isLeaving, index } of model.brokers) {
    const { id, isAlive, disks, unknownReplicas = 0 } = state;
    if (isFrozen && !isAlive && model.load(index, Resource.REPLICAS) > 0)
      warnings.push(`Broker ${id} is dead. Its replicas stay until you remove it or fix the offline replicas.`);
    if (isAlive && disks.length === 0)
      warnings.push(`Broker ${id} has not described its disks, so it gets no replicas.`);
    if (unknownReplicas > 0)
      warnings.push(
        `Broker ${id} has ${formatCount(unknownReplicas, 'replica')} of topics that are new, deleted, or hidden by ACLs. They are left out.`,
      );
    if (unknownReplicas > 0 && isLeaving)
      warnings.push(`Broker ${id} will not be empty, so the execution will fail. ${HIDDEN_ADVICE}`);
  }

  const offline: string[] = [];
  const reassigning: string[] = [];
  const withoutSpare = new Set<string>();
  for (const [partition, { leader, reassignment, replicas }] of model.partitions.entries()) {
    const { name, minInSyncReplicas } = model.topics[model.topicOf[partition]!]!;
    const factor = model.firstReplica[partition + 1]! - model.firstReplica[partition]!;
    if (reassignment === undefined && factor < replicas.length && factor <= minInSyncReplicas) withoutSpare.add(name);
    if (leader === NO_BROKER) offline.push(model.nameOf(partition));
    if (reassignment !== undefined) reassigning.push(model.nameOf(partition));
    if (partition % 4096 === 0) yield;
  }

  if (withoutSpare.size > 0)
    warnings.push(
      `These topics will have only min.insync.replicas replicas, so the restart of one broker will stop writes with acks=all: ${listed([...withoutSpare], ', ')}.`,
    );
  if (offline.length > 0)
    warnings.push(`These partitions have no leader, and cannot move until they have one: ${listed(offline, ', ')}.`);
  if (reassigning.length > 0)
    warnings.push(`These partitions are already being reassigned, and are left alone: ${listed(reassigning, ', ')}.`);
  return warnings;
}
