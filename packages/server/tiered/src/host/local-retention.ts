/**
 * Lets a replica delete the local segments that are due for local retention, once the object store has confirmed that
 * it has their records.
 *
 * Suppose that the segment with the offsets 0 to 999 was copied on Monday, and that a lifecycle rule of the bucket
 * deleted the object on Tuesday. If local retention deleted the segment on Wednesday because the metadata lists its
 * copy, those records would be lost.
 *
 * The metadata only says that a copy was once finished. Since then the store may have lost the copy, and the leader
 * that made it may have lacked records that this replica has. So right before it deletes a segment, each replica checks
 * every copy from which the segment's offsets could be read. The result of a check is not kept for later deletions.
 */
import { type ConcurrencyLimit, StateError, type Uuid } from '@skarab/base';
import type { RemoteLog } from '../core/remote-log.ts';
import type { RemoteSegment } from '../core/remote-segment.ts';
import { DamagedSegmentError } from '../objects/segment-store.ts';
import type { TieredReplica, TieringEnvironment } from '../ports.ts';
import type { RemoteReader } from './remote-reader.ts';

interface RetainedPartition {
  readonly replica: TieredReplica;
  /** The remote part of the log; undefined until the remote log metadata has been read. */
  readonly remote: RemoteLog | undefined;
  /**
   * The faulty remote copies that can be replaced, because the local log still has their records. Updated after each
   * check.
   */
  faulty: ReadonlyMap<Uuid, RemoteSegment>;
}

export class LocalRetention {
  readonly #environment: TieringEnvironment;
  readonly #reader: RemoteReader;
  readonly #limit: ConcurrencyLimit;

  /** `limit` restricts how many checks run concurrently. Segment copies share the same limit. */
  constructor(environment: TieringEnvironment, reader: RemoteReader, limit: ConcurrencyLimit) {
    this.#environment = environment;
    this.#reader = reader;
    this.#limit = limit;
  }

  /** Returns whether `step` has something to do. */
  isNeeded({ replica: { log }, remote }: RetainedPartition): boolean {
    return log.tier.dueOffset > log.localStartOffset && remote !== undefined;
  }

  /**
   * Deletes the local segments that are due, up to the first segment that has a faulty remote copy. Errors of the store
   * and the disk are passed on.
   *
   * @throws StateError if a copy is faulty.
   */
  step(partition: RetainedPartition, signal: AbortSignal): Promise<void> {
    return this.#limit.run(async () => {
      if (signal.aborted || !this.isNeeded(partition)) return;
      const { replica } = partition;
      const remote = partition.remote!;
      const { log } = replica;
      const from = log.localStartOffset;
      const { dueOffset, version } = log.tier;
      const to = remote.copiedUntil(from, dueOffset);

      const faults: { segment: RemoteSegment; reason: string }[] = [];
      for (const segment of remote.copiesOf(from, to)) {
        const reason = await this.#faultOf(segment, replica, remote, signal);
        if (signal.aborted || replica.log !== log || log.tier.version !== version) return;
        if (reason !== undefined) faults.push({ segment, reason });
      }

      // Ignore segments that remote retention has deleted while they were being checked.
      const current = faults.filter(({ segment }) => segment.nextOffset > log.logStartOffset);
      const replaceable = current
        .map(({ segment }) => segment)
        .filter(
          ({ startOffset, nextOffset, size }) =>
            startOffset < log.localStartOffset || log.tier.sizeBetween(startOffset, nextOffset) >= size,
        );
      partition.faulty = new Map(replaceable.map((segment) => [segment.id, segment]));

      const [first] = current;
      log.deleteOldSegments(first?.segment.startOffset ?? to);
      if (first !== undefined)
        throw new StateError(
          `${first.reason}. Check the mount, bucket and prefix of the store. If they are right, a leader that has all ` +
            'those records copies them again, unless it logs why it cannot. If this replica is a follower, make it the leader',
        );
      if (to < dueOffset && log.tier.dueOffset > to) throw new StateError(`No remote segment has the offset ${to}`);
    });
  }

  /**
   * Checks that a remote copy holds the same records as the local log, so that the local records can be deleted.
   * Returns a description of the fault, or undefined if the copy is good.
   */
  async #faultOf(
    segment: RemoteSegment,
    replica: TieredReplica,
    remote: RemoteLog,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const { store, cluster } = this.#environment;
    const { log } = replica;

    try {
      await store.confirm(segment, signal);
      // The sizes of local and remote records are comparable only in a log that was never compacted, because each
      // replica runs its own log cleaner.
      if (cluster.cleanedOffset(replica) !== null) return undefined;
      const from = Math.max(segment.startOffset, log.localStartOffset);
      const to = remote.validEnd(segment);
      if (from >= to) return undefined;
      const localSize = log.tier.sizeBetween(from, to);
      const size = await this.#reader.sizeBetween(segment, from, to);
      if (size >= localSize) return undefined;
      const sizes = `${size} bytes for the offsets ${from} to ${to - 1}, and this replica has ${localSize}`;
      return `The remote segment ${segment.id} lacks records, which its leader has lost or compacted: it has ${sizes}`;
    } catch (error) {
      if (error instanceof DamagedSegmentError) return error.message;
      throw error;
    }
  }
}
