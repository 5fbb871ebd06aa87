/** Builds the cluster model from a snapshot. The search works on this model. */
import type { Steps } from '@skarab/base';
import {
  type ClusterSnapshot,
  freeBytesOn,
  logOn,
  NO_BROKER,
  type PartitionState,
  sizeOf,
  type TopicState,
  targetReplicasOf,
} from '../cluster/snapshot.ts';
import type { GoalSettings } from '../goal-settings.ts';
import { type Broker, type BrokerRoles, buildBrokers, diskWithMostFreeSpace } from './brokers.ts';
import { ClusterModel, NONE, ReplicaFlag } from './model.ts';
import { estimateCpuCapacity, RESOURCES, ROWS, writeWeights } from './resources.ts';

/**
 * A partition's initial replicas and leader in the model, for an operation that changes them before the search starts.
 */
export interface Placement {
  /** The broker IDs. `NO_BROKER` stands for a new replica for which the search must find a broker. */
  readonly replicas: readonly number[];
  readonly leader: number;
  /** The log directory to use on each broker, by broker ID, if it is not the current one. */
  readonly disks?: ReadonlyMap<number, string>;
}

/** The restrictions and initial changes that a request applies to the cluster model. */
export interface OptimizationOptions extends BrokerRoles {
  readonly excludedTopics: ReadonlySet<string>;
  /** Partitions that must not change, in addition to those of the excluded topics. */
  readonly pinned: ReadonlySet<PartitionState>;
  /** The brokers that this request demotes. They lose their leaders even if they don't respond. */
  readonly demoting: ReadonlySet<number>;
  readonly placements: ReadonlyMap<PartitionState, Placement>;
  /** Whether the replicas on failed disks must leave their brokers. */
  readonly movesOffline: boolean;
  /** Whether the network loads are those of each partition's peak, and not its mean. */
  readonly usesPeaks: boolean;
}

/** The options that model the cluster as it is, without restrictions or changes. */
export const NO_RESTRICTIONS: OptimizationOptions = {
  leaving: new Set(),
  excluded: new Set(),
  demoted: new Set(),
  destinations: undefined,
  isDiskLeaving: () => false,
  excludedTopics: new Set(),
  pinned: new Set(),
  demoting: new Set(),
  placements: new Map(),
  movesOffline: false,
  usesPeaks: false,
};

const PARTITIONS_PER_STEP = 256;

export function* buildModel(
  snapshot: ClusterSnapshot,
  options: OptimizationOptions,
  settings: GoalSettings,
): Steps<ClusterModel> {
  const { topics } = snapshot;
  let partitionCount = 0;
  let replicaCount = 0;
  for (const { partitions } of topics) {
    partitionCount += partitions.length;
    for (const state of partitions) replicaCount += replicasOf(state, options).length;
    yield;
  }

  const model = new ClusterModel(buildBrokers(snapshot.brokers, options), topics, partitionCount, replicaCount);
  const cpuCapacity = yield* estimateCpuCapacity(snapshot, settings.cpuCapacity);
  const byId = new Map(model.brokers.map((broker) => [broker.state.id, broker]));
  for (const disk of model.disks) disk.limit = freeBytesOn(disk.state, settings.diskCapacityThreshold);

  for (const [index, topic] of topics.entries()) {
    for (const state of topic.partitions) {
      const partition = model.partitions.push(state) - 1;
      model.topicOf[partition] = index;
      writeWeights(
        model.weights,
        partition * ROWS * RESOURCES,
        state,
        replicasOf(state, options).length,
        cpuCapacity,
        options.usesPeaks,
      );
      addReplicas(model, partition, topic, options, byId);
      // A disk's limit is its free space plus the size of the replicas that it already holds.
      for (const { broker, disk, isFuture } of state.logs)
        if (!isFuture) byId.get(broker)!.disks[disk]!.limit += sizeOf(state);
      if (partition % PARTITIONS_PER_STEP === 0) yield;
    }
    model.firstPartition[index + 1] = model.partitions.length;
  }

  for (const disk of model.disks) {
    const { totalBytes } = disk.state;
    if (totalBytes > 0)
      disk.limit = Math.max(0, Math.min(disk.limit, Math.floor(totalBytes * settings.diskCapacityThreshold)));
  }

  return model;
}

function replicasOf(state: PartitionState, { placements }: OptimizationOptions): readonly number[] {
  return placements.get(state)?.replicas ?? targetReplicasOf(state);
}

function addReplicas(
  model: ClusterModel,
  partition: number,
  topic: TopicState,
  options: OptimizationOptions,
  byId: ReadonlyMap<number, Broker>,
): void {
  const state = model.partitions[partition]!;
  const placement = options.placements.get(state);
  const replicas = replicasOf(state, options);
  const leader = placement?.leader ?? state.leader;
  const first = model.firstReplica[partition]!;
  model.firstReplica[partition + 1] = first + replicas.length;
  model.preferredOf[partition] = first;
  model.leaderOf[partition] = first + (leader === NO_BROKER ? 0 : Math.max(0, replicas.indexOf(leader)));
  // While the rack of one replica is unknown, any move of another replica might lead into that rack.
  const hasUnknownRack = replicas.some((id) => byId.get(id)!.isFrozen && byId.get(id)!.rackName === undefined);
  const isExcluded =
    options.excludedTopics.has(topic.name) ||
    options.pinned.has(state) ||
    state.leader === NO_BROKER ||
    (hasUnknownRack && options.demoting.size === 0);

  for (const [position, id] of replicas.entries()) {
    const replica = first + position;
    const broker = byId.get(id)!;
    const flags = flagsOf(state, broker, isExcluded, options);
    const wanted = placement?.disks?.get(id);
    const disk =
      broker.disks.find(({ state: { path }, canReceive }) => path === wanted && canReceive) ??
      (flags & ReplicaFlag.MOVED ? diskWithMostFreeSpace(broker) : broker.disks[logOn(state, id)?.disk ?? NONE]);
    model.partitionOf[replica] = partition;
    model.brokerOf[replica] = broker.index;
    model.diskOf[replica] = disk?.index ?? NONE;
    model.flags[replica] = flags;
    model.count(replica, 1);
  }
}

function flagsOf(state: PartitionState, broker: Broker, isExcluded: boolean, options: OptimizationOptions): number {
  const { id } = broker.state;
  const isOffline = state.offline.includes(id);
  const mustLeave = broker.isLeaving || (isOffline && options.movesOffline);
  const isFrozen = broker.isFrozen && !options.demoting.has(id);
  const isPinned = state.reassignment !== undefined || (!mustLeave && (isExcluded || isOffline || isFrozen));
  const place = state.replicas.includes(id)
    ? state.isr.includes(id)
      ? 0
      : ReplicaFlag.OUT_OF_SYNC
    : ReplicaFlag.MOVED;
  return place | (isPinned ? ReplicaFlag.PINNED : 0) | (mustLeave ? ReplicaFlag.MUST_LEAVE : 0);
}
