/** Builds the entries of a KafkaRebalance's ConfigMap, in Strimzi's format. */
import { parseVersioned } from '@skarab/base';
import type { ExecutionStatus, Proposal } from '@skarab/rebalancer/engine';
import type { StringMap } from '../objects.ts';

const MIB = 1 << 20;
const PRECONDITIONS = 'preconditions.json';
/** A ConfigMap holds 1 MiB, and each topic takes about 45 bytes. */
const MAX_TOPICS = 15_000;

export function proposalReport({ brokers, warnings, preconditions }: Proposal): StringMap {
  const assignments = Object.fromEntries(Object.entries(preconditions.assignments).slice(0, MAX_TOPICS));
  const loads = brokers.map(({ id, before, after }) => {
    const pair = (field: keyof typeof before, unit = 1) => {
      const from = before[field] / unit;
      const to = after[field] / unit;
      return { before: from, after: to, diff: to - from };
    };
    const rates = { leaderNetworkInRateKB: pair('leaderBytesIn', 1024), networkOutRateKB: pair('bytesOut', 1024) };
    return [
      id,
      {
        leaders: pair('leaders'),
        replicas: pair('replicas'),
        diskUsedMB: pair('diskBytes', MIB),
        cpuPercentage: pair('cpu', 0.01),
        ...rates,
      },
    ];
  });

  return {
    'brokerLoad.json': JSON.stringify(Object.fromEntries(loads)),
    [PRECONDITIONS]: JSON.stringify({ ...preconditions, assignments }),
    warnings: warnings.join('\n'),
    completedByteMovementPercentage: '0',
  };
}

/** Returns the preconditions that `proposalReport` has stored, or undefined if they are missing or cannot be read. */
export function preconditionsIn(report: StringMap | undefined): Proposal['preconditions'] | undefined {
  try {
    return parseVersioned('rebalance-preconditions', report?.[PRECONDITIONS] ?? '', PRECONDITIONS);
  } catch {
    return undefined;
  }
}

export function progressReport({ state, leftMs, progress }: ExecutionStatus): StringMap {
  const share = state === 'succeeded' ? 1 : progress.copiedBytes / Math.max(1, progress.bytes);
  return {
    estimatedTimeToCompletionInMinutes: String(Math.ceil(leftMs / 60_000)),
    completedByteMovementPercentage: String(Math.floor(100 * Math.min(1, share))),
  };
}
