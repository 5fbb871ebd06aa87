/**
 * The errors of share partitions, as reported to members of the group.
 */
import { ErrorCode } from '@skarab/protocol';

export interface ShareProblem {
  readonly error: ErrorCode;
  readonly message: string;
}

export function invalidState(message: string): ShareProblem {
  return { error: ErrorCode.INVALID_RECORD_STATE, message };
}

export function invalidRequest(message: string): ShareProblem {
  return { error: ErrorCode.INVALID_REQUEST, message };
}
