/** `--execute` of `skarab reassign-partitions`. */
import { KafkaError, partitionName, StateError } from '@skarab/base';
import { alterReassignments, listReassignments, type Outcomes } from '@skarab/client/admin';
import { ApiError, ErrorCode } from '@skarab/protocol';
import type { AdminClient } from '../client/admin-client.ts';
import { byPartition } from '../client/leader-requests.ts';
import { duplicatesIn } from '../input-file.ts';
import { TerseFailure } from '../terse-failure.ts';
import { directoriesOf, partitionsOfExisting } from './current-assignment.ts';
import { startMoves } from './log-dir-moves.ts';
import type { ReassignContext } from './reassign-partitions-options.ts';
import { formatReassignment, type PartitionReplicas, readReassignment } from './reassignment-file.ts';
import { movesOf, throttleLogDirs, throttleReplication } from './throttles.ts';

export const DEFAULT_MOVE_TIMEOUT_MS = 10_000n;

export async function executeAssignment({ args, stdout, connect }: ReassignContext): Promise<void> {
  const { partitions, directories } = readReassignment(args.value('reassignment-json-file')!);
  checkPartitions(partitions);
  const replicationRate = args.long('throttle') ?? -1n;
  const logDirRate = args.long('replica-alter-log-dirs-throttle') ?? -1n;
  const timeoutMs = Number(args.long('timeout') ?? DEFAULT_MOVE_TIMEOUT_MS);
  const client = await connect();
  const ongoing = await listReassignments(client);
  if (ongoing.length > 0 && !args.has('additional'))
    throw new TerseFailure(
      'Cannot execute because there is an existing partition assignment.  Use --additional to override this and create a new partition assignment in addition to the existing one. The --additional flag can also be used to change the throttle by resubmitting the current reassignment.',
    );

  await checkBrokers(client, partitions);
  const current = await currentReplicas(client, partitions);
  const rollback = formatReassignment(current, await directoriesOf(client, current));
  stdout.write(
    `Current partition replica assignment\n\n${rollback}\n\nSave this to use as the --reassignment-json-file option during rollback\n`,
  );
  if (replicationRate >= 0n || logDirRate >= 0n)
    stdout.write(
      'Warning: You must run --verify periodically, until the reassignment completes, to ensure the throttle is removed.\n',
    );

  if (replicationRate >= 0n)
    await throttleReplication(client, movesOf(ongoing, partitions, current), replicationRate, stdout);
  if (logDirRate >= 0n) {
    const brokerIds = directories.map(({ brokerId }) => brokerId);
    await throttleLogDirs(client, brokerIds, logDirRate, stdout);
  }

  const allowReplicationFactorChange = !args.has('disallow-replication-factor-change');
  const sorted = partitions.toSorted(byPartition);
  const refused = errorLines(await alterReassignments(client, sorted, { allowReplicationFactorChange }));
  if (refused.length > 0) throw new TerseFailure(`Error reassigning partition(s):\n${refused.join('\n')}`);

  const names = sorted.map(partitionName);
  stdout.write(`Successfully started partition reassignment${names.length === 1 ? '' : 's'} for ${names.join(',')}\n`);
  await startMoves(client, directories, timeoutMs, stdout);
}

/** Returns a line for each partition that the controller has refused. */
export function errorLines(outcomes: Outcomes<true>): string[] {
  return [...outcomes].flatMap(([name, outcome]) =>
    outcome instanceof KafkaError ? [`${name}: ${outcome.message}`] : [],
  );
}

/** @throws StateError */
function checkPartitions(partitions: readonly PartitionReplicas[]): void {
  if (partitions.length === 0) throw new StateError('Partition reassignment list cannot be empty');
  if (partitions.some(({ replicas }) => replicas.length === 0))
    throw new StateError('Partition replica list cannot be empty');
  const duplicates = duplicatesIn(partitions.map(partitionName));
  if (duplicates.length > 0)
    throw new StateError(`Partition reassignment contains duplicate topic partitions: ${duplicates.join(',')}`);
  const repeated = partitions
    .map((partition) => ({ partition, ids: duplicatesIn(partition.replicas) }))
    .filter(({ ids }) => ids.length > 0)
    .map(({ partition, ids }) => `${partitionName(partition)} contains multiple entries for ${ids.join(',')}`);
  if (repeated.length > 0)
    throw new StateError(`Partition replica lists may not contain duplicate entries: ${repeated.join('. ')}`);
}

/** @throws StateError */
async function checkBrokers(client: AdminClient, partitions: readonly PartitionReplicas[]): Promise<void> {
  const { brokers } = await client.describeCluster();
  const unknown = partitions
    .flatMap(({ replicas }) => replicas)
    .find((id) => !brokers.some(({ brokerId }) => brokerId === id));
  if (unknown !== undefined) throw new StateError(`Unknown broker id ${unknown}`);
}

/** @throws ApiError for unknown partitions. */
async function currentReplicas(
  client: AdminClient,
  partitions: readonly PartitionReplicas[],
): Promise<PartitionReplicas[]> {
  const wanted = new Set(partitions.map(partitionName));
  const present = await partitionsOfExisting(client, [...new Set(partitions.map(({ topic }) => topic))]);
  const found = present.filter((partition) => wanted.has(partitionName(partition)));
  const missing = [...wanted].filter((name) => !found.some((partition) => partitionName(partition) === name));
  if (missing.length > 0)
    throw new ApiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Unable to find partition: ${missing.join(', ')}`);
  return found;
}
