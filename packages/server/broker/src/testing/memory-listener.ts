/** A listener on an in-memory network. The network assigns the listener's port and hands it incoming connections. */
import type { Buffer } from 'node:buffer';
import type { FrameHandler, ListenerOptions, PeerConnection, ServerListener } from '@skarab/network';
import { MemoryConnection } from './memory-connection.ts';

export interface BoundPort {
  readonly port: number;
  /** Makes the port available again. */
  readonly free: () => void;
}

/** The client side of a new connection. */
interface IncomingConnection {
  readonly send: (bytes: Buffer) => void;
  readonly onAccepted: (connection: MemoryConnection) => void;
  readonly onClosed: () => void;
}

export class MemoryListener implements ServerListener {
  readonly #options: ListenerOptions;
  readonly #bind: (listener: MemoryListener, port: number) => BoundPort;
  readonly #connections = new Set<MemoryConnection>();
  #bound: BoundPort | undefined;
  #sequence = 0;
  /** The connections that arrived before `open` was called. Undefined once the listener is open. */
  #backlog: IncomingConnection[] | undefined = [];

  /** `bind` assigns the requested port, or any free port if port 0 is requested. */
  constructor(options: ListenerOptions, bind: (listener: MemoryListener, port: number) => BoundPort) {
    this.#options = options;
    this.#bind = bind;
  }

  /** The listener's port, or 0 until `bind` has been called. */
  get port(): number {
    return this.#bound?.port ?? 0;
  }

  get name(): string {
    return this.#options.name;
  }

  async bind(): Promise<void> {
    this.#bound = this.#bind(this, this.#options.port);
  }

  open(): void {
    const backlog = this.#backlog ?? [];
    this.#backlog = undefined;
    for (const incoming of backlog) this.accept(incoming);
  }

  async stop(): Promise<void> {
    this.#bound?.free();
    for (const { onClosed } of this.#backlog ?? []) onClosed();
    this.closeAll();
  }

  closeAll(): void {
    for (const connection of this.#connections) connection.close();
  }

  connections(): Iterable<PeerConnection> {
    return this.#connections;
  }

  closeWhere(matches: (connection: PeerConnection) => boolean): void {
    for (const connection of this.#connections) if (matches(connection)) connection.close();
  }

  accept(incoming: IncomingConnection): void {
    if (this.#backlog !== undefined) {
      this.#backlog.push(incoming);
      return;
    }

    const { send, onAccepted, onClosed } = incoming;
    const { handler, maxRequestBytes, clock, sasl, framePool: frameMemory } = this.#options;
    const observed: FrameHandler = {
      overlaps: (frame) => handler.overlaps(frame),
      handle: (peer, frame, respond) => handler.handle(peer, frame, respond),
      onClosed: (peer) => {
        this.#connections.delete(connection);
        handler.onClosed(peer);
        onClosed();
      },
    };
    const id = `${this.name}-${this.#sequence++}`;
    const listenerName = this.name;

    const connection = new MemoryConnection({
      id,
      listenerName,
      maxRequestBytes,
      handler: observed,
      sasl: sasl?.(),
      clock,
      send,
      frameMemory,
    });
    this.#connections.add(connection);
    onAccepted(connection);
  }
}
