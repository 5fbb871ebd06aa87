/**
 * The operations that change replica lists before the search starts: changing the replication factor, and undoing an
 * execution.
 */
import { partitionName, type Steps } from '@skarab/base';
import {
  type BrokerState,
  type ClusterSnapshot,
  isSameList,
  NO_BROKER,
  type PartitionState,
  type TopicState,
} from '../cluster/snapshot.ts';
import { formatCount } from '../format.ts';
import type { Placement } from '../model/build-model.ts';
import { impossible, invalidRequest } from '../rebalance-error.ts';
import { EVACUATION } from '../search/disk-search.ts';
import type { Move } from './proposal.ts';

type Placements = Map<PartitionState, Placement>;

/**
 * Applies new replication factors: adds replicas that have no broker yet, or drops the least valuable ones.
 *
 * @throws RebalanceError
 */
export function* factorPlacements(
  { brokers, topics }: ClusterSnapshot,
  factors: ReadonlyMap<string, number>,
  leaving: ReadonlySet<number>,
): Steps<Placements> {
  const placements: Placements = new Map();
  if (factors.size === 0) return placements;

  const byId = new Map(brokers.map((broker) => [broker.id, broker]));
  const counts = new Map(brokers.map(({ id }) => [id, 0]));
  for (const { partitions } of topics) {
    for (const { replicas } of partitions) for (const id of replicas) counts.set(id, counts.get(id)! + 1);
    yield;
  }

  for (const topic of topics) {
    const factor = factors.get(topic.name);
    if (factor === undefined) continue;

    for (const state of topic.partitions) {
      if (state.replicas.length === factor && state.reassignment === undefined) continue;
      checkFactor(topic, state, factor, brokers);
      const replicas = [...state.replicas];
      while (replicas.length < factor) replicas.push(NO_BROKER);

      while (replicas.length > factor) {
        const needs = replicas.map((id) =>
          leaving.has(id) ? -Infinity : replicaValue(id, replicas, state, byId, counts),
        );
        const [dropped] = replicas.splice(needs.lastIndexOf(Math.min(...needs)), 1);
        counts.set(dropped!, counts.get(dropped!)! - 1);
      }

      placements.set(state, { replicas, leader: state.leader });
      yield;
    }
  }

  return placements;
}

function checkFactor(topic: TopicState, state: PartitionState, factor: number, brokers: readonly BrokerState[]): void {
  const { name, minInSyncReplicas } = topic;
  if (state.reassignment !== undefined)
    throw invalidRequest(`${name}-${state.partition} is being reassigned. Try again when that has ended`);
  if (factor > brokers.length) {
    const problem = `${name} would have ${factor} replicas, but the cluster has ${formatCount(brokers.length, 'broker')}`;
    throw impossible({ goal: EVACUATION, brokerId: undefined }, problem, 'Add brokers.');
  }
  if (factor < state.replicas.length && factor < minInSyncReplicas)
    throw invalidRequest(
      `${name} has min.insync.replicas=${minInSyncReplicas}, so it needs that many replicas. Lower that configuration first`,
    );
}

/**
 * Scores how valuable a replica is. The replica with the lowest score is dropped first. These criteria raise the score,
 * most important first:
 *
 * 1. The replica is the leader.
 * 2. It is in sync.
 * 3. It is alone in its rack.
 * 4. Its broker has few replicas.
 */
function replicaValue(
  id: number,
  replicas: readonly number[],
  { leader, isr }: PartitionState,
  brokers: ReadonlyMap<number, BrokerState>,
  counts: ReadonlyMap<number, number>,
): number {
  const { rack } = brokers.get(id)!;
  const inRack = rack === null ? 1 : replicas.filter((other) => brokers.get(other)!.rack === rack).length;
  return Number(id === leader) * 1e15 + Number(isr.includes(id)) * 1e12 - inRack * 1e8 - counts.get(id)!;
}

/**
 * Returns the original placement of each moved partition. Partitions that have changed again since their move are left
 * out.
 *
 * @throws RebalanceError
 */
export function* undoPlacements({ brokers, topics }: ClusterSnapshot, moves: readonly Move[]): Steps<Placements> {
  const byId = new Map(topics.map((topic) => [topic.id, topic]));
  const open = new Set(
    brokers.filter(({ disks }) => disks.some((disk) => disk.isOnline && !disk.isCordoned)).map(({ id }) => id),
  );
  const placements: Placements = new Map();

  for (const move of moves) {
    yield;
    const topic = byId.get(move.topicId);
    const state = topic?.partitions[move.partition];
    if (state === undefined || state.reassignment !== undefined || !isSameList(state.replicas, move.to)) continue;

    const closed = move.from.find((id) => !move.to.includes(id) && !open.has(id));
    if (closed !== undefined) {
      const problem = `${partitionName(move)} was on broker ${closed}, which is dead or takes no replicas`;
      throw impossible({ goal: EVACUATION, brokerId: closed }, problem, 'Start the broker, or rebalance instead.');
    }

    checkFactor(topic!, state, move.from.length, brokers);
    // Only the preferred leader can be elected. So if the old leader was not the preferred one, it cannot be restored,
    // and the current leader stays.
    const keepsLeader = move.oldLeader !== move.from[0] && move.from.includes(state.leader);
    placements.set(state, {
      replicas: move.from,
      leader: keepsLeader ? state.leader : move.from[0]!,
      disks: new Map(move.drops.map(({ brokerId, path }) => [brokerId, path])),
    });
  }

  return placements;
}
