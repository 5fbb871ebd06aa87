/**
 * Tracks whether each node is ready for another request. A node has at most one request in flight, and a failed request
 * is followed by a backoff.
 *
 * - Once a request is sent, the node is not ready.
 * - After a response or a timeout, the node is ready again.
 * - After an error, the node is ready again once `retry.backoff.ms` has passed.
 *
 * A response counts only if it belongs to the request in flight. Source: org.apache.kafka.raft.RequestManager.
 */
import type { Random } from '@skarab/base';
import type { NodeAddress } from './raft-messages.ts';

interface Waiting {
  readonly kind: 'waiting';
  readonly requestId: number;
  readonly untilMs: number;
}

interface BackingOff {
  readonly kind: 'backingOff';
  readonly untilMs: number;
}

export class Connections {
  readonly #bootstrapServers: readonly NodeAddress[];
  readonly #retryBackoffMs: number;
  readonly #requestTimeoutMs: number;
  readonly #random: Random;
  /** Nodes without an entry are ready. */
  readonly #states = new Map<number, Waiting | BackingOff>();

  constructor(
    bootstrapServers: readonly NodeAddress[],
    retryBackoffMs: number,
    requestTimeoutMs: number,
    random: Random,
  ) {
    this.#bootstrapServers = bootstrapServers;
    this.#retryBackoffMs = retryBackoffMs;
    this.#requestTimeoutMs = requestTimeoutMs;
    this.#random = random;
  }

  /**
   * Returns the time from which the next request may be sent to the node. If the node is ready now, that time is at
   * most `nowMs`.
   */
  readyAtMs({ nodeId }: NodeAddress, nowMs: number): number {
    return this.#states.get(nodeId)?.untilMs ?? nowMs;
  }

  isBackingOff({ nodeId }: NodeAddress, nowMs: number): boolean {
    const state = this.#states.get(nodeId);
    return state?.kind === 'backingOff' && nowMs < state.untilMs;
  }

  hasTimedOut({ nodeId }: NodeAddress, nowMs: number): boolean {
    const state = this.#states.get(nodeId);
    return state?.kind === 'waiting' && nowMs >= state.untilMs;
  }

  /** Returns the time at which the request in flight times out, or null if no request is in flight. */
  waitingUntilMs(nowMs: number): number | null {
    for (const state of this.#states.values()) {
      if (state.kind === 'waiting' && nowMs < state.untilMs) return state.untilMs;
    }
    return null;
  }

  /** Returns a random ready bootstrap server, or null while any request is in flight or all servers are backing off. */
  readyBootstrapServer(nowMs: number): NodeAddress | null {
    const count = this.#bootstrapServers.length;
    if (count === 0 || this.waitingUntilMs(nowMs) !== null) return null;
    const first = this.#random.int(count);
    for (let i = 0; i < count; i++) {
      const server = this.#bootstrapServers[(first + i) % count]!;
      if (this.readyAtMs(server, nowMs) <= nowMs) return server;
    }
    return null;
  }

  /** Returns the earliest time at which a bootstrap server may be ready. */
  bootstrapReadyAtMs(nowMs: number): number {
    const waitingUntilMs = this.waitingUntilMs(nowMs);
    if (waitingUntilMs !== null) return waitingUntilMs;
    let atMs = Number.POSITIVE_INFINITY;
    for (const server of this.#bootstrapServers) atMs = Math.min(atMs, this.readyAtMs(server, nowMs));
    return atMs;
  }

  isExpected({ nodeId }: NodeAddress, requestId: number): boolean {
    const state = this.#states.get(nodeId);
    return state?.kind === 'waiting' && state.requestId === requestId;
  }

  onSent({ nodeId }: NodeAddress, requestId: number, nowMs: number): void {
    this.#states.set(nodeId, { kind: 'waiting', requestId, untilMs: nowMs + this.#requestTimeoutMs });
  }

  /**
   * Called when the request in flight has ended. If `isSuccess` is false, the next request to the node waits for a
   * backoff.
   */
  onResponse(node: NodeAddress, requestId: number, isSuccess: boolean, nowMs: number): void {
    if (!this.isExpected(node, requestId)) return;
    if (isSuccess) this.#states.delete(node.nodeId);
    else this.#states.set(node.nodeId, { kind: 'backingOff', untilMs: nowMs + this.#retryBackoffMs });
  }

  reset({ nodeId }: NodeAddress): void {
    this.#states.delete(nodeId);
  }

  /** Forgets all requests, so late responses are ignored. */
  resetAll(): void {
    this.#states.clear();
  }
}
