/** `--delete` and `--delete-offsets` of `skarab consumer-groups`. */
import { KafkaError } from '@skarab/base';
import { deleteGroups as deleteThem } from '@skarab/client/admin';
import { apiException } from '../client/api-exception.ts';
import { listConsumerGroups } from '../client/group-requests.ts';
import { deleteGroupOffsets } from '../group-tools/delete-offsets.ts';
import { connectWithTimeout, selectGroups } from '../group-tools/select-groups.ts';
import type { ConsumerGroupsContext } from './consumer-groups-options.ts';

const quoted = (groups: readonly string[]): string => groups.map((group) => `'${group}'`).join(', ');

export async function deleteGroups(context: ConsumerGroupsContext): Promise<void> {
  const { stdout } = context;
  const client = await connectWithTimeout(context);
  const groupIds = await selectGroups(context, () => listConsumerGroups(client));
  const outcomes = await deleteThem(client, groupIds);
  const failures = new Map([...outcomes].filter(([, outcome]) => outcome instanceof KafkaError));
  const deleted = groupIds.filter((groupId) => !failures.has(groupId));
  if (failures.size === 0) {
    stdout.write(`Deletion of requested consumer groups (${quoted(deleted)}) was successful.\n`);
    return;
  }
  stdout.write('\nError: Deletion of some consumer groups failed:\n');
  for (const [groupId, error] of failures) {
    const reason = apiException(error);
    stdout.write(`* Group '${groupId}' could not be deleted due to: ${reason}\n`);
  }
  if (deleted.length > 0) stdout.write(`\nThese consumer groups were deleted successfully: ${quoted(deleted)}\n`);
}

export async function deleteOffsets(context: ConsumerGroupsContext): Promise<void> {
  const { args, stdout } = context;
  const client = await connectWithTimeout(context);
  await deleteGroupOffsets(client, args.value('group')!, args.values('topic'), stdout);
}
