/**
 * Fences former leaders. All leaders append with the same producer ID, each with a higher epoch than its predecessors. Once the partition has a record with an
 * epoch, the broker refuses all records with lower epochs, however late they arrive.
 *
 * The nodes' group stores the latest epoch in the metadata of a committed offset. Only the leader of the group's current generation can replace it.
 */
export interface WriterEpoch {
  readonly producerId: number;
  readonly epoch: number;
}

/** Epochs have 16 bits. */
const MAX_EPOCH = 0x7fff;

export const encodeEpoch = ({ producerId, epoch }: WriterEpoch): string => JSON.stringify({ producerId, epoch });

/** Returns the epoch that follows `encoded`. Returns undefined if a new producer ID is needed: for the first leader, and when the epochs are exhausted. */
export function epochAfter(encoded: string | null): WriterEpoch | undefined {
  if (!encoded) return undefined;
  const { producerId, epoch } = JSON.parse(encoded) as WriterEpoch;
  return epoch < MAX_EPOCH ? { producerId, epoch: epoch + 1 } : undefined;
}
