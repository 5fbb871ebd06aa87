/** Compares the optimized model with the real cluster, and returns the differences as moves. */
import type { Steps } from '@skarab/base';
import { isSameList, logOn, NO_BROKER, sizeOf } from '../cluster/snapshot.ts';
import type { Broker } from '../model/brokers.ts';
import type { OptimizationOptions } from '../model/build-model.ts';
import type { Cause, Reason } from '../model/cause.ts';
import { type ClusterModel, NONE } from '../model/model.ts';
import type { Move, ReplicaDisk } from './proposal.ts';

const PARTITIONS_PER_STEP = 256;

/**
 * Returns one move for each changed partition. Brokers that are being demoted go to the end of the replica lists.
 * `fallback` is the reason given for changes that the search has not made.
 */
export function* computeMoves(model: ClusterModel, options: OptimizationOptions, fallback: Reason): Steps<Move[]> {
  const byId = new Map(model.brokers.map((broker) => [broker.state.id, broker]));
  const moves: Move[] = [];
  const demoting = [...options.demoting];
  for (let partition = 0; partition < model.partitions.length; partition++) {
    const isKept =
      options.pinned.has(model.partitions[partition]!) ||
      options.excludedTopics.has(model.topics[model.topicOf[partition]!]!.name);
    const move = computeMove(model, partition, byId, isKept ? [] : demoting, fallback);
    if (move !== undefined) moves.push(move);
    if (partition % PARTITIONS_PER_STEP === 0) yield;
  }
  return moves;
}

function computeMove(
  model: ClusterModel,
  partition: number,
  byId: ReadonlyMap<number, Broker>,
  last: readonly number[],
  fallback: Reason,
): Move | undefined {
  const state = model.partitions[partition]!;
  if (state.reassignment !== undefined) return undefined;

  const idOf = (replica: number): number => model.brokers[model.brokerOf[replica]!]!.state.id;
  const replicas = [model.preferredOf[partition]!];
  for (let replica = model.firstReplica[partition]!; replica < model.firstReplica[partition + 1]!; replica++)
    if (replica !== replicas[0]) replicas.push(replica);

  const to = replicas.map(idOf);
  const wanted = idOf(model.leaderOf[partition]!);
  // Move demoted brokers to the end of the replica list, unless one of them has to remain the leader.
  if (last.length > 0 && !last.includes(wanted)) to.sort((a, b) => Number(last.includes(a)) - Number(last.includes(b)));
  const leader = state.leader === NO_BROKER ? NO_BROKER : wanted;
  const copied = replicas.filter((replica) => isCopied(model, replica));
  if (copied.length === 0 && leader === state.leader && isSameList(to, state.replicas)) return undefined;

  const copies = copied.map((replica) => ({
    brokerId: idOf(replica),
    path: model.disks[model.diskOf[replica]!]!.state.path,
  }));
  const drops = state.logs.flatMap(({ broker: brokerId, disk, isFuture }): ReplicaDisk[] => {
    const isDropped = !to.includes(brokerId) || copies.some((copy) => copy.brokerId === brokerId);
    return isDropped && !isFuture ? [{ brokerId, path: byId.get(brokerId)!.state.disks[disk]!.path }] : [];
  });
  const { name: topic, id: topicId } = model.topics[model.topicOf[partition]!]!;

  const move = {
    topic,
    topicId,
    partition: state.partition,
    from: state.replicas,
    to,
    oldLeader: state.leader,
    leader,
    copies,
    drops: drops.slice(),
    size: sizeOf(state),
    bytesIn: Math.round(state.rates?.bytesIn ?? 0),
  };
  const causes = model.causes.get(partition);
  return { ...move, reasons: causes === undefined ? [fallback] : selectReasons(model, move, causes) };
}

/** Returns the reasons of the steps that the search has not taken back. */
function selectReasons(model: ClusterModel, move: Omit<Move, 'reasons'>, causes: readonly Cause[]): Reason[] {
  const { from, to, oldLeader, leader, copies } = move;
  const remaining = causes.filter(({ broker, change }) => {
    const { id } = model.brokers[broker]!.state;
    // A replica that a higher replication factor adds starts on `NO_BROKER`.
    const losesReplica = id === NO_BROKER || (from.includes(id) && !to.includes(id));
    return {
      'gains-replica': !from.includes(id) && to.includes(id),
      'loses-replica': losesReplica,
      'gains-leader': leader === id && (oldLeader !== id || from[0] !== id),
      'loses-leader': leader !== id && (oldLeader === id || from[0] === id),
      disk: losesReplica || copies.some(({ brokerId }) => brokerId === id),
    }[change];
  });
  if (remaining.length > 0) return [...new Map(remaining.map(({ reason }) => [reason.text, reason])).values()];

  const goals = [...new Set(causes.map(({ reason }) => reason.goal))];
  return [{ goal: goals.at(-1)!, text: `it is the net result of several steps for ${goals.join(', ')}` }];
}

/** Whether the model has put the replica on a disk that does not have its log yet, so that it must be copied. */
function isCopied(model: ClusterModel, replica: number): boolean {
  if (model.diskOf[replica] === NONE) return false;
  const state = model.partitions[model.partitionOf[replica]!]!;
  const broker = model.brokers[model.brokerOf[replica]!]!;
  if (!state.replicas.includes(broker.state.id)) return true;
  const log = logOn(state, broker.state.id);
  return log !== undefined && broker.disks[log.disk]!.index !== model.diskOf[replica];
}
