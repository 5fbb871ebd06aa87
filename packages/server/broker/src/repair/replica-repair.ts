/**
 * Keeps damaged replicas from leading, and brings them back online. A damaged replica has no `Partition` until one of
 * these happens:
 *
 * - **A leader responds.** The replica follows it. A log with a gap that the leader can fill is copied again. A leader
 *   in the metadata is not enough, because after an outage it may be dead or damaged too.
 * - **No copy of the lost records exists.** The replica leads with what it has.
 * - **The loss is accepted**, by an unclean election or by `unclean.leader.election.enable`.
 *
 * While the partition has no leader, the replica is assigned to the LOST directory, so that the controller does not
 * elect it. If the controller would elect no other replica either, this class finds one with `chooseLeader`.
 */
import {
  type Clock,
  type Logger,
  mapSliced,
  partitionKeyOf,
  partitionName,
  StorageError,
  type Timer,
} from '@skarab/base';
import type { TopicConfig } from '@skarab/config';
import type { LogManager } from '@skarab/log';
import { LOST_DIRECTORY, type LocalPartition, type LocalReplica, NO_LEADER, replicaDirectory } from '@skarab/metadata';
import { chooseLeader, describeDamage, type ReplicaReport } from '@skarab/protocol/repair';
import type { ReplicaSet } from '../replica/replica-set.ts';
import type { ReplicationEnvironment } from '../replica/replication-environment.ts';
import { type DamagedReplica, describeRemains, isEligible, isOnlyEligible, mayHaveCopies } from './damaged-replica.ts';
import type { RepairPeers } from './repair-peers.ts';

interface ReplicaRepairOptions {
  readonly damaged: readonly DamagedReplica[];
  readonly environment: Pick<ReplicationEnvironment, 'nodeId' | 'aliveBrokerEpoch'>;
  readonly logs: LogManager;
  readonly replicas: ReplicaSet;
  readonly peers: RepairPeers;
  readonly configFor: (topic: string) => TopicConfig;
  readonly reportAsLost: (replica: LocalReplica) => void;
  /** Called when a replica has a log again that it may use. */
  readonly onRepaired: (replica: LocalReplica) => void;
  /** Called after repairs that no change of the metadata accompanies. */
  readonly onReplicasChanged: () => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

const RETRY_MS = 1000;
const WAITING =
  'a partition stays offline because its last leader is damaged, and no other replica is known to be complete. ' +
  'Run skarab repair to see what is missing, or to accept the loss';

export class ReplicaRepair {
  readonly #options: ReplicaRepairOptions;
  readonly #nodeId: number;
  /** An entry is replaced when its metadata changes, which makes the responses in flight obsolete. */
  readonly #damaged: Map<string, DamagedReplica>;
  /** The choice of a leader that was last logged for each entry. */
  readonly #logged = new WeakMap<DamagedReplica, number>();
  #state: 'created' | 'waiting' | 'running' | 'stopped' = 'created';
  #timer: Timer | undefined;

  constructor(options: ReplicaRepairOptions) {
    this.#options = options;
    this.#nodeId = options.environment.nodeId;
    this.#damaged = new Map(options.damaged.map((replica) => [partitionKeyOf(replica), replica]));
  }

  get damaged(): DamagedReplica[] {
    return [...this.#damaged.values()];
  }

  /** Describes the replicas that are damaged or have no leader. */
  reports(): ReplicaReport[] {
    const leaderless = [...this.#options.replicas.all()]
      .filter(({ registration, isOffline }) => registration.leader === NO_LEADER && !isOffline)
      .map(({ topic, topicId, index, registration, log }) => ({
        topic,
        topicId,
        partition: index,
        registration,
        remains: log,
      }));
    return [...this.damaged, ...leaderless].map((replica) => this.#report(replica));
  }

  /** Applies the metadata of a replica. Returns false if the replica is not damaged. */
  update(replica: LocalReplica): boolean {
    const before = this.#damaged.get(partitionKeyOf(replica));
    if (before === undefined) return false;
    const damaged = { ...replica, remains: before.remains };
    this.#damaged.set(partitionKeyOf(replica), damaged);

    // The controller elects a lost replica only on request.
    const wasLost = before.registration.leader === NO_LEADER && this.#isLost(before, this.#nodeId);
    if (!mayHaveCopies(damaged) || (wasLost && replica.registration.leader === this.#nodeId)) this.#acceptLoss(damaged);
    else if (this.#state === 'waiting') this.#schedule(0);
    return true;
  }

  /** Returns whether the replica was damaged. */
  forget(replica: LocalPartition): boolean {
    return this.#damaged.delete(partitionKeyOf(replica));
  }

  /**
   * Call this after the first metadata. It has no deletions, although a replica may have been removed since loading.
   */
  forgetRemoved(): void {
    for (const replica of this.#options.damaged)
      if (this.#damaged.get(partitionKeyOf(replica)) === replica) this.forget(replica);
  }

  /** Call this once the broker is unfenced. */
  start(): void {
    this.#schedule(0);
  }

  stop(): void {
    this.#state = 'stopped';
    this.#timer?.cancel();
    this.#options.peers.close();
  }

  #schedule(delayMs: number): void {
    if (this.#state === 'stopped' || this.#damaged.size === 0) return;
    this.#state = 'waiting';
    this.#timer?.cancel();
    this.#timer = this.#options.clock.after(delayMs, () => void this.#run());
  }

  async #run(): Promise<void> {
    this.#state = 'running';
    const byLeader = Map.groupBy(this.damaged, ({ registration }) => registration.leader);
    await Promise.all(
      Array.from(byLeader, ([leader, replicas]) =>
        leader === NO_LEADER || leader === this.#nodeId ? this.#findLeaders(replicas) : this.#follow(leader, replicas),
      ),
    );
    this.#schedule(RETRY_MS);
  }

  async #follow(leader: number, replicas: readonly DamagedReplica[]): Promise<void> {
    const { peers, logger } = this.#options;
    const startOffsets = await peers.startOffsets(leader, replicas);
    await this.#forEachCurrent(replicas, (replica) => {
      const startOffset = startOffsets.get(partitionName(replica));
      if (startOffset === undefined) return;
      if (replica.remains !== 'lost')
        logger.warn({ ...this.#fieldsOf(replica), leader }, 'repairing a replica from its leader');
      const hasGap = describeRemains(replica.remains).gaps.some(([, to]) => to > startOffset);
      this.#release(replica, hasGap ? 'replace' : 'keep');
    });
  }

  async #findLeaders(replicas: readonly DamagedReplica[]): Promise<void> {
    const { peers, configFor, reportAsLost } = this.#options;
    const stuck: DamagedReplica[] = [];
    await this.#forEachCurrent(replicas, (replica) => {
      const { topic, registration } = replica;
      // An unclean election should choose a replica that is not damaged, if there is one.
      const isLastResort = this.#livePeersOf(replica).every((id) => this.#isLost(replica, id));
      if (isLastResort && configFor(topic).uncleanLeaderElectionEnable) this.#acceptLoss(replica);
      else if (!this.#isLost(replica, this.#nodeId)) reportAsLost(replica);
      else if (isOnlyEligible(registration, this.#nodeId)) stuck.push(replica);
    });

    const brokers = new Set(stuck.flatMap((replica) => this.#livePeersOf(replica)));
    const reports = Map.groupBy(
      (await Promise.all(Array.from(brokers, (id) => peers.reports(id)))).flat(),
      partitionName,
    );
    const leaders: ReplicaReport[] = [];
    await this.#forEachCurrent(stuck, (replica) => {
      const leader = this.#choose(replica, reports.get(partitionName(replica)) ?? []);
      if (leader?.brokerId === this.#nodeId) this.#acceptLoss(replica);
      else if (leader !== undefined) leaders.push(leader);
    });
    if (leaders.length > 0) await peers.elect(leaders);
  }

  #choose(replica: DamagedReplica, others: readonly ReplicaReport[]): ReplicaReport | undefined {
    const { logger } = this.#options;
    const { replicas, leaderEpoch } = replica.registration;
    const reports = [this.#report(replica), ...others.filter((other) => other.leaderEpoch === leaderEpoch)];
    const chosen = chooseLeader(reports, replicas.length);
    const leader = chosen?.brokerId ?? NO_LEADER;
    if (this.#logged.get(replica) === leader) return chosen;

    this.#logged.set(replica, leader);
    const waitingFor = replicas.filter((id) => !reports.some(({ brokerId }) => brokerId === id));
    if (chosen === undefined) logger.error({ ...this.#fieldsOf(replica), waitingFor }, WAITING);
    else
      logger.warn({ ...this.#fieldsOf(replica), leader }, 'asking the controller to elect the most complete replica');
    return chosen;
  }

  #acceptLoss(replica: DamagedReplica): void {
    this.#options.logger.warn(this.#fieldsOf(replica), 'serving a replica without the records that it has lost');
    this.#release(replica, 'keep');
  }

  #release(replica: DamagedReplica, action: 'keep' | 'replace'): void {
    const { logs, onRepaired } = this.#options;
    const { remains, topicId, registration } = replica;
    this.forget(replica);
    if (typeof remains === 'object' && !logs.isOnline(remains.logDir)) return;
    try {
      if (typeof remains === 'object' && action === 'replace') {
        logs.moves.delete(replica);
        logs.setAsideStray(remains, 'the log had lost segments, and was copied from the leader again');
      }
      logs
        .getOrCreate(replica, { topicId, directory: replicaDirectory(registration, this.#nodeId)!, isNew: true })
        .clearDamage();
      onRepaired(replica);
    } catch (error) {
      // The error has taken the log directory offline, and the replica with it.
      if (!(error instanceof StorageError)) throw error;
    }
  }

  async #forEachCurrent(replicas: readonly DamagedReplica[], action: (replica: DamagedReplica) => void): Promise<void> {
    const count = this.#damaged.size;
    await mapSliced(this.#options.clock, replicas, (replica) => {
      if (this.#state !== 'stopped' && this.#damaged.get(partitionKeyOf(replica)) === replica) action(replica);
    });
    if (this.#damaged.size < count && this.#state !== 'stopped') this.#options.onReplicasChanged();
  }

  #livePeersOf({ registration }: LocalReplica): number[] {
    return registration.replicas.filter(
      (id) => id !== this.#nodeId && this.#options.environment.aliveBrokerEpoch(id) !== undefined,
    );
  }

  #isLost({ registration }: LocalReplica, brokerId: number): boolean {
    return replicaDirectory(registration, brokerId) === LOST_DIRECTORY;
  }

  #report({ topic, partition, registration, remains }: DamagedReplica): ReplicaReport {
    return {
      topic,
      partition,
      brokerId: this.#nodeId,
      leaderEpoch: registration.leaderEpoch,
      minInsyncReplicas: this.#options.configFor(topic).minInsyncReplicas,
      isEligible: isEligible(registration, this.#nodeId),
      ...describeRemains(remains),
    };
  }

  #fieldsOf({ topic, partition, remains }: DamagedReplica) {
    return { topic, partition, damage: describeDamage(describeRemains(remains)) };
  }
}
