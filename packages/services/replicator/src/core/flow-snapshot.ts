/** What both clusters say about a flow at one moment. A field is undefined if it is not known. */
import { listed, partitionName, type Uuid } from '@skarab/base';
import type { TopicPartition } from '@skarab/client';
import {
  type CheckpointStore,
  downstreamEnd,
  type FlowState,
  type Gap,
  type GroupOffsets,
  type PartitionMap,
  type TopicIds,
} from '@skarab/connect-mirror/flow';

export interface PartitionLog {
  readonly topicId: Uuid;
  readonly start: number;
  /** The high watermark. */
  readonly end: number;
  /** The last stable offset, which is below `end` while a transaction is open. */
  readonly stableEnd: number;
}

export interface PartitionSnapshot extends TopicPartition {
  readonly remote: TopicPartition;
  readonly source: PartitionLog | undefined;
  readonly target: PartitionLog | undefined;
  /** Without the source cluster, these are the IDs that the flow has last used. */
  readonly ids: TopicIds | undefined;
  readonly map: PartitionMap;
  /** The source offset below which all records are replicated. */
  readonly position: number | undefined;
  /** The number of source offsets from the first record that is not replicated to the end. */
  readonly lag: number | undefined;
  /** The age of that record. */
  readonly lagMs: number | undefined;
}

export interface GroupSnapshot extends GroupOffsets {
  readonly isActive: boolean;
}

export interface FlowSnapshot {
  readonly state: FlowState;
  /** Why the source cluster cannot be read, or undefined if it can. */
  readonly sourceError: string | undefined;
  readonly partitions: readonly PartitionSnapshot[];
  /** The topics that the flow has replicated, but that its user may no longer describe in the source. */
  readonly hiddenTopics: readonly string[];
  readonly sourceGroups: readonly GroupSnapshot[];
  readonly targetGroups: readonly GroupSnapshot[];
  readonly checkpoints: CheckpointStore;
  /** The gaps in the present copies. */
  readonly gaps: readonly Gap[];
  /** Whether a process runs the tasks of the source connector. */
  readonly isRunning: boolean;
  /** What connectors and tasks report in their status, and what could not be read. */
  readonly problems: readonly string[];
}

/** Returns the offset in the remote partition after the last replicated record, or undefined if that is not known. */
export function copiedEndOf({ ids, map }: PartitionSnapshot): number | undefined {
  const last = ids && map.runsOf(ids)?.last;
  return last && downstreamEnd(last);
}

export const isIncomplete = ({ state }: FlowSnapshot, { target }: PartitionSnapshot): boolean =>
  target !== undefined && state.incomplete?.includes(target.topicId) === true;

/** Names up to five items, and counts the others. */
export function listSome(names: readonly string[]): string {
  return listed(names, ', ', 5);
}

/** Returns a sentence for the partitions that match, or nothing if none does. */
export function sentenceFor(
  partitions: readonly PartitionSnapshot[],
  matches: (partition: PartitionSnapshot) => boolean,
  describe: (names: string) => string,
): string[] {
  const names = partitions.filter(matches).map(partitionName);
  return names.length === 0 ? [] : [describe(listSome(names))];
}

/** Returns the partitions' problems that make a lag unknown, or hide records from the flow. */
export function partitionProblems({ partitions, hiddenTopics, sourceError }: FlowSnapshot): string[] {
  if (sourceError !== undefined) return [`The source does not respond: ${sourceError}`];
  const advice = 'Grant DESCRIBE and READ again, or add them to topics.exclude.';
  return [
    ...(hiddenTopics.length > 0 ? [`The ACLs of the source hide the topics ${listSome(hiddenTopics)}. ${advice}`] : []),
    ...sentenceFor(
      partitions,
      ({ source }) => source === undefined,
      (names) => `The source has no leader for ${names}.`,
    ),
    ...sentenceFor(
      partitions,
      ({ target }) => target === undefined,
      (names) => `The target has no copy of ${names}, or no leader for it.`,
    ),
    ...sentenceFor(
      partitions,
      ({ source, target, lag }) => source !== undefined && target !== undefined && lag === undefined,
      (names) => `The source does not return the records of ${names}.`,
    ),
  ];
}
