/** `--generate` of `skarab reassign-partitions`. */

import { StateError, systemRandom } from '@skarab/base';
import { sharedHosts } from '@skarab/config';
import { placeReplicas } from '@skarab/metadata';
import type { AdminClient } from '../client/admin-client.ts';
import { parseBrokerId } from '../command-line.ts';
import { duplicatesIn, readJsonFile } from '../input-file.ts';
import { directoriesOf, partitionsOfExisting } from './current-assignment.ts';
import type { ReassignContext } from './reassign-partitions-options.ts';
import { formatReassignment, type PartitionReplicas } from './reassignment-file.ts';

type Broker = Parameters<typeof placeReplicas>[2] extends Iterable<infer T> ? T : never;

export async function generateAssignment({ args, stdout, connect }: ReassignContext): Promise<void> {
  const topicsFile = args.value('topics-to-move-json-file')!;
  const brokerIds = args.value('broker-list')!.split(',').map(parseBrokerId);
  const duplicateIds = duplicatesIn(brokerIds);
  if (duplicateIds.length > 0)
    throw new StateError(`Broker list contains duplicate entries: [${duplicateIds.join(', ')}]`);
  const topics = readTopics(topicsFile);
  const client = await connect();
  const current = await partitionsOfExisting(client, topics);
  const directories = await directoriesOf(client, current);
  const brokers = await usableBrokers(client, brokerIds, !args.has('disable-rack-aware'));
  const proposed = [...Map.groupBy(current, ({ topic }) => topic).values()].flatMap((partitions) =>
    proposeFor(partitions, brokers),
  );
  stdout.write(`Current partition replica assignment\n${formatReassignment(current, directories)}\n\n`);
  stdout.write(`Proposed partition reassignment configuration\n${formatReassignment(proposed, [])}\n`);
}

/** @throws StateError */
function readTopics(file: string): string[] {
  const { version = 1, topics = [] } = readJsonFile(file);
  if (version !== 1) throw new StateError(`Not supported version field value ${String(version)}`);
  const names = (topics as Record<string, unknown>[]).map(({ topic }) => {
    if (typeof topic === 'string') return topic;
    throw new StateError(`expected a topic, got ${JSON.stringify(topic)}`);
  });
  const duplicates = duplicatesIn(names);
  if (duplicates.length === 0) return names;
  throw new StateError(`List of topics to reassign contains duplicate entries: [${duplicates.join(', ')}]`);
}

async function usableBrokers(client: AdminClient, ids: readonly number[], isRackAware: boolean): Promise<Broker[]> {
  const all = (await client.describeCluster()).brokers;
  const hosts = sharedHosts(all.map(({ brokerId, rack, host }) => ({ id: brokerId, rack, host })));
  const brokers = all
    .filter(({ brokerId }) => ids.includes(brokerId))
    .map(({ brokerId, rack }) => ({
      id: brokerId,
      rack: isRackAware ? rack : null,
      fenced: false,
      host: hosts.get(brokerId),
    }));
  const withoutRack = brokers.filter(({ rack }) => rack === null).length;
  if (withoutRack === 0 || withoutRack === brokers.length) return brokers;
  throw new StateError(
    'Not all brokers have rack information. Add --disable-rack-aware in command line to make replica assignment without rack information.',
  );
}

/**
 * Proposes replicas for all partitions of a topic.
 *
 * @throws StateError
 */
function proposeFor(partitions: readonly PartitionReplicas[], brokers: readonly Broker[]): PartitionReplicas[] {
  const { topic, replicas } = partitions[0]!;
  const spec = { partitionCount: partitions.length, replicationFactor: replicas.length };
  const placement = placeReplicas(systemRandom, spec, brokers);
  if (!placement.ok) throw new StateError(placement.reason);
  return placement.assignments.map((replicas, partition) => ({ topic, partition, replicas }));
}
