/** Finds error codes in any response, and classifies them. */
import { type AnyApi, ErrorCode } from '@skarab/protocol';

/** Returns whether any error code in a response, at any nesting depth, matches the given predicate. */
export function hasErrorCode(
  { errorCodes }: Pick<AnyApi, 'errorCodes'>,
  response: unknown,
  isWanted: (errorCode: ErrorCode) => boolean,
): boolean {
  return errorCodes.some((path) => contains(response, path.split('.'), isWanted));
}

function contains(value: unknown, path: readonly string[], isWanted: (errorCode: ErrorCode) => boolean): boolean {
  if (Array.isArray(value)) return value.some((element) => contains(element, path, isWanted));
  const [name, ...rest] = path;
  if (name === undefined) return isWanted(value as ErrorCode);
  return value != null && contains((value as Readonly<Record<string, unknown>>)[name], rest, isWanted);
}

/** Whether the error calls for looking up the coordinator again and retrying. */
export function isCoordinatorGone(errorCode: ErrorCode): boolean {
  return errorCode === ErrorCode.NOT_COORDINATOR || errorCode === ErrorCode.COORDINATOR_NOT_AVAILABLE;
}
