/**
 * Sends the requests of one execution step, and reports their results to the `Execution`. A response can be lost, so
 * the next step also finds out from the cluster what has happened.
 */
import { KafkaError, partitionName } from '@skarab/base';
import type { Execution, ExecutionStep } from '../core/execution/execution.ts';
import type { Move } from '../core/proposal/proposal.ts';
import type { ExecutionCluster } from './execution-cluster.ts';

/** These errors only mean that the cluster has changed since the snapshot, so they do not fail the move. */
const OUTDATED = ['NO_REASSIGNMENT_IN_PROGRESS', 'UNKNOWN_TOPIC_OR_PARTITION', 'PREFERRED_LEADER_NOT_AVAILABLE'];

/**
 * `confirm` runs before each request, and resolves with its timeout.
 * Code path: rebalance, step 6 — confirms the lease before each request, and sends the log directory changes, the
 * reassignments and the leader elections.
 *
 * @throws KafkaError
 */
export async function sendStep(
  cluster: ExecutionCluster,
  confirm: () => Promise<number>,
  execution: Execution,
  step: ExecutionStep,
): Promise<void> {
  const accepted = (moves: readonly Move[], outcomes: ReadonlyMap<string, unknown>): Move[] =>
    moves.filter((move) => {
      const outcome = outcomes.get(partitionName(move));
      if (!(outcome instanceof KafkaError)) return true;
      if (!outcome.retriable && !OUTDATED.includes(outcome.code))
        execution.onRejected(move, outcome.message.replace(/\.$/, ''));
      return false;
    });

  const reassign = async (moves: readonly Move[], replicasOf: (move: Move) => readonly number[] | null) => {
    if (moves.length === 0) return [];
    const targets = moves.map((move) => ({ topic: move.topic, partition: move.partition, replicas: replicasOf(move) }));
    return accepted(moves, await cluster.reassign(targets, await confirm()));
  };

  const rejected = new Set<Move>();
  for (const [brokerId, placements] of Map.groupBy(step.placements, ([, disk]) => disk.brokerId)) {
    const moves = placements.map(([move]) => move);
    const placed = accepted(moves, await cluster.alterLogDirs(brokerId, placements, await confirm()));
    for (const move of moves) if (!placed.includes(move)) rejected.add(move);
  }
  for (const move of step.reverted) if (!rejected.has(move)) execution.onCancelled(move);

  // Kafka has no conditional reassignment, and the snapshot can be many seconds old by now. So look once more.
  const names = new Set([...step.cancellations, ...step.reorders, ...step.reassignments].map(({ topic }) => topic));
  if (names.size > 0) {
    await confirm();
    const receivers = new Set(step.reassignments.flatMap(({ copies }) => copies.map(({ brokerId }) => brokerId)));
    const disks = await cluster.read({ partitions: new Map(), brokers: receivers });
    const due = execution.recheck(step, { ...disks, topics: await cluster.readTopics([...names]) });

    // Restore the original replica order. A cancellation reorders the old replicas, which would change the preferred
    // leader.
    const cancelled = await reassign(due.cancellations, () => null);
    for (const move of await reassign([...cancelled, ...due.reorders], ({ from }) => from)) execution.onCancelled(move);

    const starting = due.reassignments.filter((move) => !rejected.has(move));
    for (const move of await reassign(starting, ({ to }) => to)) execution.onReassigned(move);
  }

  if (step.elections.length > 0) accepted(step.elections, await cluster.elect(step.elections, await confirm()));
}
