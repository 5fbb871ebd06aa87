/**
 * Decides which checkpoints are written, and which offsets are committed in the target. Source: MirrorCheckpointTask.
 */
import { getOrInsert } from '@skarab/base';
import type { PartitionOffset, TopicPartition } from '@skarab/connector';
import type { Checkpoint } from './formats.ts';

export const nameOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`;

/** The end offsets of remote partitions in the target cluster, keyed by `topic-partition`. */
export type EndOffsets = ReadonlyMap<string, number>;

const isWithinRemoteLog = (checkpoint: Checkpoint, ends: EndOffsets): boolean =>
  checkpoint.downstreamOffset <= (ends.get(nameOf(checkpoint)) ?? -1);

/** The latest checkpoint of each group and partition. */
export class CheckpointStore {
  readonly #groups = new Map<string, Map<string, Checkpoint>>();

  /** Records a checkpoint that is already in the checkpoints topic. */
  restore(checkpoint: Checkpoint): void {
    getOrInsert(this.#groups, checkpoint.group, () => new Map()).set(nameOf(checkpoint), checkpoint);
  }

  of(group: string): Checkpoint[] {
    return [...(this.#groups.get(group)?.values() ?? [])];
  }

  /**
   * Returns whether a checkpoint should be emitted, and if so, remembers it. A checkpoint may move backwards in only
   * two cases: the group has rewound its upstream offset, or the remote partition has lost records.
   */
  advance(checkpoint: Checkpoint, ends: EndOffsets): boolean {
    if (!isWithinRemoteLog(checkpoint, ends)) return false;
    const last = this.#groups.get(checkpoint.group)?.get(nameOf(checkpoint));
    const hasAdvanced =
      last === undefined ||
      checkpoint.upstreamOffset < last.upstreamOffset ||
      checkpoint.downstreamOffset > last.downstreamOffset;
    if (!hasAdvanced && isWithinRemoteLog(last, ends)) return false;
    this.restore(checkpoint);
    return true;
  }

  /**
   * Returns the checkpoints of a group that are ahead of its `committed` offsets in the target cluster. Checkpoints
   * past the end of their remote partition are left out.
   */
  ahead(group: string, committed: readonly PartitionOffset[], ends: EndOffsets): Checkpoint[] {
    const offsets = new Map(committed.map((one) => [nameOf(one), one.offset]));
    return this.of(group).filter(
      (one) => one.downstreamOffset > (offsets.get(nameOf(one)) ?? -1) && isWithinRemoteLog(one, ends),
    );
  }
}
