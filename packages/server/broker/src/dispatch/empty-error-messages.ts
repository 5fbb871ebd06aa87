/**
 * Replaces empty error messages in responses with null. Java clients show the error code's default message for null,
 * but show an empty message as it is.
 */
import { type AnyApi, ApiKey, ErrorCode } from '@skarab/protocol';

type Fields = Record<string, unknown>;

/**
 * The APIs whose error messages default to the empty string. Responses of other APIs, which include the busiest ones,
 * are not scanned.
 */
const EMPTY_BY_DEFAULT: ReadonlySet<number> = new Set([
  ApiKey.FIND_COORDINATOR,
  ApiKey.CREATE_TOPICS,
  ApiKey.DESCRIBE_ACLS,
  ApiKey.CREATE_ACLS,
  ApiKey.DELETE_ACLS,
  ApiKey.DESCRIBE_CONFIGS,
  ApiKey.ALTER_CONFIGS,
  ApiKey.SASL_AUTHENTICATE,
  ApiKey.ELECT_LEADERS,
  ApiKey.INCREMENTAL_ALTER_CONFIGS,
  ApiKey.ALTER_PARTITION_REASSIGNMENTS,
  ApiKey.LIST_PARTITION_REASSIGNMENTS,
  ApiKey.DESCRIBE_CLIENT_QUOTAS,
  ApiKey.ALTER_CLIENT_QUOTAS,
  ApiKey.DESCRIBE_USER_SCRAM_CREDENTIALS,
  ApiKey.ALTER_USER_SCRAM_CREDENTIALS,
  ApiKey.DESCRIBE_QUORUM,
  ApiKey.UPDATE_FEATURES,
  ApiKey.UNREGISTER_BROKER,
  ApiKey.CONTROLLER_REGISTRATION,
  ApiKey.ADD_RAFT_VOTER,
  ApiKey.REMOVE_RAFT_VOTER,
  ApiKey.UNREGISTER_CONTROLLER,
]);

/** Replaces the empty error messages in a response with null, and returns the response. */
export function withoutEmptyErrorMessages(api: AnyApi, response: object): object {
  if (!EMPTY_BY_DEFAULT.has(api.key)) return response;
  /** `path` is the sequence of property names from the response down to an error code. */
  const replaceBelow = (value: unknown, path: readonly string[], depth: number): void => {
    if (Array.isArray(value)) for (const element of value) replaceBelow(element, path, depth);
    else if (value != null) {
      const fields = value as Fields;
      const field = fields[path[depth]!];
      if (depth < path.length - 1) replaceBelow(field, path, depth + 1);
      else if (field !== ErrorCode.NONE && fields['errorMessage'] === '') fields['errorMessage'] = null;
    }
  };
  for (const path of api.errorCodes) replaceBelow(response, path.split('.'), 0);
  return response;
}
