/**
 * Interprets `group.consumer.migration.policy`, which says whether a non-empty classic group may become a consumer
 * group, and the reverse.
 *
 * Source: org.apache.kafka.coordinator.group.ConsumerGroupMigrationPolicy.
 */

/** Whether a classic group may become a consumer group. */
export function isUpgradeEnabled(policy: string): boolean {
  return ['bidirectional', 'upgrade'].includes(policy.toLowerCase());
}

/** Whether a consumer group may become a classic group. */
export function isDowngradeEnabled(policy: string): boolean {
  return ['bidirectional', 'downgrade'].includes(policy.toLowerCase());
}

/** Whether the policy forbids groups that have members of both the classic and the consumer protocol. */
export function isMigrationDisabled(policy: string): boolean {
  return policy.toLowerCase() === 'disabled';
}
