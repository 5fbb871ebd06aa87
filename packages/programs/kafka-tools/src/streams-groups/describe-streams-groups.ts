/** `--list` and `--describe` of `skarab streams-groups`. */

import { partitionName } from '@skarab/base';
import type { StreamsAssignment, StreamsGroupDescription, TopicPartition } from '@skarab/client';
import { describeStreamsGroups as describeThem, listGroups, onlyResult } from '@skarab/client/admin';
import type { AdminClient } from '../client/admin-client.ts';
import { committedOffsets } from '../client/group-requests.ts';
import { columns, tableText, widthOf } from '../columns.ts';
import { offsetsAt, sortPartitions } from '../group-tools/new-offsets.ts';
import { printGroupList } from '../group-tools/print-group-list.ts';
import { connectWithTimeout, selectGroups } from '../group-tools/select-groups.ts';
import { printTopology } from './describe-topology.ts';
import type { StreamsGroupsContext } from './streams-groups-options.ts';

const STATES = ['Stable', 'Dead', 'Empty', 'Assigning', 'Reconciling', 'NotReady'] as const;
const MIN_WIDTH = 15;

export const listStreamsGroups = (context: StreamsGroupsContext): Promise<void> =>
  printGroupList(context, 'Streams', STATES);

/** Resolves with the exit code. */
export async function describeStreamsGroups(context: StreamsGroupsContext): Promise<number> {
  const { args, stdout } = context;
  const client = await connectWithTimeout(context);
  const includeTopologyDescription = args.has('topology');
  let code = 0;
  for (const groupId of await selectGroups(context, () => listGroups(client, { types: ['Streams'] }))) {
    const group = onlyResult(await describeThem(client, [groupId], { includeTopologyDescription }));
    if (includeTopologyDescription) {
      if (!printTopology(group, context)) code = 1;
    } else if (args.has('json')) {
      for (const value of await groupJson(client, group, context)) stdout.write(`${JSON.stringify(value)}\n`);
    } else if (args.has('state')) printState(group, context);
    else if (group.state === 'Dead' || group.members.length === 0) continue;
    else if (args.has('members')) printMembers(group, context);
    else printOffsets(group, await readOffsets(client, group), context);
  }
  return code;
}

async function groupJson(
  client: AdminClient,
  group: StreamsGroupDescription,
  { args }: StreamsGroupsContext,
): Promise<unknown[]> {
  const { groupId, state, epoch: groupEpoch, assignmentEpoch, topologyEpoch, coordinator, members } = group;
  if (args.has('state')) {
    const epochs = { groupEpoch, assignmentEpoch, topologyEpoch };
    return [{ group: groupId, state, coordinator, assignor: group.assignor, ...epochs, members: members.length }];
  }

  if (args.has('members'))
    return members.map(({ memberId, processId, clientId, epoch, assignment, targetAssignment }) => ({
      group: groupId,
      memberId,
      processId,
      clientId,
      epoch,
      assignment,
      targetAssignment,
    }));

  return (await readOffsets(client, group)).map(({ topic, partition, current, end, lag }) => ({
    group: groupId,
    topic,
    partition,
    currentOffset: current ?? null,
    logEndOffset: end,
    lag,
  }));
}

interface PartitionOffsets extends TopicPartition {
  /** The committed offset, or undefined if the group has not committed one. */
  readonly current: number | undefined;
  /** The leader epoch of the committed offset, or -1 if unknown. */
  readonly leaderEpoch: number;
  readonly end: number;
  readonly lag: number;
}

/** Returns the offsets of the partitions that active tasks read. */
async function readOffsets(
  client: AdminClient,
  { groupId, members, subtopologies }: StreamsGroupDescription,
): Promise<PartitionOffsets[]> {
  const topicsOf = new Map(
    subtopologies.map(({ subtopologyId, sourceTopics, repartitionSourceTopics }) => [
      subtopologyId,
      [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)],
    ]),
  );
  const partitions = new Map<string, TopicPartition>();

  for (const { assignment } of members) {
    for (const { subtopologyId, partitions: ids } of assignment.activeTasks) {
      for (const topic of topicsOf.get(subtopologyId) ?? [])
        for (const partition of ids) partitions.set(`${topic}-${partition}`, { topic, partition });
    }
  }

  const all = sortPartitions([...partitions.values()]);
  const committed = await committedOffsets(client, groupId);
  const startOf = await offsetsAt(client, all, 'earliest');
  const endOf = await offsetsAt(client, all, 'latest');
  return all.map((partition) => {
    const known = committed.get(partitionName(partition));
    const end = endOf(partition);
    const lag = end - (known?.offset ?? startOf(partition));
    return { ...partition, current: known?.offset, leaderEpoch: known?.leaderEpoch ?? -1, end, lag };
  });
}

function printOffsets(
  { groupId }: StreamsGroupDescription,
  offsets: readonly PartitionOffsets[],
  { args, stdout }: StreamsGroupsContext,
): void {
  const isVerbose = args.has('verbose');
  const topics = offsets.map(({ topic }) => topic);
  const widths = [
    widthOf([groupId], MIN_WIDTH),
    widthOf(topics, MIN_WIDTH),
    10,
    ...(isVerbose ? [15, 15, 15, 15] : []),
  ];

  const details = isVerbose ? ['CURRENT-OFFSET', 'LEADER-EPOCH', 'LOG-END-OFFSET'] : [];
  stdout.write(`${columns(['GROUP', 'TOPIC', 'PARTITION', ...details, 'OFFSET-LAG'], widths)}\n`);
  for (const { topic, partition, current, leaderEpoch, end, lag } of offsets) {
    const values = isVerbose ? [current ?? '-', leaderEpoch < 0 ? '-' : leaderEpoch, end] : [];
    stdout.write(`${columns([groupId, topic, partition, ...values, lag], widths)}\n`);
  }
}

function printState(group: StreamsGroupDescription, { args, stdout }: StreamsGroupsContext): void {
  const { groupId, state, epoch: groupEpoch, assignmentEpoch, members } = group;
  if (state === 'Dead') stdout.write(`\nError: Streams group '${groupId}' does not exist.\n`);
  if (state === 'Empty') stdout.write(`\nError: Streams group '${groupId}' has no active members.\n`);
  const { host, port, nodeId } = group.coordinator;
  const coordinator = `${host}:${port} (${nodeId})`;
  const assignor = group.assignor ?? '';
  const ifVerbose = <T>(...values: T[]): T[] => (args.has('verbose') ? values : []);
  const widths = [
    widthOf([groupId], MIN_WIDTH),
    widthOf([coordinator], 25),
    widthOf([assignor], MIN_WIDTH),
    25,
    ...ifVerbose(15, 25),
  ];
  const epochs = ifVerbose('GROUP-EPOCH', 'TARGET-ASSIGNMENT-EPOCH');
  stdout.write(`${columns(['GROUP', 'COORDINATOR (ID)', 'ASSIGNOR', 'STATE', ...epochs, '#MEMBERS'], widths)}\n`);
  const values = [groupId, coordinator, assignor, state, ...ifVerbose(groupEpoch, assignmentEpoch), members.length];
  stdout.write(`${columns(values, widths)}\n`);
}

function printMembers(
  { groupId, members, assignmentEpoch, topologyEpoch }: StreamsGroupDescription,
  { args, stdout }: StreamsGroupsContext,
): void {
  const isVerbose = args.has('verbose');
  // Kafka's tool prints no space between the epoch of the topology and the member.
  const afterEpoch = (epoch: string | number, member: string): string =>
    isVerbose ? `${String(epoch).padEnd(15)}${member}` : member;

  const table = tableText(members, [
    { title: 'GROUP', cell: () => groupId, minWidth: MIN_WIDTH },
    { title: 'TARGET-ASSIGNMENT-EPOCH', cell: () => assignmentEpoch, width: 25, isShown: isVerbose },
    {
      title: afterEpoch('TOPOLOGY-EPOCH', 'MEMBER'),
      cell: (member) => afterEpoch(topologyEpoch, member.memberId),
      minWidth: MIN_WIDTH + (isVerbose ? 15 : 0),
    },
    {
      title: 'MEMBER-PROTOCOL',
      cell: (member) => (member.isClassic ? 'classic' : 'streams'),
      width: 15,
      isShown: isVerbose,
    },
    { title: 'MEMBER-EPOCH', cell: (member) => member.epoch, width: 15, isShown: isVerbose },
    { title: 'PROCESS', cell: (member) => member.processId, minWidth: MIN_WIDTH },
    { title: 'CLIENT-ID', cell: (member) => member.clientId, minWidth: MIN_WIDTH },
    {
      title: 'ASSIGNMENTS',
      cell: (member) =>
        tasksText(member.assignment, '') + (isVerbose ? tasksText(member.targetAssignment, 'TARGET-') : ''),
    },
  ]);

  stdout.write(table);
}

function tasksText(assignment: StreamsAssignment, prefix: string): string {
  const { activeTasks, standbyTasks, warmupTasks } = assignment;
  return Object.entries({ ACTIVE: activeTasks, STANDBY: standbyTasks, WARMUP: warmupTasks })
    .filter(([, tasks]) => tasks.length > 0)
    .map(([type, tasks]) => {
      const ids = tasks.map(({ subtopologyId, partitions }) => `${subtopologyId}:[${partitions.join(',')}]; `);
      return `${prefix}${type}: ${ids.join('')}`;
    })
    .join('');
}
