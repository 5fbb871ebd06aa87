/**
 * A replica of the metadata log. It connects the raft core with the log, the snapshot files, the other nodes and the
 * state machine.
 *
 * The appends of one event-loop turn are staged, flushed together, and then committed. The replica does not recover
 * from a failure of the log. It reports the failure once, and appends nothing more.
 * Source: org.apache.kafka.raft.KafkaRaftClient.
 */
import { finishInTurns, nextTurn, StateError, StorageError, type Timer, withDeadline } from '@skarab/base';
import type { DescribeQuorumRequest, DescribeQuorumResponse } from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import { ControlHistory } from '../core/control-history.ts';
import { describeQuorum } from '../core/describe-quorum.ts';
import type { OffsetAndEpoch } from '../core/offset-and-epoch.ts';
import { RaftCore } from '../core/raft-core.ts';
import type { RaftEffect } from '../core/raft-effect.ts';
import type { RaftApiKey, RaftApis, RaftRequest, RequestContext } from '../core/raft-messages.ts';
import type { RoleKind } from '../core/roles/role.ts';
import { MAX_BATCH_SIZE_BYTES } from '../core/snapshot-batches.ts';
import type { VoterSet } from '../core/voter-set.ts';
import { CommittedOffsetFile } from './committed-offset-file.ts';
import { CoreRunner } from './core-runner.ts';
import { EffectExecutor } from './effect-executor.ts';
import { FlushBatcher } from './flush-batcher.ts';
import { IncomingRequests } from './incoming-requests.ts';
import { LeaderNotifier } from './leader-notifier.ts';
import type { LeaderAndEpoch, RaftListener } from './listener.ts';
import { LogDelivery } from './log-delivery.ts';
import { ReplacedLogError, requestReplacement } from './log-replacement.ts';
import { Progress } from './progress.ts';
import { QuorumStatistics } from './quorum-statistics.ts';
import type { RaftNodeOptions } from './raft-node-options.ts';
import { ReplicaLog } from './replica-log.ts';
import { replicaOptions } from './replica-options.ts';
import { SnapshotBuilder } from './snapshot-builder.ts';
import { SnapshotFiles } from './snapshot-files.ts';
import { firstToKeep } from './snapshot-retention.ts';

/** How often the retention of snapshots is applied. */
const CLEANUP_INTERVAL_MS = 60_000;
/** Default of `shutdownTimeoutMs`. */
const SHUTDOWN_TIMEOUT_MS = 5000;
const LOST_RECORDS =
  'this controller has lost committed metadata, and does not vote until it has caught up with a leader. Start the other ' +
  'voters. If too few of them are left, stop this node and run skarab repair --config SERVER_PROPERTIES ' +
  '--accept-loss; the latest changes may then be rolled back';

/** Position of an appended batch. */
export interface AppendedBatch {
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly timestampMs: number;
  readonly sizeInBytes: number;
}

/** The name of a replica's state in metrics. */
export type QuorumState =
  | 'leader'
  | 'prospective'
  | 'prospective-voted'
  | 'candidate'
  | 'unattached'
  | 'unattached-voted'
  | 'follower'
  | 'observer';

/** The properties of a `RaftNode` that its metrics read. */
export type QuorumView = Pick<
  RaftNode,
  'state' | 'votedId' | 'epoch' | 'leader' | 'voters' | 'highWatermark' | 'logEndOffset' | 'statistics'
>;

/** A replica of the metadata log. */
export class RaftNode {
  readonly statistics = new QuorumStatistics();
  readonly #options: RaftNodeOptions;
  readonly #history: ControlHistory;
  readonly #core: RaftCore;
  readonly #runner: CoreRunner;
  readonly #snapshots: SnapshotFiles;
  readonly #replica: ReplicaLog;
  readonly #effects: EffectExecutor;
  readonly #flusher: FlushBatcher;
  readonly #progress: Progress;
  readonly #requests = new IncomingRequests();
  readonly #committed: CommittedOffsetFile;
  /** The offset up to which this process has flushed the log. */
  #durableOffset = 0;
  #isFailed = false;
  #onShutdown: () => void = () => {};
  #cleanupTimer: Timer | null = null;

  constructor(options: RaftNodeOptions, listener: RaftListener) {
    const { log, storage, directory, random, clock, logger, nodeId } = options;
    this.#options = options;
    this.#history = new ControlHistory(options.staticVoters);
    this.#snapshots = new SnapshotFiles(storage, directory, random);
    this.#committed = new CommittedOffsetFile(storage, directory);
    this.#replica = new ReplicaLog(log, this.#snapshots, this.#history);
    this.#core = new RaftCore(replicaOptions(options), this.#history, this.#replica);

    this.#runner = new CoreRunner(
      this.#core,
      clock,
      (effect) => this.#execute(effect),
      (error) => this.#fail(error),
    );

    this.#flusher = new FlushBatcher(log, clock, (error, endOffset) => {
      if (error !== null) return this.#fail(error);
      this.#durableOffset = endOffset;
      this.#runner.submit({ kind: 'flushed', endOffset });
      this.#storeCommittedOffset();
    });

    const delivery = new LogDelivery(log, this.#snapshots, listener, logger);
    this.#progress = new Progress({
      log,
      listener,
      delivery,
      leaderNotifier: new LeaderNotifier(nodeId, listener, delivery),
      clock,
      onFailed: (error) => this.#fail(error),
    });

    this.#effects = new EffectExecutor({
      options,
      history: this.#history,
      snapshots: this.#snapshots,
      replica: this.#replica,
      flusher: this.#flusher,
      progress: this.#progress,
      requests: this.#requests,
      stepNow: (input) => this.#runner.stepNow(input),
      submit: (input) => this.#runner.submit(input),
      onShutdown: () => this.#onShutdown(),
    });
  }

  /** The leader as last reported to the listener. */
  get leader(): LeaderAndEpoch {
    return this.#progress.leaderNotifier.leader;
  }

  /** Current role in the quorum. */
  get role(): RoleKind {
    return this.#core.role.kind;
  }

  /** The role as Kafka's metrics name it. Source: KafkaRaftMetrics. */
  get state(): QuorumState {
    const { kind, votedKey } = this.#core.role;
    if (kind === 'follower') return this.voters.get(this.#options.nodeId) === undefined ? 'observer' : kind;
    if (kind === 'resigned') return 'unattached';
    return votedKey !== null && (kind === 'prospective' || kind === 'unattached') ? `${kind}-voted` : kind;
  }

  /** The ID of the node that this one voted for in the current epoch; null if it did not vote. */
  get votedId(): number | null {
    const { role } = this.#core;
    return role.kind === 'leader' ? this.#options.nodeId : (role.votedKey?.id ?? null);
  }

  /** The newest known epoch. */
  get epoch(): number {
    return this.#core.epoch;
  }

  /** Offset up to which the log is committed; null until known. */
  get highWatermark(): number | null {
    return this.#progress.highWatermark;
  }

  get logEndOffset(): number {
    return this.#options.log.endOffset;
  }

  get kraftVersion(): number {
    return this.#core.kraftVersion;
  }

  /** The newest voter set, committed or not. */
  get voters(): VoterSet {
    return this.#history.voters;
  }

  /** The newest finished snapshot. */
  get latestSnapshot(): OffsetAndEpoch | null {
    return this.#snapshots.latest;
  }

  /**
   * Starts the replica. It loads the log and the newest snapshot, and joins the quorum. Requests from other nodes wait
   * until the log is loaded.
   *
   * Resolves once the listener has all committed records and knows the leader. That requires a majority of the voters
   * to be running.
   */
  async start(): Promise<void> {
    const { log, storage, directory } = this.#options;
    storage.makeDirectory(directory);
    this.#snapshots.recover(log.startOffset);
    await this.#replica.load(() => nextTurn(this.#options.clock));
    await finishInTurns(this.#progress.delivery.deliverSnapshot(), this.#options.clock);
    const { canBecomeVoter, nodeId, logger } = this.#options;
    const isAlone = this.voters.size === 1 && this.voters.ids[0] === nodeId;
    const hasLostRecords = this.#committed.load(log.endOffset, isAlone);
    if (hasLostRecords && canBecomeVoter !== false) logger.warn({ file: this.#committed.path }, LOST_RECORDS);
    const election = this.#effects.election.read(isAlone || canBecomeVoter === false, logger);
    const caughtUp = this.#progress.catchUp();
    this.#runner.start({ kind: 'start', election, hasLostRecords });
    await caughtUp;
    this.#scheduleCleanup();
    await this.#progress.leaderNotifier.known;
  }

  /**
   * Appends one batch as the leader of `epoch`. The batch is flushed and committed later, and `handleHighWatermark`
   * reports the commit. `prepare` is called with the batch's position before anything is written. If `prepare` throws,
   * nothing is written.
   *
   * Code path: metadata-record, step 2 — appends to the log of the leader, which is synced in the background.
   *
   * @throws StateError if this node does not lead `epoch`.
   * @throws StateError if the log has failed.
   * @throws StateError if the batch is too large.
   */
  append(epoch: number, values: readonly Uint8Array[], prepare?: (batch: AppendedBatch) => void): AppendedBatch {
    this.#checkLeads(epoch);
    const { log, clock } = this.#options;
    const baseOffset = log.endOffset;
    const timestampMs = clock.nowMs();
    const records = values.map((value) => ({ timestamp: timestampMs, key: null, value }));
    const bytes = buildBatch({ baseOffset, partitionLeaderEpoch: epoch, records });
    if (bytes.length > MAX_BATCH_SIZE_BYTES) {
      throw new StateError(
        `Batch of ${bytes.length} bytes exceeds the metadata log's maximum of ${MAX_BATCH_SIZE_BYTES}`,
      );
    }

    const lastOffset = baseOffset + values.length - 1;
    const batch = { baseOffset, lastOffset, timestampMs, sizeInBytes: bytes.length };
    prepare?.(batch);
    log.append(bytes, epoch);
    this.statistics.onAppended(lastOffset + 1, values.length, clock.monotonicMs());
    this.#progress.delivery.skipTo(lastOffset + 1);
    this.#runner.stepNow({ kind: 'appended' });
    this.#flusher.schedule(this.#options.appendLingerMs);
    this.#runner.runSoon();
    return batch;
  }

  /** Upgrades `kraft.version`; returns the reason for a rejection, or null. */
  upgradeKraftVersion(version: number, validateOnly: boolean): string | null {
    const result = this.#core.upgradeKraftVersion(version, validateOnly);
    if ('reason' in result) return result.reason;
    this.#runner.execute(result);
    return null;
  }

  /** Resigns as leader if `epoch` is the current one. */
  resign(epoch: number): void {
    this.#runner.submit({ kind: 'resign', epoch });
  }

  /**
   * Handles a request of another node or a tool: Fetch, Vote, BeginQuorumEpoch, EndQuorumEpoch, FetchSnapshot,
   * AddRaftVoter, RemoveRaftVoter, UpdateRaftVoter. Never rejects; a stopped node responds with BROKER_NOT_AVAILABLE.
   */
  async handle<K extends RaftApiKey>(
    apiKey: K,
    message: RaftApis[K]['request'],
    context: RequestContext,
  ): Promise<RaftApis[K]['response']> {
    const request = { apiKey, message } as RaftRequest;
    const response = await this.#requests.register(request, (token) =>
      this.#runner.submit({ kind: 'request', token, context, request }),
    );
    return response.message as RaftApis[K]['response'];
  }

  /**
   * Starts a snapshot of everything before `id.offset`. Returns null if that snapshot already exists, or if the log
   * starts after `id.offset`.
   *
   * @throws StateError if `id.offset` exceeds the high watermark.
   */
  createSnapshot(id: OffsetAndEpoch, lastContainedLogTimestampMs: number): SnapshotBuilder | null {
    const { log, clock } = this.#options;
    if (this.#snapshots.has(id) || id.offset < log.startOffset) return null;
    if (id.offset > (this.highWatermark ?? 0)) {
      throw new StateError(
        `Cannot create a snapshot up to offset ${id.offset}: the high watermark is ${this.highWatermark}`,
      );
    }

    const lastOffset = id.offset - 1;
    const header = {
      lastContainedLogTimestampMs,
      kraftVersion: this.#history.kraftVersionAt(lastOffset),
      voters: this.#history.votersAt(lastOffset) ?? null,
    };

    return new SnapshotBuilder(this.#snapshots.create(id), id, header, clock, () => {
      // Delete the new snapshot if a snapshot from the leader has replaced the log while this one was being written.
      if (id.offset < log.startOffset) this.#snapshots.remove(id);
      // Keep the part of the voter history that follows the snapshot's last offset, because a voters record there may
      // still be truncated.
      this.#history.truncateBefore(lastOffset);
    });
  }

  /** Applies the retention limits. Deletes old snapshots, and the log segments before the oldest remaining snapshot. */
  cleanUp(): void {
    const { log, retention, clock, fileDeleteDelayMs } = this.#options;
    const first = firstToKeep(this.#snapshots, log, retention, clock.nowMs());
    if (first === null) return;
    log.deleteBefore(first.offset);
    const deleteFiles = this.#snapshots.forgetBefore(first);
    if (fileDeleteDelayMs === 0) deleteFiles();
    else clock.after(fileDeleteDelayMs, deleteFiles);
  }

  describeQuorum(request: DescribeQuorumRequest): DescribeQuorumResponse {
    return describeQuorum(this.#core.role, this.#options.nodeId, request, this.#runner.nowMs());
  }

  /**
   * Stops the node. If the log has failed, the node stops immediately. Otherwise a leader takes two steps first:
   * 1. It waits until its appends are committed. It skips this step if `isQuorumPossible` resolves to false, and leaves
   *    the appends to the next leader.
   * 2. It hands over the leadership.
   *
   * If there are other voters, each step takes at most `shutdownTimeoutMs`.
   */
  async close(isQuorumPossible: () => Promise<boolean> = async () => true): Promise<void> {
    this.#cleanupTimer?.cancel();
    const { log, shutdownTimeoutMs = SHUTDOWN_TIMEOUT_MS } = this.#options;
    const { waiters, isCatchingUp } = this.#progress;
    if (this.#core.isLeader && !this.#isFailed) {
      const committed = waiters.wait(log.endOffset);
      if (this.voters.size === 1) await committed.catch(() => {});
      else if (await isQuorumPossible()) await this.#waitAtMost(shutdownTimeoutMs, committed);
      else committed.catch(() => {});
    }

    if (!isCatchingUp && !this.#isFailed) {
      const done = new Promise<void>((resolve) => {
        this.#onShutdown = resolve;
      });
      this.#runner.submit({ kind: 'shutdown', deadlineMs: this.#runner.nowMs() + shutdownTimeoutMs });
      await this.#waitAtMost(2 * shutdownTimeoutMs, done);
    }

    this.#stop(new StateError('The raft node has been closed'));
    await log.close();
  }

  #execute(effect: RaftEffect): Promise<void> | null {
    const { log, clock } = this.#options;
    const endOffset = log.endOffset;
    this.#protectCommitted(effect);
    const done = this.#effects.execute(effect);
    this.statistics.onExecuted(effect, log.endOffset - endOffset, clock.monotonicMs());
    return done;
  }

  /**
   * Called before an effect is executed.
   *
   * @throws StateError if the effect would remove committed records.
   */
  #protectCommitted(effect: RaftEffect): void {
    switch (effect.kind) {
      case 'truncate':
      case 'beginSnapshot': {
        const offset = effect.kind === 'truncate' ? effect.offset : effect.id.offset;
        this.#checkTruncation(offset, this.#committed.offset);
        this.#durableOffset = Math.min(this.#durableOffset, offset);
        break;
      }
      case 'reportOtherHistory':
        this.#checkTruncation(effect.offset, effect.committedOffset);
        break;
      case 'reportCaughtUp':
        this.#committed.onCaughtUp();
        this.#storeCommittedOffset();
        break;
      case 'advanceHighWatermark':
        this.#storeCommittedOffset();
        break;
    }
  }

  #checkTruncation(offset: number, committedOffset: number): void {
    if (offset >= committedOffset) return;
    const { storage, directory } = this.#options;
    const problem = `The leader's metadata log differs from offset ${offset} on, but this node's was committed up to ${committedOffset}.`;
    requestReplacement(storage, directory, 'rolled-back');
    throw new ReplacedLogError(`${problem} The node fetches the metadata again when it starts.`);
  }

  #checkLeads(epoch: number): void {
    const { leaderId, epoch: currentEpoch } = this.leader;
    const isLeading = leaderId === this.#options.nodeId && currentEpoch === epoch;
    if (this.#isFailed || !isLeading || !this.#core.isLeader || this.#runner.isWaiting) {
      throw new StateError(`This node does not lead the metadata quorum in epoch ${epoch}`);
    }
  }

  #fail(error: Error): void {
    if (this.#isFailed) return;
    this.#stop(error);
    this.#options.onFault(error);
  }

  #stop(error: Error): void {
    this.#isFailed = true;
    this.#runner.stop();
    this.#flusher.stop();
    this.#effects.stop();
    this.#committed.close();
    this.#requests.close();
    this.#progress.fail(error);
  }

  #scheduleCleanup(): void {
    this.#cleanupTimer = this.#options.clock.after(CLEANUP_INTERVAL_MS, () => {
      this.cleanUp();
      this.#scheduleCleanup();
    });
  }

  #storeCommittedOffset(): void {
    try {
      if (!this.#isFailed) this.#committed.advanceTo(Math.min(this.#core.highWatermark ?? 0, this.#durableOffset));
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      this.#fail(error);
    }
  }

  /** Waits until the promise settles, but at most `timeoutMs`. */
  async #waitAtMost(timeoutMs: number, promise: Promise<unknown>): Promise<void> {
    await withDeadline(this.#options.clock, timeoutMs, promise, () => {}).catch(() => {});
  }
}
