/** `--list` of `skarab groups`. */
import { listGroups } from '@skarab/client/admin';
import { columns, widthOf } from '../columns.ts';
import type { GroupsContext } from './groups-options.ts';

const MIN_WIDTH = 20;

interface Group {
  readonly group: string;
  readonly type: string;
  readonly protocol: string;
}

export async function listAllGroups({ args, stdout, connect }: GroupsContext): Promise<void> {
  const groups = (await listGroups(await connect()))
    .map(({ groupId, type = 'Unknown', protocolType }) => ({
      group: groupId,
      type,
      protocol: protocolType,
    }))
    .filter(groupFilter(args));
  if (args.has('json')) {
    for (const group of groups) stdout.write(`${JSON.stringify(group)}\n`);
    return;
  }
  const rows = groups.map(({ group, type, protocol }) => [group, type, protocol]);
  const width = widthOf(rows.flat(), MIN_WIDTH);
  stdout.write(`${columns(['GROUP', 'TYPE', 'PROTOCOL'], [width, width, width])}\n`);
  for (const row of rows) stdout.write(`${columns(row, [width, width, width])} \n`);
}

function groupFilter(args: GroupsContext['args']): (group: Group) => boolean {
  const type = args.value('group-type')?.toLowerCase();
  const protocol = args.value('protocol');
  if (type !== undefined || protocol !== undefined)
    return (group) =>
      (type === undefined || group.type.toLowerCase() === type) &&
      (protocol === undefined || group.protocol === protocol);
  if (args.has('consumer')) return (group) => ['consumer', ''].includes(group.protocol) || group.type === 'Consumer';
  if (args.has('share')) return (group) => group.type === 'Share';
  if (args.has('streams')) return (group) => group.type === 'Streams';
  return () => true;
}
