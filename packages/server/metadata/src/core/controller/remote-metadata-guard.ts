/** Protects `__remote_log_metadata`, without which brokers cannot find the remote segments of tiered topics. */
import { ConfigResourceType, isTieredTopic, REMOTE_LOG_METADATA_TOPIC } from '@skarab/config';
import type { MetadataImage } from '../image/metadata-image.ts';

/**
 * Returns why a topic's records must not be deleted, or null if they may be. Only `__remote_log_metadata` is protected,
 * and only while a tiered topic depends on it.
 */
export function reasonToKeepRecords({ topics, configs }: MetadataImage, name: string): string | null {
  if (name !== REMOTE_LOG_METADATA_TOPIC) return null;
  for (const topic of topics.byName.keys()) {
    if (topic === name || !isTieredTopic(configs.get(ConfigResourceType.TOPIC, topic))) continue;
    return `The topic ${name} lists the remote segments of tiered topics. Delete those topics, or disable their tiering, first.`;
  }
  return null;
}
