/**
 * A range of in-flight offsets. All offsets share one state, until the batch is split and each offset gets its own
 * state.
 *
 * Source: org.apache.kafka.server.share.fetch.InFlightBatch.
 */
import { assert } from '@skarab/base';
import type { AcquisitionLocks } from './acquisition-locks.ts';
import { InFlightState, NO_MEMBER } from './in-flight-state.ts';
import { RecordState } from './record-state.ts';

/** Both offsets are inclusive. */
export class InFlightBatch {
  readonly firstOffset: number;
  readonly lastOffset: number;
  #whole: InFlightState | null;
  #byOffset: Map<number, InFlightState> | null = null;

  constructor(firstOffset: number, lastOffset: number, state: InFlightState) {
    this.firstOffset = firstOffset;
    this.lastOffset = lastOffset;
    this.#whole = state;
  }

  get length(): number {
    return this.lastOffset - this.firstOffset + 1;
  }

  /** The state that all offsets of the batch share. Null after the batch has been split. */
  get whole(): InFlightState | null {
    return this.#whole;
  }

  /** The state of each offset, in offset order. Null until the batch has been split. */
  get byOffset(): ReadonlyMap<number, InFlightState> | null {
    return this.#byOffset;
  }

  /** Gives every offset its own state and lock, copied from those of the batch. */
  split(locks: AcquisitionLocks): ReadonlyMap<number, InFlightState> {
    if (this.#byOffset !== null) return this.#byOffset;
    const { state, deliveryCount, memberId, lock } = this.#takeWhole();
    return this.#fill((offset) => {
      const isLocked = lock !== null && state === RecordState.ACQUIRED;
      const own = isLocked ? locks.add(memberId, offset, offset, lock.expirationMs) : null;
      return new InFlightState(locks, state, deliveryCount, memberId, own);
    });
  }

  /**
   * Splits a newly acquired batch. The member that acquired it keeps the offsets up to `lastAcquired`, and they stay
   * locked until `expirationMs`. The later offsets become available.
   */
  splitAfter(locks: AcquisitionLocks, lastAcquired: number, expirationMs: number): void {
    const { state, deliveryCount, memberId } = this.#takeWhole();
    this.#fill((offset) => {
      if (offset > lastAcquired)
        return new InFlightState(locks, RecordState.AVAILABLE, deliveryCount - 1, NO_MEMBER, null);
      const lock = locks.add(memberId, offset, offset, expirationMs);
      return new InFlightState(locks, state, deliveryCount, memberId, lock);
    });
  }

  #takeWhole(): { state: RecordState; deliveryCount: number; memberId: string; lock: InFlightState['lock'] } {
    const whole = this.#whole;
    assert(whole !== null, 'batch is already split');
    const { state, deliveryCount, memberId, lock } = whole;
    whole.dropLock();
    this.#whole = null;
    return { state, deliveryCount, memberId, lock };
  }

  #fill(stateOf: (offset: number) => InFlightState): ReadonlyMap<number, InFlightState> {
    const byOffset = new Map<number, InFlightState>();
    for (let offset = this.firstOffset; offset <= this.lastOffset; offset++) byOffset.set(offset, stateOf(offset));
    this.#byOffset = byOffset;
    return byOffset;
  }

  /** Returns all states with their ranges of offsets. */
  *states(): Generator<{ readonly firstOffset: number; readonly lastOffset: number; readonly state: InFlightState }> {
    const { firstOffset, lastOffset } = this;
    if (this.#whole !== null) yield { firstOffset, lastOffset, state: this.#whole };
    else for (const [offset, state] of this.#byOffset!) yield { firstOffset: offset, lastOffset: offset, state };
  }

  /** Whether the batch lies within the range; both offsets are inclusive. */
  isWithin(firstOffset: number, lastOffset: number): boolean {
    return this.firstOffset >= firstOffset && this.lastOffset <= lastOffset;
  }
}
