/** Groups the errors of a fetch response by how a follower reacts to them. */
import { ErrorCode } from '@skarab/protocol';

/** Fetch session errors. The follower recovers from them by starting a new session with its next request. */
export const SESSION_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
  ErrorCode.INVALID_FETCH_SESSION_EPOCH,
  ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR,
]);

/**
 * The errors that a leader returns while its metadata is older than this follower's.
 * The first retries after these errors are sent quickly, whereas JVM Kafka waits for the whole backoff. The leader
 * catches up within milliseconds, and every delay also delays producers with acks=all.
 */
export const STALE_LEADER_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.UNKNOWN_LEADER_EPOCH,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
]);

/** Errors that mean that the follower's principal lacks a permission. */
export const DENIALS: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
]);
