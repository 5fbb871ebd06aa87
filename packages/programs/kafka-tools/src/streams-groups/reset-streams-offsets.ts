/** `--reset-offsets` of `skarab streams-groups`. */

import { partitionName } from '@skarab/base';
import type { TopicPartition } from '@skarab/client';
import { allResults, alterGroupOffsets, describeStreamsGroups, listGroups } from '@skarab/client/admin';
import { UsageError } from '@skarab/command-line';
import { ApiError, ErrorCode } from '@skarab/protocol';
import type { AdminClient } from '../client/admin-client.ts';
import { apiException } from '../client/api-exception.ts';
import { committedOffsets, foundGroup } from '../client/group-requests.ts';
import { columns } from '../columns.ts';
import { deleteTopics, internalTopicsOf } from '../group-tools/internal-topics.ts';
import { checkPartitions, namedPartitions, newOffsets, sortPartitions } from '../group-tools/new-offsets.ts';
import { formatOffsets, type NewOffset } from '../group-tools/offsets-csv.ts';
import { connectWithTimeout, selectGroups } from '../group-tools/select-groups.ts';
import { committedInputs } from './committed-inputs.ts';
import type { StreamsGroupsContext } from './streams-groups-options.ts';

const WIDTHS = [30, 30, 10, 15];

export async function resetStreamsOffsets(context: StreamsGroupsContext): Promise<void> {
  const { args, stdout } = context;
  const client = await connectWithTimeout(context);
  const groupIds = await selectGroups(context, () => listGroups(client, { types: ['Streams'] }));
  const plan: (NewOffset & { group: string })[] = [];

  for (const group of groupIds) {
    const state = (await foundGroup(describeStreamsGroups(client, [group])))?.state;
    if (state !== undefined && state !== 'Empty' && state !== 'Dead') {
      stdout.write(
        `\nError: Assignments can only be reset if the group '${group}' is inactive, but the current state is ${state}.\n`,
      );
      continue;
    }

    const partitions = await selectedPartitions(client, group, context);
    const committed = await committedOffsets(client, group);
    const offsets = await newOffsets(client, group, partitions, committed, context);
    plan.push(...offsets.map((offset) => ({ group, ...offset })));
    if (!args.has('execute')) continue;
    allResults(await alterGroupOffsets(client, group, offsets));
    if (state !== undefined) await deleteInternalTopics(client, group, context);
  }

  if (args.has('export')) {
    stdout.write(`${formatOffsets(plan, args.values('group').length !== 1)}\n`);
    return;
  }

  if (groupIds.length > 0) stdout.write(`\n${columns(['GROUP', 'TOPIC', 'PARTITION', 'NEW-OFFSET'], WIDTHS)}`);
  for (const { group, topic, partition, offset } of plan)
    stdout.write(`\n${columns([group, topic, partition, offset], WIDTHS)}`);
  stdout.write('\n');
}

async function selectedPartitions(
  client: AdminClient,
  groupId: string,
  { args, stdout }: StreamsGroupsContext,
): Promise<TopicPartition[]> {
  if (args.has('all-input-topics')) return sortPartitions([...(await committedInputs(client, groupId)).values()]);
  if (args.has('input-topic')) {
    const partitions = await namedPartitions(client, args.values('input-topic'));
    await checkPartitions(client, partitions);
    const committed = await committedOffsets(client, groupId);
    if (partitions.every((partition) => committed.has(partitionName(partition)))) return partitions;
    stdout.write(`\nError: One or more topics are not part of the group '${groupId}'.\n`);
    return [];
  }
  if (args.has('from-file')) return [];
  throw new UsageError('One of the reset scopes should be defined: --all-input-topics, --input-topic.');
}

async function deleteInternalTopics(
  client: AdminClient,
  groupId: string,
  { args, stdout }: StreamsGroupsContext,
): Promise<void> {
  const topics = args.has('delete-all-internal-topics')
    ? await internalTopicsOf(client, groupId, stdout)
    : args.values('delete-internal-topic');
  if (topics.length === 0) return;

  try {
    await deleteTopics(client, topics);
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    const reason =
      error.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
        ? 'because the topics do not exist.'
        : `due to ${apiException(error)}`;
    stdout.write(`\nError: Deleting internal topics for group '${groupId}' failed ${reason}\n`);
  }
}
