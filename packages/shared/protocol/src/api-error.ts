/**
 * Protocol errors as exceptions, for callers that expect a request to succeed (clients, tools).
 */
import { KafkaError } from '@skarab/base';
import { type ErrorCode, errorName, isRetriable } from './generated/errors.ts';

/** `code` is the name of the protocol's error code, `errorCode` its number. */
export class ApiError extends KafkaError {
  override readonly name = 'ApiError';
  readonly errorCode: ErrorCode;

  constructor(errorCode: ErrorCode, message?: string | null, options: { cause?: unknown } = {}) {
    super(errorName(errorCode), message ?? errorName(errorCode), { ...options, retriable: isRetriable(errorCode) });
    this.errorCode = errorCode;
  }
}
