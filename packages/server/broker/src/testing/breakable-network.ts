/**
 * The network between the nodes of an in-process cluster. Links between nodes can be cut, and nodes can be paused.
 *
 * A cut link silently drops all bytes and connection attempts, like a real network failure. After `heal`, connections
 * that have lost bytes are reset. A paused node receives its pending events when it resumes.
 */
import { Buffer } from 'node:buffer';
import type { Address, Dialer, SocketChannel, SocketEvents } from '@skarab/connections';

/** One connection between two nodes. */
interface Wire {
  readonly from: number;
  readonly to: number;
  /** Whether bytes were lost, so that the connection must be reset when the link is restored. */
  hasLostBytes: boolean;
  /** Events that are held back until the paused node resumes. */
  readonly held: (() => void)[];
  readonly break: (reason: string) => void;
}

export class BreakableNetwork {
  readonly #dialer: Dialer;
  readonly #nodeAt: (address: Address) => number | undefined;
  readonly #wires = new Set<Wire>();
  readonly #cuts = new Set<string>();
  readonly #paused = new Set<number>();

  /** `dialer` opens the underlying connections. `nodeAt` returns the node that listens at an address. */
  constructor(dialer: Dialer, nodeAt: (address: Address) => number | undefined) {
    this.#dialer = dialer;
    this.#nodeAt = nodeAt;
  }

  /** Returns the dialer for connections from the node `from`. */
  createDialer(from: number): Dialer {
    return { dial: (address, events) => this.#dial(from, address, events) };
  }

  /** Cuts the link between two nodes. */
  cut(a: number, b: number): void {
    this.#cuts.add(keyOf(a, b));
  }

  /** Restores all links. */
  heal(): void {
    this.#cuts.clear();
    for (const wire of [...this.#wires]) if (wire.hasLostBytes) wire.break('connection reset');
  }

  isCut(a: number, b: number): boolean {
    return this.#cuts.has(keyOf(a, b));
  }

  pause(node: number): void {
    this.#paused.add(node);
  }

  resume(node: number): void {
    this.#paused.delete(node);
    for (const wire of [...this.#wires]) if (wire.from === node) for (const deliver of wire.held.splice(0)) deliver();
  }

  #dial(from: number, address: Address, events: SocketEvents): SocketChannel {
    const to = this.#nodeAt(address) ?? -1;
    let isClosed = false;
    const close = (reason: string, isRefused = false): void => {
      if (isClosed) return;
      isClosed = true;
      this.#wires.delete(wire);
      events.onClosed(reason, isRefused);
    };

    const wire: Wire = {
      from,
      to,
      hasLostBytes: this.isCut(from, to),
      held: [],
      break: (reason) => {
        close(reason);
        socket?.close();
      },
    };
    this.#wires.add(wire);

    const deliver = (event: () => void): void => {
      if (isClosed) return;
      if (this.isCut(from, to)) wire.hasLostBytes = true;
      else if (this.#paused.has(from)) wire.held.push(() => !isClosed && event());
      else event();
    };

    const socket = wire.hasLostBytes
      ? undefined
      : this.#dialer.dial(address, {
          onOpen: (descriptor) => deliver(() => events.onOpen(descriptor)),
          onBytes: (chunk, length) => {
            const bytes = this.#paused.has(from) ? Buffer.from(chunk.subarray(0, length)) : chunk;
            deliver(() => events.onBytes(bytes, length));
          },
          onClosed: (reason, isRefused) => deliver(() => close(reason, isRefused)),
        });

    return {
      write: (chunks, onWritten) => {
        if (this.isCut(from, to)) wire.hasLostBytes = true;
        if (!wire.hasLostBytes) socket?.write(chunks);
        onWritten?.();
      },
      close: () => wire.break('closed by this side'),
    };
  }
}

function keyOf(a: number, b: number): string {
  return a < b ? `${a}-${b}` : `${b}-${a}`;
}
