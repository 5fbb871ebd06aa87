/** The config, status and offset topics of a Connect cluster, and their creation ahead of the workers (KIP-1209). */
import { KafkaError } from '@skarab/base';
import type { Admin } from '@skarab/client';
import type { SettingsOf } from '@skarab/config/settings';
import { type Properties, withoutPrefix } from '@skarab/connector';
import type { clusterSettings } from '../worker-settings.ts';
import type { TopicSpec } from './record-log.ts';

export type TopicKind = 'config' | 'status' | 'offset';

/**
 * The properties under `config.storage.`, `status.storage.` and `offset.storage.` that are not topic configurations.
 */
const NON_TOPIC_CONFIG = /^(topic|partitions|replication\.factor|file\.filename)$/;

export function internalTopic(
  kind: TopicKind,
  settings: SettingsOf<typeof clusterSettings>,
  properties: Properties,
): TopicSpec {
  const given = Object.entries(withoutPrefix(properties, `${kind}.storage.`));
  return {
    name: settings[`${kind}Topic`],
    partitions: kind === 'config' ? 1 : settings[`${kind}Partitions`],
    replicationFactor: settings[`${kind}Replicas`],
    configs: {
      ...Object.fromEntries(given.filter(([name]) => !NON_TOPIC_CONFIG.test(name))),
      'cleanup.policy': 'compact',
    },
    isOrdered: kind === 'config',
    creationDisabledBy: settings.createsInternalTopics ? undefined : 'internal.topics.automatic.creation.enable',
  };
}

/**
 * Creates the topic if it is missing, whatever `internal.topics.automatic.creation.enable` says. Resolves with false if
 * it existed.
 *
 * @throws AdminError
 */
export async function createInternalTopic(admin: Admin, topic: TopicSpec): Promise<boolean> {
  const { name, partitions, replicationFactor, configs } = topic;
  try {
    await admin.describeTopics(name);
    return false;
  } catch (error) {
    if (!(error instanceof KafkaError && error.code === 'UNKNOWN_TOPIC_OR_PARTITION')) throw error;
  }
  await admin.ensureTopic({ name, partitions, configs, ...(replicationFactor !== undefined && { replicationFactor }) });
  return true;
}
