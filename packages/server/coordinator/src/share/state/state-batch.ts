/**
 * The delivery state and delivery count of a range of offsets in a share group.
 *
 * Source: org.apache.kafka.server.share.persister.PersisterStateBatch.
 */

/** Both offsets are inclusive. */
export interface StateBatch {
  readonly firstOffset: bigint;
  readonly lastOffset: bigint;
  /** A `RecordState`. ACQUIRED is never persisted: an acquired record is stored with the state that it had before. */
  readonly deliveryState: number;
  readonly deliveryCount: number;
}

/** Returns a copy that has only the fields of `StateBatch`. */
export function stateBatchOf({ firstOffset, lastOffset, deliveryState, deliveryCount }: StateBatch): StateBatch {
  return { firstOffset, lastOffset, deliveryState, deliveryCount };
}

/**
 * Compares the delivery progress of two batches. Returns a positive number if `a` has progressed further, and 0 if
 * their progress is equal.
 */
export function compareDelivery(a: StateBatch, b: StateBatch): number {
  return a.deliveryCount - b.deliveryCount || a.deliveryState - b.deliveryState;
}
