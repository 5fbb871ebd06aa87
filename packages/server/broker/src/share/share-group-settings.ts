/**
 * Resolves the settings that share partitions use for a group (KIP-1240). A group's own setting applies within the
 * broker's limits. If the group has no setting of its own, the broker's setting applies.
 *
 * Source: org.apache.kafka.coordinator.group.modern.share.ShareGroupConfigProvider.
 */
import { ConfigResourceType, type DynamicBrokerConfig, type GroupConfig, resolveGroupConfig } from '@skarab/config';
import type { SharePartitionSettings } from '@skarab/coordinator';
import type { MetadataImage } from '@skarab/metadata';

export interface ShareGroupSettings extends SharePartitionSettings {
  readonly autoOffsetReset: GroupConfig['shareAutoOffsetReset'];
  readonly isReadCommitted: boolean;
  /** `errors.deadletterqueue.topic.name`; empty if the group has none. */
  readonly deadLetterTopic: string;
  /** `errors.deadletterqueue.copy.record.enable` */
  readonly isDeadLetterCopied: boolean;
}

/** The `share.version` that introduces dead letter queues (KIP-1191). */
const DEAD_LETTERS_VERSION = 2;

export function shareVersionOf(image: MetadataImage): number {
  return image.features.finalizedVersions.get('share.version') ?? 0;
}

/** Returns a lookup of group settings that always uses the latest metadata and broker configuration. */
export function shareGroupSettings(
  config: DynamicBrokerConfig,
  image: () => MetadataImage,
): (groupId: string) => ShareGroupSettings {
  return (groupId) => {
    const overrides = image().configs.get(ConfigResourceType.GROUP, groupId);
    const group = resolveGroupConfig(overrides, config.current);
    return {
      recordLockDurationMs: group.shareRecordLockDurationMs,
      deliveryCountLimit: group.shareDeliveryCountLimit,
      maxRecordLocks: group.sharePartitionMaxRecordLocks,
      renewAcknowledgeEnable: group.shareRenewAcknowledgeEnable,
      autoOffsetReset: group.shareAutoOffsetReset,
      isReadCommitted: group.shareIsolationLevel === 'read_committed',
      hasDeadLetterQueue: group.deadLetterTopic !== '' && shareVersionOf(image()) >= DEAD_LETTERS_VERSION,
      deadLetterTopic: group.deadLetterTopic,
      isDeadLetterCopied: group.isDeadLetterCopied,
    };
  };
}
