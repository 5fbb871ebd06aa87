/** `--create`, `--alter` and `--delete` of `skarab topics`. */

import { KafkaError, StateError } from '@skarab/base';
import {
  allResults,
  createPartitions,
  createTopics,
  deleteTopics as deleteThem,
  describeTopics,
} from '@skarab/client/admin';
import { parseBrokerId } from '../command-line.ts';
import { duplicatesIn } from '../input-file.ts';
import { findTopics } from './find-topics.ts';
import type { TopicsContext } from './topics-options.ts';

const MAX_REPLICATION_FACTOR = 32_767;
/** Like Kafka's tool, do not retry when the controller mutation quota is exceeded. */
const OPTIONS = { retryOnQuotaViolation: false };

export async function createTopic({ args, stdout, connect }: TopicsContext): Promise<void> {
  const name = args.value('topic')!;
  const partitions = args.integer('partitions');
  const replicationFactor = args.integer('replication-factor');
  const assignments = parseAssignment(args.value('replica-assignment'));
  const configs = args.values('config').map(parseConfig);
  if (/[._]/.test(name))
    stdout.write(
      "WARNING: Due to limitations in metric names, topics with a period ('.') or underscore ('_') could collide. To avoid issues it is best to use either, but not both.\n",
    );

  if (replicationFactor !== undefined && (replicationFactor < 1 || replicationFactor > MAX_REPLICATION_FACTOR))
    throw new StateError(`The replication factor must be between 1 and ${MAX_REPLICATION_FACTOR} inclusive`);
  if (partitions !== undefined && partitions < 1) throw new StateError('The partitions must be greater than 0');

  const topic = {
    name,
    partitions,
    replicationFactor,
    configs: Object.fromEntries(configs),
    assignment: assignments.length === 0 ? undefined : assignments,
  };
  const outcome = (await createTopics(await connect(), [topic], OPTIONS)).get(name);
  if (!(outcome instanceof KafkaError)) stdout.write(`Created topic ${name}.\n`);
  else if (outcome.code !== 'TOPIC_ALREADY_EXISTS' || !args.has('if-not-exists')) throw outcome;
}

export async function alterTopics({ args, connect }: TopicsContext): Promise<void> {
  const total = args.integer('partitions')!;
  const assignments = parseAssignment(args.value('replica-assignment'));
  const client = await connect();
  const names = await findTopics(client, args);
  if (names.length === 0) return;
  const changes = allResults(await describeTopics(client, names)).map(({ name: topic, partitions }) => ({
    topic,
    total,
    // Skip the existing partitions, which the user's assignment also lists.
    assignment: assignments.length === 0 ? undefined : assignments.slice(partitions.length),
  }));
  allResults(await createPartitions(client, changes, OPTIONS));
}

export async function deleteTopics({ args, connect }: TopicsContext): Promise<void> {
  const client = await connect();
  const names = await findTopics(client, args);
  if (names.length === 0) return;
  allResults(await deleteThem(client, names, OPTIONS));
}

function parseConfig(text: string): [string, string] {
  const [name = '', value, ...more] = text.split(/\s*=\s*/);
  if (value === undefined || value === '' || more.some(Boolean))
    throw new StateError(
      'requirement failed: Invalid topic config: all configs to be added must be in the format "key=val".',
    );
  return [name.trim(), value.trim()];
}

/**
 * Parses `1:2,2:3` into the broker IDs of each partition.
 *
 * @throws StateError
 */
function parseAssignment(text: string | undefined): number[][] {
  if (!text) return [];
  const partitions = text.split(',').map((partition) => partition.split(':').map((id) => parseBrokerId(id.trim())));
  for (const [index, brokers] of partitions.entries()) {
    const duplicates = duplicatesIn(brokers);
    if (duplicates.length > 0)
      throw new StateError(`Partition replica lists may not contain duplicate entries: ${duplicates.join(',')}`);
    if (brokers.length !== partitions[0]!.length)
      throw new StateError(`Partition ${index} has different replication factor: [${brokers.join(', ')}]`);
  }
  return partitions;
}
