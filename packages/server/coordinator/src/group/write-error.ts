/**
 * Maps errors of the log and the runtime to errors that clients can act on.
 *
 * Source: org.apache.kafka.coordinator.common.runtime.CoordinatorOperationExceptionHelper,
 * GroupMetadataManager.appendGroupMetadataErrorToResponseError.
 */
import { ErrorCode } from '@skarab/protocol';

/** Converts an error from the log or the runtime to the error code that the client receives. */
export function writeErrorToResponse(error: ErrorCode): ErrorCode {
  switch (error) {
    case ErrorCode.NETWORK_EXCEPTION:
      return ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
    case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
    case ErrorCode.NOT_ENOUGH_REPLICAS:
    case ErrorCode.REQUEST_TIMED_OUT:
      return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    case ErrorCode.NOT_LEADER_OR_FOLLOWER:
    case ErrorCode.KAFKA_STORAGE_ERROR:
      return ErrorCode.NOT_COORDINATOR;
    case ErrorCode.MESSAGE_TOO_LARGE:
    case ErrorCode.RECORD_LIST_TOO_LARGE:
    case ErrorCode.INVALID_FETCH_SIZE:
      return ErrorCode.UNKNOWN_SERVER_ERROR;
    default:
      return error;
  }
}
