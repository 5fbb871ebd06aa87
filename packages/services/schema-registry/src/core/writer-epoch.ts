/**
 * Fences former leaders, so that two registry nodes can never assign the same schema ID.
 *
 * All leaders append with the same producer ID, each with a higher epoch than its predecessors. For example, a leader
 * with epoch 4 assigns ID 42, and its Produce request is delayed. The next leader gets epoch 5, appends a NOOP record,
 * and reads up to it. If the delayed record arrived first, the new leader sees ID 42 and continues with 43. Otherwise
 * the broker rejects that record for its stale epoch, however late it arrives.
 *
 * The nodes' group stores the latest epoch in the metadata of a committed offset. Only the leader of the group's
 * current generation can replace it.
 */
import { parseVersioned } from '@skarab/base';

export interface WriterEpoch {
  readonly producerId: number;
  readonly epoch: number;
}

/** A producer epoch is a signed 16-bit integer. */
const MAX_EPOCH = 0x7fff;

export const encodeEpoch = ({ producerId, epoch }: WriterEpoch): string => JSON.stringify({ producerId, epoch });

/**
 * Returns the epoch that follows `encoded`. Returns undefined if a new producer ID is needed. This is the case for the
 * first leader, and when the epochs are exhausted.
 *
 * @throws NewerFormatError
 */
export function epochAfter(encoded: string | null): WriterEpoch | undefined {
  if (!encoded) return undefined;
  const { producerId, epoch } = parseVersioned<WriterEpoch>('registry-epoch', encoded, "the last leader's epoch");
  return epoch < MAX_EPOCH ? { producerId, epoch: epoch + 1 } : undefined;
}
