/**
 * The errors of the codecs: for malformed bytes (`ProtocolError`), and for messages that a version cannot represent
 * (`ApiError`).
 *
 * Generated code calls the functions below, which keeps it small.
 */
import { CorruptDataError } from '@skarab/base';
import { ApiError } from '../api-error.ts';
import { ErrorCode } from '../generated/errors.ts';

/**
 * The bytes are malformed: truncated, a length out of bounds, or null for a non-nullable field. `position` is relative
 * to the reader's bytes.
 */
export class ProtocolError extends CorruptDataError {
  constructor(message: string, position: number) {
    super(`${message} at position ${position}`, { position });
  }
}

/** Creates the error for a version that the message does not have. */
export function unsupportedVersion(message: string, version: number): ApiError {
  return new ApiError(ErrorCode.UNSUPPORTED_VERSION, `${message} has no version ${version}`);
}

/** Creates the error for a field that is set, but does not exist in the version and must not be dropped. */
export function unwritableField(field: string, version: number): ApiError {
  return new ApiError(ErrorCode.UNSUPPORTED_VERSION, `${field} is set but cannot be written at version ${version}`);
}

/** Creates the error for unknown tagged fields in a version without tagged fields. */
export function taggedFieldsUnsupported(struct: string, version: number): ApiError {
  return new ApiError(ErrorCode.UNSUPPORTED_VERSION, `${struct} has no tagged fields at version ${version}`);
}

/** Creates the error for a tag whose field exists only in other versions of the message. */
export function unknownTag(struct: string, tag: number, version: number, position: number): ProtocolError {
  return new ProtocolError(`${struct} has no tag ${tag} at version ${version}`, position);
}

/**
 * Returns the value of a field that is not nullable in this version.
 *
 * @throws ApiError if the value is null.
 */
export function notNull<T>(value: T | null, field: string, version: number): T {
  if (value === null)
    throw new ApiError(ErrorCode.UNSUPPORTED_VERSION, `${field} cannot be null at version ${version}`);
  return value;
}
