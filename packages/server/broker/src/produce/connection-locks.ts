/**
 * Keeps the produce requests of one connection in the order of their arrival.
 *
 * A request can wait for the verification of its transaction, or for the inspection of a large batch. Without a lock, a later request could append
 * before it.
 */
import type { PeerConnection } from '@skarab/network';

export class ConnectionLocks {
  /** Resolves when the newest request of a connection releases the lock; absent if no request holds it or waits for it. */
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
