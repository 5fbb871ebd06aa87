/** Formats response errors as Kafka's tools do: the Java exception class, followed by the message. */

import type { KafkaError } from '@skarab/base';
import { errorText } from '@skarab/command-line';
import { ApiError } from '@skarab/protocol';

/**
 * The Java exception classes whose names cannot be derived from the name of the error code.
 * Source: org.apache.kafka.common.protocol.Errors.
 */
const IRREGULAR: Readonly<Record<string, string>> = {
  UNKNOWN_SERVER_ERROR: 'UnknownServerException',
  CORRUPT_MESSAGE: 'CorruptRecordException',
  REQUEST_TIMED_OUT: 'TimeoutException',
  MESSAGE_TOO_LARGE: 'RecordTooLargeException',
  STALE_CONTROLLER_EPOCH: 'ControllerMovedException',
  OFFSET_METADATA_TOO_LARGE: 'OffsetMetadataTooLarge',
  RECORD_LIST_TOO_LARGE: 'RecordBatchTooLargeException',
  TOPIC_ALREADY_EXISTS: 'TopicExistsException',
  INVALID_CONFIG: 'InvalidConfigurationException',
  OUT_OF_ORDER_SEQUENCE_NUMBER: 'OutOfOrderSequenceException',
  DUPLICATE_SEQUENCE_NUMBER: 'DuplicateSequenceException',
  INVALID_PRODUCER_ID_MAPPING: 'InvalidPidMappingException',
  INVALID_TRANSACTION_TIMEOUT: 'InvalidTxnTimeoutException',
  DELEGATION_TOKEN_AUTH_DISABLED: 'DelegationTokenDisabledException',
  DELEGATION_TOKEN_REQUEST_NOT_ALLOWED: 'UnsupportedByAuthenticationException',
  NON_EMPTY_GROUP: 'GroupNotEmptyException',
  INVALID_REGULAR_EXPRESSION: 'InvalidRegularExpression',
};

/** Returns `class: message` for an `ApiError`, otherwise the message. */
export function apiException(error: unknown): string {
  return error instanceof ApiError ? `${exceptionClass(error)}: ${error.message}` : errorText(error);
}

export function exceptionClass({ code }: KafkaError): string {
  const words = code.replace(/_(?:FAILED|FAILURE|ERROR|EXCEPTION)$/, '').split('_');
  const regular = `${words.map((word) => word[0] + word.slice(1).toLowerCase()).join('')}Exception`;
  return `org.apache.kafka.common.errors.${IRREGULAR[code] ?? regular}`;
}
