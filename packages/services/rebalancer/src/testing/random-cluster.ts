/** Generates random clusters for tests and benchmarks, and applies proposals to them. */
import { finishNow, type Random } from '@skarab/base';
import { type OptionsOf, resolveSettings } from '@skarab/config/settings';
import {
  type BrokerState,
  type ClusterSnapshot,
  logOn,
  type PartitionState,
  sizeOf,
  type TopicState,
} from '../core/cluster/snapshot.ts';
import type { Move, Proposal } from '../core/proposal/proposal.ts';
import { type ProposalInputs, propose } from '../core/proposal/propose.ts';
import type { Operation, RebalanceRequest } from '../core/proposal/request.ts';
import { engineSettings, topicMatcher } from '../host/rebalancer.ts';

export interface Shape {
  readonly brokers: number;
  readonly partitions: number;
  /** Each topic gets one of these replication factors at random. Default: 3. */
  readonly factors?: readonly number[];
  /** The maximum number of partitions of a topic. Default: 100. */
  readonly topicSize?: number;
  /** The number of racks. Default: none. */
  readonly racks?: number;
  /** The number of disks of each broker. Default: 1. */
  readonly disks?: number;
  /** How many brokers have no replicas. These are the brokers with the highest IDs. Default: 0. */
  readonly emptyBrokers?: number;
  /**
   * How strongly replicas favor the brokers with low IDs. With 1, the first gets about twice as many as the last.
   * Default: 0, for no skew.
   */
  readonly skew?: number;
  /** Whether replicas are placed without regard to racks. Default: false. */
  readonly ignoresRacks?: boolean;
  /** The fraction of the total disk capacity that is used. Default: 0.3. */
  readonly fullness?: number;
}

const GIB = 2 ** 30;

/**
 * Generates a cluster. Sizes and rates are log-normal, and differ more between topics than within one. The largest
 * partitions are several hundred times the median.
 */
export function randomCluster(random: Random, shape: Shape): ClusterSnapshot {
  const { partitions: total, factors = [3], topicSize = 100, racks = 0, disks = 1, fullness = 0.3 } = shape;
  const spread = (sigma: number): number =>
    Math.exp(sigma * Math.sqrt(-2 * Math.log(1 - random.next())) * Math.cos(2 * Math.PI * random.next()));
  const topics: TopicState[] = [];
  let bytes = 0;

  for (let count = 0; count < total; count += topics.at(-1)!.partitions.length) {
    const factor = factors[random.int(factors.length)]!;
    const topicBytes = GIB * spread(1.2);
    const retention = 40_000 * spread(0.7);
    const readers = 1.5 * spread(0.6);
    const length = Math.min(total - count, 1 + random.int(topicSize));

    const partitions = Array.from({ length }, (_, partition): PartitionState => {
      const size = Math.round(topicBytes * spread(0.4));
      const bytesIn = size / retention;
      const replicas = randomReplicas(random, shape, factor);
      const logs = replicas.map((broker) => ({ broker, disk: random.int(disks), size, isFuture: false }));
      const rates = { bytesIn, bytesOut: bytesIn * readers, appends: 0, records: 0 };
      bytes += size * factor;
      return { partition, leader: replicas[0]!, replicas, isr: replicas, offline: NONE, logs, rates };
    });
    topics.push({ name: `topic-${topics.length}`, id: `id-${topics.length}`, minInSyncReplicas: 1, partitions });
  }

  const totalBytes = Math.ceil(bytes / fullness / shape.brokers / disks);
  const brokers = Array.from({ length: shape.brokers }, (_, id) => ({
    id,
    host: `host-${id}`,
    rack: racks === 0 ? null : `rack-${id % racks}`,
    isAlive: true,
    disks: Array.from({ length: disks }, (_, disk) => ({
      path: `/disk${disk}`,
      isOnline: true,
      isCordoned: false,
      totalBytes,
      usedBytes: 0,
    })),
  }));
  return withUsage({ brokers, topics, observedMs: 1, readMs: 0 });
}

const NONE: readonly number[] = [];

function randomReplicas(random: Random, shape: Shape, factor: number): number[] {
  const { brokers, emptyBrokers = 0, skew = 0, racks = 0, ignoresRacks = false } = shape;
  const filled = brokers - emptyBrokers;
  const mindsRacks = !ignoresRacks && Math.min(racks, filled) >= factor;
  const replicas: number[] = [];
  while (replicas.length < Math.min(factor, filled)) {
    const id = random.int(filled);
    if (random.next() * (1 + skew) > 1 + skew * (1 - id / filled)) continue;
    if (!replicas.some((other) => other === id || (mindsRacks && other % racks === id % racks))) replicas.push(id);
  }
  return replicas.slice();
}

/** Returns the snapshot with each disk's `usedBytes` set to the total size of its logs. */
export function withUsage(snapshot: ClusterSnapshot): ClusterSnapshot {
  const used = new Map(snapshot.brokers.map(({ id, disks }) => [id, disks.map(() => 0)]));
  for (const { partitions } of snapshot.topics)
    for (const { logs } of partitions) for (const { broker, disk, size } of logs) used.get(broker)![disk]! += size;
  const brokers = snapshot.brokers.map(
    (broker): BrokerState => ({
      ...broker,
      disks: broker.disks.map((disk, index) => ({ ...disk, usedBytes: used.get(broker.id)![index]! })),
    }),
  );
  return { ...snapshot, brokers };
}

/** Returns the cluster after the moves. */
export function afterMoves(snapshot: ClusterSnapshot, moves: readonly Move[]): ClusterSnapshot {
  const byName = new Map(moves.map((move) => [`${move.topic}-${move.partition}`, move]));
  const brokers = new Map(snapshot.brokers.map((broker) => [broker.id, broker]));

  const moved = (state: PartitionState, move: Move | undefined): PartitionState => {
    if (move === undefined) return state;
    const logs = move.to.flatMap((broker) => {
      const path = move.copies.find(({ brokerId }) => brokerId === broker)?.path;
      if (path === undefined) return logOn(state, broker) ?? [];
      const disk = brokers.get(broker)!.disks.findIndex((one) => one.path === path);
      return { broker, disk, size: sizeOf(state), isFuture: false };
    });
    const isr = move.to.filter((id) => state.isr.includes(id) || !move.from.includes(id));
    const offline = state.offline.filter((id) => move.to.includes(id));
    return { ...state, leader: move.leader, replicas: move.to, isr, offline, logs };
  };

  const topics = snapshot.topics.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((state) => moved(state, byName.get(`${topic.name}-${state.partition}`))),
  }));
  return withUsage({ ...snapshot, topics });
}

export function inputsFor(
  snapshot: ClusterSnapshot,
  request: RebalanceRequest | Operation,
  settings: OptionsOf<typeof engineSettings> = {},
): ProposalInputs {
  return {
    snapshot,
    request: 'kind' in request ? { operation: request } : request,
    settings: resolveSettings(engineSettings, settings),
    matching: topicMatcher(snapshot),
  };
}

/**
 * Computes a proposal without yielding.
 *
 * @throws RebalanceError
 */
export const proposeNow = (...args: Parameters<typeof inputsFor>): Proposal => finishNow(propose(inputsFor(...args)));
