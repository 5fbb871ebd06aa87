/**
 * Copies segments to the store, and deletes them from it. The steps are ordered so that a crash at any point is
 * harmless.
 *
 * To copy a segment:
 * 1. Write the metadata record COPY_STARTED.
 * 2. Store the objects.
 * 3. Write COPY_FINISHED. Only now may a replica delete its local segment.
 *
 * To delete a segment:
 * 1. Write DELETE_STARTED.
 * 2. Delete the objects.
 * 3. Write DELETE_FINISHED. Until then, the metadata names every object that may still be in the store.
 *
 * Source: RemoteLogManager (copyLogSegment, deleteRemoteLogSegment).
 */
import { ConcurrencyLimit, readBytes, StateError, sleep } from '@skarab/base';
import type { PartitionLog } from '@skarab/log';
import { type RemoteSegment, SegmentState, type TopicIdPartition } from '../core/remote-segment.ts';
import type { TieredReplica, TieringEnvironment } from '../ports.ts';
import type { MetadataTopic } from './metadata-topic.ts';
import { repeat } from './repeated-task.ts';

const QUOTA_CHECK_MS = 50;
/**
 * To verify that the configured store is the right one, at most this many segments of other partitions are looked up in
 * it.
 */
const MAX_PROBED_SEGMENTS = 3;
/**
 * At most this many partitions are searched for such segments. The limit is needed because each of thousands of
 * partitions runs the search before its first copy.
 */
const MAX_PROBE_CANDIDATES = 100;
/**
 * The number of concurrent segment deletions per partition. A retention round also ends once this many deletions have
 * failed.
 */
const DELETIONS_PER_GROUP = 20;

/** An attempt to copy a segment. If the attempt fails, `phase` tells the caller what it may have left behind. */
export interface CopyAttempt {
  segment: RemoteSegment;
  /**
   * How far the copy has got. In the phase `storing`, some of the segment's objects may exist. In the phase
   * `finishing`, all its objects exist, and COPY_FINISHED may already have been written.
   */
  phase: 'starting' | 'storing' | 'finishing';
}

export class SegmentTransfers {
  /**
   * The concurrency limits for copies (`remote.log.manager.copier.thread.pool.size`) and for deletions
   * (`remote.log.manager.expiration.thread.pool.size`).
   */
  readonly copies = new ConcurrencyLimit(1);
  readonly deletions = new ConcurrencyLimit(1);
  readonly #environment: TieringEnvironment;
  readonly #metadata: MetadataTopic;

  constructor(environment: TieringEnvironment, metadata: MetadataTopic) {
    this.#environment = environment;
    this.#metadata = metadata;
    this.onConfigChanged();
  }

  onConfigChanged(): void {
    const config = this.#environment.config();
    this.copies.resize(config.get('remote.log.manager.copier.thread.pool.size'));
    this.deletions.resize(config.get('remote.log.manager.expiration.thread.pool.size'));
  }

  /**
   * Copies the segment that the log's `nextToCopy` has just returned. Errors of the disk, the store and the metadata
   * topic are passed on.
   */
  async copy(attempt: CopyAttempt, replica: TieredReplica, signal: AbortSignal): Promise<void> {
    const { counts, config } = this.#environment;
    const { segment } = attempt;
    const { log } = replica;
    const { version } = log.tier;
    const requireUnchanged = (): void => {
      signal.throwIfAborted();
      if (log.tier.version !== version) throw new StateError('The log was truncated or moved during the copy');
    };

    // A copy holds no concurrency slot while it waits for the metadata topic. Otherwise one unavailable metadata
    // partition would block all copies.
    await this.copies.run(() => this.#requireOwnStore(segment, signal));
    await this.copies.run(async () => {
      requireUnchanged();
      await this.#requireIntact(segment, replica, signal, requireUnchanged);
    });
    requireUnchanged();
    await this.#metadata.append([segment], signal);
    attempt.phase = 'storing';
    const customMetadata = await this.copies.run(async () => {
      requireUnchanged();
      return this.#store(segment, log, signal);
    });

    const maxBytes = config().get('remote.log.metadata.custom.metadata.max.bytes');
    if (customMetadata !== null && customMetadata.length > maxBytes) {
      throw new StateError(
        `The custom metadata of a segment has ${customMetadata.length} bytes; raise remote.log.metadata.custom.metadata.max.bytes`,
      );
    }
    requireUnchanged();
    attempt.segment = { ...segment, customMetadata };
    if (!(await this.#finish(attempt, signal)))
      throw new StateError('Another broker has deleted the segment during its copy');
    counts.add(segment.topic, 'copyBytes', segment.size);
  }

  /**
   * Cleans up after failed copies in the background. Each copy is either marked as finished or deleted, with retries
   * until that succeeds.
   *
   * Only this broker can do the cleanup. Another broker may have deleted the segment while the upload was still
   * running, and would not know about the objects that were uploaded afterwards.
   */
  settle(attempts: readonly CopyAttempt[]): void {
    const pending = attempts.filter(({ phase }) => phase !== 'starting');
    if (pending.length === 0) return;
    const done = new AbortController();
    const signal = AbortSignal.any([this.#environment.signal, done.signal]);
    const run = async (): Promise<boolean> => {
      const attempt = pending.at(-1)!;
      const isFinished = attempt.phase === 'finishing' && (await this.#finish(attempt, signal));
      if (!isFinished) await this.#deleteObjects(attempt.segment, signal);
      pending.pop();
      if (pending.length === 0) done.abort();
      return true;
    };
    const { topic, partition } = pending[0]!.segment;
    const failure = 'cannot clean up after a failed copy to remote storage';
    void repeat(this.#environment, signal, { failure, fields: { topic, partition }, run });
  }

  /**
   * Deletes segments of one partition. If a few deletions fail, the others still run, and the first error is thrown at
   * the end.
   */
  async delete(segments: readonly RemoteSegment[], signal: AbortSignal): Promise<void> {
    const unmarked = segments.filter(({ state }) => state !== SegmentState.DELETE_STARTED);
    await this.#mark(unmarked, SegmentState.DELETE_STARTED, signal);
    const errors: unknown[] = [];
    for (let from = 0; from < segments.length && errors.length < DELETIONS_PER_GROUP; from += DELETIONS_PER_GROUP) {
      const group = segments.slice(from, from + DELETIONS_PER_GROUP);
      const results = await Promise.allSettled(group.map((segment) => this.#deleteObjects(segment, signal)));
      const deleted = group.filter((_, index) => results[index]!.status === 'fulfilled');
      await this.#mark(deleted, SegmentState.DELETE_FINISHED, signal);
      for (const result of results) if (result.status === 'rejected') errors.push(result.reason);
    }
    if (errors.length > 0) throw errors[0];
  }

  /** Deletes the objects of a segment without changing its metadata. Errors of the store are passed on. */
  #deleteObjects(segment: RemoteSegment, signal: AbortSignal): Promise<void> {
    const { store, counts } = this.#environment;
    return this.deletions.run(async () => {
      signal.throwIfAborted();
      counts.add(segment.topic, 'deleteRequests');
      await store.delete(segment, signal).catch((error: unknown) => {
        if (!signal.aborted) counts.add(segment.topic, 'deleteErrors');
        throw error;
      });
    });
  }

  /**
   * Marks a copy as finished. Returns false if the copy was abandoned during the upload, either by the next leader or
   * because the topic was deleted.
   */
  async #finish(attempt: CopyAttempt, signal: AbortSignal): Promise<boolean> {
    const { segment } = attempt;
    attempt.phase = 'finishing';
    await this.#mark([segment], SegmentState.COPY_FINISHED, signal);
    const recorded = this.#metadata.partitionFor(segment)?.state.tableOf(segment).get(segment.id);
    if (recorded?.state === SegmentState.COPY_FINISHED) return true;
    attempt.phase = 'storing';
    return false;
  }

  async #mark(segments: readonly RemoteSegment[], state: SegmentState, signal: AbortSignal): Promise<void> {
    const marked = segments.map((segment) => ({ ...segment, state }));
    if (marked.length > 0) await this.#metadata.append(marked, signal);
  }

  /**
   * Verifies that the configured store is the store that holds the existing segments. An empty mount point or a wrong
   * prefix also accepts uploads. But copies made there vanish once the mistake is corrected, and by then their local
   * segments are already deleted.
   *
   * @throws StateError if the store has none of the expected segments.
   */
  async #requireOwnStore(at: TopicIdPartition, signal: AbortSignal): Promise<void> {
    const { store } = this.#environment;
    const keys: string[] = [];
    for (const segment of this.#segmentsToProbe(at)) {
      keys.push(store.keysOf(segment)[0]!);
      if (await store.has(keys.at(-1)!, signal)) return;
    }
    if (keys.length === 0) return;
    throw new StateError(
      `The store lacks ${keys[0]} and other segments that were copied to it. Check its mount, bucket and prefix. ` +
        'If the objects are permanently lost, see "After the store has lost everything" in docs/tiered-storage/recovery.md',
    );
  }

  /**
   * Yields the segments to look up in the store: first this partition's last and first segment, then the newest
   * segments of other partitions.
   */
  *#segmentsToProbe(at: TopicIdPartition): Generator<RemoteSegment> {
    const table = this.#metadata.partitionFor(at)?.state.tableOf(at);
    const own = table?.lastFinished;
    if (own !== undefined) yield own;
    const first = table?.all().find(({ state }) => state === SegmentState.COPY_FINISHED);
    if (first !== undefined && first.id !== own?.id) yield first;
    const others = Iterator.from(this.#metadata.ready)
      .flatMap(({ state }) => state.tables())
      .map(({ lastFinished }) => lastFinished)
      .filter((segment) => segment !== undefined)
      .filter(({ id, topicId }) => id !== own?.id && this.#environment.cluster.hasTopic(topicId));
    yield* [...others.take(MAX_PROBE_CANDIDATES)]
      .sort((a, b) => b.maxTimestamp - a.maxTimestamp)
      .slice(0, MAX_PROBED_SEGMENTS);
  }

  /**
   * Verifies that the local segment is intact, because other replicas may still have records that this replica has
   * lost. The check runs before the upload. Otherwise each retry of a damaged segment would upload it again and add
   * records to the metadata topic. Errors of `requireUnchanged` are passed on.
   *
   * @throws StateError if the segment is damaged.
   */
  async #requireIntact(
    segment: RemoteSegment,
    replica: TieredReplica,
    signal: AbortSignal,
    requireUnchanged: () => void,
  ): Promise<void> {
    const { cluster, store, logger } = this.#environment;
    const { topic, partition, startOffset } = segment;
    requireLocal(segment, replica.log);
    const log = replica.log.tier.openLog(segment);
    const { intactSize, nextOffset, isDense } = await store
      .inspect(log, startOffset, signal)
      .finally(() => log.release());
    // A segment that was truncated meanwhile is not damaged.
    requireUnchanged();

    const advice = 'Make another replica the leader, or skip its records with kafka-delete-records.sh';
    if (intactSize < segment.size)
      throw new StateError(`The segment at offset ${startOffset} is damaged at position ${intactSize}. ${advice}`);

    // Distinguish damage from compaction, which can leave gaps anywhere. Damage leaves a single gap at the end of the
    // segment: either the file was truncated between two batches, or the next file was lost.
    const mayBeCompacted = !isDense || segment.nextOffset <= (cluster.cleanedOffset(replica) ?? 0);
    if (nextOffset >= segment.nextOffset || mayBeCompacted) return;
    const gap = `lacks the offsets ${nextOffset} to ${segment.nextOffset - 1}, and compaction does not explain that`;
    if (replica.registration.replicas.length > 1)
      throw new StateError(`The segment at offset ${startOffset} ${gap}. ${advice}`);
    logger.warn({ topic, partition, startOffset }, `a segment ${gap}; it is copied, because no other replica has them`);
  }

  /** Uploads the segment, and returns its custom metadata. */
  async #store(segment: RemoteSegment, log: PartitionLog, signal: AbortSignal): Promise<Uint8Array | null> {
    const { store, counts } = this.#environment;
    requireLocal(segment, log);
    const files = log.tier.open(segment);

    try {
      const [offset, timestamp, transaction] = await Promise.all([
        readBytes(files.offsetIndex),
        readBytes(files.timeIndex),
        readBytes(files.txnIndex),
      ]);

      const indexes = {
        offset,
        timestamp,
        producerSnapshot: files.producerSnapshot,
        leaderEpoch: files.leaderEpochs,
        transaction: segment.hasAborts ? transaction : null,
      };
      counts.add(segment.topic, 'copyRequests');
      const pace = (size: number): Promise<void> => this.#pace(segment.topic, size, signal);
      return await store.copy(segment, { log: files.log, indexes }, { signal, pace });
    } finally {
      files.log.release();
    }
  }

  /** Throttles uploads to `remote.log.manager.copy.max.bytes.per.second`. */
  async #pace(topic: string, size: number, signal: AbortSignal): Promise<void> {
    const { quotas, counts, clock } = this.#environment;
    while (quotas.copy.isExceeded(clock.monotonicMs())) {
      counts.add(topic, 'copyThrottleMs', QUOTA_CHECK_MS);
      await sleep(clock, QUOTA_CHECK_MS, signal);
      signal.throwIfAborted();
    }
    quotas.copy.record(size, clock.monotonicMs());
  }
}

function requireLocal(segment: RemoteSegment, log: PartitionLog): void {
  if (!log.segmentBaseOffsets.includes(segment.startOffset))
    throw new StateError('The segment was deleted before its copy');
}
