/** The reports of records that the source has lost. */
import type { TopicPartition } from '@skarab/connector';

/** A range of offsets in a source partition that cannot be read any more. Its JSON is the value of a record in the gaps topic. */
export interface Gap extends TopicPartition {
  /**
   * `retention`: the records were deleted before they were copied. `recreated`: the topic was deleted with all that it had from `firstOffset` on, which may be
   * nothing. `truncated`: the source has lost offsets that were copied already, so that the copy has records that the source lacks.
   */
  readonly reason: 'retention' | 'recreated' | 'truncated';
  readonly firstOffset: number;
  /** Null if the topic was recreated, because nobody knows where the former one has ended. */
  readonly lastOffset: number | null;
  /** The ID of the topic that the offsets belong to, or null if it is unknown. */
  readonly topicId: string | null;
}

export function gapText({ reason, topic, partition, firstOffset, lastOffset }: Gap): string {
  const name = `${topic}-${partition}`;
  const range = `the offsets ${firstOffset} to ${lastOffset} of ${name}`;
  if (reason === 'retention') return `${range} were deleted in the source before they were copied`;
  if (reason === 'truncated') return `${range} were copied, but the source has lost them since`;
  return `${name} was deleted and created again; if it had records from the offset ${firstOffset} on, they were not copied`;
}
