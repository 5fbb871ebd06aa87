/**
 * Sends the requests of one execution step, and reports their results to the `Execution`. After a retriable error, the
 * next step decides whether to send the request again.
 */
import { KafkaError } from '@skarab/base';
import { alterReassignments, electLeaders, errorIn } from '@skarab/client/admin';
import { alterReplicaLogDirsApi } from '@skarab/protocol';
import type { Execution, ExecutionStep } from '../core/execution/execution.ts';
import { type Move, nameOf } from '../core/proposal/proposal.ts';
import type { HostContext } from './context.ts';
import type { Lease } from './lease.ts';

/** These errors only mean that the cluster has changed since the snapshot, so they do not fail the move. */
const OUTDATED = ['NO_REASSIGNMENT_IN_PROGRESS', 'UNKNOWN_TOPIC_OR_PARTITION', 'PREFERRED_LEADER_NOT_AVAILABLE'];

/**
 * Code path: rebalance, step 6 — confirms the lease before each request, and sends the log directory changes, the
 * reassignments and the leader elections.
 *
 * @throws KafkaError
 */
export async function sendStep(
  context: HostContext,
  lease: Lease,
  execution: Execution,
  step: ExecutionStep,
): Promise<void> {
  const call = async () => context.call(await lease.confirm());
  const accepted = (moves: readonly Move[], outcomes: ReadonlyMap<string, unknown>): Move[] =>
    moves.filter((move) => {
      const outcome = outcomes.get(nameOf(move));
      if (!(outcome instanceof KafkaError)) return true;
      if (!outcome.retriable && !OUTDATED.includes(outcome.code))
        execution.onRejected(move, outcome.message.replace(/\.$/, ''));
      return false;
    });

  const reassign = async (moves: readonly Move[], replicasOf: (move: Move) => readonly number[] | null) => {
    if (moves.length === 0) return [];
    const targets = moves.map((move) => ({ topic: move.topic, partition: move.partition, replicas: replicasOf(move) }));
    return accepted(moves, await alterReassignments(await call(), targets));
  };

  const rejected = new Set<Move>();
  for (const [brokerId, placements] of Map.groupBy(step.placements, ([, disk]) => disk.brokerId)) {
    const moves = placements.map(([move]) => move);
    const placed = accepted(moves, await alterLogDirs(await call(), brokerId, placements));
    for (const move of moves) if (!placed.includes(move)) rejected.add(move);
  }

  for (const move of step.reverted) if (!rejected.has(move)) execution.onCancelled(move);
  const cancelled = await reassign(step.cancellations, () => null);
  for (const move of cancelled) execution.onCancelled(move);

  // Restore the original replica order. A cancellation reorders the old replicas, which would change the preferred
  // leader.
  await reassign(cancelled, ({ from }) => from);
  const starting = step.reassignments.filter((move) => !rejected.has(move));
  for (const move of await reassign(starting, ({ to }) => to)) execution.onReassigned(move);
  if (step.elections.length > 0)
    accepted(step.elections, await electLeaders(await call(), 'PREFERRED', step.elections));
}

/**
 * Sends AlterReplicaLogDirs to one broker, and returns the errors by partition. REPLICA_NOT_AVAILABLE is no failure:
 * the broker remembers the directory until it gets the replica.
 */
async function alterLogDirs(
  access: ReturnType<HostContext['call']>,
  brokerId: number,
  placements: ExecutionStep['placements'],
): Promise<Map<string, KafkaError>> {
  const dirs = [...Map.groupBy(placements, ([, disk]) => disk.path)].map(([path, those]) => ({
    path,
    topics: [...Map.groupBy(those, ([move]) => move.topic)].map(([name, moves]) => ({
      name,
      partitions: moves.map(([move]) => move.partition),
    })),
  }));
  const { results } = await access.sendOnce(brokerId, alterReplicaLogDirsApi, { dirs });
  const errors = new Map<string, KafkaError>();

  for (const { topicName, partitions } of results) {
    for (const result of partitions) {
      const error = errorIn(result);
      if (error !== undefined && error.code !== 'REPLICA_NOT_AVAILABLE')
        errors.set(`${topicName}-${result.partitionIndex}`, error);
    }
  }

  return errors;
}
