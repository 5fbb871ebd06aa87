/**
 * The status codes that a heartbeat response can contain.
 *
 * Source: org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status.
 */

export const StreamsStatus = {
  STALE_TOPOLOGY: 0,
  MISSING_SOURCE_TOPICS: 1,
  INCORRECTLY_PARTITIONED_TOPICS: 2,
  MISSING_INTERNAL_TOPICS: 3,
  SHUTDOWN_APPLICATION: 4,
  ASSIGNMENT_DELAYED: 5,
  MISSING_CLIENT_TAGS: 6,
} as const;
export type StreamsStatus = (typeof StreamsStatus)[keyof typeof StreamsStatus];

/** A status code with its description for the member. */
export interface TopologyStatus {
  readonly code: StreamsStatus;
  readonly detail: string;
}
