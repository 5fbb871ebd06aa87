/**
 * Flow control between a network thread and the main thread. It limits the bytes that the network thread has read and
 * the main thread has not consumed yet, because a pause message would arrive too late.
 *
 * Each connection has a small credit of its own, so that none starves. Beyond that, it borrows from an allowance that
 * all connections of the thread share.
 */

/** The main thread confirms the bytes that it has consumed in steps of at least this size. */
export const CONFIRMATION_BYTES: number = 32 * 1024;
/**
 * The read credit that each connection has for itself. It exceeds the amount that the main thread may leave
 * unconfirmed. So a connection that has used up its credit always gets a confirmation, and can read again.
 */
const OWN_BYTES = 2 * CONFIRMATION_BYTES;
/**
 * The maximum number of unconfirmed bytes per connection. This is the usual size of a large request, so one request can
 * be decrypted while the previous one is handled.
 */
const MAX_CONNECTION_BYTES = 1024 * 1024;
const SHARED_BYTES = 3 * 1024 * 1024;

const borrowed = (bytes: number): number => Math.max(0, bytes - OWN_BYTES);

/** The read credit that the connections of one thread have borrowed from their shared allowance. */
export interface SharedCredit {
  borrowedBytes: number;
}

export class ReadCredit {
  readonly #shared: SharedCredit;
  #unconfirmedBytes = 0;

  constructor(shared: SharedCredit) {
    this.#shared = shared;
  }

  get mayRead(): boolean {
    const bytes = this.#unconfirmedBytes;
    return bytes < OWN_BYTES || (bytes < MAX_CONNECTION_BYTES && this.#shared.borrowedBytes < SHARED_BYTES);
  }

  onRead(bytes: number): void {
    this.#set(this.#unconfirmedBytes + bytes);
  }

  onConfirmed(bytes: number): void {
    this.#set(this.#unconfirmedBytes - bytes);
  }

  /** Gives the connection's borrowed credit back to the shared allowance. */
  onClosed(): void {
    this.#set(0);
  }

  #set(bytes: number): void {
    this.#shared.borrowedBytes += borrowed(bytes) - borrowed(this.#unconfirmedBytes);
    this.#unconfirmedBytes = bytes;
  }
}
