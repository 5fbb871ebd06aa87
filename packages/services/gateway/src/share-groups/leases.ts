/**
 * Tracks the records that HTTP clients have acquired from a queue. Each record has a lease, which the client identifies
 * by a token called a receipt. The client must acknowledge the record or renew the lease before the lock expires.
 */
import { randomBytes } from 'node:crypto';
import type { Clock, Timer } from '@skarab/base';
import type { ShareConsumer, ShareOutcome, ShareRecord } from '@skarab/client';

/**
 * What a client can do with an acquired record: `renew` extends the lock, and all other actions acknowledge the record
 * and end the lease.
 */
export type LeaseAction = ShareOutcome | 'renew';

interface Lease {
  readonly record: ShareRecord;
  readonly consumer: ShareConsumer;
  /** The caller that has acquired the record. No other caller may acknowledge the record or renew the lease. */
  readonly principal: string;
  readonly lockMs: number;
  readonly onEnd: () => void;
  timer: Timer;
}

const ID_BYTES = 16;

export class Leases {
  readonly #clock: Clock;
  readonly #leases = new Map<string, Lease>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Adds a lease and returns its ID, which cannot be guessed. The record is released after `lockMs` unless the client
   * acts first.
   */
  add(lease: Omit<Lease, 'timer'>): string {
    const id = randomBytes(ID_BYTES).toString('base64url');
    this.#leases.set(id, { ...lease, timer: this.#startTimer(id, lease.lockMs) });
    return id;
  }

  /**
   * Applies an action to a lease. Returns false if the client has lost the record: the lock has expired, or the share
   * session has ended.
   */
  async apply(id: string, principal: string, action: LeaseAction): Promise<boolean> {
    const lease = this.#leases.get(id);
    if (lease?.principal !== principal) return false;
    lease.timer.cancel();
    if (action === 'renew' && !lease.record.signal.aborted) {
      lease.timer = this.#startTimer(id, lease.lockMs);
      return true;
    }
    this.#leases.delete(id);
    try {
      return action !== 'renew' && (await lease.consumer.settle(lease.record, action));
    } finally {
      lease.onEnd();
    }
  }

  close(): void {
    for (const { timer } of this.#leases.values()) timer.cancel();
    this.#leases.clear();
  }

  #startTimer(id: string, lockMs: number): Timer {
    return this.#clock.after(lockMs, () => {
      const lease = this.#leases.get(id);
      if (lease !== undefined) void this.apply(id, lease.principal, 'release');
    });
  }
}
