/**
 * Resets the offsets of a Kafka Streams application and deletes its internal topics.
 * Source: org.apache.kafka.tools.StreamsResetter.
 */

import { KafkaError, StateError } from '@skarab/base';
import type { TopicPartition } from '@skarab/client';
import { allResults, alterGroupOffsets, describeConsumerGroups, removeMembers } from '@skarab/client/admin';
import type { Output } from '@skarab/command-line';
import type { AdminClient } from '../client/admin-client.ts';
import { committedOffsets, foundGroup } from '../client/group-requests.ts';
import { leadersOf } from '../client/leader-requests.ts';
import { deleteTopics, isInternalTopic } from '../group-tools/internal-topics.ts';
import { offsetsAt, sortPartitions } from '../group-tools/new-offsets.ts';
import type { NewOffset } from '../group-tools/offsets-csv.ts';
import { outputsOf } from '../json-output.ts';
import { allTopics } from '../topics/find-topics.ts';
import { inputOffsets } from './input-offsets.ts';
import type { StreamsApplicationResetContext } from './streams-application-reset-options.ts';

const list = (names: readonly string[]): string => `[${names.join(', ')}]`;

interface OffsetReset {
  readonly offsets: readonly NewOffset[];
  readonly missingTopics: readonly string[];
}

/** Resolves with the exit code: 1 if topics are missing. */
export async function resetApplication(given: StreamsApplicationResetContext): Promise<number> {
  const { text, printJson } = outputsOf(given);
  const context = { ...given, stdout: text };
  const { args, stdout, connect } = context;
  const applicationId = args.value('application-id')!;
  const client = await connect({
    brokers: args.value('bootstrap-server') ?? 'localhost:9092',
    configFile: args.value('config-file') ?? args.value('command-config'),
  });
  await checkInactive(client, applicationId, context);
  const topics = (await allTopics(client)).filter(({ isInternal }) => !isInternal).map(({ name }) => name);
  if (args.has('dry-run'))
    stdout.write('----Dry run displays the actions which will be performed when running Streams Reset Tool----\n');
  const reset = await resetOffsets(client, applicationId, topics, context);
  const deletedTopics = await deleteInternalTopics(client, applicationId, topics, context);
  printJson({ applicationId, isDryRun: args.has('dry-run'), ...reset, deletedTopics });
  return reset.missingTopics.length > 0 ? 1 : 0;
}

/** Returns the topics that an option names. */
function topicsIn(
  args: StreamsApplicationResetContext['args'],
  name: 'input-topics' | 'intermediate-topics' | 'internal-topics',
): string[] {
  return args.values(name).flatMap((text) => text.split(','));
}

/**
 * Checks that the application's group has no members. With `--force`, it removes the remaining members instead.
 *
 * @throws StateError if the application is running.
 */
async function checkInactive(
  client: AdminClient,
  groupId: string,
  { args, stdout }: StreamsApplicationResetContext,
): Promise<void> {
  const members = (await foundGroup(describeConsumerGroups(client, [groupId])))?.members ?? [];
  if (members.length === 0) return;
  const names = members.map(({ memberId, clientId, host }) => `${memberId} (${clientId} at ${host})`);
  if (!args.has('force'))
    throw new StateError(
      `Consumer group '${groupId}' is still active and has following members: ${list(names)}. Make sure to stop all running application instances before running the reset tool. You can use option '--force' to remove active members from the group.`,
    );
  stdout.write(`Force deleting all active members in the group: ${groupId}\n`);
  allResults(await removeMembers(client, groupId));
}

async function resetOffsets(
  client: AdminClient,
  groupId: string,
  topics: readonly string[],
  context: StreamsApplicationResetContext,
): Promise<OffsetReset> {
  const { args, stdout, stderr } = context;
  const inputs = topicsIn(args, 'input-topics');
  const intermediates = topicsIn(args, 'intermediate-topics');
  if (args.has('intermediate-topics'))
    stdout.write('WARN: `--intermediate-topics` is deprecated and will be removed in a future release\n');
  if (inputs.length + intermediates.length === 0) {
    stdout.write('No input or intermediate topics specified. Skipping seek.\n');
    return { offsets: [], missingTopics: [] };
  }

  if (inputs.length > 0) stdout.write(`Reset-offsets for input topics ${list(inputs)}\n`);
  if (intermediates.length > 0) stdout.write(`Seek-to-end for intermediate topics ${list(intermediates)}\n`);
  const missingTopics = [
    ...reportMissing(inputs, topics, 'input', stdout),
    ...reportMissing(intermediates, topics, 'intermediate', stdout),
  ];
  const present = new Set([...inputs, ...intermediates].filter((topic) => topics.includes(topic)));
  if (present.size === 0) return { offsets: [], missingTopics };

  const partitions = sortPartitions([...(await leadersOf(client, present)).values()]);
  const [input, intermediate] = [true, false].map((isInput) =>
    partitions.filter(({ topic }) => inputs.includes(topic) === isInput),
  );
  const offsets: NewOffset[] = [];

  try {
    if (input!.length > 0) {
      stdout.write(`Following input topics offsets will be reset to (for consumer group ${groupId})\n`);
      const committed = await committedOffsets(client, groupId);
      offsets.push(...(await inputOffsets(client, input!, committed, context)));
      for (const { topic, partition, offset } of offsets)
        stdout.write(`Topic: ${topic} Partition: ${partition} Offset: ${offset}\n`);
    }
  } catch (error) {
    stderr.write('ERROR: Resetting offsets failed.\n');
    throw error;
  }

  if (intermediate!.length > 0) offsets.push(...(await endOffsets(client, groupId, intermediate!, stdout)));
  if (!args.has('dry-run')) allResults(await alterGroupOffsets(client, groupId, offsets));
  stdout.write('Done.\n');
  return { offsets, missingTopics };
}

/** Returns the topics that do not exist. */
function reportMissing(
  wanted: readonly string[],
  topics: readonly string[],
  kind: 'input' | 'intermediate',
  stdout: Output,
): string[] {
  const missing = wanted.filter((topic) => !topics.includes(topic));
  if (missing.length > 0) stdout.write(`Following ${kind} topics are not found, skipping them\n`);
  for (const topic of missing) stdout.write(`Topic:${kind === 'input' ? ' ' : ''}${topic}\n`);
  return missing;
}

async function endOffsets(
  client: AdminClient,
  groupId: string,
  partitions: readonly TopicPartition[],
  stdout: Output,
): Promise<NewOffset[]> {
  stdout.write(`Following intermediate topics offsets will be reset to end (for consumer group ${groupId})\n`);
  for (const { topic } of partitions) stdout.write(`Topic: ${topic}\n`);
  const endOf = await offsetsAt(client, partitions, 'latest');
  return partitions.map(({ topic, partition }) => ({ topic, partition, offset: endOf({ topic, partition }) }));
}

async function deleteInternalTopics(
  client: AdminClient,
  applicationId: string,
  topics: readonly string[],
  { args, stdout, stderr }: StreamsApplicationResetContext,
): Promise<string[]> {
  // The user's own topics may happen to be named like internal topics, and must not be deleted.
  const given = [...topicsIn(args, 'input-topics'), ...topicsIn(args, 'intermediate-topics')];
  const inferred = topics.filter((topic) => !given.includes(topic) && isInternalTopic(applicationId, topic));
  const specified = topicsIn(args, 'internal-topics');
  if (!specified.every((topic) => inferred.includes(topic)))
    throw new StateError(
      'Invalid topic specified in the --internal-topics option. Ensure that the topics specified are all internal topics. Do a dry run without the --internal-topics option to see the list of all internal topics that can be deleted.',
    );

  const [kind, names] = specified.length > 0 ? (['specified', specified] as const) : (['inferred', inferred] as const);
  stdout.write(`Deleting ${kind} internal topics ${list(names)}\n`);
  if (!args.has('dry-run') && names.length > 0)
    try {
      await deleteTopics(client, names, (topic) => stderr.write(`ERROR: deleting topic ${topic}\n`));
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
      throw new StateError(`Encountered an error deleting one or more topics: ${error.message}`);
    }

  stdout.write('Done.\n');
  return names;
}
