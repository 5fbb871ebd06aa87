/** Converts the error codes in responses to exceptions with Kafka's messages. */
import { ApiError, defaultErrorMessage, ErrorCode } from '@skarab/protocol';

/** The fields by which a response, or one item in it, reports an error. */
export interface PossibleFailure {
  readonly errorCode: ErrorCode;
  readonly errorMessage?: string | null;
}

/** Returns the error that the fields report, or undefined if the code is NONE. An empty message counts as none. */
export function errorIn({ errorCode, errorMessage }: PossibleFailure): ApiError | undefined {
  return errorCode === ErrorCode.NONE
    ? undefined
    : new ApiError(errorCode, errorMessage || defaultErrorMessage(errorCode));
}

/**
 * Throws unless the code is NONE.
 *
 * @throws ApiError with the response's message, or else with Kafka's default message.
 */
export function checkResponse(errorCode: ErrorCode, errorMessage: string | null = null): void {
  const error = errorIn({ errorCode, errorMessage });
  if (error !== undefined) throw error;
}

/** Whether a request has failed because the broker is too old for its API, or for one of its fields. */
export const isUnsupportedVersion = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && error.code === 'UNSUPPORTED_VERSION';
