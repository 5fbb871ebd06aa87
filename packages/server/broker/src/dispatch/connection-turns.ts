/**
 * Serializes requests of one connection that may overlap, in the order of their arrival.
 *
 * Produce requests can wait for the verification of their transaction, or for the inspection of a large batch. Without turns a later request
 * could append before an earlier one.
 */
import type { PeerConnection } from '@skarab/network';

export class ConnectionTurns {
  /** Resolves when the newest turn of a connection ends; absent if no turn is active or pending. */
  readonly #last = new WeakMap<PeerConnection, Promise<void>>();

  /** Waits for all earlier turns on this connection. Disposing the result ends the turn. */
  async take(connection: PeerConnection): Promise<Disposable> {
    const before = this.#last.get(connection);
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#last.set(connection, promise);
    await before;
    return {
      [Symbol.dispose]: () => {
        if (this.#last.get(connection) === promise) this.#last.delete(connection);
        resolve();
      },
    };
  }

  /** True while a turn on this connection is active or pending. */
  isTaken(connection: PeerConnection): boolean {
    return this.#last.has(connection);
  }
}
