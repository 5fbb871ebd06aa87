/** Decides which checkpoints are written, and which offsets are committed in the target. Source: MirrorCheckpointTask. */
import { getOrInsert } from '@skarab/base';
import type { PartitionOffset, TopicPartition } from '@skarab/connector';
import type { Checkpoint } from './formats.ts';

export const nameOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`;

/** The end offsets of remote partitions in the target cluster, keyed by `topic-partition`. */
export type EndOffsets = ReadonlyMap<string, number>;

const isInCopy = (checkpoint: Checkpoint, ends: EndOffsets): boolean =>
  checkpoint.here <= (ends.get(nameOf(checkpoint)) ?? -1);

/** The latest checkpoint of each group and partition. */
export class Checkpoints {
  readonly #groups = new Map<string, Map<string, Checkpoint>>();

  /** Records a checkpoint that is already in the checkpoints topic. */
  restore(checkpoint: Checkpoint): void {
    getOrInsert(this.#groups, checkpoint.group, () => new Map()).set(nameOf(checkpoint), checkpoint);
  }

  of(group: string): Checkpoint[] {
    return [...(this.#groups.get(group)?.values() ?? [])];
  }

  /** Returns true, and remembers the checkpoint, if it should be emitted. A checkpoint moves backwards only if the group has rewound its upstream offset, or if the remote partition has lost records. */
  advance(checkpoint: Checkpoint, ends: EndOffsets): boolean {
    if (!isInCopy(checkpoint, ends)) return false;
    const last = this.#groups.get(checkpoint.group)?.get(nameOf(checkpoint));
    const isNews = last === undefined || checkpoint.there < last.there || checkpoint.here > last.here;
    if (!isNews && isInCopy(last, ends)) return false;
    this.restore(checkpoint);
    return true;
  }

  /** Returns a group's checkpoints that are ahead of its `committed` offsets in the target cluster, and not past the end of their remote partition. */
  ahead(group: string, committed: readonly PartitionOffset[], ends: EndOffsets): Checkpoint[] {
    const offsets = new Map(committed.map((one) => [nameOf(one), one.offset]));
    return this.of(group).filter((one) => one.here > (offsets.get(nameOf(one)) ?? -1) && isInCopy(one, ends));
  }
}
