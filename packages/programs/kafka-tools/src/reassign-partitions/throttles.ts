/** The configurations that limit the traffic of reassignments. */

import { partitionName } from '@skarab/base';
import type { ConfigChange, OngoingReassignment, TopicPartition } from '@skarab/client';
import { allResults, alterConfigs } from '@skarab/client/admin';
import type { Output } from '@skarab/command-line';
import type { AdminClient } from '../client/admin-client.ts';
import type { PartitionReplicas } from './reassignment-file.ts';

const REPLICATION_RATES = ['leader.replication.throttled.rate', 'follower.replication.throttled.rate'];
const LOG_DIR_RATE = 'replica.alter.log.dirs.io.max.bytes.per.second';
const LEADER_REPLICAS = 'leader.replication.throttled.replicas';
const FOLLOWER_REPLICAS = 'follower.replication.throttled.replicas';

/** The brokers that a partition moves from and to. */
export interface PartitionMove extends TopicPartition {
  readonly sources: readonly number[];
  readonly destinations: readonly number[];
}

/** Returns the moves of the proposed reassignments and of those in progress. It does no I/O. */
export function movesOf(
  ongoing: readonly OngoingReassignment[],
  proposed: readonly PartitionReplicas[],
  current: readonly PartitionReplicas[],
): PartitionMove[] {
  const moves = new Map<string, PartitionMove>();
  for (const { topic, partition, replicas, addingReplicas } of ongoing) {
    const sources = replicas.filter((id) => !addingReplicas.includes(id));
    moves.set(partitionName({ topic, partition }), { topic, partition, sources, destinations: addingReplicas });
  }
  const present = new Map(current.map((partition) => [partitionName(partition), partition.replicas]));
  for (const { topic, partition, replicas } of proposed) {
    const name = partitionName({ topic, partition });
    const sources = moves.get(name)?.sources ?? present.get(name) ?? [];
    const destinations = replicas.filter((id) => !sources.includes(id));
    moves.set(name, { topic, partition, sources, destinations });
  }
  return [...moves.values()];
}

/**
 * Throttles replication between the source and destination brokers of the given moves.
 *
 * @throws ApiError
 */
export async function throttleReplication(
  client: AdminClient,
  moves: readonly PartitionMove[],
  bytesPerSecond: bigint,
  stdout: Output,
): Promise<void> {
  const listOf = (own: readonly PartitionMove[], side: 'sources' | 'destinations'): string =>
    [...new Set(own.flatMap((move) => move[side].map((id) => `${move.partition}:${id}`)))].sort().join(',');
  const changes = [...Map.groupBy(moves, ({ topic }) => topic)].map(([name, own]): ConfigChange => {
    const set = { [LEADER_REPLICAS]: listOf(own, 'sources'), [FOLLOWER_REPLICAS]: listOf(own, 'destinations') };
    return { type: 'TOPIC', name, set };
  });
  allResults(await alterConfigs(client, changes));
  const brokers = moves.flatMap(({ sources, destinations }) => [...sources, ...destinations]);
  await setRates(client, brokers, REPLICATION_RATES, bytesPerSecond);
  stdout.write(`The inter-broker throttle limit was set to ${bytesPerSecond} B/s\n`);
}

/**
 * Throttles the copying of replicas between log directories.
 *
 * @throws ApiError
 */
export async function throttleLogDirs(
  client: AdminClient,
  brokerIds: readonly number[],
  bytesPerSecond: bigint,
  stdout: Output,
): Promise<void> {
  await setRates(client, brokerIds, [LOG_DIR_RATE], bytesPerSecond);
  stdout.write(`The replica-alter-dir throttle limit was set to ${bytesPerSecond} B/s\n`);
}

async function setRates(
  client: AdminClient,
  brokerIds: readonly number[],
  names: readonly string[],
  bytesPerSecond: bigint,
): Promise<void> {
  const set = Object.fromEntries(names.map((name) => [name, String(bytesPerSecond)]));
  const changes = [...new Set(brokerIds)].map((id): ConfigChange => ({ type: 'BROKER', name: String(id), set }));
  allResults(await alterConfigs(client, changes));
}

/**
 * Removes the throttles from the topics and from all brokers. Any broker may have been the source of a move.
 *
 * @throws ApiError
 */
export async function clearThrottles(
  client: AdminClient,
  partitions: readonly PartitionReplicas[],
  stdout: Output,
): Promise<void> {
  const live = (await client.describeCluster()).brokers.map(({ brokerId }) => brokerId);
  const brokers = [...new Set([...live, ...partitions.flatMap(({ replicas }) => replicas)])].sort((a, b) => a - b);
  stdout.write(`Clearing broker-level throttles on broker${brokers.length === 1 ? '' : 's'} ${brokers.join(',')}\n`);

  const rates = [...REPLICATION_RATES, LOG_DIR_RATE];
  allResults(
    await alterConfigs(
      client,
      brokers.map((id) => ({ type: 'BROKER', name: String(id), delete: rates })),
    ),
  );

  const topics = [...new Set(partitions.map(({ topic }) => topic))].sort();
  stdout.write(`Clearing topic-level throttles on topic${topics.length === 1 ? '' : 's'} ${topics.join(',')}\n`);
  const replicas = [LEADER_REPLICAS, FOLLOWER_REPLICAS];
  allResults(
    await alterConfigs(
      client,
      topics.map((name) => ({ type: 'TOPIC', name, delete: replicas })),
    ),
  );
}
