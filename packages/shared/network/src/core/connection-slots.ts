/**
 * Limits the number of connections per address, per listener, and across all listeners of a role.
 *
 * - A new connection takes a slot, and gives it back when it closes. The `onFree` of each listener is then called.
 * - If no slot is free, the connection waits until `onFree` is called.
 * - If the connection's address has reached its limit, the connection is refused.
 *
 * If there are several listeners, the inter-broker listener is protected. It always gets a slot, and another listener
 * closes a connection to make room.
 * Source: kafka.network.ConnectionQuotas (`max.connections`, `listener.name.….max.connections`,
 * `max.connections.per.ip` and its overrides).
 */

/** A listener whose connections are counted. */
export interface CountedListener {
  readonly maxConnections: () => number;
  readonly isProtected: boolean;
  /** Called when a slot may be free for a waiting connection. */
  readonly onFree: () => void;
  /** Closes the connection that has been idle for the longest time; returns false if there is none. */
  readonly closeLongestIdle: () => boolean;
}

/** The limits that all listeners share. */
export interface ConnectionLimits {
  readonly maxConnections: () => number;
  readonly maxConnectionsPerAddress: (address: string) => number;
}

export class ConnectionSlots {
  readonly #limits: ConnectionLimits;
  /** Connections of each listener. */
  readonly #counts = new Map<CountedListener, number>();
  readonly #perAddress = new Map<string, number>();
  #total = 0;

  constructor(limits: ConnectionLimits) {
    this.#limits = limits;
  }

  /** Adds a listener, whose connections are then counted. */
  register(listener: CountedListener): void {
    this.#counts.set(listener, 0);
  }

  /** Removes a listener. It must have no open connections. */
  unregister(listener: CountedListener): void {
    this.#counts.delete(listener);
  }

  /** Whether a listener may take another connection now. If not, its `onFree` is called when that may have changed. */
  isFreeFor(listener: CountedListener): boolean {
    if (this.#counts.get(listener)! >= listener.maxConnections()) return false;
    return listener.isProtected || this.#total < this.#limits.maxConnections();
  }

  /** Whether an address has reached its limit. */
  hasReachedLimit(address: string): boolean {
    return (this.#perAddress.get(address) ?? 0) >= this.#limits.maxConnectionsPerAddress(address);
  }

  take(listener: CountedListener, address: string): void {
    this.#counts.set(listener, this.#counts.get(listener)! + 1);
    this.#perAddress.set(address, (this.#perAddress.get(address) ?? 0) + 1);
    this.#total++;
    if (this.#total > this.#limits.maxConnections()) this.#endOne();
  }

  release(listener: CountedListener, address: string): void {
    this.#counts.set(listener, this.#counts.get(listener)! - 1);
    const left = this.#perAddress.get(address)! - 1;
    if (left === 0) this.#perAddress.delete(address);
    else this.#perAddress.set(address, left);
    this.#total--;
    for (const each of this.#counts.keys()) each.onFree();
  }

  /** Closes a connection of another listener after the inter-broker listener has exceeded the broker-wide limit. */
  #endOne(): void {
    for (const listener of this.#counts.keys()) if (!listener.isProtected && listener.closeLongestIdle()) return;
  }
}
