/**
 * What must still be true when a proposal is executed. A proposal can wait for hours, and moves that were right for the
 * cluster of that time can be harmful now.
 *
 * For example, a proposal fills the nearly empty broker 3. Before it is approved, a colleague empties broker 3 to shut
 * it down. None of the proposal's own partitions has changed, but it is stale.
 *
 * New topics, new partitions, leader changes and changes in load do not make a proposal stale. Otherwise no proposal
 * for a busy cluster could be approved.
 */
import { partitionName, type Steps } from '@skarab/base';
import {
  type ClusterSnapshot,
  isSameList,
  type PartitionState,
  sizeOf,
  targetReplicasOf,
} from '../cluster/snapshot.ts';
import { diskKey, orderMoves } from './order.ts';
import type { Move, Preconditions, Proposal, RememberedBrokers } from './proposal.ts';

export function* buildPreconditions(
  snapshot: ClusterSnapshot,
  { removedBrokers, demotedBrokers }: RememberedBrokers,
): Steps<Preconditions> {
  const assignments: Record<string, [number, number]> = {};
  for (const { id, partitions } of snapshot.topics) {
    assignments[id] = [partitions.length, hashAssignment(partitions)];
    yield;
  }
  const { clusterId = '' } = snapshot;
  return { clusterId, liveBrokers: liveBrokersOf(snapshot), removedBrokers, demotedBrokers, assignments };
}

/** Describes a change that has made the proposal stale, or returns undefined if there is none. */
export function* findStaleness(
  { preconditions, moves }: Proposal,
  snapshot: ClusterSnapshot,
  remembered: RememberedBrokers,
  diskCapacityThreshold: number,
): Steps<string | undefined> {
  const ofBrokers = findBrokerChange(preconditions, snapshot, remembered);
  if (ofBrokers !== undefined) return ofBrokers;

  for (const { name, id, partitions } of snapshot.topics) {
    const [count, hash] = preconditions.assignments[id] ?? [];
    if (count !== undefined && hashAssignment(partitions.slice(0, count)) !== hash)
      return `partitions of ${name} have been reassigned`;
    yield;
  }

  const topics = new Map(snapshot.topics.map((topic) => [topic.id, topic]));
  const cordoned = new Set(
    snapshot.brokers.flatMap(({ id, disks }) =>
      disks.filter(({ isCordoned }) => isCordoned).map(({ path }) => diskKey({ brokerId: id, path })),
    ),
  );
  const resized: Move[] = [];
  for (const move of moves) {
    const state = topics.get(move.topicId)?.partitions[move.partition];
    if (state === undefined) return `the topic ${move.topic} has been deleted`;
    if (state.reassignment !== undefined || !isSameList(state.replicas, move.from))
      return `${partitionName(move)} has been reassigned`;
    const closed = move.copies.find((copy) => cordoned.has(diskKey(copy)));
    if (closed !== undefined) return `the disk ${closed.path} of broker ${closed.brokerId} has been cordoned`;
    if (resized.push({ ...move, size: sizeOf(state) }) % 512 === 0) yield;
  }

  const [move, disk] = (yield* orderMoves(resized, snapshot, diskCapacityThreshold, [])).stuck[0] ?? [];
  if (move === undefined) return undefined;
  const limit = `disk.capacity.threshold=${diskCapacityThreshold}`;
  return `the disk ${disk!.path} of broker ${disk!.brokerId} no longer has room for ${partitionName(move)} with ${limit}`;
}

function findBrokerChange(
  before: Preconditions,
  snapshot: ClusterSnapshot,
  now: RememberedBrokers,
): string | undefined {
  const removed = now.removedBrokers.find((id) => !before.removedBrokers.includes(id));
  if (removed !== undefined) return `broker ${removed} has been removed`;
  const demoted = now.demotedBrokers.find((id) => !before.demotedBrokers.includes(id));
  if (demoted !== undefined) return `broker ${demoted} has been demoted`;

  const live = liveBrokersOf(snapshot);
  for (const id of Object.keys({ ...before.liveBrokers, ...live })) {
    if (live[id] === undefined) return `broker ${id} has gone down`;
    if (before.liveBrokers[id] === undefined) return `broker ${id} has come up`;
    if (live[id] !== before.liveBrokers[id]) return `broker ${id} has changed its rack`;
  }
  return undefined;
}

const liveBrokersOf = ({ brokers }: ClusterSnapshot): Preconditions['liveBrokers'] =>
  Object.fromEntries(brokers.filter(({ isAlive }) => isAlive).map(({ id, rack }) => [id, rack]));

/** Computes FNV-1a over the replica lists. A reassignment counts as finished, so that its end changes nothing. */
function hashAssignment(partitions: readonly PartitionState[]): number {
  let hash = 0x811c9dc5;
  for (const state of partitions)
    for (const id of [...targetReplicasOf(state), -1]) hash = Math.imul(hash ^ id, 0x01000193);
  return hash >>> 0;
}
