/** The health rules for the leaders and replicas of a topic. */
import type { PartitionRow } from '../../api/topics.ts';
import { type Reading, Unknown } from '../reading.ts';
import { brokerCause, type Finding, unknownFinding } from './findings.ts';
import { brokersText, counted } from './wording.ts';

export const MIN_ISR = 'min.insync.replicas';

type Replicas = Pick<PartitionRow, 'partition' | 'leader' | 'replicas' | 'inSyncReplicas'>;

export const isOffline = ({ leader }: Replicas): boolean => leader === null;
export const isUnderReplicated = (partition: Replicas): boolean =>
  !isOffline(partition) && partition.inSyncReplicas.length < partition.replicas.length;
/** Kafka caps the minimum at the replication factor, so a partition with all its replicas in sync accepts writes. */
export const isUnderMinIsr = (partition: Replicas, minIsr: number): boolean =>
  isUnderReplicated(partition) && partition.inSyncReplicas.length < minIsr;

/** The ISR of an offline partition may still list its last leader. */
const missingIn = (partition: Replicas): readonly number[] =>
  partition.replicas.filter((id) => isOffline(partition) || !partition.inSyncReplicas.includes(id));

/** Whether the only replicas that are out of sync are those that a reassignment is adding. */
export const isOnlyMoving = (partition: Replicas, added: readonly number[]): boolean =>
  missingIn(partition).every((id) => added.includes(id));

export const missingBrokers = (partitions: readonly Replicas[]): number[] =>
  [...new Set(partitions.flatMap(missingIn))].sort((a, b) => a - b);

export interface TopicReplicas {
  readonly name: string;
  readonly partitions: readonly Replicas[];
  /** Only called for a topic with under-replicated partitions. */
  minIsr(): Reading<number>;
  /** Returns the brokers that get a replica of the partition in a running reassignment, or undefined without one. */
  addedReplicas(partition: number): readonly number[] | undefined;
}

export function partitionFindings({ name, partitions, minIsr, addedReplicas }: TopicReplicas): Finding[] {
  const offline = partitions.filter(isOffline);
  const lacking = partitions.filter(isUnderReplicated);
  const moving = partitions.filter(({ partition }) => addedReplicas(partition) !== undefined);
  const minimum = lacking.length === 0 ? 0 : minIsr();
  const kinds = Map.groupBy(lacking, (one) => {
    if (!(minimum instanceof Unknown) && isUnderMinIsr(one, minimum)) return 'rejecting';
    return isOnlyMoving(one, addedReplicas(one.partition) ?? []) ? 'moving' : 'behind';
  });

  const link = { to: 'topic', name } as const;
  const report = (
    those: readonly Replicas[] | undefined,
    describe: (count: string, brokers: string) => Omit<Finding, 'subject'>,
  ): Finding[] => {
    if (!those?.length) return [];
    const brokers = missingBrokers(those);
    const described = describe(counted(those.length, 'partition'), brokersText(brokers));
    return [{ subject: name, link, causes: brokers.map(brokerCause), ...described }];
  };

  return [
    ...report(offline, (count, brokers) => ({
      severity: 'critical',
      text: `The topic ${name} has ${count} without a leader, which nobody can read or write.`,
      plural: 'topics have partitions without a leader, which nobody can read or write',
      nextStep: `Start ${brokers}, and check the disks there. \`skarab repair\` shows why each replica is offline.`,
    })),
    ...report(kinds.get('rejecting'), (count, brokers) => ({
      severity: 'critical',
      text: `The topic ${name} rejects writes with acks=all in ${count}, below its ${MIN_ISR} of ${minimum}.`,
      plural: `topics reject writes with acks=all, because they are below their ${MIN_ISR}`,
      nextStep: `Bring ${brokers} back in sync. Lowering ${MIN_ISR} lets producers go on, but risks losing records.`,
    })),
    ...report(kinds.get('behind'), (count, brokers) => ({
      severity: 'warning',
      text: `The topic ${name} is under-replicated in ${count}.`,
      plural: 'topics are under-replicated',
      nextStep: `Check that replication to ${brokers} makes progress. Restart no other broker until it has caught up.`,
    })),
    ...report(moving, (count) => ({
      severity: 'notice',
      text: `The topic ${name} is being reassigned in ${count}.`,
      plural: 'topics are being reassigned',
      nextStep:
        'Wait until the new replicas have caught up. If it does not end, see `kafka-reassign-partitions.sh --list`.',
    })),
    ...(minimum instanceof Unknown
      ? report(kinds.get('behind'), () => ({
          ...unknownFinding(minimum, MIN_ISR, 'topic', name, link),
          causes: missingBrokers(lacking).map(brokerCause),
        }))
      : []),
  ];
}
