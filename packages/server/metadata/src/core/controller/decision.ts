/**
 * The result of a decider. It is either the records to write and the response to send, or an error for the whole
 * request.
 *
 * Deciders change no metadata; replaying the records does. Source: org.apache.kafka.controller.ControllerResult.
 */
import { defaultErrorMessage, ErrorCode } from '@skarab/protocol';
import type { MetadataRecord } from '../record/metadata-record.ts';

/** An expected failure: an error code and a message. The message is null if the response carries none. */
export interface ErrorValue {
  readonly code: ErrorCode;
  readonly message: string | null;
}

export type Decision<T> =
  | {
      readonly ok: true;
      readonly records: readonly MetadataRecord[];
      /** True when the records must be written as one batch. */
      readonly atomic: boolean;
      readonly response: T;
    }
  | { readonly ok: false; readonly error: ErrorValue };

/** Returns a decision whose records may be split into several batches. */
export function decide<T>(records: readonly MetadataRecord[], response: T): Decision<T> {
  return { ok: true, records, atomic: false, response };
}

/** Maximum number of records in a batch. */
export const MAX_RECORDS_PER_BATCH = 10_000;

/**
 * Returns a decision whose records must be written as one batch. For a dry run, checks the number of records in the
 * same way, but returns a decision without records.
 */
export function decideAtomically<T>(records: readonly MetadataRecord[], response: T, isDryRun = false): Decision<T> {
  if (records.length > MAX_RECORDS_PER_BATCH)
    return reject(ErrorCode.POLICY_VIOLATION, 'Unable to perform excessively large batch operation.');
  return { ok: true, records: isDryRun ? [] : records, atomic: true, response };
}

/** Returns the rejection of a whole request. */
export function reject(
  code: ErrorCode,
  message: string | null = null,
): { readonly ok: false; readonly error: ErrorValue } {
  return { ok: false, error: { code, message } };
}

/** Creates an error value. */
export function failure(code: ErrorCode, message: string | null = null): ErrorValue {
  return { code, message };
}

/** Creates an error value with Kafka's default message for the code. */
export function standardFailure(code: ErrorCode): ErrorValue {
  return failure(code, defaultErrorMessage(code));
}
