/**
 * Failures of Kafka as errors of the REST API.
 */
import { KafkaError } from '@skarab/base';
import { HttpError } from '@skarab/http';
import { RestError } from './rest-error.ts';

/** Codes of requests that cannot succeed: names, numbers and states that the cluster refuses. */
const REFUSALS =
  /^(INVALID_.*|TOPIC_ALREADY_EXISTS|POLICY_VIOLATION|NON_EMPTY_GROUP|STATE|CONFIG|UNSUPPORTED_VERSION|NO_REASSIGNMENT_IN_PROGRESS|MESSAGE_TOO_LARGE|INCONSISTENT_.*|UNKNOWN_MEMBER_ID)$/;

/** Returns HTTP errors as they are, and undefined for anything unexpected. */
export function restErrorOf(error: unknown): HttpError | undefined {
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
  if (REFUSALS.test(code)) return new RestError(40002, message);
  return new RestError(retriable ? 50003 : 50002, message);
}

/** Returns the error, or its cause if the gateway could not log in to Kafka for its caller. */
export function httpErrorIn(error: unknown): HttpError | undefined {
  if (error instanceof HttpError) return error;
  return error instanceof KafkaError ? httpErrorIn(error.cause) : undefined;
}

/** Returns what the broker says, without what clients add for developers. */
export function reasonOf(error: KafkaError): string {
  let reason = error;
  // Some responses have only a code.
  while (reason.cause instanceof KafkaError && !['', reason.cause.code].includes(reason.cause.message))
    reason = reason.cause;
  return reason.message.replace(/: $/, `: ${reason.code}`);
}
