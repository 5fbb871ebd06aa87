/** Moves of replicas between the log directories of their broker. */

import { foregroundClock, KafkaError, partitionName, StateError, sleep } from '@skarab/base';
import type { ReplicaLocation } from '@skarab/client';
import { alterReplicaLogDirs } from '@skarab/client/admin';
import type { Output } from '@skarab/command-line';
import type { AdminClient } from '../client/admin-client.ts';
import { TerseFailure } from '../terse-failure.ts';
import { byReplica, type ReplicaDirectory, replicaName } from './reassignment-file.ts';

const RETRY_MS = 100;

/**
 * Starts the moves. If a broker does not have a replica yet, that move is retried until the timeout.
 *
 * @throws TerseFailure
 * @throws StateError
 */
export async function startMoves(
  client: AdminClient,
  moves: readonly ReplicaDirectory[],
  timeoutMs: number,
  stdout: Output,
): Promise<void> {
  const deadline = Date.now() + timeoutMs;
  let pending = moves.toSorted(byReplica);

  while (pending.length > 0) {
    const waiting: ReplicaDirectory[] = [];
    const outcomes = await alterReplicaLogDirs(client, pending);
    for (const move of pending) {
      const outcome = outcomes.get(replicaName(move));
      if (outcome instanceof KafkaError && outcome.code === 'REPLICA_NOT_AVAILABLE') waiting.push(move);
      else if (outcome instanceof KafkaError)
        throw new StateError(`Failed to alter dir for ${replicaName(move)}`, { cause: outcome });
      else
        stdout.write(
          `Successfully started moving log directory to ${move.logDir} for replica ${partitionName(move)} with broker ${move.brokerId} \n`,
        );
    }

    pending = waiting;
    if (pending.length > 0 && Date.now() >= deadline)
      throw new TerseFailure(
        `Timed out before log directory move${pending.length === 1 ? '' : 's'} could be started for: ${pending.map(replicaName).join(',')}`,
      );

    if (pending.length > 0) await sleep(foregroundClock, RETRY_MS);
  }
}

/** Whether the replica is being copied to another directory. */
export const isMoving = (place: ReplicaLocation | undefined): boolean =>
  place?.logDir !== undefined && place.futureLogDir !== undefined;

/** Describes how far a move has come. */
export function moveState(move: ReplicaDirectory, place: ReplicaLocation | undefined): string {
  const partition = `Partition ${partitionName(move)}`;
  const { brokerId, logDir } = move;
  if (place?.logDir === undefined)
    return `${partition} is not found in any live log dir on broker ${brokerId}. There is likely an offline log directory on the broker.`;
  if (place.futureLogDir === logDir) return `Reassignment of replica ${replicaName(move)} is still in progress.`;
  if (place.futureLogDir !== undefined)
    return `${partition} on broker ${brokerId} is being moved to log dir ${place.futureLogDir} instead of ${logDir}.`;
  if (place.logDir === logDir) return `Reassignment of replica ${replicaName(move)} completed successfully.`;
  return `${partition} on broker ${brokerId} is not being moved from log dir ${place.logDir} to ${logDir}.`;
}
