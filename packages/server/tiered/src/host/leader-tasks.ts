/**
 * The tiering tasks of a partition's leader during one leader epoch. The leader copies closed segments to remote
 * storage, and deletes remote segments that are no longer needed.
 *
 * Source: RemoteLogManager.RLMCopyTask, RLMExpirationTask.
 */
import { finishInTurns, randomUuid, type Uuid } from '@skarab/base';
import type { ClosedSegment } from '@skarab/log';
import type { RemoteLog } from '../core/remote-log.ts';
import { type RemoteSegment, SegmentState } from '../core/remote-segment.ts';
import { findGarbage, type RetainedLog, retainedFrom } from '../core/retention-plan.ts';
import type { TieredReplica, TieringEnvironment } from '../ports.ts';
import { repeat } from './repeated-task.ts';
import type { CopyAttempt, SegmentTransfers } from './segment-transfers.ts';

interface LedPartition {
  readonly replica: TieredReplica;
  /** The remote part of the log; undefined until the remote log metadata has been read. */
  readonly remote: RemoteLog | undefined;
  /** The finished copies that turned out to be missing or incomplete when local retention checked them. */
  readonly faulty: ReadonlyMap<Uuid, RemoteSegment>;
  /** Tells the replica's log which of its offsets are in remote storage, according to the remote log metadata. */
  refresh(): void;
}

export const INITIAL_STATUS = { storedBytes: 0, deleteLagSegments: 0, deleteLagBytes: 0, computationMs: 0 };

export class LeaderTasks {
  readonly leaderEpoch: number;
  /** The statistics of the last retention round. */
  readonly status = { ...INITIAL_STATUS };
  /**
   * True while all remote segments are being deleted because tiering was disabled for the topic. The log must not rely
   * on those segments, even if tiering is enabled again.
   */
  isDeletingAll = false;
  readonly #environment: TieringEnvironment;
  readonly #transfers: SegmentTransfers;
  readonly #partition: LedPartition;
  readonly #sinceMs: number;
  readonly #stopping = new AbortController();
  /** The copies that have definitely failed. Retention will delete them. */
  readonly #failed = new Map<Uuid, CopyAttempt>();
  #copying: Uuid | undefined;

  constructor(environment: TieringEnvironment, transfers: SegmentTransfers, partition: LedPartition) {
    const { topic, index, leaderEpoch } = partition.replica;
    this.leaderEpoch = leaderEpoch;
    this.#environment = environment;
    this.#transfers = transfers;
    this.#partition = partition;
    this.#sinceMs = environment.clock.monotonicMs();

    const fields = { topic, partition: index };
    this.#reportLostRecords();
    void repeat(environment, this.#stopping.signal, {
      failure: 'cannot delete segments from remote storage',
      fields,
      run: () => this.#expire(),
    });

    void repeat(environment, this.#stopping.signal, {
      failure: 'cannot copy a segment to remote storage; it stays on disk',
      fields,
      run: () => this.#copyNext(),
    });
  }

  stop(): void {
    this.#stopping.abort();
    this.#transfers.settle([...this.#failed.values()]);
  }

  /**
   * Whether the replica is still the leader in this epoch. The replica learns of a new leader shortly before `stop` is
   * called, so the tasks must check this themselves.
   */
  get #isCurrent(): boolean {
    const { isLeader, leaderEpoch } = this.#partition.replica;
    return isLeader && leaderEpoch === this.leaderEpoch && !this.#stopping.signal.aborted;
  }

  /**
   * Warns about remote records that the log does not have. Such records result from an unclean election, or from a disk
   * that was restored with old data.
   */
  #reportLostRecords(): void {
    const { replica, remote } = this.#partition;
    const last = remote?.table.lastFinished;
    const logEndOffset = replica.log.epochEntries.at(-1)?.startOffset ?? 0;
    if (last === undefined || last.nextOffset <= logEndOffset || replica.isAwaitingHistory) return;
    this.#environment.logger.warn(
      { topic: replica.topic, partition: replica.index, logEndOffset, remoteEndOffset: last.nextOffset },
      'the store has records after the end of this log; they are not served, and their offsets are used again',
    );
  }

  /** Copies the next segment, and returns whether to continue with another one immediately. */
  async #copyNext(): Promise<boolean> {
    const { replica, remote } = this.#partition;
    const { log, topic, topicId, index: partition } = replica;
    if (remote === undefined || !this.#isCurrent || !log.config.copiesToRemote) return false;

    this.#partition.refresh();
    const next = log.tier.nextToCopy();
    const closed = next === undefined || log.tier.isDelayed(next) ? this.#nextToReplace(remote) : next;
    if (closed === undefined) return false;

    const { random, counts, logger } = this.#environment;
    const { signal } = this.#stopping;
    const id = randomUuid(random.bytes);
    const state = SegmentState.COPY_STARTED;
    const segment = { ...closed, topic, topicId, partition, id, state, customMetadata: null };
    const attempt: CopyAttempt = { segment, phase: 'starting' };
    this.#copying = id;

    try {
      await this.#transfers.copy(attempt, replica, signal);
    } catch (error) {
      if (!signal.aborted) counts.add(topic, 'copyErrors');
      this.#giveUp(attempt);
      throw error;
    } finally {
      this.#copying = undefined;
    }

    const { startOffset, nextOffset, size } = closed;
    logger.info({ topic, partition, startOffset, nextOffset, size }, 'copied a segment to remote storage');
    // Continue immediately only if this copy has made progress. A copy whose epochs do not match this log's makes no
    // progress, and would otherwise be repeated in a tight loop.
    return log.tier.pendingOffset >= nextOffset && this.#nextToReplace(remote)?.startOffset !== startOffset;
  }

  /**
   * Returns the first local segment that must be copied again, because some of its records are only in faulty copies.
   */
  #nextToReplace(remote: RemoteLog): ClosedSegment | undefined {
    const { faulty, replica } = this.#partition;
    for (const { startOffset, nextOffset } of faulty.values()) {
      const offset = remote.copiedUntil(Math.max(startOffset, replica.log.localStartOffset), nextOffset, faulty);
      if (offset < nextOffset) return replica.log.tier.nextToCopy(offset);
    }
    return undefined;
  }

  #giveUp(attempt: CopyAttempt): void {
    const { id } = attempt.segment;
    const isStarted = this.#partition.remote?.table.get(id)?.state === SegmentState.COPY_STARTED;
    if (this.#isCurrent && isStarted && attempt.phase !== 'finishing') this.#failed.set(id, attempt);
    else this.#transfers.settle([attempt]);
  }

  /** Runs one round of remote retention, and returns whether to run another one immediately. */
  async #expire(): Promise<boolean> {
    const { replica, remote } = this.#partition;
    if (remote === undefined || !this.#isCurrent || replica.isAwaitingHistory) return false;

    const { cluster, clock, store } = this.#environment;
    const { config } = replica.log;
    const { isTiered } = config;
    const startMs = clock.monotonicMs();
    if (isTiered) {
      const startOffset = await finishInTurns(retainedFrom(remote, this.#retained()), clock);
      // Check the leadership and the configuration again. Planning yields to the event loop, and an operator may have
      // extended the retention meanwhile.
      if (!this.#isCurrent || replica.log.config !== config) return false;
      replica.deleteRecordsBefore(startOffset);
    }

    // If tiering was disabled and the remote segments must be deleted, use an infinite log start offset. That makes
    // every remote segment deletable.
    const log = { ...this.#retained(), ...(config.deletesRemote && { logStartOffset: Number.POSITIVE_INFINITY }) };
    const leader = {
      leaderEpoch: this.leaderEpoch,
      isNew: startMs - this.#sinceMs < store.timeoutMs,
      highestRemoteOffset: remote.highestOffset,
      failed: new Set(this.#failed.keys()),
      faulty: this.#partition.faulty,
      isBeingCopied: (id: Uuid) => id === this.#copying,
    };

    const { segments, count, bytes, storedBytes } = await finishInTurns(findGarbage(remote, log, leader), clock);
    const computationMs = clock.monotonicMs() - startMs;
    Object.assign(this.status, { storedBytes, deleteLagSegments: count, deleteLagBytes: bytes, computationMs });
    if (count === 0) return false;

    // Catch up with the controller before deleting. A stale leader may have a stale configuration, and would delete
    // segments that the new leader relies on.
    await Promise.all([cluster.catchUp(), cluster.persistLogStart(replica)]);
    if (!this.#isCurrent || replica.log.config !== config) return false;

    this.isDeletingAll = !isTiered;
    await this.#transfers.delete(segments, this.#stopping.signal).finally(() => {
      this.isDeletingAll = false;
    });
    for (const { id } of segments) this.#failed.delete(id);
    const fields = { topic: replica.topic, partition: replica.index, count: segments.length };
    this.#environment.logger.info({ ...fields, logStartOffset: replica.log.logStartOffset }, 'deleted remote segments');
    // Run another round immediately, which also updates the status.
    return true;
  }

  #retained(): RetainedLog {
    const { config, logStartOffset, highWatermark, tier } = this.#partition.replica.log;
    const nowMs = this.#environment.nowMs();
    return { config, logStartOffset, highWatermark, localBytesFrom: (offset) => tier.bytesFrom(offset), nowMs };
  }
}
