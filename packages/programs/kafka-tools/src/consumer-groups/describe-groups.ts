/** `--describe` of `skarab consumer-groups`: offsets with lag, members, or the state. */
import { StateError } from '@skarab/base';
import type { ConsumerGroupDescription, ConsumerGroupMember, TopicPartition } from '@skarab/client';
import { allResults, describeConsumerGroups } from '@skarab/client/admin';
import type { AdminClient } from '../client/admin-client.ts';
import { committedOffsets, listConsumerGroups } from '../client/group-requests.ts';
import { leadersOf, partitionName } from '../client/leader-requests.ts';
import { columns, widthOf } from '../columns.ts';
import { offsetsAt } from '../group-tools/new-offsets.ts';
import { connectWithTimeout, selectGroups } from '../group-tools/select-groups.ts';
import type { ConsumerGroupsContext } from './consumer-groups-options.ts';

const MISSING = '-';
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
  /** Null without a member. */
  readonly consumerId: string | null;
  readonly host: string | null;
  readonly clientId: string | null;
}

/** Returns the partitions of each member, the one with the most first, followed by those without a member. */
async function partitionRows(
  client: AdminClient,
  { groupId, members }: ConsumerGroupDescription,
): Promise<PartitionRow[]> {
  const committed = await committedOffsets(client, groupId);
  const owned = new Set(members.flatMap(({ assignment }) => assignment.map(partitionName)));
  const unowned = [...committed.values()].filter((partition) => !owned.has(partitionName(partition)));
  const all = [...members.flatMap(({ assignment }) => assignment), ...unowned];
  const leaders = await leadersOf(
    client,
    all.map(({ topic }) => topic),
  );
  const led = all.filter((partition) => (leaders.get(partitionName(partition))?.leader ?? null) !== null);
  const endOf = await offsetsAt(client, led, 'latest');
  const rowsOf = (partitions: readonly TopicPartition[], member: ConsumerGroupMember | undefined): PartitionRow[] =>
    partitions
      .toSorted((a, b) => (a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1))
      .map(({ topic, partition }) => {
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

/** Prints what is unusual about the state of a group. Returns whether there is more to show. */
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
  const { args, stdout } = context;
  const epoch = <T>(value: T): T[] => (args.has('verbose') ? [value] : []);
  const widths = [
    widthOf([group.groupId], MIN_WIDTH),
    widthOf(
      rows.map(({ topic }) => topic),
      MIN_WIDTH,
    ),
    10,
    ...epoch(15),
    15,
    15,
    15,
    widthOf(
      rows.map(({ consumerId }) => consumerId ?? MISSING),
      MIN_WIDTH,
    ),
    widthOf(
      rows.map(({ host }) => host ?? MISSING),
      MIN_WIDTH,
    ),
  ];
  const header = [
    'GROUP',
    'TOPIC',
    'PARTITION',
    ...epoch('LEADER-EPOCH'),
    'CURRENT-OFFSET',
    'LOG-END-OFFSET',
    'LAG',
    'CONSUMER-ID',
    'HOST',
    'CLIENT-ID',
  ];
  stdout.write(`\n${columns(header, widths)}`);
  for (const row of rows) {
    const values = [
      row.group,
      row.topic,
      row.partition,
      ...epoch(row.leaderEpoch ?? MISSING),
      row.currentOffset ?? MISSING,
      row.logEndOffset ?? MISSING,
      row.lag ?? MISSING,
      row.consumerId ?? MISSING,
      row.host ?? MISSING,
      row.clientId ?? MISSING,
    ];
    stdout.write(`\n${columns(values, widths)}`);
  }
  stdout.write('\n');
}

function printMembers(group: ConsumerGroupDescription, context: ConsumerGroupsContext): void {
  const { groupId, members } = group;
  const { args, stdout } = context;
  const isShown = printUnusualState(group, members.length, context);
  const shown = isShown ? members : [];
  const hasInstances = shown.some(({ instanceId }) => instanceId);
  const isMigrating = shown.some((member) => member.isUpgraded) && shown.some((member) => member.isUpgraded === false);
  const current = members.map(({ assignment }) => assignmentText(assignment));
  const target = members.map(({ targetAssignment }) => assignmentText(targetAssignment));
  const ifInstances = <T>(value: T): T[] => (hasInstances ? [value] : []);
  const ifVerbose = <T>(...values: T[]): T[] => (args.has('verbose') ? values : []);
  const widths = [
    widthOf(isShown ? [groupId] : [], MIN_WIDTH),
    widthOf(
      shown.map(({ memberId }) => memberId),
      MIN_WIDTH,
    ),
    ...ifInstances(
      widthOf(
        shown.map(({ instanceId }) => instanceId ?? ''),
        17,
      ),
    ),
    widthOf(
      shown.map(({ host }) => host),
      MIN_WIDTH,
    ),
    widthOf(
      shown.map(({ clientId }) => clientId),
      MIN_WIDTH,
    ),
    15,
    ...ifVerbose(15, widthOf(current, 20), 15, widthOf(target, 20)),
  ];
  const line = (values: readonly (string | number)[]): string =>
    `${columns(values, widths)}${args.has('verbose') ? '' : ' '}\n`;
  const header = ['GROUP', 'CONSUMER-ID', ...ifInstances('GROUP-INSTANCE-ID'), 'HOST', 'CLIENT-ID', '#PARTITIONS'];
  const details = ifVerbose('CURRENT-EPOCH', 'CURRENT-ASSIGNMENT', 'TARGET-EPOCH', 'TARGET-ASSIGNMENT');
  stdout.write(`\n${line([...header, ...details, ...(isMigrating ? ifVerbose('UPGRADED') : [])])}`);
  for (const [at, member] of members.entries()) {
    const { memberId, instanceId, host, clientId, assignment, epoch, isUpgraded } = member;
    const values = [groupId, memberId, ...ifInstances(instanceId ?? ''), host, clientId, assignment.length];
    const details = ifVerbose(epoch ?? MISSING, current[at]!, group.assignmentEpoch ?? MISSING, target[at]!);
    stdout.write(line([...values, ...details, ...(isMigrating ? ifVerbose(String(isUpgraded ?? MISSING)) : [])]));
  }
}

/** Returns `logs:0,1;orders:2`. */
function assignmentText(partitions: readonly TopicPartition[]): string {
  if (partitions.length === 0) return MISSING;
  const topics = Map.groupBy(partitions, ({ topic }) => topic);
  const texts = [...topics].map(([topic, own]) => {
    const ids = own.map(({ partition }) => partition).sort((a, b) => a - b);
    return `${topic}:${ids.join(',')}`;
  });
  return texts.sort().join(';');
}

function printState(group: ConsumerGroupDescription, context: ConsumerGroupsContext): void {
  if (!printUnusualState(group, 1, context)) return;
  const { groupId, coordinator, assignor, state, members, epoch, assignmentEpoch } = group;
  const address = `${coordinator.host}:${coordinator.port}  (${coordinator.nodeId})`;
  const ifVerbose = <T>(...values: T[]): T[] => (context.args.has('verbose') ? values : []);
  const widths = [widthOf([groupId], MIN_WIDTH), widthOf([address], 25), 20, 20, ...ifVerbose(15, 25)];
  const header = ['GROUP', 'COORDINATOR (ID)', 'ASSIGNMENT-STRATEGY', 'STATE'];
  const epochs = ifVerbose<string | number>(epoch ?? MISSING, assignmentEpoch ?? MISSING);
  context.stdout.write(
    `\n${columns([...header, ...ifVerbose('GROUP-EPOCH', 'TARGET-ASSIGNMENT-EPOCH'), '#MEMBERS'], widths)}`,
  );
  context.stdout.write(
    `\n${columns([groupId, address, assignor || MISSING, state, ...epochs, members.length], widths)}\n`,
  );
}
