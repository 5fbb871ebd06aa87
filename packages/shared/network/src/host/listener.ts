/**
 * A listening port: accepts connections within their limits, closes idle ones, stops gracefully.
 *
 * Source: kafka.network.SocketServer (max.connections, max.connections.per.ip and its overrides,
 * max.connection.creation.rate, connection_creation_rate, connections.max.idle.ms).
 */
import { createServer, type Server, type Socket } from 'node:net';
import { type Clock, type Logger, listenError, type Timer } from '@skarab/base';
import { canonicalAddress, type SaslAuthenticator } from '@skarab/security';
import { ConnectionSlots, type CountedListener } from '../core/connection-slots.ts';
import type { FramePool } from '../core/frame-pool.ts';
import { RequestAdmission } from '../core/request-admission.ts';
import { RequestBudget } from '../core/request-budget.ts';
import { type FrameHandler, type NetworkProbe, type ServerListener, silentProbe } from '../ports.ts';
import type { TransportFactory } from '../transport.ts';
import { bindSocket } from './bound-socket.ts';
import { openFramePool } from './open-frame-pool.ts';
import { type ConnectionSettings, ServerConnection } from './server-connection.ts';
import { type SocketBuffers, setSocketBuffers } from './socket-buffers.ts';
import { tcpTransport } from './tcp-transport.ts';

/** The options of a listener. Their units are the same as in Kafka's configurations. */
export interface ListenerOptions {
  readonly name: string;
  readonly host: string;
  readonly port: number;
  readonly maxRequestBytes: number;
  readonly maxIdleMs: number;
  /** Maximum number of connections. Default: no limit. */
  readonly maxConnections?: () => number;
  /**
   * Whether this listener still accepts connections when the connection limit shared by all listeners has been reached.
   */
  readonly isProtected?: boolean;
  /** Limits connections; may be shared with other listeners. Default: no limits. */
  readonly slots?: ConnectionSlots;
  /** Counts a new connection and returns how many milliseconds it must wait. Default: 0. */
  readonly connectionDelayMs?: (nowMs: number) => number;
  /**
   * Returns 0 if a new connection from this address is allowed. If the address creates connections too fast, returns
   * the delay in milliseconds after which the connection is closed. Default: always 0.
   */
  readonly ipThrottleMs?: (address: string, nowMs: number) => number;
  readonly backlog: number;
  /** The socket buffer sizes of each connection. By default, the kernel tunes them. */
  readonly buffers?: SocketBuffers;
  /** Whether the port and its connections keep the process alive. Default: true. */
  readonly keepsProcessAlive?: boolean;
  /** Creates the transport of each connection. Default: plain TCP. */
  readonly transport?: TransportFactory;
  /** Creates the authenticator of each connection. By default, clients need not authenticate. */
  readonly sasl?: () => SaslAuthenticator;
  /** A connection is closed if its client needs longer than this to authenticate. Default: 60 s. */
  readonly maxAuthenticationMs?: number;
  readonly handler: FrameHandler;
  readonly framePool?: FramePool;
  /** Limits the number and the memory of requests; may be shared with other listeners. */
  readonly budget?: RequestBudget;
  readonly probe?: NetworkProbe;
  readonly clock: Clock;
  readonly logger: Logger;
}

const IDLE_POOL_BYTES = 8 << 20;
const unlimited = (): number => Number.POSITIVE_INFINITY;
const NO_LIMITS = { maxConnections: unlimited, maxConnectionsPerAddress: unlimited };
const DEFAULT_QUEUED_REQUESTS = 500;
const DEFAULT_REQUEST_BYTES = 512 << 20;
const DEFAULT_MAX_AUTHENTICATION_MS = 60_000;
const MAX_REAPER_INTERVAL_MS = 5_000;

export class Listener implements ServerListener {
  readonly #options: ListenerOptions;
  readonly #settings: ConnectionSettings;
  readonly #server: Server;
  readonly #connections = new Set<ServerConnection>();
  readonly #slots: ConnectionSlots;
  readonly #counted: CountedListener;
  /** The connections that were accepted before `open` was called. */
  #early: Socket[] = [];
  /**
   * Accepted connections that are not served yet, in order. The first one waits for the connection rate limit
   * (`#delayTimer`), and then for a free connection slot.
   */
  #waiting: Socket[] = [];
  /** Whether `connectionDelayMs` has already counted the first waiting connection. */
  #isFirstCounted = false;
  #delayTimer: Timer | undefined;
  /** Maps each refused connection to the timer that will close it. */
  readonly #refused = new Map<Socket, Timer>();
  #reaper: Timer | undefined;
  #onEmpty: (() => void) | undefined;
  #sequence = 0;
  #isOpen = false;
  #stopping = false;

  constructor(options: ListenerOptions) {
    this.#options = options;
    const probe = options.probe ?? silentProbe;

    this.#settings = {
      listenerName: options.name,
      maxRequestBytes: options.maxRequestBytes,
      sasl: options.sasl,
      framePool: options.framePool ?? openFramePool(IDLE_POOL_BYTES),
      budget: options.budget ?? new RequestBudget(DEFAULT_QUEUED_REQUESTS, DEFAULT_REQUEST_BYTES),
      turns: new RequestAdmission(options.clock),
      probe,
      clock: options.clock,
      logger: options.logger,
      handler: {
        overlaps: (frame) => options.handler.overlaps(frame),
        handle: (connection, frame, respond) => options.handler.handle(connection, frame, respond),
        onClosed: (connection) => this.#onClosed(connection as ServerConnection),
      },
    };

    this.#slots = options.slots ?? new ConnectionSlots(NO_LIMITS);
    this.#counted = {
      maxConnections: options.maxConnections ?? unlimited,
      isProtected: options.isProtected ?? false,
      onFree: () => this.#admitWaiting(),
      closeLongestIdle: () => this.#closeLongestIdle(),
    };

    this.#slots.register(this.#counted);
    this.#server = createServer({ pauseOnConnect: true, noDelay: true, keepAlive: true }, (socket) => {
      if (options.keepsProcessAlive === false) socket.unref();
      this.#accept(socket);
    });
    if (options.keepsProcessAlive === false) this.#server.unref();
  }

  /** The name of the listener, as in `listeners`. */
  get name(): string {
    return this.#options.name;
  }

  /** Connections open now. */
  get connectionCount(): number {
    return this.#connections.size;
  }

  /** The port that is actually bound. It differs from the `port` option if that option is 0. */
  get port(): number {
    const address = this.#server.address();
    return typeof address === 'object' && address !== null ? address.port : 0;
  }

  /**
   * Binds the port. New connections wait until `open` is called.
   *
   * @throws TransportError LISTEN, whose message says how to fix the problem.
   */
  bind(): Promise<void> {
    const { name, host, port, backlog, buffers = {} } = this.#options;

    return new Promise((resolve, reject) => {
      const onError = (error: NodeJS.ErrnoException): void =>
        reject(listenError(`${host}:${port} (listener ${name})`, error));
      this.#server.once('error', onError);

      const onListening = (): void => {
        this.#server.off('error', onError);
        this.#server.on('error', (error) =>
          this.#options.logger.error({ listener: this.name, error: error.message }, 'listener failed'),
        );
        setSocketBuffers((this.#server as { _handle?: { fd?: number } })._handle?.fd, buffers);
        resolve();
      };

      try {
        const socket = bindSocket(host, port);
        if (socket !== undefined) this.#server.listen(socket, backlog, onListening);
        else this.#server.listen({ host: host === '' ? undefined : host, port, backlog }, onListening);
      } catch (error) {
        onError(error as NodeJS.ErrnoException);
      }
    });
  }

  /** Starts to serve connections, including those that are already waiting. */
  open(): void {
    this.#isOpen = true;
    for (const socket of this.#early.splice(0)) this.#accept(socket);
    this.#armReaper();
  }

  /**
   * Stops accepting connections. Each connection is closed once its pending requests have been answered, or after
   * `graceMs` at the latest.
   */
  async stop(graceMs: number): Promise<void> {
    this.#stopping = true;
    this.#reaper?.cancel();
    this.#delayTimer?.cancel();
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    for (const socket of [...this.#early.splice(0), ...this.#waiting.splice(0)]) socket.destroy();
    for (const socket of [...this.#refused.keys()]) this.#endRefused(socket);
    for (const connection of this.#connections) connection.closeWhenIdle();
    const deadline = this.#options.clock.after(graceMs, () => this.closeAll());
    await Promise.all([closed, this.#whenEmpty()]);
    deadline.cancel();
    this.#slots.unregister(this.#counted);
  }

  connections(): Iterable<ServerConnection> {
    return this.#connections;
  }

  /** Closes all connections immediately. */
  closeAll(): void {
    for (const connection of this.#connections) connection.close();
  }

  /** Closes the connections for which `matches` returns true. */
  closeWhere(matches: (connection: ServerConnection) => boolean): void {
    for (const connection of this.#connections) if (matches(connection)) connection.close();
  }

  #accept(socket: Socket): void {
    const { backlog } = this.#options;
    const waiting = this.#isOpen ? this.#waiting : this.#early;
    if (this.#stopping || waiting.length >= backlog) {
      if (this.#isOpen) this.#settings.probe.onRefused();
      socket.destroy();
      return;
    }
    waiting.push(socket);
    if (this.#isOpen) this.#admitWaiting();
  }

  /** Serves waiting connections in order, as far as the connection rate and the slots allow. */
  #admitWaiting(): void {
    const { connectionDelayMs, clock } = this.#options;
    while (this.#waiting.length > 0 && this.#delayTimer === undefined) {
      const delayMs = this.#isFirstCounted ? 0 : (connectionDelayMs?.(clock.monotonicMs()) ?? 0);
      this.#isFirstCounted = true;
      if (delayMs > 0) {
        this.#delayTimer = clock.after(delayMs, () => {
          this.#delayTimer = undefined;
          this.#admitWaiting();
        });
        return;
      }
      if (!this.#slots.isFreeFor(this.#counted)) return;
      this.#isFirstCounted = false;
      this.#admit(this.#waiting.shift()!);
    }
  }

  #admit(socket: Socket): void {
    const address = canonicalAddress(socket.remoteAddress ?? '');
    if (address === '' || this.#stopping) {
      socket.destroy();
      return;
    }

    const { ipThrottleMs, clock } = this.#options;
    const throttleMs = ipThrottleMs?.(address, clock.monotonicMs()) ?? 0;
    if (throttleMs > 0) {
      this.#refuse(socket, throttleMs);
      return;
    }

    if (this.#slots.hasReachedLimit(address)) {
      this.#settings.probe.onRefused();
      this.#options.logger.info({ listener: this.name, address }, 'refusing connection above the address limit');
      socket.destroy();
      return;
    }

    this.#settings.probe.onAccepted();
    const transport = (this.#options.transport ?? tcpTransport)(socket);
    this.#connections.add(new ServerConnection(transport, this.#settings, this.#sequence++));
    this.#slots.take(this.#counted, address);
  }

  #closeLongestIdle(): boolean {
    let longest: ServerConnection | undefined;
    for (const connection of this.#connections) {
      if (connection.isClosed) continue;
      if (longest === undefined || connection.lastActiveMs < longest.lastActiveMs) longest = connection;
    }
    longest?.close('max.connections is reached and a broker needs the slot');
    return longest !== undefined;
  }

  /** Closes a connection after a delay, so that the client does not retry immediately. */
  #refuse(socket: Socket, afterMs: number): void {
    const { backlog, clock } = this.#options;
    this.#settings.probe.onRefused();
    if (this.#refused.size >= backlog) {
      socket.destroy();
      return;
    }
    socket.on('error', () => {});
    this.#refused.set(
      socket,
      clock.after(afterMs, () => this.#endRefused(socket)),
    );
  }

  #endRefused(socket: Socket): void {
    this.#refused.get(socket)?.cancel();
    this.#refused.delete(socket);
    socket.destroy();
  }

  #whenEmpty(): Promise<void> {
    return new Promise((resolve) => {
      this.#onEmpty = resolve;
      if (this.#connections.size === 0) resolve();
    });
  }

  #onClosed(connection: ServerConnection): void {
    this.#connections.delete(connection);
    this.#options.handler.onClosed(connection);
    this.#slots.release(this.#counted, connection.remoteAddress);
    if (this.#connections.size === 0) this.#onEmpty?.();
  }

  /**
   * Schedules a periodic check that closes these connections:
   * - Idle connections.
   * - Connections that have not authenticated in time.
   * - Stalled connections that hold request memory which other connections need.
   */
  #armReaper(): void {
    const { maxIdleMs: idleMs, maxAuthenticationMs = DEFAULT_MAX_AUTHENTICATION_MS, clock } = this.#options;
    const maxIdleMs = idleMs < 0 ? Number.POSITIVE_INFINITY : idleMs;
    const intervalMs = Math.max(100, Math.min(maxIdleMs / 4, MAX_REAPER_INTERVAL_MS));
    this.#reaper = clock.after(intervalMs, () => {
      const nowMs = clock.monotonicMs();
      this.closeWhere((connection) => connection.isUnusedSince(nowMs - maxIdleMs));
      this.closeWhere((connection) => connection.isUnauthenticatedSince(nowMs - maxAuthenticationMs));
      // Close connections whose credentials were revoked. A parked request would otherwise keep such a connection in
      // use.
      this.closeWhere((connection) => connection.sasl?.isRevoked === true);
      this.#endStalled(intervalMs);
      // Check the waiting connections again, because the limits may have been raised.
      this.#admitWaiting();
      if (!this.#stopping) this.#armReaper();
    });
  }

  #endStalled(intervalMs: number): void {
    for (const connection of this.#connections) {
      if (connection.checkStall(intervalMs) && this.#settings.budget.isAwaited)
        connection.close('its large requests make no progress while other requests wait for memory');
    }
  }
}
