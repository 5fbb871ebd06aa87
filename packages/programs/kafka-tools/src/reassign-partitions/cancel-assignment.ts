/** `--cancel` of `skarab reassign-partitions`. */
import { partitionName } from '@skarab/base';
import { alterReassignments, listReassignments } from '@skarab/client/admin';
import { byPartition } from '../client/leader-requests.ts';
import { TerseFailure } from '../terse-failure.ts';
import { placesOf } from './current-assignment.ts';
import { DEFAULT_MOVE_TIMEOUT_MS, errorLines } from './execute-assignment.ts';
import { isMoving, startMoves } from './log-dir-moves.ts';
import type { ReassignContext } from './reassign-partitions-options.ts';
import { readReassignment, replicaName } from './reassignment-file.ts';
import { clearThrottles } from './throttles.ts';

export async function cancelAssignment({ args, stdout, connect }: ReassignContext): Promise<void> {
  const { partitions, directories } = readReassignment(args.value('reassignment-json-file')!);
  const timeoutMs = Number(args.long('timeout') ?? DEFAULT_MOVE_TIMEOUT_MS);
  const client = await connect();
  const wanted = new Set(partitions.map(partitionName));
  const active = (await listReassignments(client))
    .filter((partition) => wanted.has(partitionName(partition)))
    .sort(byPartition);
  const plural = active.length === 1 ? '' : 's';

  if (active.length === 0) stdout.write('None of the specified partition reassignments are active.\n');
  else {
    const outcomes = await alterReassignments(
      client,
      active.map(({ topic, partition }) => ({ topic, partition, replicas: null })),
    );
    const refused = errorLines(outcomes);
    if (refused.length > 0)
      throw new TerseFailure(
        `Error cancelling partition reassignment${refused.length === 1 ? '' : 's'} for:\n${refused.join('\n')}`,
      );

    stdout.write(
      `Successfully cancelled partition reassignment${plural} for: ${active.map(partitionName).join(',')}\n`,
    );
  }

  const places = await placesOf(client, directories);
  const moving = directories.filter((move) => isMoving(places.get(replicaName(move))));
  // Moving a replica back to its current directory cancels the copy.
  const back = moving.map((move) => ({ ...move, logDir: places.get(replicaName(move))!.logDir! }));
  // Kafka's tool prints no newline after this message.
  if (back.length === 0) stdout.write('None of the specified partition moves are active.');
  else await startMoves(client, back, timeoutMs, stdout);
  if (!args.has('preserve-throttles')) await clearThrottles(client, partitions, stdout);
}
