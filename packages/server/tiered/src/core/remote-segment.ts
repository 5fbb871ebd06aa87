/**
 * The metadata of one copy of a segment. Source: org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata,
 * RemoteLogSegmentState.
 */
import type { Uuid } from '@skarab/base';
import type { ClosedSegment } from '@skarab/log';

/**
 * The states of a remote segment, with the numbers that the metadata records store. A segment passes through the states
 * in order, but may skip COPY_FINISHED.
 */
export const SegmentState = { COPY_STARTED: 0, COPY_FINISHED: 1, DELETE_STARTED: 2, DELETE_FINISHED: 3 } as const;
export type SegmentState = (typeof SegmentState)[keyof typeof SegmentState];

export interface TopicIdPartition {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partition: number;
}

export interface RemoteSegment extends TopicIdPartition, ClosedSegment {
  /** The ID of this copy. Each attempt to copy a segment gets a new ID. */
  readonly id: Uuid;
  readonly state: SegmentState;
  readonly customMetadata: Uint8Array | null;
  /** True if the segment's metadata was rebuilt from the object store. Another cluster may have written the segment. */
  readonly isRebuilt?: boolean;
}

/**
 * Returns whether a segment may move from one state to another. A segment never moves back to an earlier state.
 * Metadata records that would move it back are ignored, because retries and leader changes can duplicate or delay
 * records.
 */
export function isValidTransition(from: SegmentState, to: SegmentState): boolean {
  return to === from || to === from + 1 || (from === SegmentState.COPY_STARTED && to === SegmentState.DELETE_STARTED);
}
