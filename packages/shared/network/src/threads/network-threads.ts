/**
 * The threads that run the TLS connections of a node: those of its listeners, and those of its replica fetchers.
 *
 * The main thread accepts a socket and moves it to a network thread. There, a `TlsTransport` does the TLS work, and a
 * `Relay` exchanges messages with the main thread.
 *
 * In the main thread, a `ThreadTransport` passes the decrypted bytes to the `ServerConnection`. So framing, ordering,
 * SASL, quotas and handlers all stay in the main thread. Responses travel the other way, and refer to files by their
 * descriptors.
 *
 * A connection to another node differs only at its beginning: the thread opens it (`DialedTransport`), and the
 * `ThreadTransport` passes its bytes to a `ClientConnection`.
 *
 * A thread starts when a connection needs it. A new connection goes to the thread that has the fewest, and stays there.
 */
import { Socket } from 'node:net';
import { crypto, type StateError } from '@skarab/base';
import type { Dialer } from '@skarab/connections';
import { certificatePrincipal, type ServerTlsOptions } from '@skarab/security';
import { Thread, type ThreadLoad } from '@skarab/threads';
import { openFramePool } from '../host/open-frame-pool.ts';
import type { SocketBuffers } from '../host/socket-buffers.ts';
import type { Acceptor } from '../host/tls-acceptor.ts';
import type { TlsConfiguration, TlsSettings } from '../host/tls-transport.ts';
import { type ClientTlsOptions, errorOf, type FromThread, type ToThread } from './messages.ts';
import { channelOver } from './thread-channel.ts';
import { ThreadTransport } from './thread-transport.ts';

/** The maximum idle memory in the pool that buffers the incoming bytes of paused connections. */
const IDLE_POOL_BYTES = 4 * 1024 * 1024;
const TICKET_KEY_BYTES = 48;

/** The undocumented handle of a socket. */
interface SocketHandle {
  readonly fd: number;
  close(onClosed: () => void): void;
}

interface NetworkThread {
  readonly thread: Thread<ToThread, FromThread>;
  readonly transports: Map<number, ThreadTransport>;
  /** The TLS configuration that was last sent to the thread, by listener name. */
  readonly configurations: Map<string, TlsConfiguration>;
}

/** Returns whether this version of Node can move a socket to another thread. */
export function canMoveSockets(): boolean {
  const symbols = Object.getOwnPropertySymbols(Socket.prototype);
  return symbols.some(({ description }) => description === 'messaging_transfer_symbol');
}

export class NetworkThreads {
  readonly #onFailed: (error: StateError) => void;
  readonly #threads: NetworkThread[] = [];
  readonly #onHandshake = new Map<string, TlsSettings['onHandshake']>();
  readonly #pool = openFramePool(IDLE_POOL_BYTES);
  #nextId = 0;

  /** If a thread ends unexpectedly, its connections are closed and `onFailed` is called. */
  constructor(onFailed: (error: StateError) => void) {
    this.#onFailed = onFailed;
  }

  get running(): ThreadLoad[] {
    return this.#threads.map(({ thread }) => thread);
  }

  /**
   * Returns the acceptor of a listener. Each new connection goes to one of the first `threadCount()` threads, which all
   * listeners share.
   *
   * @throws ConfigError if the rules for principals are invalid.
   */
  acceptor(listener: string, settings: Omit<TlsSettings, 'clock'>, threadCount: () => number): Acceptor {
    const { principalRules, handshakeTimeoutMs } = settings;
    certificatePrincipal(principalRules);
    // All threads get the same session ticket keys, so that a client can resume its TLS session in any of them.
    const configurationOf = (options: ServerTlsOptions): TlsConfiguration => ({
      options: { ...options, ticketKeys: crypto().randomBytes(TICKET_KEY_BYTES) },
      principalRules,
      handshakeTimeoutMs,
    });
    let configuration = configurationOf(settings.options);
    this.#onHandshake.set(listener, settings.onHandshake);
    return {
      transport: (socket) => this.#move(socket, this.#choose(threadCount()), listener, configuration),
      replaceOptions: (options) => {
        configuration = configurationOf(options);
      },
    };
  }

  /**
   * Returns a dialer whose TLS connections run in one of the first `threadCount()` threads. `tls` returns the settings
   * for the next connection.
   */
  dialer(tls: () => ClientTlsOptions, buffers: SocketBuffers, threadCount: () => number): Dialer {
    return {
      dial: ({ host, port }, events) => {
        const { thread, transports } = this.#choose(threadCount());
        const id = this.#nextId++;
        const transport = new ThreadTransport(id, undefined, thread.mailbox, this.#pool);
        transports.set(id, transport);
        thread.mailbox.post({ kind: 'dial', id, address: { host, port }, tls: tls(), buffers });
        return channelOver(transport, events);
      },
    };
  }

  /** Ends the threads. The listeners must have stopped, and the connections to other nodes must be closed. */
  async stop(): Promise<void> {
    await Promise.all(this.#threads.splice(0).map(({ thread }) => thread.stop()));
  }

  #choose(threadCount: number): NetworkThread {
    let [best] = this.#threads;
    for (const each of this.#threads.slice(1, threadCount))
      if (each.transports.size < best!.transports.size) best = each;
    return best === undefined || (best.transports.size > 0 && this.#threads.length < threadCount)
      ? this.#start()
      : best;
  }

  #move(socket: Socket, target: NetworkThread, listener: string, configuration: TlsConfiguration): ThreadTransport {
    const { mailbox } = target.thread;
    if (target.configurations.get(listener) !== configuration) {
      target.configurations.set(listener, configuration);
      mailbox.post({ kind: 'configure', listener, configuration });
    }
    const id = this.#nextId++;
    const transport = new ThreadTransport(id, socket, mailbox, this.#pool);
    const handle = (socket as unknown as { readonly _handle: SocketHandle })._handle;
    mailbox.move({ kind: 'open', id, listener, address: transport.remoteAddress, socket }, socket);
    // Moving a socket duplicates its descriptor and closes the original. If the process is out of descriptors, the move
    // fails and the original stays open.
    if (handle.fd < 0) target.transports.set(id, transport);
    else handle.close(() => transport.onLost(new Error('the process has no descriptor left to move it to a thread')));
    return transport;
  }

  #start(): NetworkThread {
    const transports = new Map<number, ThreadTransport>();
    const thread = new Thread<ToThread, FromThread>('network-thread', import.meta.url, {
      name: `network-${this.#threads.length}`,
      onMessage: (message, bytes) => {
        if (message.kind === 'handshake') {
          this.#onHandshake.get(message.listener)?.(message.address, errorOf(message.failure));
          return;
        }
        transports.get(message.id)!.onMessage(message, bytes);
        if (message.kind === 'released') transports.delete(message.id);
      },
      onEnded: () => {
        this.#threads.splice(this.#threads.indexOf(started), 1);
        for (const transport of transports.values()) transport.onLost(new Error('its network thread has ended'));
      },
      onFailed: this.#onFailed,
    });
    const started = { thread, transports, configurations: new Map<string, TlsConfiguration>() };
    this.#threads.push(started);
    return started;
  }
}
