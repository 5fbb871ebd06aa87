/** The entry point: a cluster that creates clients of all kinds. */
import type { Buffer } from 'node:buffer';
import type { Admin } from './admin/admin.ts';
import { type AdminOptions, createAdmin } from './admin/create-admin.ts';
import { Cluster } from './cluster/cluster.ts';
import type { Consumer } from './consumer/consumer.ts';
import type { ConsumerOptions } from './consumer/consumer-config.ts';
import { createConsumer } from './consumer/create-consumer.ts';
import { createProducer } from './producer/create-producer.ts';
import type { Producer } from './producer/producer.ts';
import type { ProducerOptions } from './producer/producer-config.ts';
import { createShareConsumer } from './share/create-share-consumer.ts';
import type { ShareConsumer, ShareConsumerOptions } from './share/share-consumer.ts';

/**
 * A Kafka cluster, from which you create producers, consumers and admin clients. Each client opens its own connections
 * on its first call, and must be closed.
 *
 * @example
 * const kafka = new Kafka({ bootstrapServers: 'localhost:9092' });
 * const producer = kafka.producer();
 * await producer.send({ topic: 'orders', key: 'customer-7', value: 'tea' });
 * await producer.close();
 */
export class Kafka extends Cluster {
  /**
   * Creates a producer. Without serializers, keys and values are strings or bytes.
   *
   * @throws ConfigError for unknown or invalid options.
   */
  producer<Key = string | Uint8Array, Value = string | Uint8Array>(
    options?: ProducerOptions<Key, Value>,
  ): Producer<Key, Value> {
    return createProducer(this, options);
  }

  /**
   * Creates a consumer. Without deserializers, keys and values are buffers.
   *
   * @throws ConfigError for unknown or invalid options.
   */
  consumer<Key = Buffer, Value = Buffer>(options?: ConsumerOptions<Key, Value>): Consumer<Key, Value> {
    return createConsumer(this, options);
  }

  /**
   * Creates a member of a share group, which acknowledges records one by one.
   *
   * @throws ConfigError for unknown or invalid options.
   */
  shareConsumer<Key = Buffer, Value = Buffer>(options: ShareConsumerOptions<Key, Value>): ShareConsumer<Key, Value> {
    return createShareConsumer(this, options);
  }

  /**
   * Creates an admin client.
   *
   * @throws ConfigError for unknown or invalid options.
   */
  admin(options?: AdminOptions): Admin {
    return createAdmin(this, options);
  }
}
