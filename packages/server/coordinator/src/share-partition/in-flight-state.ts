/**
 * The state of one record, or of a batch of records that share one state, including a change that is being persisted.
 *
 * While a change is pending, no other change may start. A pending change ends by being persisted or reverted. Records
 * that were archived because they are gone from the log stay archived. Source:
 * org.apache.kafka.server.share.fetch.InFlightState.
 */
import { assert } from '@skarab/base';
import type { AcquisitionLock, AcquisitionLocks } from './acquisition-locks.ts';
import { canBecome, RecordState } from './record-state.ts';

/** The member ID of records that are not acquired. */
export const NO_MEMBER = '';

interface PreviousState {
  readonly state: RecordState;
  readonly memberId: string;
  readonly maxDeliveryCount: number;
}

export class InFlightState {
  readonly #locks: AcquisitionLocks;
  state: RecordState;
  deliveryCount: number;
  memberId: string;
  /** The acquisition lock; null if the record is not acquired. */
  lock: AcquisitionLock | null;
  #before: PreviousState | null = null;
  #isGoneFromLog = false;

  constructor(
    locks: AcquisitionLocks,
    state: RecordState,
    deliveryCount: number,
    memberId: string,
    lock: AcquisitionLock | null,
  ) {
    this.#locks = locks;
    this.state = state;
    this.deliveryCount = deliveryCount;
    this.memberId = memberId;
    this.lock = lock;
  }

  get isChanging(): boolean {
    return this.#before !== null;
  }

  get isAcquirable(): boolean {
    return this.state === RecordState.AVAILABLE && !this.isChanging;
  }

  /** Acquires the record for `memberId`, which counts as a delivery. Returns whether that was possible. */
  tryAcquire(memberId: string): boolean {
    if (this.isChanging || !canBecome(this.state, RecordState.ACQUIRED)) return false;
    this.state = RecordState.ACQUIRED;
    this.deliveryCount++;
    this.memberId = memberId;
    return true;
  }

  /**
   * Moves the record to `state`, and removes its owner. A record that has reached `maxDeliveryCount` is archived
   * instead of becoming available.
   */
  tryLeave(state: RecordState, maxDeliveryCount: number): boolean {
    if (this.isChanging) return false;
    const isSpent = state === RecordState.AVAILABLE && this.deliveryCount >= maxDeliveryCount;
    const next = isSpent ? RecordState.ARCHIVED : state;
    if (!canBecome(this.state, next)) return false;
    this.state = next;
    this.memberId = NO_MEMBER;
    return true;
  }

  /**
   * Like `tryLeave`, but the change stays pending until `endChange` is called. The acquisition lock stays active until
   * then.
   */
  startLeaving(state: RecordState, maxDeliveryCount: number): boolean {
    const before = { state: this.state, memberId: this.memberId, maxDeliveryCount };
    if (!this.tryLeave(state, maxDeliveryCount)) return false;
    this.#before = before;
    return true;
  }

  /**
   * Ends a pending change. The change is confirmed if it was persisted, and reverted otherwise.
   * If the change is reverted and the acquisition lock has expired meanwhile, the record is released.
   */
  endChange(isPersisted: boolean): void {
    const before = this.#before;
    this.#before = null;
    if (isPersisted || this.#isGoneFromLog) {
      this.dropLock();
      return;
    }
    assert(before !== null, 'no state change is pending');
    if (this.lock?.hasExpired === true) {
      this.state = this.deliveryCount >= before.maxDeliveryCount ? RecordState.ARCHIVED : RecordState.AVAILABLE;
      this.memberId = NO_MEMBER;
      this.dropLock();
    } else {
      this.state = before.state;
      this.memberId = before.memberId;
    }
  }

  /** Archives the record because it is gone from the log. */
  archive(): void {
    this.#isGoneFromLog = true;
    this.state = RecordState.ARCHIVED;
    this.memberId = NO_MEMBER;
    this.dropLock();
  }

  setLock(lock: AcquisitionLock): void {
    assert(this.lock === null, 'state already has a lock');
    this.lock = lock;
  }

  dropLock(): void {
    if (this.lock !== null) this.#locks.cancel(this.lock);
    this.lock = null;
  }
}
