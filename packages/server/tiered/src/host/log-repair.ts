/**
 * Reconciles a log with remote storage where the two disagree. Each repair waits until the store proves that it is
 * safe, and reports an error while that proof is missing.
 *
 * A broker's disk can be older than the object store. Suppose that the disk is restored from a backup in which a log
 * ends at offset 700, while the store has segments up to offset 2000. If the log accepted records, it would assign the
 * offsets 700 and higher a second time. It must continue at offset 2000 instead.
 *
 * These cases are repaired:
 * - A leader with an empty log continues after its remote segments. If the store shows that there are no segments, the
 *   leader starts at offset 0.
 * - A partition's only replica returns with an old disk. It also continues after its remote segments, provided that
 *   they extend its log.
 * - The remote log metadata is as old as that disk, so only a listing of the store shows the newer segments. The
 *   replica then waits until the metadata is rebuilt.
 * - A log that has lost the epochs of its remote records gets them from the indexes of its remote segments.
 * - A leader raises its log start offset past records that neither the metadata nor the store has.
 */
import { ConcurrencyLimit, StateError } from '@skarab/base';
import {
  decodeEpochs,
  decodeSnapshot,
  type EpochEntry,
  encodeSnapshot,
  type LogHistory,
  type PartitionLog,
} from '@skarab/log';
import { ObjectStoreError } from '@skarab/object-store';
import {
  anchorsBefore,
  continues,
  lastEpochOf,
  newestOf,
  resumedStartOffset,
  withEarlierEpochs,
} from '../core/lost-history.ts';
import type { RemoteLog } from '../core/remote-log.ts';
import type { RemoteSegment, TopicIdPartition } from '../core/remote-segment.ts';
import type { SegmentTable } from '../core/segment-table.ts';
import type { SegmentObject } from '../objects/segment-store.ts';
import type { TieredReplica, TieringEnvironment } from '../ports.ts';
import type { RemoteReader } from './remote-reader.ts';

interface RepairedPartition {
  readonly at: TopicIdPartition;
  readonly replica: TieredReplica;
  /** The remote part of the log; undefined until the remote log metadata has been read. */
  readonly remote: RemoteLog | undefined;
}

const CONCURRENCY = 16;
/**
 * For this long after a failed listing of the store, other partitions fail immediately instead of trying their own
 * listing. Otherwise each partition would wait for its own timeout.
 */
const FAILURE_VALIDITY_MS = 1000;
const UNLISTED =
  'The partition stays offline until the store can be listed. If its disk was not restored from a backup, you can ' +
  'restart the broker with rsm.config.unverified.start.timeout.ms=0';
const REBUILD = 'run skarab rebuild-tiered, or see skarab verify-storage';

export class LogRepair {
  readonly #environment: TieringEnvironment;
  readonly #reader: RemoteReader;
  readonly #limit = new ConcurrencyLimit(CONCURRENCY);
  /**
   * The time at which each log began to wait for its first listing of the store. After `unverified.start.timeout.ms`, a
   * log may start without a listing. Once a listing has succeeded, the time is set to Infinity. The timeout then never
   * expires, so it cannot start a log that the listing has shown to be outdated.
   */
  readonly #waitingSinceMs = new WeakMap<PartitionLog, number>();
  /** When a listing last failed. */
  #failedAtMs = Number.NEGATIVE_INFINITY;

  constructor(environment: TieringEnvironment, reader: RemoteReader) {
    this.#environment = environment;
    this.#reader = reader;
  }

  /** Returns whether `step` has something to do. */
  isNeeded({ replica, remote }: RepairedPartition): boolean {
    if (remote === undefined)
      return replica.isAwaitingHistory && this.#environment.cluster.metadataTopic() === undefined;
    return replica.isAwaitingHistory || lacksEpochs(replica, remote) || beginsWithGap(replica, remote);
  }

  /**
   * Runs the next repair step. Errors of the store are passed on.
   *
   * @throws StateError if the step is not yet known to be safe.
   */
  step(partition: RepairedPartition, signal: AbortSignal): Promise<void> {
    const { log } = partition.replica;
    if (!this.#waitingSinceMs.has(log)) this.#waitingSinceMs.set(log, this.#environment.clock.monotonicMs());
    return this.#limit.run(async () => {
      const { replica, remote } = partition;
      if (signal.aborted || !this.isNeeded(partition)) return;
      if (remote === undefined || replica.isAwaitingHistory) await this.#resume(partition, signal);
      else if (lacksEpochs(replica, remote)) await this.#restoreEpochs(replica, remote);
      else await this.#passGap(partition, remote, signal);
    });
  }

  /**
   * Returns the leader epochs and the producer state of a log as of the end of a segment.
   *
   * @throws KafkaError if they cannot be read from the store.
   */
  async historyAfter(segment: RemoteSegment, logStartOffset: number): Promise<LogHistory> {
    const { store, counts } = this.#environment;
    counts.add(segment.topic, 'restoreRequests');
    try {
      const epochs = await this.#epochsOf(segment);
      const stored = await store.index(segment, 'producerSnapshot');
      const producers = decodeSnapshot(stored, `the producers of segment ${segment.id}`);
      // For a rebuilt segment, keep only the producers with open transactions. The segment may come from another
      // cluster, and this cluster may assign the same producer IDs to new producers. Their batches would then be
      // mistaken for duplicates.
      const open = producers.filter(({ currentTxnFirstOffset }) => currentTxnFirstOffset !== null);
      const producerSnapshot = segment.isRebuilt === true ? encodeSnapshot(open) : stored;
      return { logStartOffset, endOffset: segment.nextOffset, epochs, producerSnapshot };
    } catch (error) {
      counts.add(segment.topic, 'restoreErrors');
      store.forget(segment);
      throw error;
    }
  }

  async #resume(partition: RepairedPartition, signal: AbortSignal): Promise<void> {
    const { replica, at } = partition;
    const { leaderEpoch } = replica;
    const isUnchanged = (): boolean =>
      !signal.aborted && replica.leaderEpoch === leaderEpoch && replica.isAwaitingHistory && this.isNeeded(partition);
    const { log } = replica;
    // Check that the metadata lists the segments in the store. A log without any epoch may have lost its directory, so
    // all segments are checked. For other logs, checking the last segments is enough.
    if (log.latestEpoch === null) await this.#requireAllListed(partition, Number.POSITIVE_INFINITY, signal);
    else await this.#requireEndListed(partition, signal);
    if (!isUnchanged()) return;

    const { remote } = partition;
    const newest = newestOf(remote?.table.all() ?? []);
    if (remote === undefined || newest === undefined || newest.nextOffset <= log.logEndOffset)
      return replica.resumeAfter(null);

    const hasDiverged =
      newest.isRebuilt === true && log.logEndOffset > 0 && (await this.#hasDiverged(log, remote.table));
    if (!isUnchanged()) return;
    if (hasDiverged) return replica.resumeAfter(null);

    if (lastEpochOf(newest) >= leaderEpoch) {
      await replica.requestLeaderEpoch(lastEpochOf(newest) + 1);
      await this.#environment.cluster.catchUp();
      if (!isUnchanged()) return;
      throw new StateError(
        `The store has later records than the log, of the leader epoch ${lastEpochOf(newest)}, and the controller has ` +
          `not raised the partition's epoch from ${leaderEpoch}. If it is JVM Kafka, restart this broker until it has`,
      );
    }

    const history = await this.historyAfter(newest, 0);
    if (!isUnchanged()) return;
    if (!continues(log, history.epochs)) return replica.resumeAfter(null);

    // The local records are about to be deleted, so first confirm that the store has their copies.
    for (let offset = log.localStartOffset; offset < log.logEndOffset; ) {
      const [segment] = remote.table.containing(offset);
      if (segment !== undefined) await this.#environment.store.confirm(segment, signal);
      offset = segment?.nextOffset ?? remote.table.startAbove(offset) ?? log.logEndOffset;
    }

    if (!isUnchanged()) return;
    const logStartOffset = Math.max(log.logStartOffset, resumedStartOffset(remote.table, history.epochs));
    await replica.resumeAfter({ ...history, logStartOffset });
    this.#environment.logger.warn(
      { topic: at.topic, partition: at.partition, logStartOffset, logEndOffset: history.endOffset },
      'an empty or outdated log continues after its remote segments; later records are lost, and their offsets are used again',
    );
  }

  /**
   * Returns whether the log's records differ from those of the rebuilt segments. Comparing leader epochs is not enough,
   * because a controller that was restored from a backup assigns the same epochs again. Errors of the store are passed
   * on.
   *
   * @throws StateError if there is a gap between the log and the segments.
   */
  async #hasDiverged(log: PartitionLog, table: SegmentTable): Promise<boolean> {
    const lastOffset = log.logEndOffset - 1;
    const all = table.containing(lastOffset);
    const rebuilt = all.filter(({ isRebuilt }) => isRebuilt === true);
    const checksum = log.tier.checksumAt(lastOffset);
    // The log's last record is only in remote storage, so there is no local checksum to compare. Instead, treat the log
    // as diverged if both a copied and a rebuilt segment contain that offset, because the rebuilt segment then comes
    // from another history.
    if (checksum === undefined && rebuilt.length > 0 && rebuilt.length < all.length) return true;
    for (const segment of checksum === undefined ? [] : rebuilt)
      if ((await this.#reader.checksumAt(segment, lastOffset)) !== checksum) return true;

    const gap = table.firstGap(log.localStartOffset, log.logEndOffset + 1);
    if (gap === undefined) return false;
    throw new StateError(
      `The store has later records than the log, but not the offset ${gap}. To continue after them, stop the broker ` +
        `and move its directory ${log.directory} out of the log directory`,
    );
  }

  async #passGap(partition: RepairedPartition, remote: RemoteLog, signal: AbortSignal): Promise<void> {
    const { replica, at } = partition;
    const from = replica.log.logStartOffset;
    const to = remote.firstOffset;
    await this.#requireAllListed(partition, to, signal);
    if (signal.aborted || !replica.isLeader || !replica.log.config.isTiered || partition.remote?.firstOffset !== to)
      return;
    replica.deleteRecordsBefore(to);
    if (replica.log.logStartOffset < to) throw new StateError(`The log start offset cannot be raised to ${to}`);
    this.#environment.logger.warn(
      { topic: at.topic, partition: at.partition, from, to },
      'raised the log start offset, because neither the metadata nor the store has these offsets',
    );
  }

  async #restoreEpochs(replica: TieredReplica, remote: RemoteLog): Promise<void> {
    const { log } = replica;
    const earliest = log.epochEntries[0]!;
    const { version } = log.tier;
    for (const anchor of anchorsBefore(remote.table, earliest)) {
      const history = await this.#epochsOf(anchor);
      if (replica.log !== log || log.tier.version !== version || log.epochEntries[0] !== earliest) return;
      const entries = withEarlierEpochs(log.epochEntries, anchor, history);
      if (entries[0]!.startOffset === earliest.startOffset) continue;
      log.tier.restoreEpochs(entries);
      const fields = { topic: replica.topic, partition: replica.index, before: earliest.startOffset };
      this.#environment.logger.warn(fields, 'restored lost leader epochs from remote storage');
      return;
    }
    throw new StateError(
      `The log has lost its leader epochs before offset ${earliest.startOffset}, and the store has several histories ` +
        'there, so it serves none. Make another replica the leader, or restore the file leader-epoch-checkpoint',
    );
  }

  async #epochsOf(segment: RemoteSegment): Promise<EpochEntry[]> {
    const bytes = await this.#environment.store.index(segment, 'leaderEpoch');
    return decodeEpochs(bytes, `the epochs of segment ${segment.id}`);
  }

  /** @throws StateError if the store has a complete segment that begins below `offset` and is not in the metadata. */
  async #requireAllListed(partition: RepairedPartition, offset: number, signal: AbortSignal): Promise<void> {
    for await (const object of this.#environment.store.list(signal, partition.at))
      if (object.isManifest && object.segment !== undefined && object.segment.startOffset < offset)
        await this.#requireListed(partition, object, partition.replica.log.logStartOffset, signal);
  }

  /**
   * Checks that the log is not older than the store. It would be older after its disk was restored from a backup.
   *
   * @throws StateError if the store's last segment ends after the log and is not in the metadata.
   * @throws StateError if the store cannot be listed and `unverified.start.timeout.ms` has not passed yet.
   */
  async #requireEndListed(partition: RepairedPartition, signal: AbortSignal): Promise<void> {
    const { clock, logger, store } = this.#environment;
    const { at } = partition;
    const { log } = partition.replica;
    const isOverdue = (): boolean =>
      clock.monotonicMs() - this.#waitingSinceMs.get(log)! >= store.unverifiedStartTimeoutMs;
    const hasJustFailed = clock.monotonicMs() - this.#failedAtMs < FAILURE_VALIDITY_MS;
    let last: SegmentObject[] | undefined;

    try {
      if (!(hasJustFailed && isOverdue())) last = await this.#lastManifests(at, signal);
    } catch (error) {
      if (!(error instanceof ObjectStoreError) || signal.aborted) throw error;
      this.#failedAtMs = clock.monotonicMs();
      if (!isOverdue()) throw new StateError(`${UNLISTED}: ${error.message}`, { cause: error });
    }

    if (last === undefined)
      return logger.warn(
        { topic: at.topic, partition: at.partition, logEndOffset: log.logEndOffset },
        'cannot list the store, so the log is served as it is; if it comes from a backup, its later offsets are used again',
      );

    this.#waitingSinceMs.set(log, Number.POSITIVE_INFINITY);
    for (const manifest of last) await this.#requireListed(partition, manifest, log.logEndOffset, signal);
  }

  /**
   * Returns the manifests of a partition's last segments in the store, which are the segments with the highest start
   * offset.
   */
  async #lastManifests(at: TopicIdPartition, signal: AbortSignal): Promise<SegmentObject[]> {
    let last: SegmentObject[] = [];
    for await (const object of this.#environment.store.list(signal, at)) {
      if (!object.isManifest || object.segment === undefined) continue;
      const lead = object.segment.startOffset - (last[0]?.segment?.startOffset ?? 0);
      if (lead >= 0) last = lead > 0 ? [object] : [...last, object];
    }
    return last;
  }

  /**
   * @throws StateError if the manifest's segment is not in the metadata, although it has records at or after `offset`.
   */
  async #requireListed(
    partition: RepairedPartition,
    manifest: SegmentObject,
    offset: number,
    signal: AbortSignal,
  ): Promise<void> {
    const { store } = this.#environment;
    const { key } = manifest;
    const segment = manifest.segment!;
    // The segment may have been deleted since the listing, so check that its manifest still exists.
    if (partition.remote?.table.get(segment.id) !== undefined || !(await store.has(key, signal))) return;
    if (segment.startOffset < offset && (await store.summaryOf(segment)).nextOffset <= offset) return;
    throw new StateError(`The store has the segment ${key}, which the metadata lacks; ${REBUILD}`);
  }
}

/**
 * True if remote segments have records from before the log's first known epoch. False for a log with no epochs at all,
 * which needs no repair because it is initialized again from its leader.
 */
function lacksEpochs({ log }: TieredReplica, remote: RemoteLog): boolean {
  const { epochsKnownFrom } = remote;
  if (epochsKnownFrom === log.logStartOffset || log.localStartOffset === log.logStartOffset) return false;
  return log.epochEntries.length > 0 && remote.table.containing(epochsKnownFrom - 1).length > 0;
}

function beginsWithGap({ log, isLeader }: TieredReplica, remote: RemoteLog): boolean {
  return isLeader && remote.firstOffset > log.logStartOffset;
}
