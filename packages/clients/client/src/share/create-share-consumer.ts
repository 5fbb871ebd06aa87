import type { Buffer } from 'node:buffer';
import { resolveSettings } from '@skarab/config/settings';
import type { Cluster } from '../cluster/cluster.ts';
import { topicNames } from '../consumer/consumer-config.ts';
import { bytes } from '../serde/serdes.ts';
import { connectionSettings } from '../settings/connection-settings.ts';
import { checkNames } from '../settings/option-names.ts';
import { shareConsumerSettings } from '../settings/share-consumer-settings.ts';
import { ShareConsumer, type ShareConsumerOptions } from './share-consumer.ts';

const OWN_OPTIONS = ['topics', 'key', 'value', 'signal', 'onAcknowledged', 'onStalled'];

/**
 * Creates a share consumer like `Kafka.shareConsumer`, but lets a bundler leave out the other clients.
 *
 * @throws ConfigError
 */
export function createShareConsumer<Key = Buffer, Value = Buffer>(
  cluster: Cluster,
  options: ShareConsumerOptions<Key, Value>,
): ShareConsumer<Key, Value> {
  checkNames([...Object.keys({ ...connectionSettings, ...shareConsumerSettings }), ...OWN_OPTIONS], { ...options });
  const { groupId, topics, key = bytes, value = bytes, signal, onAcknowledged, onStalled } = options;
  const settings = resolveSettings(shareConsumerSettings, cluster.withDefaults(options));
  const names = topicNames(topics);
  const context = cluster.open(options, settings.allowAutoTopicCreation, 'consumer');
  return new ShareConsumer(
    context,
    { ...settings, groupId, topics: names, key, value, onAcknowledged, onStalled },
    signal,
  );
}
