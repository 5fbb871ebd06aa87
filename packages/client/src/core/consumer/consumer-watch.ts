/**
 * Follows the progress of a consumer: of the application, the heartbeats and the fetches.
 *
 * Shape: pure state, with the time as an argument.
 */
import type { Assignment } from './assignment.ts';
import { type Stall, type StallLimits, StallWatch } from './stall-watch.ts';

export interface ConsumerProgress {
  /** The consumer is a member of its group, but no loop waits for records. */
  readonly isUnattended: boolean;
  /** Undefined without a membership. */
  readonly lastHeartbeatMs: number | undefined;
  /** Since when positions or records are wanted without a response; undefined if none are. */
  readonly fetchingSinceMs: number | undefined;
}

export class ConsumerWatch {
  readonly stalls: StallWatch;
  readonly #assignment: Assignment;
  /** Since when the application has neither worked on records nor waited for them. */
  #idleSinceMs: number | undefined;

  constructor(assignment: Assignment, limits: StallLimits) {
    this.#assignment = assignment;
    this.stalls = new StallWatch(limits);
  }

  /** Returns what has stalled since the last call. */
  step({ isUnattended, lastHeartbeatMs, fetchingSinceMs }: ConsumerProgress, nowMs: number): Stall[] {
    const workingSinceMs = this.#workingSince(nowMs);
    this.#idleSinceMs = workingSinceMs === undefined && isUnattended ? (this.#idleSinceMs ?? nowMs) : undefined;
    this.stalls.set('handler', workingSinceMs ?? this.#idleSinceMs);
    this.stalls.set('heartbeat', lastHeartbeatMs);
    this.stalls.set('fetch', fetchingSinceMs);
    return this.stalls.report(nowMs);
  }

  /** Since when the application has not finished a record of some delivery; undefined if it has none. */
  #workingSince(nowMs: number): number | undefined {
    let since: number | undefined;
    for (const { delivery } of this.#assignment) {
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
