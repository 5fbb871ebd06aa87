/** The conditions in the status of a resource. */
import { type Condition, formatTimestamp } from './objects.ts';

/**
 * The reason and message of a condition or an event. `reason` is one word in UpperCamelCase, and `message` tells the
 * user what to do.
 */
export interface Notice {
  readonly reason: string;
  readonly message: string;
}

/**
 * A resource is invalid, or asks for a dangerous change. When a controller throws this error, the resource gets the
 * condition NotReady.
 */
export class InvalidResourceError extends Error implements Notice {
  readonly reason: string;

  constructor(message: string, reason = 'InvalidResourceException') {
    super(message);
    this.reason = reason;
  }
}

export const READY: Condition = { type: 'Ready', status: 'True' };
export const PAUSED: Condition = { type: 'ReconciliationPaused', status: 'True' };

export const notReady = ({ reason, message }: Notice): Condition => ({
  type: 'NotReady',
  status: 'True',
  reason,
  message,
});
export const warning = ({ reason, message }: Notice): Condition => ({
  type: 'Warning',
  status: 'True',
  reason,
  message,
});

/**
 * Sets the `lastTransitionTime` of each condition that has none. A condition with the same type, status and reason as
 * before keeps its time.
 */
export function withTimes(next: readonly Condition[], previous: readonly Condition[], nowMs: number): Condition[] {
  return next.map((condition) => {
    const same = previous.find(
      ({ type, status, reason }) =>
        type === condition.type && status === condition.status && reason === condition.reason,
    );
    return { lastTransitionTime: same?.lastTransitionTime ?? formatTimestamp(nowMs), ...condition };
  });
}
