/**
 * A replica whose topic is tiered, or whose topic still has remote segments to delete. This class keeps the tiering
 * offsets of the replica's log consistent with the remote log metadata.
 */
import type { Uuid } from '@skarab/base';
import { RemoteLog } from '../core/remote-log.ts';
import type { RemoteSegment, TopicIdPartition } from '../core/remote-segment.ts';
import type { TieredReplica, TieringEnvironment } from '../ports.ts';
import { INITIAL_STATUS, LeaderTasks } from './leader-tasks.ts';
import type { LocalRetention } from './local-retention.ts';
import type { LogRepair } from './log-repair.ts';
import type { MetadataTopic } from './metadata-topic.ts';
import { repeat } from './repeated-task.ts';
import type { SegmentTransfers } from './segment-transfers.ts';

interface TieredPartitionDependencies {
  readonly environment: TieringEnvironment;
  readonly metadata: MetadataTopic;
  readonly transfers: SegmentTransfers;
  readonly repair: LogRepair;
  readonly retention: LocalRetention;
}

/** The background jobs that a replica runs on demand, each with the message that is logged when it fails. */
const FAILURES = {
  repair: 'cannot reconcile a log with remote storage yet; nothing is deleted, and the records in doubt are not served',
  retention: 'local retention waits, because the store has not confirmed the copy of a segment',
} as const;
type JobName = keyof typeof FAILURES;

const NO_SEGMENTS: ReadonlyMap<Uuid, RemoteSegment> = new Map();

export class TieredPartition {
  readonly replica: TieredReplica;
  readonly at: TopicIdPartition;
  /**
   * The finished copies that turned out to be missing or incomplete when local retention checked them. A leader copies
   * these segments again.
   */
  faulty = NO_SEGMENTS;
  readonly #deps: TieredPartitionDependencies;
  #tasks: LeaderTasks | undefined;
  #leaderEpoch: number | undefined;
  /** The jobs that are running. */
  readonly #jobs = new Map<JobName, { readonly stopping: AbortController; hasFailed: boolean }>();

  constructor(replica: TieredReplica, deps: TieredPartitionDependencies) {
    this.replica = replica;
    this.at = { topic: replica.topic, topicId: replica.topicId, partition: replica.index };
    this.#deps = deps;
  }

  /** The remote part of the log; undefined until the metadata has been read to its end. */
  get remote(): RemoteLog | undefined {
    const source = this.#deps.metadata.partitionFor(this.at);
    return source?.isReady === true ? new RemoteLog(() => source.state.tableOf(this.at), this.replica.log) : undefined;
  }

  /** The tiering statistics. All are 0 unless this broker is the leader and has read the metadata. */
  get status(): Readonly<LeaderTasks['status']> {
    return this.#tasks?.status ?? INITIAL_STATUS;
  }

  /** True if local segments stay on disk because the last attempt to confirm their remote copies has failed. */
  get isBlocked(): boolean {
    return this.#jobs.get('retention')?.hasFailed === true;
  }

  /** True if records are not served because the last attempt to reconcile the log with the store has failed. */
  get isUnavailable(): boolean {
    return this.#jobs.get('repair')?.hasFailed === true;
  }

  /** Starts or stops the tasks of a leader. */
  applyRole(): void {
    const { isLeader, leaderEpoch } = this.replica;
    if (leaderEpoch !== this.#leaderEpoch || (!isLeader && this.#tasks !== undefined)) this.stop();
    this.#leaderEpoch = leaderEpoch;
    // `this.remote` is evaluated for followers too, because accessing it starts reading the metadata.
    if (this.#tasks === undefined && this.remote !== undefined && isLeader)
      this.#tasks = new LeaderTasks(this.#deps.environment, this.#deps.transfers, this);
    this.refresh();
  }

  stop(): void {
    this.#tasks?.stop();
    this.#tasks = undefined;
    for (const name of this.#jobs.keys()) this.#end(name);
  }

  /** Tells the log which of its records are in remote storage, and starts any background jobs that the log needs. */
  refresh(): void {
    const { remote } = this;
    const { tier, config, logStartOffset } = this.replica.log;
    if (!config.isTiered || this.#tasks?.isDeletingAll === true) return;

    // As in JVM Kafka, the log remembers its highest remote offset even after retention has deleted all remote
    // segments.
    const known = tier.highestRemoteOffset;
    const deleted = known === 'unknown' ? -1 : Math.min(known, logStartOffset - 1);
    tier.highestRemoteOffset = remote === undefined ? 'unknown' : Math.max(remote.highestOffset, deleted);
    for (const name of ['repair', 'retention'] as const)
      if (!this.#jobs.has(name) && this.#deps[name].isNeeded(this)) this.#start(name);
  }

  #start(name: JobName): void {
    const { environment, [name]: worker } = this.#deps;
    const job = { stopping: new AbortController(), hasFailed: false };
    const { signal } = job.stopping;
    this.#jobs.set(name, job);
    const run = async (): Promise<boolean> => {
      await worker.step(this, signal).catch((error: unknown) => {
        job.hasFailed = true;
        throw error;
      });
      job.hasFailed = false;
      if (signal.aborted || worker.isNeeded(this)) return true;
      this.#end(name);
      this.refresh();
      return true;
    };
    const fields = { topic: this.at.topic, partition: this.at.partition };
    void repeat(environment, signal, { failure: FAILURES[name], fields, run });
  }

  #end(name: JobName): void {
    this.#jobs.get(name)?.stopping.abort();
    this.#jobs.delete(name);
    if (name === 'retention') this.faulty = NO_SEGMENTS;
  }
}
