/** Converts Kafka's errors into errors of the REST API. */
import { KafkaError } from '@skarab/base';
import { HttpError } from '@skarab/http';
import { RestError } from './rest-error.ts';

/**
 * The Kafka error codes that mean that the request is invalid, or conflicts with the current state. They are reported
 * as the client's fault.
 */
const CLIENT_ERRORS =
  /^(INVALID_.*|TOPIC_ALREADY_EXISTS|POLICY_VIOLATION|NON_EMPTY_GROUP|STATE|CONFIG|UNSUPPORTED_VERSION|NO_REASSIGNMENT_IN_PROGRESS|MESSAGE_TOO_LARGE|INCONSISTENT_.*|UNKNOWN_MEMBER_ID)$/;

/**
 * Converts an error to an HttpError. An HttpError is returned unchanged. For an unexpected error, the result is
 * undefined.
 */
export function toRestError(error: unknown): HttpError | undefined {
  const known = httpErrorIn(error);
  if (known !== undefined) return known;
  if (!(error instanceof KafkaError)) return undefined;
  const { code, retriable } = error;
  const message = reasonOf(error);
  if (code === 'AUTHENTICATION' || code === 'SASL_AUTHENTICATION_FAILED') return new RestError(40101, message);
  if (code.endsWith('AUTHORIZATION_FAILED')) return new RestError(40301, message);
  if (code === 'UNKNOWN_TOPIC_OR_PARTITION' || code === 'UNKNOWN_TOPIC_ID')
    return new RestError(40403, 'This server does not host this topic-partition.');
  if (code === 'GROUP_ID_NOT_FOUND') return new RestError(404, message);
  if (CLIENT_ERRORS.test(code)) return new RestError(40002, message);
  return new RestError(retriable ? 50003 : 50002, message);
}

/**
 * Finds an HttpError in the error or its causes. A failure to authenticate on behalf of a caller arrives as the cause
 * of a KafkaError.
 */
export function httpErrorIn(error: unknown): HttpError | undefined {
  if (error instanceof HttpError) return error;
  return error instanceof KafkaError ? httpErrorIn(error.cause) : undefined;
}

/** Returns the broker's own message, without the context that the client library adds for developers. */
export function reasonOf(error: KafkaError): string {
  let reason = error;
  // Skip a cause that has only a code and no message of its own.
  while (reason.cause instanceof KafkaError && !['', reason.cause.code].includes(reason.cause.message))
    reason = reason.cause;
  return reason.message.replace(/: $/, `: ${reason.code}`);
}

/**
 * Returns an error as JSON, for places where it cannot be reported as the HTTP status. Examples are a stream, and a
 * single record of a list.
 */
export function toErrorBody(error: unknown): object {
  const { status, message } = toRestError(error) ?? new HttpError(500, 'internal error');
  return { error_code: status, message };
}
