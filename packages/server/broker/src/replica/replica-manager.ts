/**
 * Creates, updates and removes this broker's replicas according to the metadata, and takes them offline when a log
 * directory fails.
 *
 * Large changes, such as a topic with a thousand partitions, are applied in slices that yield to the event loop.
 * Source: kafka.server.ReplicaManager.applyDelta.
 */
import { type Clock, type Logger, mapSliced, partitionName, StorageError, type Timer } from '@skarab/base';
import type { TopicConfig } from '@skarab/config';
import type { LogManager, PartitionLog } from '@skarab/log';
import {
  isReservedDirectory,
  LOST_DIRECTORY,
  type LocalPartition,
  type LocalReplica,
  localReplicaChanges,
  type MetadataDelta,
  NO_LEADER,
  replicaDirectory,
  UNASSIGNED_DIRECTORY,
} from '@skarab/metadata';
import type { ReplicaRepair } from '../repair/replica-repair.ts';
import { Partition } from './partition.ts';
import type { ReplicaSet } from './replica-set.ts';
import type { ReplicationEnvironment } from './replication-environment.ts';
import type { ReplicationQuotas } from './replication-quota.ts';

/** Callbacks for the partitions of one topic. */
export interface PartitionListener {
  /** Called when this broker becomes the leader, and in each new epoch in which it stays the leader. */
  onElected?(partition: Partition): void;
  /** Called when this broker stops being the leader, or when the partition is removed or goes offline. */
  onResigned?(partition: Partition): void;
  /** Called when the high watermark advances while this broker is the leader. */
  onHighWatermark?(partition: Partition): void;
}

/** The fetchers that replicate partitions from leaders on other brokers. */
export interface FollowerFetchers {
  /** Starts fetching from the partition's current leader. */
  follow(partition: Partition): void;
  unfollow(partition: Partition): void;
}

export interface ReplicaManagerOptions {
  readonly nodeId: number;
  readonly repair: ReplicaRepair;
  readonly environment: ReplicationEnvironment;
  readonly fetchers: FollowerFetchers;
  readonly quotas: ReplicationQuotas;
  /** Returns whether this broker is in controlled shutdown. */
  readonly isShuttingDown: () => boolean;
  readonly replicas: ReplicaSet;
  readonly logs: LogManager;
  readonly configFor: (topic: string) => TopicConfig;
  /**
   * Called when the controller must be told a replica's log directory, because the metadata names a different directory
   * or no directory.
   */
  readonly onDirectoryChosen: (partition: Pick<Partition, 'topicId' | 'index'>, directoryId: string) => void;
  /**
   * Called when a future log is found at startup. Such a log is left over from a move between log directories that a
   * restart interrupted.
   */
  readonly onFutureFound: (partition: Partition, future: PartitionLog) => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Longest time that one slice of changes may block the event loop. */
const SLICE_MS = 4;

export class ReplicaManager {
  readonly #options: ReplicaManagerOptions;
  /** Maps a topic name to its partition listener. Only the coordinators' internal topics have a listener. */
  readonly #listeners = new Map<string, PartitionListener>();
  #isrTimer: Timer | undefined;

  constructor(options: ReplicaManagerOptions) {
    this.#options = options;
  }

  /** Starts checking periodically for lagging followers. */
  start(): void {
    const { environment, replicas, clock } = this.#options;
    this.#isrTimer = clock.after(environment.lagTimeMaxMs() / 2, () => {
      void mapSliced(clock, replicas.all(), (partition) => this.#isrTimer !== undefined && partition.shrinkIsr());
      this.start();
    });
  }

  stop(): void {
    this.#isrTimer?.cancel();
    this.#isrTimer = undefined;
  }

  /** Registers the listener for the partitions of a topic. */
  listen(topic: string, listener: PartitionListener): void {
    this.#listeners.set(topic, listener);
  }

  /**
   * Returns the steps that apply `delta` to the replicas. They must run in order, but may be spread over several turns
   * of the event loop.
   */
  stepsOf({ topics, cluster }: Pick<MetadataDelta, 'topics' | 'cluster'>): (() => void)[] {
    const steps: (() => void)[] = [];
    if (topics !== null) {
      const { deletes, leaders, followers } = localReplicaChanges(topics, this.#options.nodeId);
      for (const partition of deletes) steps.push(() => this.#remove(partition));
      for (const replica of [...leaders, ...followers]) steps.push(() => this.apply(replica));
    }
    // Recheck all partitions when brokers change. With many partitions, the metadata update that fences a broker may
    // come after the updates that remove the broker from the ISRs.
    if (cluster !== null)
      for (const partition of this.#options.replicas.all()) steps.push(() => partition.onBrokersChanged());
    return steps;
  }

  /**
   * Runs the steps in time slices, then calls `done`. If all steps fit into one slice and need no disk, `done` is
   * called synchronously.
   */
  run(steps: readonly (() => void)[], done: () => void): void {
    const { clock, logs } = this.#options;
    const start = clock.monotonicMs();
    let next = 0;
    while (next < steps.length && clock.monotonicMs() - start < SLICE_MS) steps[next++]!();
    const runRest = (): void => this.run(steps.slice(next), done);
    // Without this wait, a roll of a busy partition could queue behind the files of thousands of new ones.
    if (logs.whenDirectoriesChanged !== undefined) void logs.whenDirectoriesChanged.then(() => clock.soon(runRest));
    else if (next < steps.length) clock.soon(runRest);
    else done();
  }

  /**
   * Called once the first metadata has been applied. Sets aside stray logs, which have no replica in the metadata. Then
   * starts retention and compaction, because all other logs now have their topic's configuration.
   */
  onFirstMetadata(): void {
    const { logs, replicas, repair } = this.#options;
    repair.forgetRemoved();
    const damaged = new Set(repair.damaged.map(partitionName));
    for (const log of logs.logs()) {
      const { topic, partition } = log.topicPartition;
      const hasReplica = replicas.get(topic, partition) !== undefined || damaged.has(log.name);
      if (hasReplica || !logs.isOnline(log.logDir)) continue;
      try {
        logs.setAsideStray(log);
      } catch (error) {
        // A storage error is ignored here, because it has already taken that log directory offline.
        if (!(error instanceof StorageError)) throw error;
      }
    }
    logs.start();
  }

  /** Takes the partitions of a failed log directory offline. */
  onLogDirFailure(directory: string): void {
    for (const partition of this.#options.replicas.all()) {
      if (partition.log.logDir !== directory) continue;
      this.#options.fetchers.unfollow(partition);
      partition.goOffline();
      this.#listeners.get(partition.topic)?.onResigned?.(partition);
    }
  }

  /** Applies a changed topic configuration to the topic's replicas. */
  onTopicConfigChanged(topic: string): void {
    const { configFor, quotas, logs } = this.#options;
    const config = configFor(topic);
    quotas.leader.setThrottled(topic, config.leaderThrottledReplicas);
    quotas.follower.setThrottled(topic, config.followerThrottledReplicas);
    for (const partition of this.#options.replicas.ofTopic(topic)) {
      logs.updateConfig(partition.log.topicPartition, config);
      partition.minInsyncReplicas = config.minInsyncReplicas;
      partition.watchers.onChanged();
    }
  }

  /** Code path: metadata-record, step 9 — creates, leads, follows or removes the partition. */
  apply(replica: LocalReplica): void {
    const { replicas, repair, nodeId, logger } = this.#options;
    if (repair.update(replica)) return;
    const known = replicas.get(replica.topic, replica.partition);
    try {
      if (known === undefined) this.#create(replica);
      else this.#change(known, replica);
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      logger.error(
        { topic: replica.topic, partition: replica.partition, nodeId, error: error.message },
        'cannot create or update a replica',
      );
    }
  }

  #change(partition: Partition, { registration }: LocalReplica): void {
    const wasLeader = partition.isLeader;
    const previousEpoch = partition.leaderEpoch;
    // Batches staged in the previous epoch must be written before the new epoch starts at the log end.
    if (registration.leaderEpoch !== previousEpoch) this.#options.logs.host.writer.writeNow(partition.log);
    if (!partition.applyRegistration(registration)) return;
    const isNewEpoch = partition.leaderEpoch !== previousEpoch;
    const listener = this.#listeners.get(partition.topic);
    if (partition.isLeader && (!wasLeader || isNewEpoch)) listener?.onElected?.(partition);
    else if (wasLeader && !partition.isLeader) listener?.onResigned?.(partition);
    this.#fetch(partition, isNewEpoch);

    // The report of a lost replica may have reached the controller only after the repair.
    const { nodeId, logs, onDirectoryChosen } = this.#options;
    if (replicaDirectory(registration, nodeId) === LOST_DIRECTORY && !partition.isOffline)
      onDirectoryChosen(partition, logs.directoryId(partition.log.logDir) ?? UNASSIGNED_DIRECTORY);
  }

  /**
   * Starts or stops fetching from the leader. In controlled shutdown, a replica that has left the ISR must not rejoin
   * it.
   */
  #fetch(partition: Partition, isNewEpoch: boolean): void {
    const { fetchers, isShuttingDown, nodeId } = this.#options;
    const { leader, isr } = partition.registration;
    const hasLeft = isShuttingDown() && !isr.includes(nodeId);
    if (partition.isLeader || partition.isOffline || leader === NO_LEADER || hasLeft) fetchers.unfollow(partition);
    else if (isNewEpoch) fetchers.follow(partition);
  }

  #create(replica: LocalReplica): void {
    const { replicas, logs, nodeId, environment, configFor, onDirectoryChosen, onFutureFound } = this.#options;
    const { registration, topic, topicId, partition: index } = replica;
    const assigned = registration.directories[registration.replicas.indexOf(nodeId)] ?? UNASSIGNED_DIRECTORY;
    const directory = isReservedDirectory(assigned) ? null : assigned;
    const found = logs.get({ topic, partition: index });
    // The topic was deleted and recreated while this broker was down.
    if (found !== undefined && found.topicId !== null && found.topicId !== topicId) logs.setAsideStray(found);

    const isNew = this.#isCertainlyNew(replica, assigned);
    const log = logs.getOrCreate({ topic, partition: index }, { topicId, directory, isNew });
    log.assignTopicId(topicId);

    const config = configFor(topic);
    // A log that was loaded at startup may have an outdated configuration.
    if (log === found) logs.updateConfig(log.topicPartition, config);
    const partition = new Partition(environment, replica, log, config.minInsyncReplicas);
    const listener = this.#listeners.get(topic);
    partition.onHighWatermark = listener?.onHighWatermark?.bind(listener);
    replicas.put(partition);

    const chosen = logs.directoryId(log.logDir);
    if (chosen !== null && chosen !== assigned) onDirectoryChosen(partition, chosen);
    const future = logs.getFuture(log.topicPartition);
    if (future?.assignTopicId(topicId) === true && future.damage?.gaps[0] === undefined) {
      future.clearDamage();
      onFutureFound(partition, future);
    } else logs.moves.delete(log.topicPartition);
    if (partition.isLeader) listener?.onElected?.(partition);
    this.#fetch(partition, true);
  }

  /**
   * Returns true if it is safe to create an empty log for the replica. It is safe only if the replica cannot have a log
   * in an offline directory. The metadata alone cannot always prove this, because it may not yet name the directory of
   * a recently created log.
   */
  #isCertainlyNew({ topic, partition, registration }: LocalReplica, assigned: string): boolean {
    const { logs, nodeId } = this.#options;
    if (logs.getFuture({ topic, partition }) !== undefined) return false;
    if (assigned !== UNASSIGNED_DIRECTORY) return logs.directories.ids('online').includes(assigned);
    return registration.leaderEpoch === 0 || !registration.isr.includes(nodeId);
  }

  #remove(removed: LocalPartition): void {
    const { replicas, logs, logger } = this.#options;
    const { topic, partition: index } = removed;
    const wasDamaged = this.#options.repair.forget(removed);
    const partition = replicas.get(topic, index);
    if (partition !== undefined) {
      replicas.remove(partition);
      this.#options.fetchers.unfollow(partition);
      this.#listeners.get(topic)?.onResigned?.(partition);
      partition.close();
    } else if (!wasDamaged) return;

    try {
      logs.delete({ topic, partition: index });
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      logger.error({ topic, partition: index, error: error.message }, 'cannot delete the log of a replica');
    }
  }
}
