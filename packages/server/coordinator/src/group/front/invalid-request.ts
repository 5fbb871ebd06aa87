/**
 * Refusals of heartbeats with invalid fields.
 */
import { ErrorCode } from '@skarab/protocol';
import { type Refusal, refused } from '../../runtime/decision.ts';

export function invalidRequest(message: string): Refusal {
  return refused(ErrorCode.INVALID_REQUEST, message);
}

/** Refuses a field that is set but blank; `name` is the field's name in Kafka's messages. */
export function refuseBlank(name: string, text: string | null): Refusal | null {
  return text !== null && text.trim() === '' ? invalidRequest(`${name} can't be empty.`) : null;
}
