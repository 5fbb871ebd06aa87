/**
 * The acquisition locks of one share partition: the deadlines after which acquired records are released.
 *
 * Source: org.apache.kafka.server.share.fetch.AcquisitionLockTimerTask.
 */
import { TimerQueue } from '../runtime/timer-queue.ts';

/** The lock on a range of offsets that a member acquired together. */
export interface AcquisitionLock {
  readonly key: string;
  readonly memberId: string;
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly expirationMs: number;
  /** True once the lock's deadline has passed. A pending state change may still refer to an expired lock. */
  hasExpired: boolean;
}

export class AcquisitionLocks {
  readonly #timers = new TimerQueue<AcquisitionLock>();
  #lastKey = 0;

  add(memberId: string, firstOffset: number, lastOffset: number, expirationMs: number): AcquisitionLock {
    const key = String(++this.#lastKey);
    const lock = { key, memberId, firstOffset, lastOffset, expirationMs, hasExpired: false };
    this.#timers.schedule(key, expirationMs, lock);
    return lock;
  }

  cancel(lock: AcquisitionLock): void {
    this.#timers.cancel(lock.key);
  }

  /** Removes and returns a lock whose deadline has passed, or null. */
  takeExpired(nowMs: number): AcquisitionLock | null {
    const lock = this.#timers.takeDue(nowMs)?.task ?? null;
    if (lock !== null) lock.hasExpired = true;
    return lock;
  }

  nextDeadlineMs(): number | null {
    return this.#timers.nextDeadlineMs();
  }

  clear(): void {
    this.#timers.clear();
  }
}
