/**
 * Notifies the listener of leader changes. If another node becomes the leader, the listener is notified immediately. If
 * this node becomes the leader, the listener is notified once everything committed before the new epoch has been
 * delivered.
 *
 * Source: KafkaRaftClient.ListenerContext (maybeFireLeaderChange).
 */
import type { LeaderAndEpoch, RaftListener } from './listener.ts';
import type { LogDelivery } from './log-delivery.ts';

export class LeaderNotifier {
  readonly #nodeId: number;
  readonly #listener: RaftListener;
  readonly #delivery: LogDelivery;
  #leader: LeaderAndEpoch = { leaderId: null, epoch: 0 };
  /** A change that the listener has not been notified of. */
  #pending: { readonly leader: LeaderAndEpoch; readonly epochStartOffset: number } | null = null;
  readonly #known = Promise.withResolvers<void>();
  /**
   * Resolves once the listener has been notified of a leader.
   *
   * @throws Error if the node stops before that.
   */
  readonly known: Promise<void> = this.#known.promise;

  constructor(nodeId: number, listener: RaftListener, delivery: LogDelivery) {
    this.#nodeId = nodeId;
    this.#listener = listener;
    this.#delivery = delivery;
    this.known.catch(() => {});
  }

  /** The leader as last reported to the listener. */
  get leader(): LeaderAndEpoch {
    return this.#leader;
  }

  /** Records a leader change. `highWatermark` is null until the listener has caught up after the start. */
  change(leader: LeaderAndEpoch, epochStartOffset: number, highWatermark: number | null): void {
    this.#pending = { leader, epochStartOffset };
    this.notify(highWatermark ?? Number.POSITIVE_INFINITY);
  }

  /**
   * Notifies the listener of a pending leader change, if it is due. The caller must already have delivered all records
   * before `highWatermark`.
   */
  notify(highWatermark: number): void {
    if (this.#pending === null) return;
    const { leader, epochStartOffset } = this.#pending;
    const isLocal = leader.leaderId === this.#nodeId;
    const { nextOffset } = this.#delivery;
    if (isLocal && (nextOffset <= epochStartOffset || nextOffset < highWatermark)) return;
    this.#pending = null;
    const wasLocal = this.#leader.leaderId === this.#nodeId;
    this.#leader = leader;
    this.#listener.handleLeaderChange(leader);
    // When this node stops leading, the listener drops its uncommitted records. Those records must be delivered to the
    // listener again if they are committed after all.
    if (wasLocal && !isLocal) this.#delivery.skipTo(this.#listener.nextOffset);
    if (leader.leaderId !== null) this.#known.resolve();
  }

  /** Call this when the node has stopped. Rejects `known` if it is still pending. */
  fail(error: Error): void {
    this.#known.reject(error);
  }
}
