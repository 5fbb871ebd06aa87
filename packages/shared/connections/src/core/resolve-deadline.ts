/**
 * Limits how long a new client waits until the name of a bootstrap server resolves (`bootstrap.resolve.timeout.ms`).
 *
 * Once a name has resolved, the configuration is known to be right, and later failures of the DNS are an outage.
 * Source: KIP-909.
 */
import { TransportError } from '@skarab/base';

export class ResolveDeadline {
  readonly #timeoutMs: number;
  /** The servers whose names have failed to resolve. Undefined once any name has resolved. */
  #unresolved: Set<object> | undefined = new Set();
  #endMs: number | undefined;

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  /** Records the outcome of a request to a server that began at `startMs`. `error` is undefined after a success. */
  onAttempt(server: object, error: unknown, startMs: number): void {
    this.#endMs ??= startMs + this.#timeoutMs;
    const cause = error instanceof TransportError ? (error.cause as { syscall?: string } | undefined) : undefined;
    if (cause?.syscall === 'getaddrinfo') this.#unresolved?.add(server);
    else this.#unresolved = undefined;
  }

  /** @throws TransportError BOOTSTRAP_UNRESOLVED if the time is over, and the names of all `servers` have failed. */
  check(servers: readonly object[], cause: TransportError, nowMs: number): void {
    if (nowMs < (this.#endMs ?? nowMs) || !servers.every((server) => this.#unresolved?.has(server))) return;
    const message = `no bootstrap server was resolved within ${this.#timeoutMs} ms: ${cause.message}`;
    throw new TransportError('BOOTSTRAP_UNRESOLVED', message, { retriable: false, cause });
  }
}
