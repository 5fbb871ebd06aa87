/**
 * Decides which checkpoints are written, and which offsets are committed in the target. Source: MirrorCheckpointTask.
 */
import { getOrInsert, partitionName, type Uuid } from '@skarab/base';
import type { PartitionOffset, TopicPartition } from '@skarab/connector';
import type { Checkpoint } from './formats.ts';

/** The remote partitions in the target cluster, keyed by `topic-partition`. */
export type RemoteLogs = ReadonlyMap<string, { readonly topicId: Uuid; readonly endOffset: number }>;

/** Whether a checkpoint refers to the present remote topic, and to an offset that it has. */
export function isValid(checkpoint: Checkpoint, logs: RemoteLogs): boolean {
  const log = logs.get(partitionName(checkpoint));
  return (
    log !== undefined && log.topicId === checkpoint.origin?.targetId && checkpoint.downstreamOffset <= log.endOffset
  );
}

/**
 * Whether a checkpoint should replace a group's committed offset in the target. A higher offset is the group's own
 * progress there, unless earlier checkpoints have reached it.
 */
export function replaces({ downstreamOffset, origin }: Checkpoint, committed: number | undefined): boolean {
  if (committed === undefined || committed < downstreamOffset) return true;
  return committed > downstreamOffset && committed <= (origin?.rewoundFrom ?? -1);
}

/** The latest checkpoint of each group and partition. */
export class CheckpointStore {
  readonly #groups = new Map<string, Map<string, Checkpoint>>();

  /** Records a checkpoint that is already in the checkpoints topic. */
  restore(checkpoint: Checkpoint): void {
    getOrInsert(this.#groups, checkpoint.group, () => new Map()).set(partitionName(checkpoint), checkpoint);
  }

  get groups(): string[] {
    return [...this.#groups.keys()];
  }

  of(group: string): Checkpoint[] {
    return [...(this.#groups.get(group)?.values() ?? [])];
  }

  get(group: string, partition: TopicPartition): Checkpoint | undefined {
    return this.#groups.get(group)?.get(partitionName(partition));
  }

  /**
   * Remembers a new translation, and returns the checkpoint to emit, or undefined if there is none. A checkpoint moves
   * backwards only if the group has rewound, or if the last one refers to a log that has changed since.
   */
  advance(checkpoint: Checkpoint, logs: RemoteLogs): Checkpoint | undefined {
    if (!isValid(checkpoint, logs)) return undefined;
    const origin = checkpoint.origin!;
    const last = this.get(checkpoint.group, checkpoint);
    let rewoundFrom = -1;

    if (last !== undefined && last.origin?.targetId === origin.targetId) {
      const isSameCopy = last.origin.sourceId === origin.sourceId && last.origin.startedMs === origin.startedMs;
      const hasMoved =
        checkpoint.upstreamOffset < last.upstreamOffset || checkpoint.downstreamOffset > last.downstreamOffset;
      if (isSameCopy && !hasMoved && isValid(last, logs)) return undefined;
      rewoundFrom = last.origin.rewoundFrom ?? last.downstreamOffset;
    }

    const next =
      rewoundFrom > checkpoint.downstreamOffset ? { ...checkpoint, origin: { ...origin, rewoundFrom } } : checkpoint;
    this.restore(next);
    return next;
  }

  /**
   * Returns checkpoints at offset 0 that replace those of deleted remote topics, so that applications that read the
   * checkpoints topic skip nothing. They have no origin, and so are never committed.
   */
  retire(logs: RemoteLogs): Checkpoint[] {
    const stale = this.groups
      .flatMap((group) => this.of(group))
      .filter(
        (one) =>
          one.origin !== undefined &&
          logs.has(partitionName(one)) &&
          logs.get(partitionName(one))!.topicId !== one.origin.targetId,
      )
      .map((one) => ({ ...one, upstreamOffset: 0, downstreamOffset: 0, origin: undefined }));
    for (const checkpoint of stale) this.restore(checkpoint);
    return stale;
  }

  /** Returns the checkpoints of a group that should replace its `committed` offsets in the target cluster. */
  toCommit(group: string, committed: readonly PartitionOffset[], logs: RemoteLogs): Checkpoint[] {
    const offsets = new Map(committed.map((one) => [partitionName(one), one.offset]));
    return this.of(group).filter((one) => isValid(one, logs) && replaces(one, offsets.get(partitionName(one))));
  }
}
