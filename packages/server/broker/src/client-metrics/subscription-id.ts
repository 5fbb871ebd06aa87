/** Computes the ID of a client's metrics subscription. Source: ClientMetricsManager.computeSubscriptionId, Uuid.hashCode. */
import { type Uuid, uuidToBytes } from '@skarab/base';
import { crc32c } from '@skarab/records';

/** `metrics` must be in the order of Java's HashSet, so that brokers of JVM Kafka compute the same ID. */
export function subscriptionId(metrics: readonly string[], intervalMs: number, instanceId: Uuid): number {
  const bytes = Buffer.alloc(16);
  uuidToBytes(instanceId, bytes);
  const hash = bytes.readInt32BE(0) ^ bytes.readInt32BE(4) ^ bytes.readInt32BE(8) ^ bytes.readInt32BE(12);
  return crc32c(Buffer.from(`[${metrics.join(', ')}]${intervalMs}`)) ^ hash;
}
