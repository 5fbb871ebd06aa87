/**
 * Progress of the replica and its listener: the high watermark, the delivered offset, and the leader as reported to the
 * listener.
 */
import { type Clock, nextTurn, type Steps } from '@skarab/base';
import type { RaftLog } from '../ports.ts';
import { CommitWaiters } from './commit-waiters.ts';
import type { LeaderNotifier } from './leader-notifier.ts';
import type { LeaderAndEpoch, RaftListener } from './listener.ts';
import type { LogDelivery } from './log-delivery.ts';

/** Maximum time that a delivery may block the event loop. */
const MAX_BLOCKING_MS = 4;

interface ProgressDependencies {
  readonly log: RaftLog;
  readonly listener: RaftListener;
  readonly delivery: LogDelivery;
  readonly leaderNotifier: LeaderNotifier;
  readonly clock: Clock;
  /** Called if reading committed batches fails after the node has started. */
  readonly onFailed: (error: Error) => void;
}

export class Progress {
  readonly delivery: LogDelivery;
  readonly leaderNotifier: LeaderNotifier;
  readonly waiters = new CommitWaiters();
  readonly #log: RaftLog;
  readonly #listener: RaftListener;
  #highWatermark: number | null = null;
  readonly #clock: Clock;
  readonly #onFailed: (error: Error) => void;
  /** True while committed batches are delivered over several event-loop turns; no other delivery may start. */
  #isCatchingUp = true;
  #isEnded = false;

  constructor({ log, listener, delivery, leaderNotifier, clock, onFailed }: ProgressDependencies) {
    this.#log = log;
    this.#listener = listener;
    this.delivery = delivery;
    this.leaderNotifier = leaderNotifier;
    this.#clock = clock;
    this.#onFailed = onFailed;
  }

  /** Offset up to which the log is committed; null until known. */
  get highWatermark(): number | null {
    return this.#highWatermark;
  }

  get isCatchingUp(): boolean {
    return this.#isCatchingUp;
  }

  /**
   * Waits for the first high watermark, then delivers everything before it in chunks.
   *
   * @throws Error if the node stops meanwhile.
   */
  async catchUp(): Promise<void> {
    await this.waiters.wait(0);
    await this.#finish(this.#chunks());
  }

  /** Applies a new high watermark: delivers the committed batches and resolves the waiters. */
  advance(offset: number): void {
    this.#log.updateHighWatermark(offset);
    this.#highWatermark = offset;
    if (!this.#isCatchingUp) this.#deliver();
    this.waiters.reach(offset);
  }

  /** Records a leader change. */
  changeLeader(leader: LeaderAndEpoch, epochStartOffset: number): void {
    this.leaderNotifier.change(leader, epochStartOffset, this.#isCatchingUp ? null : this.#highWatermark);
  }

  /** Rejects all waiters, because the node has stopped. */
  fail(error: Error): void {
    this.#isEnded = true;
    this.waiters.fail(error);
    this.leaderNotifier.fail(error);
  }

  #chunks(): Steps<void> {
    return this.delivery.deliverTo(() => this.#highWatermark ?? 0);
  }

  /** Delivers as much as fits in this event-loop turn, and the rest in later turns. */
  #deliver(): void {
    const chunks = this.#chunks();
    const startMs = this.#clock.monotonicMs();
    while (this.#clock.monotonicMs() - startMs < MAX_BLOCKING_MS) {
      if (chunks.next().done) {
        this.#onDelivered();
        return;
      }
    }
    this.#isCatchingUp = true;
    this.#finish(chunks).catch(this.#onFailed);
  }

  async #finish(chunks: Steps<void>): Promise<void> {
    for (const _ of chunks) {
      await nextTurn(this.#clock);
      if (this.#isEnded) return;
    }
    this.#isCatchingUp = false;
    this.#onDelivered();
  }

  #onDelivered(): void {
    this.#listener.handleHighWatermark(this.#highWatermark ?? 0);
    this.leaderNotifier.notify(this.#highWatermark ?? 0);
  }
}
