/** `--delete`, `--delete-offsets` and `--reset-offsets` of `skarab share-groups`. */
import { KafkaError, partitionName, StateError } from '@skarab/base';
import {
  alterShareGroupOffsets,
  deleteShareGroupOffsets,
  describeShareGroups,
  listGroups,
  type Outcomes,
  onlyResult,
} from '@skarab/client/admin';
import { ApiError, ErrorCode } from '@skarab/protocol';
import type { AdminClient } from '../client/admin-client.ts';
import { apiException } from '../client/api-exception.ts';
import { columns, widthOf } from '../columns.ts';
import { deletePresentGroups, type GroupKind } from '../group-tools/delete-groups.ts';
import { GROUP_ERRORS } from '../group-tools/delete-offsets.ts';
import { checkPartitions, namedPartitions, newOffsets, printNewOffsets } from '../group-tools/new-offsets.ts';
import { formatOffsets, type NewOffset } from '../group-tools/offsets-csv.ts';
import { connectWithTimeout, selectGroups } from '../group-tools/select-groups.ts';
import { TerseFailure } from '../terse-failure.ts';
import { readOffsets } from './read-offsets.ts';
import type { ShareGroupsContext } from './share-groups-options.ts';

const KIND: GroupKind = {
  name: 'Share',
  missing: (groupId) => new ApiError(ErrorCode.GROUP_ID_NOT_FOUND, `Group '${groupId}' is not a share group.`),
  end: '',
};

export async function deleteShareGroups(context: ShareGroupsContext): Promise<void> {
  const client = await connectWithTimeout(context);
  const present = await listGroups(client, { types: ['Share'] });
  const groupIds = await selectGroups(context, async () => present);
  await deletePresentGroups(client, groupIds, present, KIND, context.stdout);
}

const TOPIC_ERRORS: readonly ErrorCode[] = [ErrorCode.TOPIC_AUTHORIZATION_FAILED, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION];

export async function deleteTopicOffsets(context: ShareGroupsContext): Promise<void> {
  const { args, stdout } = context;
  const topics = [...new Set(args.values('topic'))].sort();
  const client = await connectWithTimeout(context);

  const failed = (error: unknown): Outcomes<true> => {
    if (!(error instanceof KafkaError)) throw error;
    return new Map(topics.map((topic) => [topic, error]));
  };

  const results = await deleteShareGroupOffsets(client, args.value('group')!, topics).catch(failed);
  for (const topic of topics.filter((name) => !results.has(name)))
    results.set(topic, new StateError(`Offset deletion result for topic "${topic}" was not included in the response`));
  const error = results.values().find((result) => result instanceof KafkaError);
  const errorCode = error instanceof ApiError ? error.errorCode : ErrorCode.NONE;
  if (GROUP_ERRORS.includes(errorCode)) stdout.write(`\nError: ${error!.message}\n`);
  else if (error !== undefined && !TOPIC_ERRORS.includes(errorCode))
    stdout.write(`\nError: Encounter some unknown error: ${apiException(error)}\n`);

  const width = widthOf(topics, 15);
  stdout.write(`\n${columns(['TOPIC', 'STATUS'], [width])}`);
  for (const topic of topics) {
    const failure = results.get(topic);
    const status = failure instanceof KafkaError ? `Error: ${failure.message}` : 'Successful';
    stdout.write(`\n${columns([topic, status], [width])}`);
  }

  stdout.write('\n');
}

export async function resetShareOffsets(context: ShareGroupsContext): Promise<void> {
  const { args, stdout } = context;
  const groupId = args.value('group')!;
  const client = await connectWithTimeout(context);
  await checkInactive(client, groupId);
  const needsCurrent = args.has('all-topics') || args.has('to-current');
  const current = needsCurrent ? (await readOffsets(client, groupId, context)).offsets : [];
  const partitions = args.has('topic') ? await namedPartitions(client, args.values('topic')) : current;
  await checkPartitions(client, partitions);

  const startOffsets = new Map(
    current.flatMap(({ startOffset: offset, ...at }) =>
      offset === null ? [] : [[partitionName(at), { offset }] as const],
    ),
  );
  const offsets = await newOffsets(client, groupId, partitions, startOffsets, context);
  if (args.has('execute')) await alterOffsets(client, groupId, offsets);

  const plan = offsets.map((offset) => ({ group: groupId, ...offset }));
  if (args.has('export')) stdout.write(`${formatOffsets(plan, false)}\n`);
  else printNewOffsets(plan.length === 0 ? [] : [groupId], plan, stdout);
}

/** @throws ApiError that names all partitions that were refused. */
async function alterOffsets(client: AdminClient, groupId: string, offsets: readonly NewOffset[]): Promise<void> {
  const outcomes = await alterShareGroupOffsets(client, groupId, offsets).catch((error: unknown) => {
    if (!(error instanceof ApiError)) throw error;
    return new Map(offsets.map((offset) => [partitionName(offset), error]));
  });
  const failed = [...outcomes].filter(([, outcome]) => outcome instanceof ApiError);
  if (failed.length === 0) return;
  const names = failed.map(([name]) => name).join(', ');
  const { errorCode } = failed[0]![1] as ApiError;
  throw new ApiError(errorCode, `Failed altering group offsets for the following partitions: [${names}]`);
}

/**
 * Checks that a share group is inactive. A group that does not exist yet passes, because offsets can also be set for
 * it.
 *
 * @throws TerseFailure
 */
async function checkInactive(client: AdminClient, groupId: string): Promise<void> {
  try {
    const { state } = onlyResult(await describeShareGroups(client, [groupId]));
    if (state !== 'Empty' && state !== 'Dead') throw new TerseFailure(`Share group '${groupId}' is not empty.`);
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    if (error.code !== 'GROUP_ID_NOT_FOUND') throw new TerseFailure(error.message);
  }
}
