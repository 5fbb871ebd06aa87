/**
 * Throttles the redelivery of records with a high delivery count. Fewer such records are delivered at once, so that one
 * bad record does not use up the delivery attempts of the good records around it. For its last delivery attempt, a
 * record is delivered alone.
 *
 * Source: SharePartition.throttleRecordsDeliveryLimit, shouldThrottleRecordsDelivery.
 */
import type { InFlightBatch } from './in-flight-batch.ts';

const MIN_THROTTLE_LIMIT = 2;

/** Returns the delivery count at which throttling of a record begins. */
export function throttleLimit(maxDeliveryCount: number): number {
  return Math.max(MIN_THROTTLE_LIMIT, Math.ceil(maxDeliveryCount / 2));
}

/** Whether any available offset of the batch, from `firstOffset` to `lastOffset`, must be throttled. */
export function isThrottled(batch: InFlightBatch, firstOffset: number, lastOffset: number, limit: number): boolean {
  if (batch.whole !== null) return batch.whole.isAcquirable && batch.whole.deliveryCount >= limit;
  for (const one of batch.states()) {
    if (one.firstOffset < firstOffset || one.firstOffset > lastOffset || !one.state.isAcquirable) continue;
    if (one.state.deliveryCount >= limit) return true;
  }
  return false;
}

/**
 * Returns how many of a batch's `length` records to deliver at a time, if the first one has been delivered
 * `deliveryCount` times.
 */
export function throttledCount(length: number, deliveryCount: number, limit: number): number {
  return Math.max(1, Math.floor(length / 2 ** (deliveryCount - limit + 1)));
}

/** Whether the next delivery is a record's last attempt. For that attempt, the record is delivered alone. */
export function isLastDelivery(deliveryCountBefore: number, maxDeliveryCount: number): boolean {
  return maxDeliveryCount > 2 && deliveryCountBefore === maxDeliveryCount - 1;
}
