/** Describes gaps: offsets of the source partition that are no longer available. */
import type { TopicPartition } from '@skarab/connector';

/**
 * A range of offsets in a source partition that cannot be read any more. Its JSON is the value of a record in the gaps
 * topic.
 */
export interface Gap extends TopicPartition {
  /**
   * Why the offsets are gone.
   *
   * - `retention`: the records were deleted before they were replicated.
   * - `recreated`: the topic was deleted and created again. Any records from `firstOffset` on were not replicated.
   * - `truncated`: the source has lost records that were already replicated, so only the remote topic has them.
   * - `copyTruncated`: the target has lost replicated records. Only here, the offsets are those of the remote
   *   partition.
   */
  readonly reason: 'retention' | 'recreated' | 'truncated' | 'copyTruncated';
  readonly firstOffset: number;
  /**
   * The last missing offset, inclusive. It is null if the topic was recreated, because the old topic's end offset is
   * unknown.
   */
  readonly lastOffset: number | null;
  /** The ID of the topic that the offsets belong to, or null if it is unknown. */
  readonly topicId: string | null;
}

export function describeGap({ reason, topic, partition, firstOffset, lastOffset }: Gap): string {
  const name = `${topic}-${partition}`;
  const range = `the offsets ${firstOffset} to ${lastOffset} of ${name}`;
  if (reason === 'copyTruncated')
    return `the copy of ${name} has lost its offsets ${firstOffset} to ${lastOffset}; run skarab replicate recopy`;
  if (reason === 'retention') return `${range} were deleted in the source before they were replicated`;
  if (reason === 'truncated') return `${range} were replicated, but the source has lost them since`;
  return `${name} was deleted and created again; if it had records from the offset ${firstOffset} on, they were not replicated`;
}
