/**
 * A replacement for `KafkaContainer` of @testcontainers/kafka that needs no Docker. It has the methods that most tests
 * use, so existing setup code only needs a different import.
 */
import { startBroker, type TestBroker } from './test-broker.ts';

/** The port at which @testcontainers/kafka serves clients inside the container. */
const KAFKA_PORT = 9093;

/**
 * Replaces `KafkaContainer` of @testcontainers/kafka with a broker in this process, so that existing set-up code works
 * without Docker.
 *
 * @example
 * await using container = await new KafkaContainer().start();
 * const brokers = [`${container.getHost()}:${container.getMappedPort(9093)}`];
 */
export class KafkaContainer {
  readonly #config: Record<string, string> = {};
  #port = 0;

  /** `image` has no effect: the broker is always the one in this package. */
  constructor(image?: string) {
    void image;
  }

  /** Has no effect: every broker uses KRaft. */
  withKraft(): this {
    return this;
  }

  /**
   * Chooses the port on this machine. For example, `{ container: 9093, host: 9092 }` makes the broker listen on
   * port 9092.
   *
   * @throws TypeError if a container port is not 9093.
   */
  withExposedPorts(...ports: readonly (number | { readonly container: number; readonly host: number })[]): this {
    for (const port of ports) {
      const { container, host } = typeof port === 'number' ? { container: port, host: 0 } : port;
      if (container !== KAFKA_PORT) throw new TypeError(`cannot expose port ${container}; clients use ${KAFKA_PORT}`);
      this.#port = host;
    }
    return this;
  }

  /**
   * Sets configurations: `KAFKA_NUM_PARTITIONS` stands for `num.partitions`. Variables for the JVM and the image have
   * no effect.
   */
  withEnvironment(environment: Readonly<Record<string, string>>): this {
    for (const [name, value] of Object.entries(environment)) {
      const [, config] = /^KAFKA_(.+)$/.exec(name) ?? [];
      if (config !== undefined && !config.endsWith('_OPTS'))
        this.#config[config.toLowerCase().replaceAll('_', '.')] = value;
    }
    return this;
  }

  /**
   * Starts the broker, and resolves once clients can connect.
   *
   * @throws the errors of `startBroker()`.
   */
  async start(): Promise<StartedKafkaContainer> {
    return new StartedKafkaContainer(await startBroker({ port: this.#port, config: this.#config }));
  }
}

/** A running broker with the methods of a started container. `KafkaContainer.start()` returns it. */
export class StartedKafkaContainer implements AsyncDisposable {
  /**
   * The underlying broker, for everything that a container cannot do: injecting faults, restarting, and inspecting
   * messages.
   */
  readonly broker: TestBroker;

  /** Use `KafkaContainer.start()` instead. */
  constructor(broker: TestBroker) {
    this.broker = broker;
  }

  /** Returns the address for clients, which is always 127.0.0.1. */
  getHost(): string {
    return '127.0.0.1';
  }

  /**
   * Returns the host port to which the container's port 9093 is mapped.
   *
   * @throws RangeError for other ports.
   */
  getMappedPort(port: number): number {
    if (port !== KAFKA_PORT) throw new RangeError(`port ${port} is not exposed; clients use ${KAFKA_PORT}`);
    return this.broker.port;
  }

  /** Stops the broker and discards its data. */
  stop(): Promise<void> {
    return this.broker.close();
  }

  /** Calls `stop` at the end of a block with `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}
