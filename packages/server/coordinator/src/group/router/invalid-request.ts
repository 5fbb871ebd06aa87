/**
 * Rejections of heartbeats with invalid fields.
 */
import { ErrorCode } from '@skarab/protocol';
import { type Rejection, rejected } from '../../runtime/decision.ts';

export function invalidRequest(message: string): Rejection {
  return rejected(ErrorCode.INVALID_REQUEST, message);
}

/** Rejects a field that is set but blank; `name` is the field's name in Kafka's messages. */
export function validateNotBlank(name: string, text: string | null): Rejection | null {
  return text !== null && text.trim() === '' ? invalidRequest(`${name} can't be empty.`) : null;
}
