import type { Cluster } from '../cluster/cluster.ts';
import { connectionSettings } from '../settings/connection-settings.ts';
import { checkNames } from '../settings/option-names.ts';
import { producerSettings } from '../settings/producer-settings.ts';
import { Producer } from './producer.ts';
import { type ProducerOptions, producerConfig } from './producer-config.ts';

/**
 * Creates a producer like `Kafka.producer`, but lets a bundler leave out the other clients.
 *
 * @throws ConfigError
 */
export function createProducer<Key = string | Uint8Array, Value = string | Uint8Array>(
  cluster: Cluster,
  options: ProducerOptions<Key, Value> = {},
): Producer<Key, Value> {
  checkNames([...Object.keys({ ...connectionSettings, ...producerSettings }), 'key', 'value', 'onError', 'signal'], {
    ...options,
  });
  const context = cluster.open(options, true, 'producer');
  return new Producer(context, producerConfig(cluster.withDefaults(options), context.settings));
}
