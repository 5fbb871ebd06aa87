import type { Duration } from '@skarab/base';

/** The options of `clock.advance()`. */
export interface AdvanceOptions {
  /**
   * Whether group members with a working connection stay in their groups, as if they had sent heartbeats. If false, all
   * members are removed and must join again. Default: true.
   */
  readonly keepMembers?: boolean;
}

/** The clock of the test brokers. A test can read it and move it forward. */
export interface BrokerClock {
  /** Returns the time of the brokers, in milliseconds like `Date.now()`. */
  now(): number;
  /**
   * Moves the time of the brokers forward, by milliseconds or by a string such as '30s', '2h' or '7d'.
   *
   * When the promise resolves, these things have happened:
   *
   * - Retention has deleted old segments.
   * - Lost members have left their groups.
   * - Timed-out transactions are aborted.
   * - Unused producer IDs have expired.
   * - Waiting requests have ended.
   *
   * Compaction and rebalances only start at that moment, and take their usual time.
   */
  advance(duration: Duration, options?: AdvanceOptions): Promise<void>;
}
