/**
 * An in-memory replacement for TCP. Bytes arrive complete and in order, after a simulated latency.
 *
 * Runs are reproducible with a manual clock and a seeded latency.
 */
import { Buffer } from 'node:buffer';
import { type Clock, TransportError } from '@skarab/base';
import type { Address, Dialer, SocketChannel, SocketEvents } from '@skarab/connections';
import type { ListenerOptions, ServerListener } from '@skarab/network';
import { DelayLine } from './delay-line.ts';
import type { MemoryConnection } from './memory-connection.ts';
import { type BoundPort, MemoryListener } from './memory-listener.ts';

const FIRST_FREE_PORT = 20_000;

export class MemoryNetwork implements Dialer {
  readonly #clock: Clock;
  readonly #latencyMs: () => number;
  readonly #listeners = new Map<number, MemoryListener>();
  #nextPort = FIRST_FREE_PORT;

  constructor(clock: Clock, latencyMs: () => number) {
    this.#clock = clock;
    this.#latencyMs = latencyMs;
  }

  /** Creates a listener in this network. */
  listen(options: ListenerOptions): ServerListener {
    return new MemoryListener(options, (listener, port) => this.#bind(listener, port));
  }

  dial({ port }: Address, events: SocketEvents): SocketChannel {
    const latency = { clock: this.#clock, latencyMs: this.#latencyMs };
    const toServer = new DelayLine(latency);
    const toClient = new DelayLine(latency);
    let isClosed = false;
    let peer: MemoryConnection | undefined;

    const close = (reason: string, isRefused = false): void => {
      if (isClosed) return;
      isClosed = true;
      events.onClosed(reason, isRefused);
    };

    toServer.send(() => {
      const listener = this.#listeners.get(port);
      if (listener === undefined || isClosed) {
        toClient.send(() => close('connection refused', true));
        return;
      }
      listener.accept({
        send: (bytes) => toClient.send(() => !isClosed && events.onBytes(bytes, bytes.length)),
        onAccepted: (connection) => {
          peer = connection;
          toClient.send(() => !isClosed && events.onOpen());
        },
        onClosed: () => toClient.send(() => close('closed by the server')),
      });
    });

    return {
      write: (chunks, onWritten) => {
        const bytes = Buffer.concat(chunks);
        toServer.send(() => peer?.onBytes(bytes));
        onWritten?.();
      },
      close: () => {
        close('closed by this side');
        toServer.send(() => peer?.close());
      },
    };
  }

  #bind(listener: MemoryListener, requestedPort: number): BoundPort {
    const port = requestedPort === 0 ? this.#nextPort++ : requestedPort;
    if (this.#listeners.has(port)) throw new TransportError('LISTEN', `port ${port} is already in use`);
    this.#listeners.set(port, listener);
    return { port, free: () => this.#listeners.delete(port) };
  }
}
