/** Converts errors to gRPC status codes, with a `Failure` message in their details. */
import type { MessageInitShape } from '@bufbuild/protobuf';
import { Code, ConnectError } from '@connectrpc/connect';
import { KafkaError, type Logger, stackOf } from '@skarab/base';
import { httpErrorIn, reasonOf } from '../requests/kafka-failure.ts';
import { FailureSchema } from './generated/skarab/v1/skarab_pb.ts';

/** Maps the names of Kafka's errors to gRPC status codes. The first match decides. */
const CODES: readonly (readonly [RegExp, Code])[] = [
  [/^(SASL_)?AUTHENTICATION(_FAILED)?$/, Code.Unauthenticated],
  [/AUTHORIZATION_FAILED$/, Code.PermissionDenied],
  [/^(UNKNOWN_TOPIC_OR_PARTITION|UNKNOWN_TOPIC_ID|GROUP_ID_NOT_FOUND|RESOURCE_NOT_FOUND)$/, Code.NotFound],
  [/^TOPIC_ALREADY_EXISTS$/, Code.AlreadyExists],
  [/^(INVALID_.*|MESSAGE_TOO_LARGE|RECORD_LIST_TOO_LARGE|POLICY_VIOLATION|CONFIG)$/, Code.InvalidArgument],
  [/^(STATE|NON_EMPTY_GROUP)$/, Code.FailedPrecondition],
  [/^(THROTTLING_QUOTA_EXCEEDED|BUFFER_FULL)$/, Code.ResourceExhausted],
  [/^UNSUPPORTED_VERSION$/, Code.Unimplemented],
  [/^(TIMEOUT|REQUEST_TIMED_OUT)$/, Code.DeadlineExceeded],
];

/** Maps HTTP statuses to gRPC status codes. */
const HTTP_CODES: Readonly<Record<number, Code>> = {
  400: Code.InvalidArgument,
  401: Code.Unauthenticated,
  403: Code.PermissionDenied,
  404: Code.NotFound,
  409: Code.FailedPrecondition,
  413: Code.ResourceExhausted,
  422: Code.InvalidArgument,
  503: Code.Unavailable,
  504: Code.Unavailable,
};

type Failure = MessageInitShape<typeof FailureSchema>;

/**
 * Converts any error to a ConnectError. `written` has the indexes of the records that were produced despite the error.
 * An unexpected error is logged, and the client gets no details.
 */
export function toRpcError(error: unknown, logger: Logger, written: readonly number[] = []): ConnectError {
  if (error instanceof ConnectError) return error;
  if (isAbort(error)) return new ConnectError('the call was canceled', Code.Canceled);
  const known = httpErrorIn(error);
  if (known !== undefined) {
    const status = HTTP_CODES[known.status] ?? Code.Unknown;
    return rpcError(status, known.message, { code: statusName(status), retriable: status === Code.Unavailable });
  }
  if (error instanceof KafkaError) {
    const { code, retriable } = error;
    const status = CODES.find(([names]) => names.test(code))?.[1] ?? (retriable ? Code.Unavailable : Code.Internal);
    return rpcError(status, reasonOf(error), { code, retriable, written: [...written] });
  }
  logger.error({ error: stackOf(error) }, 'RPC failed');
  return new ConnectError('internal error', Code.Internal);
}

/** Returns the error as a `Failure` message, for streams that report an error and continue. */
export function failureIn({ code, rawMessage, details }: ConnectError): Failure {
  const detail = details.find((one) => 'desc' in one);
  return (detail?.value as Failure | undefined) ?? { code: statusName(code), message: rawMessage };
}

function rpcError(status: Code, message: string, failure: Omit<Failure, '$typeName' | 'message'>): ConnectError {
  return new ConnectError(message, status, undefined, [{ desc: FailureSchema, value: { ...failure, message } }]);
}

/** Returns whether the error is the default reason of an aborted signal. */
function isAbort(error: unknown): boolean {
  return error instanceof Error && error.name === 'AbortError';
}

/** Returns the name of a status as gRPC spells it, such as `NOT_FOUND`. */
function statusName(status: Code): string {
  return Code[status].replace(/(?<=[a-z])(?=[A-Z])/g, '_').toUpperCase();
}
