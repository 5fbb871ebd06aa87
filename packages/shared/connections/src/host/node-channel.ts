/**
 * Sends requests to one other node over a `ClientConnection`. The first request opens the connection, and a broken
 * connection is replaced.
 *
 * While the connection is opening, new requests wait. A failed request is not repeated, because only its sender knows
 * whether that is safe. The node's address is looked up for every connection attempt, so the channel follows a node
 * that moves.
 * Source: org.apache.kafka.server.network.BrokerBlockingSender, ClusterConnectionStates.
 */
import { type BackoffSettings, ExponentialBackoff, type Random, StateError, TransportError } from '@skarab/base';
import type { Api } from '@skarab/protocol';
import type { Address, ConnectionObserver } from '../ports.ts';
import { Attempts } from './attempts.ts';
import { ClientConnection, type ClientConnectionOptions } from './client-connection.ts';

/** The settings that are shared by all connections that serve the same purpose. */
export interface ChannelSettings
  extends Omit<ClientConnectionOptions, 'setupTimeoutMs' | 'openingSignal' | 'onResponse' | 'expectedNode'> {
  /**
   * The timeout for opening a connection, which grows from `socket.connection.setup.timeout.ms` to
   * `socket.connection.setup.timeout.max.ms`.
   */
  readonly setupTimeout: BackoffSettings;
  /** The reconnect backoff, which grows from `reconnect.backoff.ms` to `reconnect.backoff.max.ms`. */
  readonly reconnect: BackoffSettings;
  readonly random: Random;
  /**
   * The longest time for which a connection may be idle (`connections.max.idle.ms`). After that, the next request opens
   * a new connection, because the node may be about to close the old one. Default: no limit.
   */
  readonly maxIdleMs?: number;
  /** Called when a node rejects the credentials of a new connection. */
  readonly onRejected?: (node: string, error: TransportError) => void;
  readonly observer?: ConnectionObserver;
}

export interface NodeChannelOptions extends ChannelSettings, Pick<ClientConnectionOptions, 'expectedNode'> {
  /** Names the node in error messages. */
  readonly node: string;
  /** Returns undefined while the address is unknown. */
  readonly address: () => Address | undefined;
  /**
   * Called when a connection attempt begins. It returns a function that decides whether to give up. If the attempt is
   * slow, the channel calls that function, and aborts the attempt if it resolves with true. The function must never
   * reject.
   */
  readonly onAttempt?: (() => () => Promise<boolean>) | undefined;
}

/** A connection attempt counts as slow after this time. On a healthy network, connections open sooner. */
const SLOW_ATTEMPT_MS = 1000;

export class NodeChannel {
  readonly #options: NodeChannelOptions;
  readonly #setupTimeout: ExponentialBackoff;
  readonly #attempts: Attempts;
  /**
   * Aborts the current connection attempt. If nothing responds at the address, the attempt would otherwise last until
   * its timeout.
   */
  #opening: AbortController | undefined;
  #connection: ClientConnection | undefined;
  #connecting: Promise<ClientConnection> | undefined;
  #connectedTo: Address | undefined;
  #isClosed = false;
  /** When the last request was sent; only kept with `maxIdleMs`. */
  #usedAtMs = 0;

  constructor(options: NodeChannelOptions) {
    this.#options = options;
    this.#setupTimeout = new ExponentialBackoff(options.setupTimeout, options.random);
    this.#attempts = new Attempts(options.reconnect, options);
  }

  /** Requests without a response; undefined while there is no connection. */
  get inFlight(): number | undefined {
    const connection = this.#connection;
    return connection === undefined || connection.isClosed ? undefined : connection.inFlight;
  }

  /** Failed attempts to connect since the last successful one. */
  get failures(): number {
    return this.#attempts.failures;
  }

  /** Time until the next attempt to connect may start; 0 unless the last one failed. */
  get reconnectDelayMs(): number {
    return this.#attempts.delayMs;
  }

  /**
   * Sends a request, after connecting if necessary.
   *
   * @throws TransportError as for `ClientConnection`, or UNKNOWN_ADDRESS.
   * @throws StateError once closed.
   */
  send<Request, Response>(
    api: Api<Request, Response>,
    request: NoInfer<Request>,
    timeoutMs?: number,
  ): Promise<Response> {
    const sendOver = (connection: ClientConnection): Promise<Response> => connection.send(api, request, timeoutMs);
    const connection = this.#usable();
    return connection === undefined ? this.#connect().then(sendOver) : sendOver(connection);
  }

  /**
   * Sends a request that has no response. Resolves once the bytes have left this process.
   *
   * @throws the same errors as `send`.
   */
  async post<Request>(api: Api<Request, unknown>, request: NoInfer<Request>): Promise<void> {
    return (this.#usable() ?? (await this.#connect())).post(api, request);
  }

  /**
   * Like `send`, but passes the response to `use`, and reuses the response's buffer afterwards. See
   * `ClientConnection.exchange`.
   */
  async exchange<Request, Response, Result>(
    api: Api<Request, Response>,
    request: NoInfer<Request>,
    timeoutMs: number,
    use: (response: Response) => Result,
  ): Promise<Result> {
    return (this.#usable() ?? (await this.#connect())).exchange(api, request, timeoutMs, use);
  }

  /** Closes the connection. Requests in flight, those that wait for the connection, and all later ones fail. */
  close(): void {
    this.#isClosed = true;
    this.#attempts.cancel();
    this.#opening?.abort();
    this.#connection?.close();
  }

  #usable(): ClientConnection | undefined {
    const connection = this.#connection;
    if (connection === undefined || connection.isClosed || this.#isClosed) return undefined;
    const address = this.#options.address();
    const moved =
      address !== undefined && (address.host !== this.#connectedTo?.host || address.port !== this.#connectedTo.port);
    if (!moved && !this.#isIdleTooLong(connection)) return connection;
    connection.close();
    return undefined;
  }

  #isIdleTooLong({ inFlight }: ClientConnection): boolean {
    const { maxIdleMs, clock } = this.#options;
    if (maxIdleMs === undefined) return false;
    const nowMs = clock.monotonicMs();
    const isTooLong = inFlight === 0 && nowMs - this.#usedAtMs > maxIdleMs;
    this.#usedAtMs = nowMs;
    return isTooLong;
  }

  async #connect(): Promise<ClientConnection> {
    if (this.#isClosed) throw this.#closedError();
    this.#connecting ??= this.#open().finally(() => {
      this.#connecting = undefined;
    });
    return this.#connecting;
  }

  async #open(): Promise<ClientConnection> {
    await this.#attempts.next();
    const { node, address: find, observer, onAttempt, clock } = this.#options;
    const address = find();
    const opening = new AbortController();
    this.#opening = opening;
    const isSuperseded = onAttempt?.();
    const slow =
      isSuperseded && clock.after(SLOW_ATTEMPT_MS, () => void isSuperseded().then((is) => is && opening.abort()));

    try {
      if (this.#isClosed) throw this.#closedError();
      if (address === undefined)
        throw new TransportError('UNKNOWN_ADDRESS', `the address of ${node} is unknown`, { retriable: true });

      const setupTimeoutMs = this.#setupTimeout.delayMs(this.#attempts.failures);
      const connection = await ClientConnection.open(address, {
        ...this.#options,
        setupTimeoutMs,
        openingSignal: opening.signal,
        onResponse: observer && ((...response) => observer.onResponse(node, ...response)),
      });
      if (this.#isClosed) {
        connection.close();
        throw this.#closedError();
      }

      this.#attempts.reset();
      this.#connection = connection;
      this.#connectedTo = address;
      this.#usedAtMs = this.#options.clock.monotonicMs();
      observer?.onConnected(node);
      return connection;
    } catch (error) {
      if (this.#isClosed) throw this.#closedError();
      this.#attempts.failed();
      if (error instanceof TransportError && error.code === 'AUTHENTICATION') this.#options.onRejected?.(node, error);
      if (!opening.signal.aborted) throw error;
      throw new TransportError('CONNECT', `${node} is slow to connect, and has lost partitions`, { retriable: true });
    } finally {
      slow?.cancel();
    }
  }

  #closedError(): StateError {
    return new StateError(`the channel to ${this.#options.node} is closed`);
  }
}
