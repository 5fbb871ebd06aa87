/**
 * The rules of the health checks. Each rule finds problems in the cluster's state, and suggests a next step to the
 * user.
 */
import type { BrokerRow, Quorum } from '../api/cluster.ts';
import type { GroupRow } from '../api/groups.ts';
import type { CheckResult, Problem } from '../api/health.ts';
import type { ConnectorRow } from '../api/services.ts';
import type { PartitionRow } from '../api/topics.ts';

const MAX_PROBLEMS = 8;
const SEVERITIES = ['critical', 'warning', 'notice'];
const [DISK_WARNING, DISK_CRITICAL] = [0.85, 0.95];
const QUORUM_LAG_MS = 10_000;

export const counted = (count: number, noun: string): string =>
  `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;

function durationText(ms: number): string {
  const units = [
    ['day', 86_400_000],
    ['hour', 3_600_000],
    ['minute', 60_000],
  ] as const;
  const [unit, length] = units.find(([, length]) => ms >= 2 * length) ?? ['second', 1000];
  return counted(Math.round(ms / length), unit);
}

export function buildCheckResult(scope: string, found: readonly Problem[]): CheckResult {
  const problems = found.toSorted((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));
  const rest = problems.splice(MAX_PROBLEMS);
  if (rest.length > 0) {
    const text = `The list leaves out ${counted(rest.length, 'more problem')} of this kind.`;
    problems.push({
      severity: rest[0]!.severity,
      text,
      nextStep: 'Fix the problems above first; the others often have the same cause.',
    });
  }
  return { scope, problems };
}

export function brokerProblems(brokers: readonly Pick<BrokerRow, 'id' | 'address' | 'isFenced'>[]): Problem[] {
  return brokers
    .filter(({ isFenced }) => isFenced)
    .map(({ id, address }) => ({
      severity: 'warning',
      text: `Broker ${id} at ${address} is down.`,
      nextStep: `Start it, and read its log. If it is gone for good, move its replicas and run kafka-cluster.sh unregister --id ${id}.`,
      link: { to: 'brokers' },
    }));
}

type Replicas = Pick<PartitionRow, 'leader' | 'replicas' | 'inSyncReplicas'>;

export const isOffline = ({ leader }: Replicas): boolean => leader === null;
export const isUnderReplicated = (partition: Replicas): boolean =>
  !isOffline(partition) && partition.inSyncReplicas.length < partition.replicas.length;

const brokersText = (ids: readonly number[]): string => {
  const sorted = [...new Set(ids)].sort((a, b) => a - b);
  return `${sorted.length === 1 ? 'broker' : 'the brokers'} ${sorted.join(', ')}`;
};

export function partitionProblems({ name, partitions }: { name: string; partitions: readonly Replicas[] }): Problem[] {
  const [offline, behind] = [partitions.filter(isOffline), partitions.filter(isUnderReplicated)];
  const link = { to: 'topic', name } as const;
  const problems: Problem[] = [];
  if (offline.length > 0)
    problems.push({
      severity: 'critical',
      text: `The topic ${name} has ${counted(offline.length, 'partition')} without a leader, which nobody can read or write.`,
      nextStep: `Start ${brokersText(offline.flatMap(({ replicas }) => replicas))}, and check the disks there.`,
      link,
    });

  const missing = behind.flatMap(({ replicas, inSyncReplicas }) =>
    replicas.filter((id) => !inSyncReplicas.includes(id)),
  );
  if (behind.length > 0)
    problems.push({
      severity: 'warning',
      text: `The topic ${name} has ${counted(behind.length, 'under-replicated partition')}.`,
      nextStep: `Check whether ${brokersText(missing)} can keep up. This is normal for a while after a restart, and while replicas move.`,
      link,
    });

  return problems;
}

export function quorumProblems({ members }: Quorum): Problem[] {
  const voters = members.filter(({ role }) => role !== 'observer');
  const behind = voters.filter(
    ({ role, lagMs = Number.POSITIVE_INFINITY }) => role === 'follower' && lagMs > QUORUM_LAG_MS,
  );
  const canLoseAnother = 2 * (voters.length - behind.length - 1) > voters.length;
  return behind.map(({ id, lagMs }) => ({
    severity: canLoseAnother ? 'warning' : 'critical',
    text:
      `Controller ${id} ${lagMs === undefined ? 'has not caught up with the leader' : `is ${durationText(lagMs)} behind`}.` +
      (canLoseAnother ? '' : ' The quorum would not survive the loss of another one.'),
    nextStep: 'Check that it runs and reaches the leader. Restart no other controller until it has caught up.',
    link: { to: 'brokers' },
  }));
}

export function diskProblems({ id, disks = [] }: Pick<BrokerRow, 'id' | 'disks'>): Problem[] {
  const link = { to: 'brokers' } as const;
  return disks.flatMap(({ path, error, totalBytes, usableBytes }): Problem[] => {
    if (error !== undefined) {
      const nextStep = "Read the broker's log, repair or replace the disk, and restart the broker.";
      return [{ severity: 'critical', text: `The directory ${path} of broker ${id} has failed.`, nextStep, link }];
    }
    const used = totalBytes && usableBytes !== undefined ? 1 - usableBytes / totalBytes : 0;
    if (used < DISK_WARNING) return [];
    const text = `The disk with ${path} of broker ${id} is ${Math.floor(100 * used)}% full.`;
    const nextStep =
      'Shorten the retention of large topics, move replicas away, or enlarge the disk. A broker stops when it is full.';
    return [{ severity: used < DISK_CRITICAL ? 'warning' : 'critical', text, nextStep, link }];
  });
}

export function groupProblems(
  group: Pick<GroupRow, 'groupId' | 'state' | 'lag' | 'lagMs'>,
  warningMs: number,
): Problem[] {
  const { groupId, state, lag = 0, lagMs = 0 } = group;
  if (lagMs <= warningMs) return [];
  const behind = `${durationText(lagMs)} behind, by about ${counted(lag, 'record')}`;
  const link = { to: 'group', name: groupId } as const;
  if (state.toLowerCase() === 'empty') {
    const nextStep = 'Start its consumers, or delete the group if nobody needs it.';
    return [{ severity: 'notice', text: `The group ${groupId} has no members, and is ${behind}.`, nextStep, link }];
  }
  const nextStep =
    'If one partition is behind, look at the record at its offset. If all are, add consumers or make them faster.';
  return [{ severity: 'warning', text: `The group ${groupId} is ${behind}.`, nextStep, link }];
}

export interface HangingTransaction {
  readonly topic: string;
  readonly partition: number;
  readonly startOffset: number;
  /** The time since the transaction's producer last wrote to the partition. */
  readonly idleMs: number;
}

export function transactionProblems({ topic, partition, startOffset, idleMs }: HangingTransaction): Problem[] {
  const place = `--topic ${topic} --partition ${partition}`;
  return [
    {
      severity: 'critical',
      text: `A transaction in ${topic}-${partition} has been silent for ${durationText(idleMs)}. Consumers of committed records wait at offset ${startOffset}.`,
      nextStep: `If kafka-transactions.sh find-hanging ${place} lists it, end it with kafka-transactions.sh abort ${place} --start-offset ${startOffset}.`,
      link: { to: 'topic', name: topic },
    },
  ];
}

export function connectorProblems({ name, state, trace, tasks }: ConnectorRow): Problem[] {
  const failed = tasks.filter((task) => task.state === 'FAILED');
  if (state !== 'FAILED' && failed.length === 0) return [];
  const what = state === 'FAILED' ? 'has failed' : `has ${counted(failed.length, 'failed task')}`;
  const reason = (trace ?? failed[0]?.trace)?.split('\n', 1)[0]?.slice(0, 200);
  return [
    {
      severity: 'critical',
      text: `The connector ${name} ${what}${reason ? `: ${reason}` : '.'}`,
      nextStep: 'Read its stack trace, fix the cause, and restart it.',
      link: { to: 'connector', name },
    },
  ];
}
