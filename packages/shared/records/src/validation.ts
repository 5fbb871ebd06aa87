/**
 * The types of validation results: the origin of an append, error codes and messages.
 *
 * Failures are returned as values, with the protocol's error codes and Kafka's messages. The codes are repeated here,
 * because this package cannot import the protocol package, which is in the same layer.
 * Source: org.apache.kafka.storage.internals.log.LogValidator, RecordValidationException, AppendOrigin.
 */

/**
 * The origin of an append. Batches from a `client` are validated completely. Batches from the other origins may also
 * contain data that only brokers may write, such as control records.
 */
export type AppendOrigin = 'client' | 'coordinator' | 'raftLeader' | 'replication';

/** The protocol's error codes for validation failures. */
export const ValidationErrorCode = {
  CORRUPT_MESSAGE: 2,
  MESSAGE_TOO_LARGE: 10,
  INVALID_TIMESTAMP: 32,
  UNSUPPORTED_COMPRESSION_TYPE: 76,
  INVALID_RECORD: 87,
} as const;
export type ValidationErrorCode = (typeof ValidationErrorCode)[keyof typeof ValidationErrorCode];

/** An error of one record; `batchIndex` is its position in the batch, from 0. */
export interface RecordError {
  readonly batchIndex: number;
  readonly message: string;
}

export interface ValidationFailure {
  readonly ok: false;
  readonly error: ValidationErrorCode;
  readonly message: string;
  /** The errors of individual records. A Produce response includes `message` only if this list is not empty. */
  readonly recordErrors: readonly RecordError[];
}

/** Returns a failure of the whole batch. */
export function batchFailure(error: ValidationErrorCode, message: string): ValidationFailure {
  return { ok: false, error, message, recordErrors: [] };
}

export interface CodedRecordError extends RecordError {
  readonly error: ValidationErrorCode;
}

function describe({ batchIndex, message }: RecordError): string {
  return `RecordError(batchIndex=${batchIndex}, message='${message}')`;
}

/**
 * Returns the failure for a batch that has `count` invalid records. Only the records in `errors` are reported
 * individually.
 */
export function recordFailure(errors: readonly CodedRecordError[], count: number): ValidationFailure {
  const recordErrors = errors.map(({ batchIndex, message }) => ({ batchIndex, message }));
  if (errors.some(({ error }) => error === ValidationErrorCode.INVALID_TIMESTAMP)) {
    const message = 'One or more records have been rejected due to invalid timestamp';
    return { ok: false, error: ValidationErrorCode.INVALID_TIMESTAMP, message, recordErrors };
  }
  const shown = recordErrors.slice(0, 3).map(describe).join(', ');
  const message =
    `One or more records have been rejected due to ${count} record errors in total, ` +
    `and only showing the first three errors at most: [${shown}]`;
  return { ok: false, error: ValidationErrorCode.INVALID_RECORD, message, recordErrors };
}
