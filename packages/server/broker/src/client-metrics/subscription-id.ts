/**
 * Computes the ID of a client's metrics subscription. Source: ClientMetricsManager.computeSubscriptionId,
 * Uuid.hashCode.
 */
import type { Uuid } from '@skarab/base';
import { uuidHashCode } from '@skarab/base/java';
import { crc32c } from '@skarab/records';

/** `metrics` must be in the order of Java's HashSet, so that brokers of JVM Kafka compute the same ID. */
export function subscriptionId(metrics: readonly string[], intervalMs: number, instanceId: Uuid): number {
  return crc32c(Buffer.from(`[${metrics.join(', ')}]${intervalMs}`)) ^ uuidHashCode(instanceId);
}
