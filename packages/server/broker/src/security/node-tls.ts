/**
 * Manages TLS for a node's listeners and for its connections to other nodes. Changed configurations and certificates
 * apply to new connections, while open connections continue unchanged.
 *
 * Certificates are read again when an `ssl.*` configuration changes, and when a keystore or truststore file changes.
 * JVM Kafka notices a changed file only when the broker's configuration is altered.
 */

import { type Clock, ConfigError, getOrInsert, type Logger, messageOf, StateError, type Timer } from '@skarab/base';
import type { BrokerConfig, DynamicBrokerConfig, Endpoint, SecurityProtocol } from '@skarab/config';
import type { Dialer } from '@skarab/connections';
import {
  type Acceptor,
  type ClientTlsOptions,
  type SocketBuffers,
  setSocketBuffers,
  TlsAcceptor,
  type TlsSettings,
  type TransportFactory,
} from '@skarab/network';
import { loadKeyStore, loadTrustStore, StoreFiles, stateOfFile } from '@skarab/security';
import type { OnAuthenticated } from '../dispatch/authentication-step.ts';
import { InterNodeTls } from './inter-node-tls.ts';
import { expiryMs, ListenerTls } from './listener-tls.ts';
import type { TlsUse } from './tls-use.ts';

/** Runs TLS in threads; see `NodeThreads`. */
interface TlsThreads {
  acceptor(listener: string, settings: TlsSettings): Acceptor;
  dialer(listener: string, tls: () => ClientTlsOptions, buffers: SocketBuffers): Dialer;
}

interface NodeTlsOptions {
  readonly config: DynamicBrokerConfig;
  /** Default: TLS runs on the event loop. */
  readonly threads?: TlsThreads | undefined;
  /** Opens connections without TLS. */
  readonly dialer: Dialer;
  readonly clock: Clock;
  readonly logger: Logger;
}

const FILE_CHECK_INTERVAL_MS = 1_000;
const DAY_MS = 86_400_000;
/** Warnings begin this long before a certificate expires. */
const EXPIRY_NOTICE_MS = 14 * DAY_MS;

export class NodeTls {
  readonly #options: NodeTlsOptions;
  readonly #uses: TlsUse[] = [];
  readonly #outgoing = new Map<string, InterNodeTls>();
  readonly #files = new StoreFiles();
  /** The remaining steps of a `reload` in progress. */
  #reloading: Generator<void> | undefined;
  /**
   * Maps each keystore and truststore file to its state just before it was first loaded, to detect later changes.
   * Loading the same file for another listener keeps this entry. Otherwise the listeners that still use the old content
   * could miss a change.
   */
  readonly #loadedFiles = new Map<string, string>();
  /**
   * The state of the changed store files at the last check. The files are loaded only once they have stopped changing,
   * because they may be written in several steps.
   */
  #changedFiles = '';
  #nextExpiryCheckMs = 0;
  #timer: Timer | undefined;
  readonly #stopWatchingConfig: () => void;

  constructor(options: NodeTlsOptions) {
    const { config } = options;
    this.#options = options;
    config.checkWith((next) => this.#faultOf(next));
    this.#stopWatchingConfig = config.onChange(({ changed }) => {
      if ([...changed].some((name) => /(^|\.)ssl\./.test(name))) this.reload();
    });
  }

  /** The listeners and outgoing connections that currently use TLS. */
  get uses(): readonly TlsUse[] {
    return this.#uses;
  }

  /**
   * Returns the TLS transport of one of this node's listeners, or undefined if the listener has no TLS.
   * `onAuthenticated` is called after each failed handshake. After a successful handshake, it is called only if no SASL
   * authentication follows.
   *
   * @throws ConfigError
   */
  transportOf(endpoint: Endpoint, onAuthenticated: OnAuthenticated): TransportFactory | undefined {
    if (!isSecured(endpoint.securityProtocol)) return undefined;
    const { config, threads, clock } = this.#options;
    this.#noteFilesOf(endpoint.listener);
    const newAcceptor = (own: Omit<TlsSettings, 'clock'>): Acceptor => {
      const settings = { ...own, clock };
      return threads?.acceptor(endpoint.listener, settings) ?? new TlsAcceptor(settings);
    };
    const listener = new ListenerTls(endpoint, config.current, this.#files.read, newAcceptor, onAuthenticated);
    this.#add(listener);
    return listener.transport;
  }

  /** Call this method after removing a listener whose transport came from `transportOf`. */
  release(listener: string): void {
    const index = this.#uses.findIndex((use) => use instanceof ListenerTls && use.listener === listener);
    if (index >= 0) this.#uses.splice(index, 1);
  }

  /**
   * Returns the dialer that connects to the given listener on other nodes.
   *
   * @throws ConfigError if the TLS configuration for that listener cannot be used.
   */
  dialerTo(listener: string): Dialer {
    return this.#outgoingTo(listener)?.dialer ?? this.#options.dialer;
  }

  /**
   * Like `dialerTo`, for connections that carry records. Their TLS runs in threads if the node has any. Other
   * connections would gain nothing from that, and each of their requests would take longer.
   *
   * @throws ConfigError
   */
  bulkDialerTo(listener: string, buffers: SocketBuffers): Dialer {
    const { threads } = this.#options;
    const tls = this.#outgoingTo(listener);
    if (tls !== undefined && threads !== undefined) return threads.dialer(listener, () => tls.options, buffers);
    return withBuffers(this.dialerTo(listener), buffers);
  }

  /** Returns undefined if the listener has no TLS. */
  #outgoingTo(listener: string): InterNodeTls | undefined {
    const { current } = this.#options.config;
    if (!isSecured(current.listeners.securityProtocols.get(listener))) return undefined;
    let tls = this.#outgoing.get(listener);
    if (tls === undefined) {
      this.#noteFilesOf(listener);
      tls = new InterNodeTls(listener, current, this.#files.read);
      this.#outgoing.set(listener, tls);
      this.#add(tls);
    }
    return tls;
  }

  /**
   * Reloads all keys and certificates, spread over the next event loop iterations. If a keystore cannot be read, all
   * listeners that use it keep their previous keys and certificates.
   */
  reload(): void {
    this.#loadedFiles.clear();
    for (const { listener } of this.#uses) this.#noteFilesOf(listener);
    if (this.#reloading === undefined) this.#continueSoon();
    this.#reloading = this.#reloadSteps();
  }

  #continueSoon(): void {
    this.#options.clock.soon(() => {
      if (this.#reloading?.next().done === false) this.#continueSoon();
      else this.#reloading = undefined;
    });
  }

  /**
   * Reloads the keystores. The listeners and inter-node connections that share a keystore switch to the new one
   * together, or all keep the old one. This is needed because only the inter-broker connection can detect that a new
   * certificate has an untrusted issuer, and the listeners must then not serve that certificate either.
   */
  *#reloadSteps(): Generator<void> {
    const { config, logger } = this.#options;
    const keystoreOf = ({ listener }: TlsUse): string =>
      config.current.forListener(listener).get('ssl.keystore.location') ?? listener;

    for (const uses of Map.groupBy(this.#uses, keystoreOf).values()) {
      const fields = { listeners: [...new Set(uses.map(({ listener }) => listener))].join() };
      try {
        const changes: (() => void)[] = [];
        for (const use of uses) changes.push(yield* this.#prepareSteps(use));
        for (const apply of changes) apply();
        logger.info(fields, 'new connections use the certificates that were just read');
      } catch (error) {
        logger.error(
          { ...fields, error: messageOf(error) },
          'cannot use the new certificates; the previous ones remain in use',
        );
      }

      yield;
    }

    this.#nextExpiryCheckMs = 0;
    this.#checkExpiry();
  }

  /**
   * Loads the new certificates in steps, and returns a function that applies them. Each step decrypts at most one
   * store, which takes tens of milliseconds.
   */
  *#prepareSteps(use: TlsUse): Generator<void, () => void> {
    const { config, clock } = this.#options;
    const configs = config.current.forListener(use.listener);
    const keystore = unlessInvalid(() => loadKeyStore(configs, this.#files.read));
    yield;
    unlessInvalid(() => loadTrustStore(configs, this.#files.read));
    yield;

    const nowMs = clock.nowMs();
    if (keystore && expiryMs(keystore) <= nowMs && (use.validUntilMs ?? 0) > nowMs)
      throw new StateError('The new certificate has expired');
    return use.prepare(config.current);
  }

  stop(): void {
    this.#reloading = undefined;
    this.#timer?.cancel();
    this.#stopWatchingConfig();
  }

  #add(use: TlsUse): void {
    this.#uses.push(use);
    if (this.#timer === undefined) this.#checkFilesLater();
  }

  #checkFilesLater(): void {
    this.#timer = this.#options.clock.after(FILE_CHECK_INTERVAL_MS, () => {
      const files = [...this.#loadedFiles.keys()].map((path) => stateOfFile(path)).join();
      if (files !== [...this.#loadedFiles.values()].join() && files === this.#changedFiles) this.reload();
      else this.#checkExpiry();
      this.#changedFiles = files;
      this.#checkFilesLater();
    });
  }

  /** Warns once a day about certificates that expire soon. */
  #checkExpiry(): void {
    const { clock, logger } = this.#options;
    const nowMs = clock.nowMs();
    if (nowMs < this.#nextExpiryCheckMs) return;
    this.#nextExpiryCheckMs = nowMs + DAY_MS;
    for (const { listener, validUntilMs = Number.POSITIVE_INFINITY } of this.#uses) {
      if (validUntilMs > nowMs + EXPIRY_NOTICE_MS) continue;
      const fields = { listener, validUntil: new Date(validUntilMs).toISOString() };
      if (validUntilMs > nowMs)
        logger.warn(fields, 'a certificate expires soon; clients will then be unable to connect');
      else logger.error(fields, 'a certificate has expired; clients are unable to connect');
    }
  }

  #noteFilesOf(listener: string): void {
    const configs = this.#options.config.current.forListener(listener);
    for (const path of [configs.get('ssl.keystore.location'), configs.get('ssl.truststore.location')])
      if (path !== null) getOrInsert(this.#loadedFiles, path, () => stateOfFile(path));
  }

  /**
   * Checks whether the node could use the certificates in the configuration `next`. If not, returns the error message,
   * worded as in JVM Kafka.
   */
  #faultOf(next: BrokerConfig): string | undefined {
    const { current } = this.#options.config;
    for (const use of this.#uses) {
      if (sslConfigsOf(current, use.listener) === sslConfigsOf(next, use.listener)) continue;
      try {
        use.prepare(next);
      } catch (error) {
        if (!(error instanceof ConfigError)) throw error;
        return `Validation of dynamic config update of SSLFactory failed: org.apache.kafka.common.config.ConfigException: ${error.message}`;
      }
    }
    return undefined;
  }
}

/**
 * Loads a keystore or truststore, and returns undefined if that fails. The error can be ignored here, because
 * `TlsUse.prepare` reports the same error afterwards.
 */
function unlessInvalid<Store>(load: () => Store): Store | undefined {
  try {
    return load();
  } catch {
    return undefined;
  }
}

function withBuffers(dialer: Dialer, buffers: SocketBuffers): Dialer {
  return {
    dial: (address, events) =>
      dialer.dial(address, {
        ...events,
        onOpen(descriptor) {
          setSocketBuffers(descriptor, buffers);
          events.onOpen(descriptor);
        },
      }),
  };
}

function isSecured(protocol: SecurityProtocol | undefined): boolean {
  return protocol === 'SSL' || protocol === 'SASL_SSL';
}

/** Returns the `ssl.*` settings of a listener as one string, to detect changes. */
function sslConfigsOf(config: BrokerConfig, listener: string): string {
  const { prefix } = config.forListener(listener);
  const entries = [...config.originals].filter(([name]) => name.startsWith('ssl.') || name.startsWith(`${prefix}ssl.`));
  return JSON.stringify(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
}
