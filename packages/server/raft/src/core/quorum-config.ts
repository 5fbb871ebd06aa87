/**
 * The `controller.quorum.*` configuration. Source: org.apache.kafka.raft.QuorumConfig.
 */

export interface QuorumConfig {
  /**
   * `election.timeout.ms`: the minimum time that a voter waits for votes. The actual wait is random, and up to twice as
   * long.
   */
  readonly electionTimeoutMs: number;
  /** `election.backoff.max.ms`: maximum delay before a voter that is not a preferred successor starts an election. */
  readonly electionBackoffMaxMs: number;
  /**
   * `fetch.timeout.ms`: a voter starts an election if it has had no successful fetch for this long. A leader resigns if
   * a majority has not fetched for 1.5 times as long.
   */
  readonly fetchTimeoutMs: number;
  /** `request.timeout.ms`. */
  readonly requestTimeoutMs: number;
  /** `retry.backoff.ms`. */
  readonly retryBackoffMs: number;
  /** `fetch.max.bytes`. */
  readonly fetchMaxBytes: number;
  /** `fetch.snapshot.max.bytes`. */
  readonly fetchSnapshotMaxBytes: number;
  /** `auto.join.enable`: a controller that is not a voter requests to become one. */
  readonly autoJoin: boolean;
}

/** Kafka's defaults. */
export const DEFAULT_QUORUM_CONFIG: QuorumConfig = {
  electionTimeoutMs: 1000,
  electionBackoffMaxMs: 1000,
  fetchTimeoutMs: 2000,
  requestTimeoutMs: 2000,
  retryBackoffMs: 20,
  fetchMaxBytes: 1024 * 1024,
  fetchSnapshotMaxBytes: 1024 * 1024,
  autoJoin: false,
};

/** Maximum time that the leader parks a fetch. */
export const FETCH_MAX_WAIT_MS = 500;
