/**
 * Keeps the produce requests of one connection in the order of their arrival.
 *
 * A request can wait for the verification of its transaction, or for the inspection of a large batch. Without a lock, a
 * later request could append before it.
 */
import type { PeerConnection } from '@skarab/network';

export class ConnectionLocks {
  /**
   * For each connection, a promise that resolves when its newest request releases the lock. A connection has no entry
   * if no request holds or awaits its lock.
   */
  readonly #last = new WeakMap<PeerConnection, Promise<void>>();

  /** Waits for all earlier requests of this connection. Resolves with the function that releases the lock. */
  async acquire(connection: PeerConnection): Promise<() => void> {
    const before = this.#last.get(connection);
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#last.set(connection, promise);
    await before;
    return () => {
      if (this.#last.get(connection) === promise) this.#last.delete(connection);
      resolve();
    };
  }

  isHeld(connection: PeerConnection): boolean {
    return this.#last.has(connection);
  }
}
