/** `--list` and `--describe` of `skarab share-groups`. */

import type { ListedShareGroupOffsets, ShareGroupDescription } from '@skarab/client';
import { allResults, describeShareGroups as describeThem, listGroups } from '@skarab/client/admin';
import { columns, tableText, widthOf } from '../columns.ts';
import { printGroupList } from '../group-tools/print-group-list.ts';
import { connectWithTimeout, selectGroups } from '../group-tools/select-groups.ts';
import { assignmentText, idsByTopic } from '../group-tools/topic-partitions.ts';
import { readOffsets } from './read-offsets.ts';
import type { ShareGroupsContext } from './share-groups-options.ts';

const STATES = ['Stable', 'Dead', 'Empty'] as const;
const MIN_WIDTH = 15;

export const listShareGroups = (context: ShareGroupsContext): Promise<void> => printGroupList(context, 'Share', STATES);

export async function describeShareGroups(context: ShareGroupsContext): Promise<void> {
  const { args } = context;
  const client = await connectWithTimeout(context);
  const groupIds = await selectGroups(context, () => listGroups(client, { types: ['Share'] }));
  const groups = allResults(await describeThem(client, groupIds));
  for (const group of groups) {
    if (args.has('members')) printMembers(group, context);
    else if (args.has('state')) printState(group, context);
    else printOffsets(await readOffsets(client, group.groupId, context), context);
  }
}

function printOffsets({ groupId, offsets: rows }: ListedShareGroupOffsets, { args, stdout }: ShareGroupsContext): void {
  if (args.has('json')) {
    for (const { startOffset, lag, ...partition } of rows) {
      stdout.write(`${JSON.stringify({ group: groupId, ...partition, startOffset, lag })}\n`);
    }
    return;
  }

  if (rows.length === 0) {
    stdout.write(`\nShare group '${groupId}' has no offset information.\n`);
    return;
  }

  const table = tableText(rows, [
    { title: 'GROUP', cell: () => groupId, minWidth: MIN_WIDTH },
    { title: 'TOPIC', cell: (row) => row.topic, minWidth: MIN_WIDTH },
    { title: 'PARTITION', cell: (row) => row.partition, width: 10 },
    { title: 'LEADER-EPOCH', cell: (row) => row.leaderEpoch, width: 13, isShown: args.has('verbose') },
    { title: 'START-OFFSET', cell: (row) => row.startOffset, width: 13 },
    { title: 'LAG', cell: (row) => row.lag },
  ]);
  stdout.write(`\n${table}`);
}

/** Prints a warning or an error if the group's state is unusual. */
function printUnusualState({ groupId, state }: ShareGroupDescription, { stdout, stderr }: ShareGroupsContext): void {
  if (state === 'Dead') stdout.write(`\nError: Share group '${groupId}' does not exist.\n`);
  if (state === 'Empty') stderr.write(`\nShare group '${groupId}' has no active members.\n`);
}

function printState(group: ShareGroupDescription, context: ShareGroupsContext): void {
  const { args, stdout } = context;
  const { groupId, state, epoch: groupEpoch, assignmentEpoch, members } = group;
  const { host, port, nodeId } = group.coordinator;
  if (args.has('json')) {
    const described = { group: groupId, coordinator: group.coordinator, state, groupEpoch, assignmentEpoch };
    stdout.write(`${JSON.stringify({ ...described, members: members.length })}\n`);
    return;
  }
  printUnusualState(group, context);
  const ifVerbose = <T>(...values: T[]): T[] => (args.has('verbose') ? values : []);
  const coordinator = `${host}:${port}  (${nodeId})`;
  const widths = [widthOf([groupId], MIN_WIDTH), widthOf([coordinator], 25), 15, ...ifVerbose(12, 17)];
  const header = ['GROUP', 'COORDINATOR (ID)', 'STATE', ...ifVerbose('GROUP-EPOCH', 'ASSIGNMENT-EPOCH'), '#MEMBERS'];
  const values = [groupId, coordinator, state, ...ifVerbose(groupEpoch, assignmentEpoch), members.length];
  stdout.write(`\n${columns(header, widths)}\n${columns(values, widths)}\n`);
}

function printMembers(group: ShareGroupDescription, context: ShareGroupsContext): void {
  const { args, stdout } = context;
  const members = group.members.toSorted((a, b) => (a.memberId < b.memberId ? -1 : 1));
  if (args.has('json')) {
    for (const { memberId, host, clientId, epoch, assignment } of members) {
      const member = { group: group.groupId, consumerId: memberId, host, clientId, epoch };
      stdout.write(`${JSON.stringify({ ...member, assignment: Object.fromEntries(idsByTopic(assignment)) })}\n`);
    }
    return;
  }

  printUnusualState(group, context);
  if (group.state === 'Dead' || members.length === 0) return;

  const table = tableText(members, [
    { title: 'GROUP', cell: () => group.groupId, minWidth: MIN_WIDTH },
    { title: 'CONSUMER-ID', cell: (member) => member.memberId, minWidth: MIN_WIDTH },
    { title: 'HOST', cell: (member) => member.host, minWidth: MIN_WIDTH },
    { title: 'CLIENT-ID', cell: (member) => member.clientId, minWidth: MIN_WIDTH },
    { title: '#PARTITIONS', cell: (member) => member.assignment.length, width: 12 },
    { title: 'MEMBER-EPOCH', cell: (member) => member.epoch, width: 13, isShown: args.has('verbose') },
    { title: 'ASSIGNMENT', cell: (member) => assignmentText(member.assignment) },
  ]);
  stdout.write(`\n${table}`);
}
