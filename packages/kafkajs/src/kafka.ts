/**
 * The entry point of kafkajs. Tracing libraries recognize the class by its name.
 */
import type { SeenBrokers } from '@skarab/connections';
import { type Admin, type AdminConfig, createAdmin } from './admin/admin.ts';
import { Cluster, type ClusterOptions } from './cluster.ts';
import { type Consumer, createConsumer } from './consumer/consumer.ts';
import type { ConsumerConfig } from './consumer/consumer-config.ts';
import { type KafkaConfig, openKafka } from './kafka-config.ts';
import { lenient } from './lenient-options.ts';
import { LocalMembers } from './local-members.ts';
import { consoleLogCreator, createLogger, type Logger, logLevel } from './logger.ts';
import { createProducer, type Producer, type ProducerConfig } from './producer/producer.ts';

export class Client {
  /**
   * The published package loads these functions from files of their own, where tracing libraries wrap them.
   * @internal
   */
  static readonly factories = { createProducer, createConsumer };
  readonly #config: KafkaConfig;
  readonly #logger: Logger;
  readonly #members = new LocalMembers();
  /** With these, a later producer or consumer finds the cluster after those of `brokers` have left. */
  readonly #seen: SeenBrokers = { addresses: [] };

  constructor(config: KafkaConfig) {
    this.#config = lenient(config);
    this.#logger = createLogger(this.#config.logLevel ?? logLevel.INFO, this.#config.logCreator ?? consoleLogCreator);
  }

  producer(options?: ProducerConfig): Producer {
    const config = lenient(options);
    const retry = { ...this.#config.retry, ...config.retry };
    const cluster = this.#cluster({ ...config, retry });
    return Client.factories.createProducer({ ...config, retry, cluster, logger: this.#logger, members: this.#members });
  }

  consumer(options: ConsumerConfig): Consumer {
    const config = lenient(options);
    const retry = { ...this.#config.retry, ...(config.retry ?? { retries: 5 }) };
    const cluster = this.#cluster({ ...config, retry });
    return Client.factories.createConsumer({ ...config, retry, cluster, logger: this.#logger, members: this.#members });
  }

  admin(options?: AdminConfig): Admin {
    const retry = { ...this.#config.retry, ...lenient(options).retry };
    return createAdmin({
      retry,
      cluster: this.#cluster({ retry, allowAutoTopicCreation: false }),
      logger: this.#logger,
    });
  }

  logger(): Logger {
    return this.#logger;
  }

  #cluster({ retry, allowAutoTopicCreation, metadataMaxAge }: Omit<ClusterOptions, 'openKafka'>): Cluster {
    return new Cluster({
      openKafka: (observe) => openKafka(this.#config, this.#logger, observe).shareBrokers(this.#seen),
      mechanism: this.#config.sasl?.mechanism,
      retry,
      allowAutoTopicCreation,
      metadataMaxAge,
    });
  }
}
