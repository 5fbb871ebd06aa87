/**
 * Simulates DNS as on Kubernetes: a restarted node gets a new address, and a cache returns the old address for a while.
 *
 * A node resolves its own name without the cache, as a pod does with /etc/hosts.
 */
import type { Clock } from '@skarab/base';
import type { NameService } from '@skarab/broker';
import type { SocketChannel, SocketEvents } from '@skarab/connections';

export class SimDns {
  readonly #clock: Clock;
  readonly #cacheMs: number | undefined;
  readonly #records = new Map<string, { readonly starts: number; readonly staleUntilMs: number }>();

  /** Without `cacheMs`, nodes have a fixed address instead of a name. */
  constructor(clock: Clock, cacheMs: number | undefined) {
    this.#clock = clock;
    this.#cacheMs = cacheMs;
  }

  hostOf(node: number): string {
    return this.#cacheMs === undefined ? '127.0.0.1' : `node-${node}`;
  }

  /** Gives a node its next address. */
  onStart(node: number): void {
    if (this.#cacheMs === undefined) return;
    const starts = this.#records.get(this.hostOf(node))?.starts ?? 0;
    const staleUntilMs = starts === 0 ? 0 : this.#clock.monotonicMs() + this.#cacheMs;
    this.#records.set(this.hostOf(node), { starts: starts + 1, staleUntilMs });
  }

  serviceOf(node: number): NameService {
    const addresses = [`10.0.${node}.${this.#records.get(this.hostOf(node))?.starts}`];
    return { lookUp: async () => addresses, ownAddresses: () => addresses };
  }

  isStale(host: string): boolean {
    return this.#staleForMs(host) > 0;
  }

  /**
   * Dials an old address, where nothing responds. As with the real dialers, the attempt ends once the name resolves to
   * the new address.
   */
  dialStale(host: string, events: SocketEvents): SocketChannel {
    let isClosed = false;
    const close = (): void => {
      if (isClosed) return;
      isClosed = true;
      events.onClosed('no response from the old address');
    };
    this.#clock.after(this.#staleForMs(host), close);
    return { write: (_chunks, onWritten) => onWritten?.(), close };
  }

  #staleForMs(host: string): number {
    const record = this.#records.get(host);
    return record === undefined ? 0 : record.staleUntilMs - this.#clock.monotonicMs();
  }
}
