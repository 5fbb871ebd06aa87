/**
 * The changelog offsets that a member reports for the state on its disk. The assignor prefers members that have state.
 *
 * Source: org.apache.kafka.coordinator.group.streams.MemberTaskOffsets.
 */
import { ErrorCode, type StreamsGroupHeartbeatRequest } from '@skarab/protocol';
import type { TaskOffset, Topology } from '@skarab/protocol/streams';
import { type Rejection, rejected } from '../../runtime/decision.ts';

/** Each list is sorted by subtopology and partition. */
export interface ReportedOffsets {
  readonly offsets: readonly TaskOffset[];
  readonly endOffsets: readonly TaskOffset[];
}

export const NO_OFFSETS: ReportedOffsets = { offsets: [], endOffsets: [] };

/** Offsets are in no record, so the size of a batch does not limit their memory. */
const MAX_OFFSETS = 10_000;

/** Applies a heartbeat, in which null means that a list is unchanged. */
export function offsetsAfter(
  before: ReportedOffsets,
  { taskOffsets, taskEndOffsets }: StreamsGroupHeartbeatRequest,
  topology: Topology,
): ReportedOffsets | Rejection {
  const offsets = taskOffsets === null ? before.offsets : keptOf(taskOffsets, topology);
  if ('kind' in offsets) return offsets;
  const endOffsets = taskEndOffsets === null ? before.endOffsets : keptOf(taskEndOffsets, topology);
  return 'kind' in endOffsets ? endOffsets : { offsets, endOffsets };
}

/** Drops the state of subtopologies that no longer exist, because it cannot affect an assignment. */
function keptOf(reported: readonly TaskOffset[], { subtopologies }: Topology): readonly TaskOffset[] | Rejection {
  const kept = reported.filter(({ subtopologyId }) => subtopologies.has(subtopologyId)).slice(0, MAX_OFFSETS);
  const seen = new Set<string>();
  for (const { subtopologyId, partition } of kept) {
    const key = `${partition}:${subtopologyId}`;
    if (seen.has(key))
      return rejected(
        ErrorCode.INVALID_REQUEST,
        `Task offsets contain a duplicate entry for subtopology ${subtopologyId} and partition ${partition}.`,
      );
    seen.add(key);
  }
  return kept.sort((a, b) =>
    a.subtopologyId === b.subtopologyId ? a.partition - b.partition : a.subtopologyId < b.subtopologyId ? -1 : 1,
  );
}
