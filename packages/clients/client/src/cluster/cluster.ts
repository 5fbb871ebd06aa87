/**
 * A cluster and how to reach it. Connections are opened by the clients, on their first call.
 */
import { ConfigError } from '@skarab/base';
import { resolveSettings } from '@skarab/config/settings';
import type { Address, SeenBrokers } from '@skarab/connections';
import { clientSecurity } from '@skarab/connections/client-security';
import type { Topic } from '../producer/producer-record.ts';
import { type ConnectionOptions, connectionSettings } from '../settings/connection-settings.ts';
import { consumerSettings } from '../settings/consumer-settings.ts';
import { isKnownProperty, type JavaProperties, translateProperties } from '../settings/java-properties.ts';
import { checkNames } from '../settings/option-names.ts';
import { producerSettings } from '../settings/producer-settings.ts';
import { type ClientKind, metricsResource } from '../telemetry/client-metrics.ts';
import {
  type ClientContext,
  type ClientEnvironment,
  type Endpoint,
  openContext,
  parseBootstrapServers,
} from './client-context.ts';
import { createDialer, createSaslClient, type SaslOptions, type TlsOptions } from './client-security.ts';

type Servers = string | readonly string[];

/**
 * The options of `new Kafka()`: where the cluster is, how to authenticate, and the connection settings that all its
 * clients share.
 */
export interface KafkaOptions extends ConnectionOptions, ClientEnvironment {
  /**
   * The brokers for the first connection, as HOST:PORT, in a list or separated by commas. The client discovers the
   * other brokers. If you pass a function, it is called before a client's first connection, and again whenever no
   * broker can be reached.
   */
  readonly bootstrapServers: Servers | (() => Servers | Promise<Servers>);
  /**
   * Whether and how to encrypt connections. `true` uses TLS with the default options. By default, connections are not
   * encrypted.
   */
  readonly tls?: TlsOptions | boolean | undefined;
  /** How to authenticate. By default, connections do not use SASL. */
  readonly sasl?: SaslOptions | undefined;
}

const ENVIRONMENT_OPTIONS = ['dialer', 'clock', 'random', 'logger', 'tracing'];
const OWN_OPTIONS = ['bootstrapServers', 'tls', 'sasl', ...ENVIRONMENT_OPTIONS];
/** The settings tables of all clients. They define which names are valid in a properties file. */
const TABLES = [connectionSettings, producerSettings, consumerSettings];

/**
 * The address, security settings and client defaults of a cluster. It holds no connections. Most applications use the
 * subclass `Kafka`. To keep unused clients out of a bundle, pass a `Cluster` to a function such as `createProducer`
 * instead.
 */
export class Cluster {
  #endpoint: Endpoint;
  readonly #environment: ClientEnvironment;
  /** The defaults of all clients that this object creates. */
  #options: Readonly<Record<string, unknown>>;

  /**
   * Does not connect yet.
   *
   * @throws ConfigError for unknown options, malformed addresses and invalid security settings.
   */
  constructor(options: KafkaOptions) {
    checkNames([...Object.keys(connectionSettings), ...OWN_OPTIONS], { ...options });
    const {
      bootstrapServers,
      tls,
      sasl,
      dialer = createDialer(tls),
      clock,
      random,
      logger,
      tracing,
      ...common
    } = options;

    this.#endpoint = {
      bootstrap:
        typeof bootstrapServers === 'function'
          ? async () => parseBootstrapServers(await bootstrapServers())
          : parseBootstrapServers(bootstrapServers),
      seen: { addresses: [] },
      dialer,
      sasl: sasl && createSaslClient(sasl),
    };
    this.#environment = { clock, random, logger, tracing };
    this.#options = common;
  }

  /**
   * Creates an instance from the properties of Java clients, given as an object or as the text of a file such as
   * `client.properties`. Settings of producers and consumers become the defaults of these clients.
   *
   * @throws ConfigError
   */
  static fromProperties<Self extends Cluster>(
    this: new (
      options: KafkaOptions,
    ) => Self,
    properties: JavaProperties,
    environment: ClientEnvironment = {},
  ): Self {
    const { bootstrapServers, security, options } = translateProperties(properties, TABLES);
    parseBootstrapServers(bootstrapServers, 'bootstrap.servers');
    const cluster = new this({ bootstrapServers, ...environment });
    const { dialer, sasl } = clientSecurity(security);
    cluster.#endpoint = { ...cluster.#endpoint, dialer: environment.dialer ?? dialer, sasl };
    cluster.#options = options;
    return cluster;
  }

  /** Returns whether `fromProperties` knows this Java client property. @internal */
  static knows(name: string): boolean {
    return isKnownProperty(name, TABLES);
  }

  /** Returns the Java property name of an option, or undefined if there is no such property. @internal */
  static propertyOf(option: string): string | undefined {
    return TABLES.flatMap((table) => Object.entries(table)).find(([name]) => name === option)?.[1].kafkaName;
  }

  /**
   * Returns a copy with the same address and credentials, whose clients use these properties as additional defaults.
   *
   * @throws ConfigError. @internal.
   */
  withSettings(properties: Readonly<Record<string, string>>): this {
    const { security, options } = translateProperties({ ...properties, 'bootstrap.servers': '' }, TABLES);
    const [name] = security.keys();
    if (name !== undefined) throw new ConfigError(name, null, '', `${name} needs bootstrap.servers beside it`);
    const Self = this.constructor as new (options: KafkaOptions) => this;
    const cluster = new Self({ bootstrapServers: [], ...this.#environment });
    cluster.#endpoint = this.#endpoint;
    cluster.#options = { ...this.#options, ...options };
    return cluster;
  }

  /**
   * Returns a copy with the same options, whose clients authenticate with other credentials.
   *
   * @throws ConfigError
   */
  withSasl(sasl: SaslOptions): this {
    const Self = this.constructor as new (options: KafkaOptions) => this;
    const cluster = new Self({ bootstrapServers: [], ...this.#environment });
    cluster.#endpoint = { ...this.#endpoint, sasl: createSaslClient(sasl) };
    cluster.#options = this.#options;
    return cluster;
  }

  /**
   * Like `fromProperties`, but keeps this object's logger, tracing, clock and randomness. If the bootstrap servers are
   * the same, the clients of both objects share the list of brokers that they have seen.
   *
   * @throws ConfigError
   */
  withProperties(properties: JavaProperties): this {
    const Self = this.constructor as new (options: KafkaOptions) => this;
    const cluster = Cluster.fromProperties.call(Self, properties, this.#environment) as this;
    if (JSON.stringify(cluster.#endpoint.bootstrap) === JSON.stringify(this.#endpoint.bootstrap))
      cluster.shareBrokers(this.#endpoint.seen);
    return cluster;
  }

  /**
   * Makes all clients that are created from now on share the broker list `seen`. Each client adds the brokers that it
   * discovers, and uses the brokers that other clients have added.
   * @internal
   */
  shareBrokers(seen: SeenBrokers): this {
    this.#endpoint = { ...this.#endpoint, seen };
    return this;
  }

  /**
   * Binds a topic name to the serializers of its keys and values. Pass the result to `send` and `write` instead of the
   * name.
   */
  topic<Key, Value>(name: string, serdes: Omit<Topic<Key, Value>, 'name'>): Topic<Key, Value> {
    return { name, ...serdes };
  }

  /** Merges a client's options with the defaults of this cluster. @internal */
  withDefaults<Options extends object>(options: Options): Options & Readonly<Record<string, unknown>> {
    return { ...this.#options, ...options };
  }

  /**
   * Creates the context of a new client. Its `options` override those of this object. `createsTopics` allows brokers to
   * create the topics that the client requests. `kind` becomes part of its metric names. `controllers` replace the
   * bootstrap servers.
   * @internal
   */
  open(
    options: ConnectionOptions,
    createsTopics: boolean,
    kind: ClientKind = 'admin.client',
    controllers?: readonly Address[],
  ): ClientContext {
    const all = this.withDefaults(options);
    const settings = resolveSettings(connectionSettings, all);
    const description = { kind, createsTopics, resource: metricsResource(kind, all) };
    const endpoint =
      controllers === undefined
        ? this.#endpoint
        : { ...this.#endpoint, bootstrap: controllers, seen: { addresses: [] } };
    return openContext(endpoint, settings, description, this.#environment);
  }
}
