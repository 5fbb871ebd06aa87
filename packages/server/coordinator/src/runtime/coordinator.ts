/**
 * The interface between a coordinator and its host. The host reports the current time and events on the coordinator's
 * partitions. It then executes the effects that the coordinator returns.
 *
 * The group, transaction and share coordinators extend this class with their requests.
 * Source: org.apache.kafka.coordinator.group.GroupCoordinatorService and its siblings.
 */
import type { ErrorCode } from '@skarab/protocol';
import type { CoordinatorRuntime } from './coordinator-runtime.ts';
import type { CoordinatorShard } from './coordinator-shard.ts';
import type { RuntimeEffect } from './effects.ts';

/**
 * A coordinator whose state machine is `S` and whose record type is `U`. `E` is the type of the effects that it emits
 * in addition to the runtime's effects.
 */
export abstract class Coordinator<S extends CoordinatorShard<U>, U, E> {
  protected abstract readonly runtime: CoordinatorRuntime<S, U>;
  #effects: (E | RuntimeEffect)[] = [];
  #isShutDown = false;

  /** True after `shutdown`: requests must be rejected. */
  protected get isShutDown(): boolean {
    return this.#isShutDown;
  }

  protected emit(effect: E | RuntimeEffect): void {
    this.#effects.push(effect);
  }

  /**
   * Called when this broker has become the leader of a partition of the coordinator's topic, in `leaderEpoch`. A 'load'
   * effect follows.
   */
  onElected(partition: number, leaderEpoch: number): void {
    this.runtime.onElected(partition, leaderEpoch);
  }

  /**
   * Called when this broker has lost the leadership of a partition in `leaderEpoch`. If `leaderEpoch` is null, the
   * resignation applies regardless of the epoch. Pending requests fail with NOT_COORDINATOR.
   */
  onResigned(partition: number, leaderEpoch: number | null, nowMs: number): void {
    this.runtime.onResigned(partition, leaderEpoch, nowMs);
  }

  /**
   * Called when the batch of an 'append' effect is in the log. `nextOffset` is the offset after the batch's last
   * record.
   */
  onAppended(partition: number, appendId: number, nextOffset: number, nowMs: number): void {
    this.runtime.onAppended(partition, appendId, nextOffset, nowMs);
  }

  /**
   * Called when the batch of an 'append' effect could not be appended. The host must ensure that the batch is not
   * appended later.
   */
  onAppendFailed(partition: number, appendId: number, error: ErrorCode, nowMs: number): void {
    this.runtime.onAppendFailed(partition, appendId, error, nowMs);
  }

  /** Called when the high watermark has advanced. Every offset below `highWatermark` is committed. */
  onCommitted(partition: number, highWatermark: number, nowMs: number): void {
    this.runtime.onCommitted(partition, highWatermark, nowMs);
  }

  /** Must be called when the deadline returned by `nextDeadlineMs` is reached. */
  onTimer(nowMs: number): void {
    this.runtime.onTimer(nowMs);
  }

  /**
   * Called when the wall clock has jumped by `byMs`, which is negative for a jump back. Moves all deadlines by the same
   * amount, so that the remaining time of each timeout stays the same.
   */
  onClockJump(byMs: number): void {
    this.runtime.onClockJump(byMs);
  }

  /** When `onTimer` must be called next; null if no timer is pending. */
  nextDeadlineMs(): number | null {
    return this.runtime.nextDeadlineMs();
  }

  /** Completes all pending requests. Later requests fail with COORDINATOR_NOT_AVAILABLE. */
  shutdown(nowMs: number): void {
    this.#isShutDown = true;
    for (const partition of this.runtime.partitions()) this.runtime.onResigned(partition, null, nowMs);
  }

  /** Returns and clears the effects for the host to execute, in order. */
  takeEffects(): (E | RuntimeEffect)[] {
    this.runtime.flush();
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }
}
