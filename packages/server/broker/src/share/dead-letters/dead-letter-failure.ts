import { type ErrorCode, errorName, isRetriable } from '@skarab/protocol';

/** Why records have not reached their dead letter queue. */
export interface DeadLetterFailure {
  /**
   * - `outage`: the same attempt can succeed later.
   * - `configuration`: no record can be appended until a setting or an ACL changes, or the topic is created.
   * - `records`: the topic rejects these records, but may take others.
   */
  readonly kind: 'outage' | 'configuration' | 'records';
  readonly reason: string;
}

/** Returns the failure for an error code. `otherwise` is its kind if the error is not retriable. */
export function failureOf(
  action: string,
  errorCode: ErrorCode,
  otherwise: DeadLetterFailure['kind'],
  message?: string | null,
): DeadLetterFailure {
  const reason = `cannot ${action}: ${errorName(errorCode)}${message ? ` (${message})` : ''}`;
  return { kind: isRetriable(errorCode) ? 'outage' : otherwise, reason };
}
