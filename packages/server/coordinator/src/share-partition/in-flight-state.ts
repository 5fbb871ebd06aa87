/**
 * The state of one record, or of a batch of records that share one state, including a change that is being persisted.
 *
 * While a change is pending, no other change may start. A pending change ends by being persisted or reverted. Records
 * that were archived because they are gone from the log stay archived.
 * Source: org.apache.kafka.server.share.fetch.InFlightState.
 */
import { assert } from '@skarab/base';
import type { AcquisitionLock, AcquisitionLocks } from './acquisition-locks.ts';
import { canBecome, RecordState } from './record-state.ts';

/** The member ID of records that are not acquired. */
export const NO_MEMBER = '';

/** The settings that decide when a record is no longer delivered, and what happens to it then. */
export interface DeliverySettings {
  /** `share.delivery.count.limit` */
  readonly deliveryCountLimit: number;
  /** Whether `errors.deadletterqueue.topic.name` is set, and `share.version` allows it. */
  readonly hasDeadLetterQueue: boolean;
}

/** Returns the state of a record that was rejected or has used up its deliveries. */
export function failedState({ hasDeadLetterQueue }: DeliverySettings): RecordState {
  return hasDeadLetterQueue ? RecordState.ARCHIVING : RecordState.ARCHIVED;
}

interface PreviousState {
  readonly state: RecordState;
  readonly memberId: string;
  readonly settings: DeliverySettings;
}

export class InFlightState {
  readonly #locks: AcquisitionLocks;
  state: RecordState;
  deliveryCount: number;
  memberId: string;
  /** The acquisition lock; null if the record is not acquired. */
  lock: AcquisitionLock | null;
  #before: PreviousState | null = null;
  #isArchivedForGood = false;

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
   * Moves the record to `state`, and removes its owner. A record that has reached the delivery count limit fails
   * instead of becoming available.
   */
  tryLeave(state: RecordState, settings: DeliverySettings): boolean {
    if (this.isChanging) return false;
    const next = state === RecordState.AVAILABLE ? this.#releasedState(settings) : state;
    if (!canBecome(this.state, next)) return false;
    this.state = next;
    this.memberId = NO_MEMBER;
    return true;
  }

  #releasedState(settings: DeliverySettings): RecordState {
    return this.deliveryCount >= settings.deliveryCountLimit ? failedState(settings) : RecordState.AVAILABLE;
  }

  /**
   * Like `tryLeave`, but the change stays pending until `endChange` is called. The acquisition lock stays active until
   * then.
   */
  startLeaving(state: RecordState, settings: DeliverySettings): boolean {
    const before = { state: this.state, memberId: this.memberId, settings };
    if (!this.tryLeave(state, settings)) return false;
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
    if (isPersisted || this.#isArchivedForGood) {
      this.dropLock();
      return;
    }
    assert(before !== null, 'no state change is pending');
    if (this.lock?.hasExpired === true) {
      // After the last delivery, JVM Kafka archives the record here without its dead letter.
      this.state = this.#releasedState(before.settings);
      this.memberId = NO_MEMBER;
      this.dropLock();
    } else {
      this.state = before.state;
      this.memberId = before.memberId;
    }
  }

  /** Archives the record for good: it is gone from the log, or its dead letter was handled. */
  archive(): void {
    this.#isArchivedForGood = true;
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
