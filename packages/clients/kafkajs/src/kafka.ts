/**
 * The entry point of kafkajs. Tracing libraries recognize the class by its name.
 */
import { foregroundClock } from '@skarab/base';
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

/**
 * The entry point, exported as `Kafka`. It creates producers, consumers and admin clients with the API of kafkajs.
 *
 * @example
 * const producer = new Kafka({ brokers: ['localhost:9092'] }).producer();
 * await producer.connect();
 * await producer.send({ topic: 'orders', messages: [{ key: 'customer-7', value: 'tea' }] });
 * await producer.disconnect();
 */
export class Client {
  /**
   * The functions that create producers and consumers. The published package loads them from separate files, so that
   * tracing libraries can wrap them there.
   * @internal
   */
  static readonly factories = { createProducer, createConsumer };
  readonly #config: KafkaConfig;
  readonly #logger: Logger;
  readonly #members = new LocalMembers();
  /**
   * The brokers that any client of this object has seen. A later client uses them to find the cluster if the bootstrap
   * brokers (the option `brokers`) no longer exist.
   */
  readonly #seen: SeenBrokers = { addresses: [] };

  /** Stores the options. It does not connect yet. */
  constructor(config: KafkaConfig) {
    this.#config = lenient(config);
    this.#logger = createLogger(this.#config.logLevel ?? logLevel.INFO, this.#config.logCreator ?? consoleLogCreator);
  }

  /** Creates a producer. Call its `connect` before sending. */
  producer(options?: ProducerConfig): Producer {
    const config = lenient(options);
    const retry = { ...this.#config.retry, ...config.retry };
    const cluster = this.#cluster({ ...config, retry });
    return Client.factories.createProducer({ ...config, retry, cluster, logger: this.#logger, members: this.#members });
  }

  /**
   * Creates a consumer. Call `connect`, `subscribe` and `run` to receive messages.
   *
   * @throws KafkaJSNonRetriableError for invalid options.
   */
  consumer(options: ConsumerConfig): Consumer {
    const config = lenient(options);
    const retry = { ...this.#config.retry, ...(config.retry ?? { retries: 5 }) };
    const cluster = this.#cluster({ ...config, retry });
    return Client.factories.createConsumer({ ...config, retry, cluster, logger: this.#logger, members: this.#members });
  }

  /** Creates an admin client. */
  admin(options?: AdminConfig): Admin {
    const retry = { ...this.#config.retry, ...lenient(options).retry };
    return createAdmin({
      retry,
      cluster: this.#cluster({ retry, allowAutoTopicCreation: false }),
      logger: this.#logger,
    });
  }

  /** Returns the root logger, which writes through `logCreator`. */
  logger(): Logger {
    return this.#logger;
  }

  #cluster({ retry, allowAutoTopicCreation, metadataMaxAge }: Omit<ClusterOptions, 'openKafka' | 'clock'>): Cluster {
    return new Cluster({
      openKafka: (observe) => openKafka(this.#config, this.#logger, observe).shareBrokers(this.#seen),
      clock: this.#config.environment?.clock ?? foregroundClock,
      mechanism: this.#config.sasl?.mechanism,
      retry,
      allowAutoTopicCreation,
      metadataMaxAge,
    });
  }
}
