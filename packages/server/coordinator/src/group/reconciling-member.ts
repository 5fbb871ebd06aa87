/**
 * The fields that consumer group members and streams group members share: identity, client, and progress towards the
 * target assignment.
 */

export interface ReconcilingMember {
  readonly memberId: string;
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
  readonly state: number;
  readonly instanceId: string | null;
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly rebalanceTimeoutMs: number;
}

/** The partitions of a current assignment as a record stores them. */
interface StoredPartitions {
  readonly partitions: readonly number[];
  /** The epoch in which each partition was assigned. Null or empty in records from before Kafka 4.2. */
  readonly assignmentEpochs: readonly number[] | null;
}

/** Maps each partition to the epoch in which it was assigned. Uses `defaultEpoch` if the record has no epochs. */
export function epochsByPartition(
  { partitions, assignmentEpochs }: StoredPartitions,
  defaultEpoch: number,
): Map<number, number> {
  const epochs = assignmentEpochs?.length === partitions.length ? assignmentEpochs : null;
  return new Map(partitions.map((partition, index) => [partition, epochs?.[index] ?? defaultEpoch]));
}

/** Whether the common fields of two members are equal. */
export function hasSameFields(a: ReconcilingMember, b: ReconcilingMember): boolean {
  return (
    a.memberId === b.memberId &&
    a.memberEpoch === b.memberEpoch &&
    a.previousMemberEpoch === b.previousMemberEpoch &&
    a.state === b.state &&
    a.instanceId === b.instanceId &&
    a.rackId === b.rackId &&
    a.clientId === b.clientId &&
    a.clientHost === b.clientHost &&
    a.rebalanceTimeoutMs === b.rebalanceTimeoutMs
  );
}
