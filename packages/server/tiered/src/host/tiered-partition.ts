/** A replica whose topic is tiered, or still has remote segments to delete. It keeps the offsets of its log in step with the remote metadata. */
import { RemoteLog } from '../core/remote-log.ts';
import type { TopicIdPartition } from '../core/remote-segment.ts';
import type { TieredReplica, TieringEnvironment } from '../ports.ts';
import { INITIAL_STATUS, LeaderTasks } from './leader-tasks.ts';
import type { LogRepair } from './log-repair.ts';
import type { MetadataTopic } from './metadata-topic.ts';
import { repeat } from './repeated-task.ts';
import type { SegmentTransfers } from './segment-transfers.ts';

interface TieredPartitionParts {
  readonly environment: TieringEnvironment;
  readonly metadata: MetadataTopic;
  readonly transfers: SegmentTransfers;
  readonly repair: LogRepair;
}

export class TieredPartition {
  readonly replica: TieredReplica;
  readonly at: TopicIdPartition;
  readonly #parts: TieredPartitionParts;
  #tasks: LeaderTasks | undefined;
  #leaderEpoch: number | undefined;
  /** Set while the log is being repaired. */
  #repairing: AbortController | undefined;

  constructor(replica: TieredReplica, parts: TieredPartitionParts) {
    this.replica = replica;
    this.at = { topic: replica.topic, topicId: replica.topicId, partition: replica.index };
    this.#parts = parts;
  }

  /** The remote part of the log; undefined until the metadata has been read to its end. */
  get remote(): RemoteLog | undefined {
    const source = this.#parts.metadata.partitionFor(this.at);
    return source?.isReady === true ? new RemoteLog(() => source.state.tableOf(this.at), this.replica.log) : undefined;
  }

  /** All figures are 0 unless this broker is the leader and has read the metadata. */
  get status(): Readonly<LeaderTasks['status']> {
    return this.#tasks?.status ?? INITIAL_STATUS;
  }

  /** Starts or stops the tasks of a leader. */
  applyRole(): void {
    const { isLeader, leaderEpoch } = this.replica;
    if (leaderEpoch !== this.#leaderEpoch || (!isLeader && this.#tasks !== undefined)) this.stop();
    this.#leaderEpoch = leaderEpoch;
    // Looking for the metadata also starts reading it, which a follower needs as well.
    if (this.#tasks === undefined && this.remote !== undefined && isLeader)
      this.#tasks = new LeaderTasks(this.#parts.environment, this.#parts.transfers, this);
    this.refresh();
  }

  stop(): void {
    this.#tasks?.stop();
    this.#tasks = undefined;
    this.#repairing?.abort();
    this.#repairing = undefined;
  }

  /** Tells the log which of its records are in remote storage, and starts its repair if the two disagree. */
  refresh(): void {
    const { remote } = this;
    const { tier, config, logStartOffset } = this.replica.log;
    if (!config.isTiered || this.#tasks?.isDeletingAll === true) return;

    // Like Kafka, the log remembers its highest offset after retention has deleted all remote segments.
    const known = tier.highestRemoteOffset;
    const deleted = known === 'unknown' ? -1 : Math.min(known, logStartOffset - 1);
    tier.highestRemoteOffset = remote === undefined ? 'unknown' : Math.max(remote.highestOffset, deleted);
    if (this.#repairing === undefined && this.#parts.repair.isNeeded(this)) this.#startRepair();
  }

  #startRepair(): void {
    const { environment, repair } = this.#parts;
    const repairing = new AbortController();
    this.#repairing = repairing;
    const run = async (): Promise<boolean> => {
      await repair.step(this, repairing.signal);
      if (repairing.signal.aborted || repair.isNeeded(this)) return true;
      repairing.abort();
      this.#repairing = undefined;
      this.refresh();
      return true;
    };
    const fields = { topic: this.at.topic, partition: this.at.partition };
    const failure =
      'a log and its remote segments disagree; nothing is deleted, and the records in doubt are not served';
    void repeat(environment, repairing.signal, { failure, fields, run });
  }
}
