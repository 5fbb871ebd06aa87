/** `--describe` of `skarab consumer-groups`: offsets with lag, members, or the state. */
import { partitionName, StateError } from '@skarab/base';
import type { ConsumerGroupDescription, ConsumerGroupMember, TopicPartition } from '@skarab/client';
import { allResults, describeConsumerGroups } from '@skarab/client/admin';
import type { AdminClient } from '../client/admin-client.ts';
import { committedOffsets, listConsumerGroups } from '../client/group-requests.ts';
import { byPartition, leadersOf, topicsOf } from '../client/leader-requests.ts';
import { type Column, tableText } from '../columns.ts';
import { offsetsAt } from '../group-tools/new-offsets.ts';
import { connectWithTimeout, selectGroups } from '../group-tools/select-groups.ts';
import { assignmentText } from '../group-tools/topic-partitions.ts';
import type { ConsumerGroupsContext } from './consumer-groups-options.ts';

const MIN_WIDTH = 15;

export async function describeGroups(context: ConsumerGroupsContext): Promise<void> {
  const { args, stdout } = context;
  const client = await connectWithTimeout(context);
  const groupIds = await selectGroups(context, () => listConsumerGroups(client));
  const groups = allResults(await describeConsumerGroups(client, groupIds));

  for (const group of groups) {
    if (args.has('members')) {
      if (args.has('json'))
        for (const { rackId: _, ...member } of group.members)
          stdout.write(jsonLine({ group: group.groupId, ...member }));
      else printMembers(group, context);
    } else if (args.has('state')) {
      const { members, type: _, ...state } = group;
      if (args.has('json')) stdout.write(jsonLine({ ...state, members: members.length }));
      else printState(group, context);
    } else {
      const rows = await partitionRows(client, group);
      if (args.has('json')) for (const row of rows) stdout.write(jsonLine(row));
      else printOffsets(group, rows, context);
    }
  }
}

const jsonLine = (value: unknown): string => `${JSON.stringify(value)}\n`;

interface PartitionRow extends TopicPartition {
  readonly group: string;
  readonly leaderEpoch: number | null;
  readonly currentOffset: number | null;
  readonly logEndOffset: number | null;
  readonly lag: number | null;
  /** The member that the partition is assigned to, or null if there is none. */
  readonly consumerId: string | null;
  readonly host: string | null;
  readonly clientId: string | null;
}

/**
 * Returns one row per partition. The rows are grouped by member, starting with the member that has the most partitions.
 * Unassigned partitions come last.
 */
async function partitionRows(
  client: AdminClient,
  { groupId, members }: ConsumerGroupDescription,
): Promise<PartitionRow[]> {
  const committed = await committedOffsets(client, groupId);
  const owned = new Set(members.flatMap(({ assignment }) => assignment.map(partitionName)));
  const unowned = [...committed.values()].filter((partition) => !owned.has(partitionName(partition)));
  const all = [...members.flatMap(({ assignment }) => assignment), ...unowned];
  const leaders = await leadersOf(client, topicsOf(all));
  const led = all.filter((partition) => (leaders.get(partitionName(partition))?.leader ?? null) !== null);
  const endOf = await offsetsAt(client, led, 'latest');

  const rowsOf = (partitions: readonly TopicPartition[], member: ConsumerGroupMember | undefined): PartitionRow[] =>
    partitions.toSorted(byPartition).map(({ topic, partition }) => {
      const name = partitionName({ topic, partition });
      const end = endOf({ topic, partition });
      const { offset: currentOffset = null, leaderEpoch = -1 } = committed.get(name) ?? {};
      const logEndOffset = end < 0 ? null : end;
      return {
        group: groupId,
        topic,
        partition,
        leaderEpoch: leaderEpoch < 0 ? null : leaderEpoch,
        currentOffset,
        logEndOffset,
        lag: currentOffset === null || logEndOffset === null ? null : logEndOffset - currentOffset,
        consumerId: member?.memberId ?? null,
        host: member?.host ?? null,
        clientId: member?.clientId ?? null,
      };
    });

  return [
    ...members
      .toSorted((a, b) => b.assignment.length - a.assignment.length)
      .flatMap((member) => rowsOf(member.assignment, member)),
    ...rowsOf(unowned, undefined),
  ];
}

/** Prints a warning or an error if the group's state is unusual. Returns true if the group has details to print. */
function printUnusualState(
  { groupId, state }: ConsumerGroupDescription,
  rows: number,
  context: ConsumerGroupsContext,
): boolean {
  switch (state) {
    case 'Dead':
      context.stdout.write(`\nError: Consumer group '${groupId}' does not exist.\n`);
      return false;
    case 'Empty':
      context.stderr.write(`\nConsumer group '${groupId}' has no active members.\n`);
      break;
    case 'PreparingRebalance':
    case 'CompletingRebalance':
    case 'Assigning':
    case 'Reconciling':
      context.stderr.write(`\nWarning: Consumer group '${groupId}' is rebalancing.\n`);
      break;
    case 'Stable':
      break;
    default:
      throw new StateError(`Expected a valid consumer group state, but found '${state}'.`);
  }

  return rows > 0;
}

function printOffsets(
  group: ConsumerGroupDescription,
  rows: readonly PartitionRow[],
  context: ConsumerGroupsContext,
): void {
  if (!printUnusualState(group, rows.length, context)) return;

  const table = tableText(rows, [
    { title: 'GROUP', cell: (row) => row.group, minWidth: MIN_WIDTH },
    { title: 'TOPIC', cell: (row) => row.topic, minWidth: MIN_WIDTH },
    { title: 'PARTITION', cell: (row) => row.partition, width: 10 },
    { title: 'LEADER-EPOCH', cell: (row) => row.leaderEpoch, width: 15, isShown: context.args.has('verbose') },
    { title: 'CURRENT-OFFSET', cell: (row) => row.currentOffset, width: 15 },
    { title: 'LOG-END-OFFSET', cell: (row) => row.logEndOffset, width: 15 },
    { title: 'LAG', cell: (row) => row.lag, width: 15 },
    { title: 'CONSUMER-ID', cell: (row) => row.consumerId, minWidth: MIN_WIDTH },
    { title: 'HOST', cell: (row) => row.host, minWidth: MIN_WIDTH },
    { title: 'CLIENT-ID', cell: (row) => row.clientId },
  ]);
  context.stdout.write(`\n${table}`);
}

function printMembers(group: ConsumerGroupDescription, context: ConsumerGroupsContext): void {
  const { groupId, members } = group;
  const isVerbose = context.args.has('verbose');
  printUnusualState(group, members.length, context);
  const hasInstances = members.some(({ instanceId }) => instanceId);
  const isMigrating =
    members.some((member) => member.isUpgraded) && members.some((member) => member.isUpgraded === false);

  const layout: Column<ConsumerGroupMember>[] = [
    { title: 'GROUP', cell: () => groupId, minWidth: MIN_WIDTH },
    { title: 'CONSUMER-ID', cell: (member) => member.memberId, minWidth: MIN_WIDTH },
    { title: 'GROUP-INSTANCE-ID', cell: (member) => member.instanceId ?? '', minWidth: 17, isShown: hasInstances },
    { title: 'HOST', cell: (member) => member.host, minWidth: MIN_WIDTH },
    { title: 'CLIENT-ID', cell: (member) => member.clientId, minWidth: MIN_WIDTH },
    { title: '#PARTITIONS', cell: (member) => member.assignment.length, width: 15 },
    { title: 'CURRENT-EPOCH', cell: (member) => member.epoch, width: 15, isShown: isVerbose },
    {
      title: 'CURRENT-ASSIGNMENT',
      cell: (member) => assignmentText(member.assignment) || null,
      minWidth: 20,
      isShown: isVerbose,
    },
    { title: 'TARGET-EPOCH', cell: () => group.assignmentEpoch, width: 15, isShown: isVerbose },
    {
      title: 'TARGET-ASSIGNMENT',
      cell: (member) => assignmentText(member.targetAssignment) || null,
      minWidth: 20,
      isShown: isVerbose,
    },
    { title: 'UPGRADED', cell: (member) => member.isUpgraded, isShown: isVerbose && isMigrating },
  ];

  context.stdout.write(`\n${tableText(members, layout, isVerbose ? '\n' : ' \n')}`);
}

function printState(group: ConsumerGroupDescription, context: ConsumerGroupsContext): void {
  if (!printUnusualState(group, 1, context)) return;
  const { host, port, nodeId } = group.coordinator;
  const isVerbose = context.args.has('verbose');
  const layout: Column<ConsumerGroupDescription>[] = [
    { title: 'GROUP', cell: (row) => row.groupId, minWidth: MIN_WIDTH },
    { title: 'COORDINATOR (ID)', cell: () => `${host}:${port}  (${nodeId})`, minWidth: 25 },
    { title: 'ASSIGNMENT-STRATEGY', cell: (row) => row.assignor || null, width: 20 },
    { title: 'STATE', cell: (row) => row.state, width: 20 },
    { title: 'GROUP-EPOCH', cell: (row) => row.epoch, width: 15, isShown: isVerbose },
    { title: 'TARGET-ASSIGNMENT-EPOCH', cell: (row) => row.assignmentEpoch, width: 25, isShown: isVerbose },
    { title: '#MEMBERS', cell: (row) => row.members.length },
  ];
  context.stdout.write(`\n${tableText([group], layout)}`);
}
