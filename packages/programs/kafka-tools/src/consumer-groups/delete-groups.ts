/** `--delete` and `--delete-offsets` of `skarab consumer-groups`. */

import { KafkaError } from '@skarab/base';
import { deleteGroups as deleteThem } from '@skarab/client/admin';
import { apiException } from '../client/api-exception.ts';
import { listConsumerGroups } from '../client/group-requests.ts';
import { printDeletion } from '../group-tools/delete-groups.ts';
import { deleteGroupOffsets } from '../group-tools/delete-offsets.ts';
import { connectWithTimeout, selectGroups } from '../group-tools/select-groups.ts';
import type { ConsumerGroupsContext } from './consumer-groups-options.ts';

export async function deleteGroups(context: ConsumerGroupsContext): Promise<void> {
  const { stdout } = context;
  const client = await connectWithTimeout(context);
  const groupIds = await selectGroups(context, () => listConsumerGroups(client));
  const outcomes = await deleteThem(client, groupIds);
  const failed = [...outcomes].filter(([, outcome]) => outcome instanceof KafkaError);
  const failures = new Map(failed.map(([groupId, error]) => [groupId, apiException(error)]));
  printDeletion(groupIds, failures, { name: 'Consumer', end: '' }, stdout);
}

export async function deleteOffsets(context: ConsumerGroupsContext): Promise<void> {
  const { args, stdout } = context;
  const client = await connectWithTimeout(context);
  await deleteGroupOffsets(client, args.value('group')!, args.values('topic'), stdout);
}
