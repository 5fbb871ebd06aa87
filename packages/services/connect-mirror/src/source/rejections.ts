/**
 * Keeps a record that the target rejects from stopping the task's other partitions.
 *
 * A rejection fails the task, because no later record may overtake that one. The task stores where it happened, as a
 * source offset of its own. After the restart, the partition stops before that record while the others continue. The
 * record is tried again when the configuration of the remote topic or the connector changes, or else after an hour.
 */
import { checkVersion, partitionName } from '@skarab/base';
import type { SourceKey, SourcePosition, SourceTaskContext } from '@skarab/connector';
import type { sourceSettings } from '../core/settings.ts';
import type { Blockage, MirroredPartition, WriteContext } from './mirrored-partition.ts';
import type { TargetProbe } from './target-probe.ts';

const RETRY_AFTER_MS = 3_600_000;

type Context = Pick<SourceTaskContext<typeof sourceSettings>, 'clock' | 'storedOffsets'>;

// An interface would not be assignable to `SourceKey`.
type Rejection = {
  readonly offset: number;
  readonly topicId: string;
  readonly error: string;
  readonly timestamp: number;
  readonly fingerprint: number;
};

const keyOf = ({ key }: MirroredPartition): SourceKey => ({ ...key, rejected: true });

export class Rejections {
  readonly #context: Context;
  readonly #target: TargetProbe;
  readonly #known = new Map<MirroredPartition, Rejection>();

  constructor(context: Context, target: TargetProbe) {
    this.#context = context;
    this.#target = target;
  }

  async restore(partitions: readonly MirroredPartition[]): Promise<void> {
    for (const [index, stored] of (await this.#context.storedOffsets(partitions.map(keyOf))).entries()) {
      checkVersion('mirror-offset', stored?.['version'], `the rejection of ${partitionName(partitions[index]!)}`);
      if (typeof stored?.['offset'] === 'number') this.#known.set(partitions[index]!, stored as Rejection);
    }
  }

  /** Returns the source offset that records a rejection. */
  record({ partition, sourceId: topicId, ranges }: WriteContext, { message: error }: Error): SourcePosition {
    const [timestamp, fingerprint = 0] = [
      this.#context.clock.nowMs(),
      this.#target.fingerprintOf(partition.remoteTopic),
    ];
    const rejection: Rejection = { offset: ranges[0]!.offset, topicId, error, timestamp, fingerprint };
    return { sourcePartition: keyOf(partition), sourceOffset: rejection };
  }

  /** Returns the upstream offset before which the partition must stop, or undefined. */
  limitOf(partition: MirroredPartition): number | undefined {
    const rejection = this.#known.get(partition);
    if (rejection === undefined) return undefined;
    const { offset, topicId, timestamp, fingerprint } = rejection;
    const isAhead = topicId === partition.topicId && offset >= partition.passedOffset;
    const isUnchanged = fingerprint === (this.#target.fingerprintOf(partition.remoteTopic) ?? fingerprint);
    if (isAhead && isUnchanged && this.#context.clock.nowMs() < timestamp + RETRY_AFTER_MS) return offset;
    this.#known.delete(partition);
    return undefined;
  }

  blockageOf(partition: MirroredPartition): Blockage {
    const { offset, error } = this.#known.get(partition)!;
    const advice = `Change the configuration of ${partition.remoteTopic}, or skip such records with errors.tolerance=all.`;
    return {
      cause: 'rejected',
      reason: `The target rejects the batch at offset ${offset} of ${partitionName(partition)}: ${error}. ${advice}`,
    };
  }
}
