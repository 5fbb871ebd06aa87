/** Translates the errors of @skarab/client into kafkajs errors. */
import { KafkaError, TransportError } from '@skarab/base';
import { ApiError, defaultErrorMessage, type ErrorCode, errorName, isRetriable } from '@skarab/protocol';
import {
  KafkaJSConnectionClosedError,
  KafkaJSConnectionError,
  KafkaJSError,
  KafkaJSNonRetriableError,
  KafkaJSProtocolError,
  KafkaJSRequestTimeoutError,
  KafkaJSSASLAuthenticationError,
  KafkaJSServerDoesNotSupportApiKey,
  type ProtocolFailure,
} from './errors.ts';

/** The names that kafkajs uses for errors that Kafka has since renamed, by error code. */
const OLD_NAMES: Readonly<Record<number, string>> = {
  [-1]: 'UNKNOWN',
  6: 'NOT_LEADER_FOR_PARTITION',
  14: 'GROUP_LOAD_IN_PROGRESS',
  15: 'GROUP_COORDINATOR_NOT_AVAILABLE',
  16: 'NOT_COORDINATOR_FOR_GROUP',
};

/** The messages of kafkajs that differ from Kafka's current texts, by error code. Applications match on them. */
const OLD_TEXTS: Readonly<Record<number, string>> = {
  6: 'This server is not the leader for that topic-partition',
  14: "The coordinator is loading and hence can't process requests for this group",
  15: 'The group coordinator is not available',
  16: 'This is not the correct coordinator for this group',
  24: 'The configured groupId is invalid',
  29: 'Not authorized to access topics: [Topic authorization failed]',
  30: 'Not authorized to access group: Group authorization failed',
  37: 'Number of partitions is invalid',
  38: 'Replication-factor is invalid',
  69: 'The group id was not found',
};

/**
 * Describes an error code in the kafkajs format. As in kafkajs, the message depends only on the code. `details` is the
 * original error or message, and becomes the `cause`.
 */
export function protocolFailure(errorCode: ErrorCode, details?: Error | string | null): ProtocolFailure {
  const type = OLD_NAMES[errorCode] ?? errorName(errorCode);
  return {
    type,
    code: errorCode,
    retriable: isRetriable(errorCode),
    message: OLD_TEXTS[errorCode] ?? defaultErrorMessage(errorCode)?.replace(/\.$/, '') ?? type,
    cause: details instanceof Error ? details : details ? new ApiError(errorCode, details) : undefined,
  };
}

export function translatedError(error: unknown): Error {
  if (!(error instanceof KafkaError)) return error instanceof Error ? error : new KafkaJSError(String(error));
  const { message, retriable } = error;
  const cause = causeOf(error);
  if (cause instanceof ApiError) return new KafkaJSProtocolError(protocolFailure(cause.errorCode, error));

  switch (cause.code) {
    case 'REFUSED':
      return new KafkaJSConnectionError(message, { code: 'ECONNREFUSED' });
    case 'CONNECT':
      return new KafkaJSConnectionError(message);
    case 'DISCONNECTED':
      return new KafkaJSConnectionClosedError(message);
    case 'TIMEOUT':
      return new KafkaJSRequestTimeoutError(message);
    case 'AUTHENTICATION':
      return new KafkaJSSASLAuthenticationError(message);
    // PARTITION_LOST does not stop the consumer, which goes on with its other partitions.
    case 'PARTITION_LOST':
      return new KafkaJSError(message);
    case 'UNSUPPORTED_VERSION':
      return new KafkaJSServerDoesNotSupportApiKey(message);
    default:
      return retriable
        ? new KafkaJSError(message, { cause: error })
        : new KafkaJSNonRetriableError(message, { cause: error });
  }
}

/** Returns the original error of a request, which the client has wrapped. */
function causeOf(error: KafkaError): KafkaError {
  if (error instanceof ApiError || error instanceof TransportError) return error;
  return error.cause instanceof KafkaError ? causeOf(error.cause) : error;
}
