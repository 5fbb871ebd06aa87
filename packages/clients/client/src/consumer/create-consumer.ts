import type { Buffer } from 'node:buffer';
import type { Cluster } from '../cluster/cluster.ts';
import { connectionSettings } from '../settings/connection-settings.ts';
import { consumerSettings } from '../settings/consumer-settings.ts';
import { checkNames } from '../settings/option-names.ts';
import { Consumer } from './consumer.ts';
import { CONSUMER_OPTIONS, type ConsumerOptions, consumerConfig } from './consumer-config.ts';

/**
 * Creates a consumer like `Kafka.consumer`, but lets a bundler leave out the other clients.
 *
 * @throws ConfigError
 */
export function createConsumer<Key = Buffer, Value = Buffer>(
  cluster: Cluster,
  options: ConsumerOptions<Key, Value> = {},
): Consumer<Key, Value> {
  checkNames([...Object.keys({ ...connectionSettings, ...consumerSettings }), ...CONSUMER_OPTIONS], { ...options });
  const context = cluster.open(options, false, 'consumer');
  return new Consumer(context, consumerConfig(cluster.withDefaults(options), context.settings));
}
