/** `--reset-offsets` of `skarab consumer-groups`. */

import type { CommittedOffset, TopicPartition } from '@skarab/client';
import { allResults, alterGroupOffsets, describeConsumerGroups } from '@skarab/client/admin';
import { UsageError } from '@skarab/command-line';
import type { AdminClient } from '../client/admin-client.ts';
import { committedOffsets, foundGroup, listConsumerGroups } from '../client/group-requests.ts';
import {
  checkPartitions,
  namedPartitions,
  newOffsets,
  printNewOffsets,
  sortPartitions,
} from '../group-tools/new-offsets.ts';
import { formatOffsets, type NewOffset } from '../group-tools/offsets-csv.ts';
import { connectWithTimeout, selectGroups } from '../group-tools/select-groups.ts';
import type { ConsumerGroupsContext } from './consumer-groups-options.ts';

export async function resetOffsets(context: ConsumerGroupsContext): Promise<void> {
  const { args, stdout } = context;
  const client = await connectWithTimeout(context);
  const plan: (NewOffset & { group: string })[] = [];
  const groupIds = await selectGroups(context, () => listConsumerGroups(client));

  for (const group of groupIds) {
    // Offsets can also be set for a group that does not exist yet.
    const state = (await foundGroup(describeConsumerGroups(client, [group])))?.state ?? 'Dead';
    if (state !== 'Empty' && state !== 'Dead') {
      stdout.write(
        `\nError: Assignments can only be reset if the group '${group}' is inactive, but the current state is ${state}.\n`,
      );
      continue;
    }
    const offsets = await plannedOffsets(client, group, context);
    if (args.has('execute')) allResults(await alterGroupOffsets(client, group, offsets));
    plan.push(...offsets.map((offset) => ({ group, ...offset })));
  }

  if (args.has('export')) stdout.write(`${formatOffsets(plan, args.values('group').length !== 1)}\n`);
  else printNewOffsets(groupIds, plan, stdout);
}

async function plannedOffsets(
  client: AdminClient,
  groupId: string,
  context: ConsumerGroupsContext,
): Promise<NewOffset[]> {
  const { args } = context;
  const needsCommitted = args.has('all-topics') || args.has('shift-by') || args.has('to-current');
  const committed = needsCommitted ? await committedOffsets(client, groupId) : new Map<string, CommittedOffset>();
  const partitions = await selectedPartitions(client, committed, context);
  await checkPartitions(client, partitions);
  return newOffsets(client, groupId, partitions, committed, context);
}

async function selectedPartitions(
  client: AdminClient,
  committed: ReadonlyMap<string, CommittedOffset>,
  { args }: ConsumerGroupsContext,
): Promise<TopicPartition[]> {
  if (args.has('all-topics')) return sortPartitions([...committed.values()]);
  if (args.has('topic')) return namedPartitions(client, args.values('topic'));
  if (args.has('from-file')) return [];
  throw new UsageError('One of the reset scopes should be defined: --all-topics, --topic.');
}
