/**
 * Manages the network listeners of the broker role or the controller role, and enforces the configured connection
 * limits.
 */

import { hostname } from 'node:os';
import { type Clock, getOrInsert, type Logger, memoryShare, messageOf, type Random } from '@skarab/base';
import type { BrokerConfig, Endpoint, SecurityProtocol } from '@skarab/config';
import { lookUpAddresses } from '@skarab/connections';
import type { MetadataImage, RegisteredEndpoint } from '@skarab/metadata';
import {
  ConnectionRate,
  ConnectionSlots,
  type FrameHandler,
  type FramePool,
  Listener,
  type ListenerOptions,
  type NetworkProbe,
  RequestBudget,
  type ServerListener,
} from '@skarab/network';
import type { MetricsRegistry } from '@skarab/telemetry';
import { type ApiFrameHandler, AuthenticationStep, type OnAuthenticated } from '../dispatch/authentication-step.ts';
import { FailedAuthentications } from '../dispatch/failed-authentications.ts';
import { countAuthentications } from '../metrics/authentication-metrics.ts';
import { addConnectionMetrics } from '../metrics/connection-metrics.ts';
import { limitsByAddress } from '../quota/address-limits.ts';
import { AddressRates } from '../quota/address-rates.ts';
import { quotaWindowsOf } from '../quota/quota-windows.ts';
import { listenerSasl } from '../security/listener-sasl.ts';
import type { LoginContexts } from '../security/login-contexts.ts';
import type { NodeTls } from '../security/node-tls.ts';
import { openListeners } from '../security/open-listeners.ts';
import { networkProbe } from './network-probe.ts';
import { checkSocketBuffers, socketBufferBytes } from './socket-buffer-sizes.ts';

interface NodeListenersOptions {
  /** Returns the listeners in the current configuration. */
  readonly endpoints: () => readonly Endpoint[];
  readonly advertised: readonly Endpoint[];
  /** Returns the current configuration. */
  readonly config: () => BrokerConfig;
  /** Returns the current metadata image, which holds the IP address quotas and the credentials. */
  readonly image: () => MetadataImage;
  readonly logins: LoginContexts;
  readonly handler: ApiFrameHandler;
  readonly framePool: FramePool;
  readonly tls: NodeTls;
  /** Creates the listeners. Default: TCP. */
  readonly listen?: (options: ListenerOptions) => ServerListener;
  readonly metrics: MetricsRegistry;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** How long pending requests may take to finish when their listener is removed from the configuration. */
const REMOVAL_GRACE_MS = 500;
/** The IDs of the security protocols, as used in broker and controller registrations. */
const PROTOCOL_IDS: Readonly<Record<SecurityProtocol, number>> = {
  PLAINTEXT: 0,
  SSL: 1,
  SASL_PLAINTEXT: 2,
  SASL_SSL: 3,
};

export class NodeListeners {
  readonly #options: NodeListenersOptions;
  readonly #handler: FrameHandler;
  readonly #onAuthenticated: OnAuthenticated;
  #listeners: ServerListener[];
  /** The network metrics by listener name. A listener that is removed and added again keeps its metrics. */
  readonly #probes = new Map<string, NetworkProbe>();
  #state: 'bound' | 'open' | 'stopping' = 'bound';
  /** The promise of the latest listener update. Updates are chained to it, so that they run one at a time. */
  #updates: Promise<void> = Promise.resolve();
  // Shared by all listeners of the role.
  readonly #budget: RequestBudget;
  readonly #slots: ConnectionSlots;
  readonly #rate: ConnectionRate;
  readonly #addressRates: AddressRates;
  #overrides: { readonly text: string; readonly limits: ReadonlyMap<string, number> } | undefined;

  /** @throws ConfigError for security protocols that are not supported yet. */
  constructor(options: NodeListenersOptions) {
    this.#options = options;
    checkSocketBuffers(options.config(), options.logger);
    const config = options.config();
    const endpoints = options.endpoints();

    const count = countAuthentications(
      options.metrics,
      endpoints.map(({ listener }) => listener),
    );
    const failures = new FailedAuthentications(options.clock, options.logger);
    this.#onAuthenticated = (client, failure) => {
      count(client, failure);
      if (failure !== undefined) failures.add(client, failure);
    };

    this.#handler = new AuthenticationStep(options.handler, options.clock, this.#onAuthenticated);
    this.#budget = new RequestBudget(config.get('queued.max.requests'), requestMemoryBytes(config));
    this.#slots = new ConnectionSlots({
      maxConnections: () => options.config().get('max.connections'),
      maxConnectionsPerAddress: (address) =>
        this.#connectionOverrides().get(address) ?? options.config().get('max.connections.per.ip'),
    });
    this.#rate = this.#connectionRate(() => options.config().get('max.connection.creation.rate'));
    this.#addressRates = new AddressRates(quotaWindowsOf(config), lookUpAddresses);

    // Start resolving the host names now, before the first client connects.
    this.#connectionOverrides();
    this.#listeners = endpoints.map((endpoint) => this.#create(endpoint));
    this.#warnAboutOpen(endpoints);
    addConnectionMetrics(
      options.metrics,
      () => this.#listeners.flatMap((listener) => [...listener.connections()]),
      () => this.#budget.queuedRequests,
    );
  }

  /**
   * Binds all ports. If one port fails, the others are released again.
   *
   * @throws TransportError LISTEN if a port cannot be bound.
   */
  async bind(): Promise<void> {
    const results = await Promise.allSettled(this.#listeners.map((listener) => listener.bind()));
    const failure = results.find((result) => result.status === 'rejected');
    if (failure === undefined) return;
    await Promise.allSettled(
      this.#listeners.filter((_, i) => results[i]!.status === 'fulfilled').map((listener) => listener.stop(0)),
    );
    throw failure.reason;
  }

  /** Starts to serve requests. */
  open(): void {
    this.#state = 'open';
    for (const listener of this.#listeners) listener.open();
    const { endpoints, logger } = this.#options;
    const addresses = endpoints().map(({ listener, host, securityProtocol }) => {
      const address = `${listener}://${host ?? ''}:${this.port(listener)}`;
      return listener === securityProtocol ? address : `${address} (${securityProtocol})`;
    });
    logger.info({ listeners: addresses.join(', ') }, 'accepting connections');
  }

  /** Stops the listeners. Waits up to `graceMs` for the requests in flight to complete. */
  async stop(graceMs: number): Promise<void> {
    this.#state = 'stopping';
    await Promise.all([this.#updates, ...this.#listeners.map((listener) => listener.stop(graceMs))]);
  }

  /**
   * Opens the listeners that were added to the configuration, and closes those that were removed. The remaining
   * listeners keep their addresses.
   * Source: kafka.server.DynamicListenerConfig.
   */
  update(): Promise<void> {
    this.#updates = this.#updates.then(() => this.#update());
    return this.#updates;
  }

  /** Closes all connections, but not the listeners. */
  dropConnections(): void {
    for (const listener of this.#listeners) listener.closeAll();
  }

  /** Returns the port that a listener is bound to; -1 if it is unknown. */
  port(name: string): number {
    return this.#listeners.find((listener) => listener.name === name)?.port ?? -1;
  }

  /** Returns the advertised listeners. Port 0 is replaced by the port actually bound. */
  advertised(): RegisteredEndpoint[] {
    return this.#options.advertised.map(({ listener, host, port, securityProtocol }) => ({
      name: listener,
      host: host === null || host === '' ? hostname() : host,
      port: port === 0 ? this.port(listener) : port,
      securityProtocol: PROTOCOL_IDS[securityProtocol],
    }));
  }

  async #update(): Promise<void> {
    const { endpoints, tls, logger } = this.#options;
    const wanted = new Map(endpoints().map((endpoint) => [endpoint.listener, endpoint]));
    const removed = this.#listeners.filter(({ name }) => !wanted.has(name));
    this.#listeners = this.#listeners.filter(({ name }) => wanted.has(name));
    await Promise.all(removed.map((listener) => listener.stop(REMOVAL_GRACE_MS)));
    for (const { name } of removed) {
      tls.release(name);
      logger.info({ listener: name }, 'closed a listener that was removed from the configuration');
    }
    for (const endpoint of wanted.values()) {
      const { listener, port } = endpoint;
      const existing = this.port(listener);
      if (existing < 0) await this.#add(endpoint);
      else if (port !== 0 && port !== existing)
        logger.warn({ listener, port: existing }, 'a listener keeps its port until the node restarts');
    }
  }

  async #add(endpoint: Endpoint): Promise<void> {
    const { tls, logger } = this.#options;
    const { listener: name } = endpoint;
    let listener: ServerListener | undefined;

    try {
      listener = this.#create(endpoint);
      await listener.bind();
      if (this.#state === 'stopping') {
        await listener.stop(0);
        return;
      }
      this.#listeners.push(listener);
      if (this.#state === 'open') listener.open();
      logger.info({ listener: name, port: listener.port }, 'opened a listener that was added to the configuration');
      this.#warnAboutOpen([endpoint]);
    } catch (error) {
      await listener?.stop(0);
      tls.release(name);
      const fields = { listener: name, error: messageOf(error) };
      logger.error(
        fields,
        'cannot open a listener that was added to the configuration; remove it, or restart the node',
      );
    }
  }

  /** Returns `max.connections.per.ip.overrides` as a map from canonical IP address to connection limit. */
  #connectionOverrides(): ReadonlyMap<string, number> {
    const config = this.#options.config();
    const text = config.get('max.connections.per.ip.overrides');
    if (this.#overrides?.text !== text)
      this.#overrides = { text, limits: limitsByAddress(config.maxConnectionsPerIpOverrides, lookUpAddresses) };
    return this.#overrides.limits;
  }

  #warnAboutOpen(endpoints: readonly Endpoint[]): void {
    const config = this.#options.config();
    const open = openListeners(endpoints, config);
    if (open.length === 0) return;
    const danger =
      config.get('authorizer.class.name') === ''
        ? 'can read, change and delete all data'
        : 'has the permissions of User:ANONYMOUS';
    const text = `these listeners have no authentication: every client that can reach them ${danger}`;
    const advice = 'use SASL or ssl.client.auth=required, or bind them to 127.0.0.1';
    this.#options.logger.warn({ listeners: open.join() }, `${text}; ${advice}`);
  }

  #probeOf(listener: string): NetworkProbe {
    const { metrics, clock } = this.#options;
    return getOrInsert(this.#probes, listener, () => networkProbe(metrics, listener, clock));
  }

  #connectionRate(limitPerSecond: () => number): ConnectionRate {
    return new ConnectionRate(limitPerSecond, quotaWindowsOf(this.#options.config()));
  }

  /**
   * Whether only brokers use the listener. Such a listener must keep accepting connections when clients on other
   * listeners have reached the connection limits.
   */
  #isProtected(listener: string): boolean {
    const { config, endpoints } = this.#options;
    return endpoints().length > 1 && config().listeners.interBroker.name === listener;
  }

  /**
   * Returns the connection rate limits of a listener: the listener's own limit and the broker-wide limit. The
   * inter-broker listener is exempt from the broker-wide limit. Connections that are refused because of an IP address
   * quota count towards neither limit.
   */
  #connectionLimits(listener: string): Pick<ListenerOptions, 'connectionDelayMs' | 'ipThrottleMs'> {
    const { config, image } = this.#options;
    const own = this.#connectionRate(() => config().forListener(listener).get('max.connection.creation.rate'));
    const rates = this.#isProtected(listener) ? [own] : [own, this.#rate];
    return {
      connectionDelayMs: (nowMs) => Math.max(...rates.map((rate) => rate.record(nowMs))),
      ipThrottleMs: (address, nowMs) => {
        const refusalMs = this.#addressRates.record(image().clientQuotas, address, nowMs);
        if (refusalMs > 0) for (const rate of rates) rate.unrecord(nowMs);
        return refusalMs;
      },
    };
  }

  #create(endpoint: Endpoint): ServerListener {
    const { listener, host, port, securityProtocol } = endpoint;
    const { config, framePool, tls, clock, logger, listen } = this.#options;
    const transport = tls.transportOf(endpoint, this.#onAuthenticated);

    const options: ListenerOptions = {
      name: listener,
      host: host ?? '',
      port,
      maxRequestBytes: config().get('socket.request.max.bytes'),
      maxIdleMs: config().get('connections.max.idle.ms'),
      maxConnections: () => config().forListener(listener).get('max.connections'),
      isProtected: this.#isProtected(listener),
      slots: this.#slots,
      ...this.#connectionLimits(listener),
      ...(transport !== undefined && { transport }),
      backlog: config().get('socket.listen.backlog.size'),
      buffers: {
        sendBytes: socketBufferBytes(config(), 'socket.send.buffer.bytes'),
        receiveBytes: socketBufferBytes(config(), 'socket.receive.buffer.bytes'),
      },
      handler: this.#handler,
      framePool,
      ...(securityProtocol.startsWith('SASL') && {
        sasl: listenerSasl(listener, { ...this.#options, config: config() }),
      }),
      budget: this.#budget,
      probe: this.#probeOf(listener),
      clock,
      logger,
    };

    return listen?.(options) ?? new Listener(options);
  }
}

/** The default of `queued.max.request.bytes` depends on the available memory, but is never larger than this. */
const MAX_DEFAULT_REQUEST_BYTES = 512 << 20;

/**
 * Returns the memory limit for requests: `queued.max.request.bytes` or, if that is -1, a quarter of the available
 * memory. JVM Kafka has no limit by default.
 */
function requestMemoryBytes(config: BrokerConfig): number {
  const configured = config.get('queued.max.request.bytes');
  return configured > 0 ? configured : memoryShare(1 / 4, MAX_DEFAULT_REQUEST_BYTES);
}
