/** `--verify` of `skarab reassign-partitions`. */

import { partitionName } from '@skarab/base';
import type { TopicPartition } from '@skarab/client';
import { listReassignments } from '@skarab/client/admin';
import type { Output } from '@skarab/command-line';
import { byPartition, topicsOf } from '../client/leader-requests.ts';
import { partitionsOf, placesOf } from './current-assignment.ts';
import { isMoving, moveState } from './log-dir-moves.ts';
import type { ReassignContext } from './reassign-partitions-options.ts';
import { byReplica, readReassignment, replicaName } from './reassignment-file.ts';
import { clearThrottles } from './throttles.ts';

const NOWHERE: Output = { write: () => true };

interface Progress extends TopicPartition {
  readonly state: 'in progress' | 'completed' | 'not in progress';
  readonly replicas: readonly number[];
  readonly target: readonly number[];
}

export async function verifyAssignment({ args, stdout, connect }: ReassignContext): Promise<void> {
  const { partitions, directories } = readReassignment(args.value('reassignment-json-file')!);
  const client = await connect();
  const ongoing = await listReassignments(client);
  const ongoingNames = new Set(ongoing.map(partitionName));
  const others = partitions.filter((partition) => !ongoingNames.has(partitionName(partition)));
  const present = await partitionsOf(client, topicsOf(others));
  const replicasOf = new Map(present.map((partition) => [partitionName(partition), partition.replicas]));

  const progress = partitions.toSorted(byPartition).map(({ topic, partition, replicas: target }): Progress => {
    const name = partitionName({ topic, partition });
    const replicas = replicasOf.get(name) ?? [];
    const isCurrent = replicas.join() === target.join();
    const state = ongoingNames.has(name) ? 'in progress' : isCurrent ? 'completed' : 'not in progress';
    return { topic, partition, state, replicas, target };
  });
  const places = await placesOf(client, directories);
  const moves = directories.toSorted(byReplica).map((move) => ({ ...move, place: places.get(replicaName(move)) }));
  const isJson = args.has('json');

  if (isJson) {
    const entries = [
      ...progress,
      ...moves.map(({ place, ...move }) => ({ ...move, currentLogDir: place?.logDir ?? null })),
    ];
    for (const entry of entries) stdout.write(`${JSON.stringify(entry)}\n`);
  } else {
    stdout.write('Status of partition reassignment:\n');
    for (const partition of progress) stdout.write(`${textOf(partition)}\n`);
    stdout.write(`${moves.map((move) => moveState(move, move.place)).join('\n')}\n`);
  }

  const isComplete = ongoing.length === 0 && !directories.some((move) => isMoving(places.get(replicaName(move))));
  if (isComplete && !args.has('preserve-throttles'))
    await clearThrottles(client, partitions, isJson ? NOWHERE : stdout);
}

function textOf({ state, replicas, target, ...partition }: Progress): string {
  const name = partitionName(partition);
  if (state === 'in progress') return `Reassignment of partition ${name} is still in progress.`;
  if (state === 'completed') return `Reassignment of partition ${name} is completed.`;
  return `There is no active reassignment of partition ${name}, but replica set is ${replicas} rather than ${target}.`;
}
