/**
 * Converts proposals and loads to Cruise Control's JSON, whose units are MiB and KiB per second. Fields that Cruise
 * Control lacks are named in lowerCamelCase.
 */
import type { GoalSettings } from '../core/goal-settings.ts';
import type { BrokerLoad, BrokerReport, GoalReport, Move, Proposal } from '../core/proposal/proposal.ts';

export const KIB = 1024;
export const MIB = 1024 * KIB;

export function optimizationJson(proposal: Proposal, settings: GoalSettings) {
  const { totals, goals, brokers, load, warnings } = proposal;
  const visible = brokers.reduce((sum, { before }) => sum + before.replicas, 0);

  return {
    summary: {
      numReplicaMovements: totals.replicaMoves,
      dataToMoveMB: Math.round(totals.replicaBytes / MIB),
      numIntraBrokerReplicaMovements: totals.diskMoves,
      intraBrokerDataToMoveMB: Math.round(totals.diskBytes / MIB),
      numLeaderMovements: totals.leaderMoves,
      recentWindows: 1,
      monitoredPartitionsPercentage: coveragePercent(visible, proposal.unknownReplicas ?? 0),
      excludedTopics: proposal.excludedTopics,
      excludedBrokersForReplicaMove: proposal.excludedBrokers,
      excludedBrokersForLeadership: proposal.demotedBrokers,
      onDemandBalancednessScoreBefore: scoreOf(goals, 'before'),
      onDemandBalancednessScoreAfter: scoreOf(goals, 'after'),
      provisionStatus: 'UNDECIDED',
      provisionRecommendation: '',
    },
    goalSummary: goals.map(({ name, isHard, before, after }) => ({
      goal: name,
      status: after.problems > 0 ? 'VIOLATED' : before.problems > 0 ? 'FIXED' : 'NO-ACTION',
      isHard,
      before,
      after,
    })),
    loadBeforeOptimization: loadJson(brokers, 'before', settings),
    loadAfterOptimization: loadJson(brokers, 'after', settings),
    estimatedMs: totals.estimatedMs,
    load,
    warnings,
  };
}

/** Returns the percentage of replicas that the rebalancer can see. The number of hidden partitions is unknown. */
export const coveragePercent = (visible: number, unknown: number): number =>
  unknown === 0 ? 100 : (100 * visible) / (visible + unknown);

const scoreOf = (goals: readonly GoalReport[], when: 'before' | 'after'): number =>
  balancednessScore(goals.map((goal) => ({ isHard: goal.isHard, isMet: goal[when].problems === 0 })));

/**
 * Returns Cruise Control's balancedness score: the weighted percentage of goals that are met. Each goal weighs 1.1
 * times as much as the next, and a hard goal gets a further factor of 1.5.
 */
export function balancednessScore(goals: readonly { readonly isHard: boolean; readonly isMet: boolean }[]): number {
  const weights = goals.map(({ isHard }, rank) => 1.1 ** -rank * (isHard ? 1.5 : 1));
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  const missed = weights.reduce((sum, weight, rank) => sum + (goals[rank]!.isMet ? 0 : weight), 0);
  return total === 0 ? 100 : 100 - (100 * missed) / total;
}

export function moveJson({ topic, partition, oldLeader, from, to, copies, size, reasons }: Move) {
  return { topicPartition: { topic, partition }, oldLeader, oldReplicas: from, newReplicas: to, copies, size, reasons };
}

export function loadJson(brokers: readonly BrokerReport[], when: 'before' | 'after', settings: GoalSettings) {
  const statsOf = (those: readonly BrokerReport[]) => {
    const sum = (field: keyof BrokerLoad): number => those.reduce((total, broker) => total + broker[when][field], 0);
    const capacity = those.reduce((total, { diskCapacity }) => total + diskCapacity, 0);

    return {
      Host: those[0]!.host,
      Rack: those[0]!.rack ?? those[0]!.host,
      DiskMB: sum('diskBytes') / MIB,
      DiskPct: capacity === 0 ? 0 : (100 * sum('diskBytes')) / capacity,
      CpuPct: (100 * sum('cpu')) / those.length,
      LeaderNwInRate: sum('leaderBytesIn') / KIB,
      FollowerNwInRate: (sum('bytesIn') - sum('leaderBytesIn')) / KIB,
      NwOutRate: sum('bytesOut') / KIB,
      PnwOutRate: sum('potentialBytesOut') / KIB,
      Replicas: sum('replicas'),
      Leaders: sum('leaders'),
      DiskCapacityMB: capacity / MIB,
      NetworkInCapacity:
        those.reduce((total, { networkIn = settings.networkInCapacity }) => total + networkIn, 0) / KIB,
      NetworkOutCapacity:
        those.reduce((total, { networkOut = settings.networkOutCapacity }) => total + networkOut, 0) / KIB,
      NumCore: those.length,
    };
  };

  return {
    hosts: [...Map.groupBy(brokers, ({ host }) => host).values()].map(statsOf),
    brokers: brokers.map((broker) => ({
      Broker: broker.id,
      BrokerState: broker.isAlive ? (broker.hasFailedDisk ? 'BAD_DISKS' : 'ALIVE') : 'DEAD',
      ...statsOf([broker]),
      isEstimated: broker.isEstimated,
    })),
  };
}
