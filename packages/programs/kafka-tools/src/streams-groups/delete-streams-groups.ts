/** `--delete` and `--delete-offsets` of `skarab streams-groups`. */
import { KafkaError, StateError } from '@skarab/base';
import { listGroups } from '@skarab/client/admin';
import { apiException } from '../client/api-exception.ts';
import { deletePresentGroups, type GroupKind } from '../group-tools/delete-groups.ts';
import { deleteGroupOffsets } from '../group-tools/delete-offsets.ts';
import { deleteTopics, internalTopicsOf } from '../group-tools/internal-topics.ts';
import { connectWithTimeout, selectGroups } from '../group-tools/select-groups.ts';
import { committedInputs } from './committed-inputs.ts';
import type { StreamsGroupsContext } from './streams-groups-options.ts';

const KIND: GroupKind = {
  name: 'Streams',
  missing: (groupId) => new StateError(`Group '${groupId}' does not exist or is not a streams group.`),
  end: '.',
};

export async function deleteStreamsGroups(context: StreamsGroupsContext): Promise<void> {
  const { args, stdout } = context;
  const client = await connectWithTimeout(context);
  const present = await listGroups(client, { types: ['Streams'] });
  const groupIds = await selectGroups(context, async () => present);
  const internalTopics = new Map<string, string[]>();
  if (args.has('delete-all-internal-topics')) {
    const empty = present.filter(({ groupId, state }) => groupIds.includes(groupId) && state === 'Empty');
    // Look up the internal topics first, because their names are known only while the group exists.
    for (const { groupId } of empty) internalTopics.set(groupId, await internalTopicsOf(client, groupId, stdout));
  }

  const deleted = await deletePresentGroups(client, groupIds, present, KIND, stdout);
  const withTopics = deleted.filter((groupId) => (internalTopics.get(groupId) ?? []).length > 0);
  const failures = new Map<string, string>();

  for (const groupId of withTopics) {
    try {
      await deleteTopics(client, internalTopics.get(groupId)!, (topic) =>
        stdout.write(`Failed to delete internal topic: ${topic}\n`),
      );
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
      failures.set(groupId, apiException(error));
    }
  }

  if (failures.size > 0) {
    stdout.write('Deletion of some associated internal topics failed:\n');
    for (const [groupId, reason] of failures)
      stdout.write(`* Internal topics of the streams group '${groupId}' could not be deleted due to: ${reason}\n`);
  } else if (withTopics.length > 0)
    stdout.write(
      `Deletion of associated internal topics of the streams groups ('${withTopics.join("', '")}') was successful.\n`,
    );
}

export async function deleteStreamsOffsets(context: StreamsGroupsContext): Promise<void> {
  const { args, stdout } = context;
  const groupId = args.value('group')!;
  const client = await connectWithTimeout(context);
  const topics = args.has('all-input-topics')
    ? [...(await committedInputs(client, groupId)).values()].map(({ topic, partition }) => `${topic}:${partition}`)
    : args.values('input-topic');
  await deleteGroupOffsets(client, groupId, topics, stdout);
}
