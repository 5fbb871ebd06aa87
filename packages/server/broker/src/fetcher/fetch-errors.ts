/** The kinds of errors that a follower treats differently. */
import { ErrorCode } from '@skarab/protocol';

/** Errors that the next request resolves, because it starts a new session. */
export const SESSION_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
  ErrorCode.INVALID_FETCH_SESSION_EPOCH,
  ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR,
]);

/** Errors that a leader returns while its metadata is older than this replica's. Its metadata catches up within milliseconds, and producers with acks=all wait for this replica meanwhile, so the first retries are sent quickly. JVM Kafka waits for the whole backoff. */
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
