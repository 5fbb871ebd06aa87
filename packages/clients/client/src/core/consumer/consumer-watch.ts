/**
 * Watches whether a consumer's application, heartbeats and fetches make progress.
 *
 * This class does no I/O, and gets the time as an argument.
 */
import type { Assignment } from './assignment.ts';
import { type Stall, type StallLimits, StallWatch } from './stall-watch.ts';

export interface ConsumerProgress {
  /** True if the consumer is a group member, but the application is not currently waiting for records. */
  readonly isUnattended: boolean;
  /** When the last heartbeat got a response. Undefined while the consumer is not a member. */
  readonly lastHeartbeatMs: number | undefined;
  /**
   * When the consumer began to wait for the response to a position lookup or a fetch. Undefined if it is not waiting.
   */
  readonly fetchingSinceMs: number | undefined;
}

export class ConsumerWatch {
  readonly stalls: StallWatch;
  readonly #assignment: Assignment;
  /** When the application became idle, meaning that it is neither processing records nor waiting for them. */
  #idleSinceMs: number | undefined;

  constructor(assignment: Assignment, limits: StallLimits) {
    this.#assignment = assignment;
    this.stalls = new StallWatch(limits);
  }

  /** Returns the stalls that are new since the last call. */
  step({ isUnattended, lastHeartbeatMs, fetchingSinceMs }: ConsumerProgress, nowMs: number): Stall[] {
    const workingSinceMs = this.#workingSince(nowMs);
    this.#idleSinceMs = workingSinceMs === undefined && isUnattended ? (this.#idleSinceMs ?? nowMs) : undefined;
    this.stalls.set('handler', workingSinceMs ?? this.#idleSinceMs);
    this.stalls.set('heartbeat', lastHeartbeatMs);
    this.stalls.set('fetch', fetchingSinceMs);
    return this.stalls.report(nowMs);
  }

  /** Returns when the longest-stalled delivery last made progress, or undefined if the application has no delivery. */
  #workingSince(nowMs: number): number | undefined {
    let since: number | undefined;
    for (const { delivery } of this.#assignment.active) {
      if (delivery === undefined) continue;
      if (delivery.done !== delivery.checkedDone) {
        delivery.checkedDone = delivery.done;
        delivery.sinceMs = nowMs;
      }
      since = Math.min(since ?? nowMs, delivery.sinceMs);
    }
    return since;
  }
}
