/**
 * Orders the moves of a proposal so that no disk exceeds its capacity threshold at any time.
 *
 * The search only guarantees that the final state fits. A move frees its old disk only after the copy is complete, so
 * the order matters too.
 *
 * For example, disk A has 10 GiB free and disk B has 50 GiB. Partition p (30 GiB) moves from B to A, and q (40 GiB)
 * from A to B. p does not fit yet, so q goes first. That leaves 50 GiB free on A, and p follows. If B had only 20 GiB
 * free, neither could start. Both would be returned as `stuck`, and `propose` would search again without moving them.
 */
import { getOrInsert, type Steps } from '@skarab/base';
import { type ClusterSnapshot, freeBytesOn } from '../cluster/snapshot.ts';
import type { Move, ReplicaDisk } from './proposal.ts';
import type { Priority } from './request.ts';

export interface Ordering {
  readonly ordered: Move[];
  /**
   * The moves that cannot start because they wait for each other's disk space. Each is paired with a disk that is too
   * full for it.
   */
  readonly stuck: readonly (readonly [Move, ReplicaDisk])[];
}

const MOVES_PER_STEP = 512;

export const diskKey = ({ brokerId, path }: ReplicaDisk): string => `${brokerId} ${path}`;

export function* orderMoves(
  moves: readonly Move[],
  snapshot: ClusterSnapshot,
  threshold: number,
  priorities: readonly Priority[],
): Steps<Ordering> {
  const freeBytes = new Map<string, number>();
  for (const { id: brokerId, disks } of snapshot.brokers)
    for (const disk of disks) freeBytes.set(diskKey({ brokerId, path: disk.path }), freeBytesOn(disk, threshold));
  const tooFull = ({ copies, size }: Move) => copies.find((copy) => size > 0 && freeBytes.get(diskKey(copy))! < size);

  const add = (disks: readonly ReplicaDisk[], bytes: number): void => {
    for (const key of disks.map(diskKey)) freeBytes.set(key, freeBytes.get(key)! + bytes);
  };

  let waiting = yield* interleaveByBroker(moves);
  for (const priority of priorities.toReversed()) waiting = yield* sortedBy(waiting, rankFunction(priority, snapshot));
  const ordered: Move[] = [];

  for (let before = -1; ordered.length > before; ) {
    before = ordered.length;
    const still: Move[] = [];
    for (const [index, move] of waiting.entries()) {
      if (index % MOVES_PER_STEP === 0) yield;
      if (tooFull(move) !== undefined) still.push(move);
      else {
        add(move.copies, -move.size);
        add(move.drops, move.size);
        ordered.push(move);
      }
    }

    waiting = still;
  }

  return { ordered, stuck: waiting.map((move) => [move, tooFull(move)!]) };
}

/** Orders the moves round-robin by receiving broker, so that all brokers copy at the same time. */
function* interleaveByBroker(moves: readonly Move[]): Steps<Move[]> {
  const counts = new Map<number | undefined, number>();
  return yield* sortedBy(moves, ({ copies }) => {
    const receiver = copies[0]?.brokerId;
    const round = counts.get(receiver) ?? 0;
    counts.set(receiver, round + 1);
    // Leader changes go first: they copy nothing, and relieve brokers at once.
    return receiver === undefined ? -1 : round;
  });
}

/** A stable bucket sort, which suits few distinct ranks and can yield to the event loop. */
function* sortedBy(moves: readonly Move[], rankOf: (move: Move) => number): Steps<Move[]> {
  const groups = new Map<number, Move[]>();
  for (const [index, move] of moves.entries()) {
    getOrInsert(groups, rankOf(move), () => []).push(move);
    if (index % MOVES_PER_STEP === 0) yield;
  }
  const sorted: Move[] = [];
  for (const rank of [...groups.keys()].sort((a, b) => a - b)) for (const move of groups.get(rank)!) sorted.push(move);
  return sorted;
}

function rankFunction(priority: Priority, { topics }: ClusterSnapshot): (move: Move) => number {
  const magnitude = ({ size }: Move): number => Math.round(Math.log2(size + 1) * 16);
  if (priority === 'small-first') return magnitude;
  if (priority === 'large-first') return (move) => -magnitude(move);
  const byId = new Map(topics.map((topic) => [topic.id, topic]));
  return ({ topicId, partition }) => {
    const { partitions, minInSyncReplicas } = byId.get(topicId)!;
    const { replicas, isr, offline } = partitions[partition]!;
    if (priority === 'in-sync-first') return Number(isr.length < replicas.length);
    return offline.length === 0 ? 2 : Math.min(2, isr.length - minInSyncReplicas);
  };
}
